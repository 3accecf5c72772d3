#include "storage/postgres/connection.hpp"

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <future>
#include <thread>

#include <fcntl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <pqxx/connection>
#include <pqxx/except>
#include <pqxx/nontransaction>
#include <pqxx/result>

#include "actors/core/base/utf8.hpp"

namespace muster::storage::postgres {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// The last setting releases the cursors that a frozen node has locked.
constexpr const char* session_rules =
    "SET client_min_messages = error; SET statement_timeout = '60s';"
    "SET lock_timeout = '5s'; SET idle_in_transaction_session_timeout = '60s';";
/// For a server that does not even report its statement timeout.
constexpr auto answer_timeout = 65s;
constexpr auto stop_poll_interval = 100ms;
/// Each row may hold many megabytes of content.
constexpr std::size_t whole_rows_at_once = 32;
constexpr std::size_t zone_file_bytes_max = std::size_t{64} << 10U;

std::string options_of(const database_url& url, connection::purpose to) {
  std::string out = "application_name=muster client_encoding=UTF8 "
                    "connect_timeout=5 keepalives_idle=10 "
                    "keepalives_interval=5 tcp_user_timeout=30000";
  const auto add = [&out](const char* name, std::string_view value) {
    if (value.empty())
      return;
    out.append(" ").append(name).append("='");
    for (const char c : value)
      out.append(c == '\'' || c == '\\' ? "\\" : "").push_back(c);
    out += '\'';
  };
  std::string hosts;
  std::string ports;
  for (const auto& each : url.hosts) {
    hosts.append(hosts.empty() ? "" : ",").append(each.host);
    ports.append(ports.empty() ? "" : ",").append(std::to_string(each.port));
  }
  add("host", hosts);
  add("port", ports);
  add("dbname", url.name);
  add("user", url.user);
  add("password", url.password.text);
  add("sslmode", url.tls_mode);
  add("sslrootcert", url.tls_ca);
  add("sslcert", url.tls_certificate);
  add("sslkey", url.tls_key);
  if (to == connection::purpose::write)
    add("target_session_attrs", "read-write");
  return out;
}

/// The POSIX rule in the last line of a zone file (RFC 8536), such as "CST-8".
/// Without one, the offset that the C library uses now.
std::string rule_of_zone_file(const std::string& path) {
  std::string bytes(zone_file_bytes_max, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(bytes.data(), std::ssize(bytes));
  bytes.resize(static_cast<std::size_t>(file.gcount()));
  if (bytes.size() > 5 && bytes.starts_with("TZif") && bytes[4] >= '2'
      && bytes.ends_with('\n') && !bytes.ends_with("\n\n")) {
    bytes.pop_back();
    return bytes.substr(bytes.rfind('\n') + 1);
  }
  const auto now = std::time(nullptr);
  std::tm local{};
  ::localtime_r(&now, &local);
  std::array<char, 8> offset{};
  std::strftime(offset.data(), offset.size(), "%z", &local);
  return posix_time_zone(offset.data());
}

std::string host_time_zone() {
  constexpr std::string_view folder = "zoneinfo/";
  const char* set = secure_getenv("TZ");
  std::string zone = set != nullptr && *set != '\0' ? set : "/etc/localtime";
  if (zone.starts_with(':'))
    zone.erase(0, 1);
  if (!zone.starts_with('/'))
    return zone;
  std::error_code ignored;
  zone = std::filesystem::canonical(zone, ignored).string();
  const auto at = zone.find(folder);
  // Mounting a host's /etc/localtime into a container replaces the file that
  // the image's link points to, which is still named UTC.
  if (at == zone.npos || zone.ends_with("/UTC"))
    return rule_of_zone_file(zone);
  return zone.substr(at + folder.size());
}

/// Keeps only the first line, because the others quote statements and rows,
/// which contain secrets.
[[noreturn]] void failed(errc code, std::string_view message) {
  throw state_error{
      {code, "PostgreSQL: " + to_utf8(message.substr(0, message.find('\n')))}};
}

template <class Call>
auto translated(const Call& call) {
  try {
    return call();
  } catch (const pqxx::sql_error& problem) {
    // A data exception, a check violation, or a value too long for an index.
    const auto& state = problem.sqlstate();
    const bool is_of_value =
        state.starts_with("22") || state == "23514" || state == "54000";
    failed(is_of_value ? errc::out_of_range : errc::unavailable,
           problem.what());
  } catch (const std::exception& problem) {
    failed(errc::unavailable, problem.what());
  }
}

/// libpq cannot be interrupted while it connects, so this uses a thread that
/// shares no state and can be detached.
std::unique_ptr<pqxx::connection> connect(const std::string& options,
                                          const std::stop_token& stop) {
  std::packaged_task attempt(
      [options] { return std::make_unique<pqxx::connection>(options); });
  auto made = attempt.get_future();
  std::jthread worker(std::move(attempt));
  while (made.wait_for(stop_poll_interval) != std::future_status::ready)
    if (stop.stop_requested()) {
      worker.detach();
      failed(errc::cancelled, "the node is shutting down");
    }
  auto out = made.get();
  // Deprecated because libpqxx 7 never reconnects, but version 6 does by
  // default.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  out->inhibit_reactivation(true);
#pragma GCC diagnostic pop
  return out;
}

} // namespace

/// A watchdog thread ends a blocked call by shutting down the socket.
struct connection::link {
  link(const std::string& options, const std::stop_token& stop)
      : server(connect(options, stop)) {
    // Duplicate the descriptor, because libpq may close its own at any time.
    const int socket = ::fcntl(server->sock(), F_DUPFD_CLOEXEC, 0);
    if (socket < 0)
      failed(errc::unavailable, "too many open files");
    watchdog = std::jthread([this, socket, stop](const std::stop_token& end) {
      std::mutex mutex;
      std::condition_variable_any pause;
      std::unique_lock lock(mutex);
      while (!pause.wait_for(lock, end, stop_poll_interval,
                             [&end] { return end.stop_requested(); }))
        if (stop.stop_requested() || steady_clock::now() > deadline.load())
          ::shutdown(socket, SHUT_RDWR);
      ::close(socket);
    });
  }

  std::unique_ptr<pqxx::connection> server;
  std::atomic<steady_clock::time_point> deadline{
      steady_clock::time_point::max()};
  std::jthread watchdog;
};

connection::connection(const database_url& url, purpose to,
                       const std::stop_token& stop)
    : link_(translated(
        [&] { return std::make_unique<link>(options_of(url, to), stop); })) {
  const auto zone =
      url.time_zone.empty() ? host_time_zone() : posix_time_zone(url.time_zone);
  run(session_rules + ("SET TIME ZONE " + quote(zone)));
  if (!url.schema.empty())
    run("SELECT set_config('search_path', " + quote(url.schema) + ", false)");
}

connection::~connection() = default;

std::vector<sql::row> connection::run(const std::string& statements) {
  return translated([&] {
    link_->deadline = steady_clock::now() + answer_timeout;
    const auto found = pqxx::nontransaction(*link_->server).exec(statements);
    link_->deadline = steady_clock::time_point::max();
    std::vector<sql::row> rows;
    for (const auto& each : found) {
      auto& one = rows.emplace_back();
      for (const auto& field : each)
        one[field.name()].assign(field.c_str(), field.size());
    }
    return rows;
  });
}

std::string connection::quote(const std::string& text) {
  if (text.contains('\0') || !is_utf8(text))
    failed(errc::out_of_range, "a value has a NUL byte or is not UTF-8");
  return translated([&] { return link_->server->quote(text); });
}

void connection::stream(const std::string& query, std::size_t rows_at_once,
                        const sql::row_visitor& visit) {
  run("DECLARE reading NO SCROLL CURSOR FOR " + query);
  for (bool has_more = true; has_more;) {
    const auto rows =
        run("FETCH " + std::to_string(rows_at_once) + " FROM reading");
    for (const auto& each : rows)
      visit(each);
    has_more = rows.size() == rows_at_once;
  }
  run("CLOSE reading");
}

bool connection::has_table(const std::string& name) {
  return !run("SELECT 1 WHERE to_regclass(" + quote(name) + ") IS NOT NULL")
              .empty();
}

void connection::select(const std::string& query,
                        const sql::row_visitor& visit) {
  stream(query, whole_rows_at_once, visit);
}

std::string connection::as_unix_ms(const std::string& column) const {
  return "(extract(epoch FROM date_trunc('milliseconds', " + column
         + "::timestamptz)) * 1000)::bigint";
}

std::string connection::joined(const std::string& column,
                               const std::string& order) const {
  return "string_agg(" + column + ", ',' ORDER BY " + order + ")";
}

result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url) {
  return sql::guarded([&]() -> std::unique_ptr<sql::session> {
    auto made = std::make_unique<connection>(url, connection::purpose::read,
                                             std::stop_token{});
    made->run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    return made;
  });
}

} // namespace muster::storage::postgres
