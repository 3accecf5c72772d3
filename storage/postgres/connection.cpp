#include "storage/postgres/connection.hpp"

#include <array>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>

#include <pqxx/connection>
#include <pqxx/except>
#include <pqxx/nontransaction>
#include <pqxx/result>
#include <pqxx/version>

#include "actors/core/base/join.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "storage/sql/watchdog.hpp"

namespace muster::storage::postgres {

namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// The last setting releases the cursors that a frozen node has locked.
constexpr const char* session_rules =
    "SET client_min_messages = error; SET statement_timeout = '60s';"
    // Cursors are read to their end. By default, they are planned for a quick
    // start, which scans a table without statistics for each batch of keys.
    "SET cursor_tuple_fraction = 1;"
    "SET lock_timeout = '5s'; SET idle_in_transaction_session_timeout = '60s';";
/// For a server that does not even report its statement timeout.
constexpr auto answer_timeout = 65s;
/// Each row may hold many megabytes of content.
constexpr std::size_t whole_rows_at_once = 32;
constexpr std::size_t keys_at_once = 2'000;
/// Appends the key of the advisory lock that is held while a schema is claimed.
std::string with_claim_key(std::string call) {
  return call.append("(hashtext(concat('muster_mirror ', current_schema())))");
}
constexpr std::size_t zone_file_bytes_max = std::size_t{64} << 10U;

enum class purpose : std::uint8_t { read, write };

std::string options_of(const database_url& url, purpose to) {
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
  if (to == purpose::write)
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

std::unique_ptr<pqxx::connection> connect(const std::string& options,
                                          const std::stop_token& stop) {
  auto out = sql::connect_until(stop, [options] {
    return translated(
        [&] { return std::make_unique<pqxx::connection>(options); });
  });
#if PQXX_VERSION_MAJOR < 7
  // Later versions never reconnect, but this one does by default.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  out->inhibit_reactivation(true);
#pragma GCC diagnostic pop
#endif
  return out;
}

class connection final : public sql::writer {
public:
  connection(const database_url& url, purpose to, const std::stop_token& stop)
      : server_(connect(options_of(url, to), stop)),
        watchdog_(server_->sock(), stop) {
    const auto zone = url.time_zone.empty() ? host_time_zone()
                                            : posix_time_zone(url.time_zone);
    run(session_rules + ("SET TIME ZONE " + quote(zone)));
    if (!url.schema.empty())
      run("SELECT set_config('search_path', " + quote(url.schema) + ", false)");
  }

  std::vector<sql::row> run(const std::string& statements) override {
    return translated([&] {
      watchdog_.expire_at(steady_clock::now() + answer_timeout);
      const auto found = pqxx::nontransaction(*server_).exec(statements);
      watchdog_.relax();
      std::vector<sql::row> rows;
      for (const auto& each : found) {
        auto& one = rows.emplace_back();
        for (const auto& field : each)
          one[field.name()].assign(field.c_str(), field.size());
      }
      return rows;
    });
  }

  void select(const std::string& query,
              const sql::row_visitor& visit) override {
    stream(query, whole_rows_at_once, visit);
  }

  void select_keys(const std::string& query,
                   const sql::row_visitor& visit) override {
    stream(query, keys_at_once, visit);
  }

  void begin(isolation level) override {
    run(level == isolation::read_committed
            ? "BEGIN ISOLATION LEVEL READ COMMITTED"
            : "BEGIN ISOLATION LEVEL REPEATABLE READ");
  }

  void require_primary() override {
    if (run("SHOW transaction_read_only").at(0).begin()->second != "off")
      failed(errc::unavailable, "the server is read-only");
  }

  bool lock_schema(bool waits) override {
    return !run(with_claim_key(waits ? "SELECT pg_advisory_lock"
                                     : "SELECT 1 WHERE pg_try_advisory_lock"))
                .empty();
  }

  void unlock_schema() override {
    run(with_claim_key("SELECT pg_advisory_unlock"));
  }

  bool has_table(const std::string& name) override {
    return !run("SELECT 1 WHERE to_regclass(" + quote(name) + ") IS NOT NULL")
                .empty();
  }

  sql::schema describe(const std::vector<std::string>& tables) override {
    const auto names = join(tables, ",");
    sql::schema out;
    for (const auto& each :
         run("SELECT name, attname, CASE WHEN atttypid IN ('varchar'::regtype, "
             "'bpchar'::regtype) THEN greatest(atttypmod - 4, 0) END AS width, "
             "(SELECT typcategory FROM pg_type WHERE oid = atttypid) AS "
             "category "
             "FROM unnest('{"
             + names
             + "}'::text[]) name JOIN pg_attribute ON attrelid = "
               "to_regclass(name) WHERE attnum > 0 AND NOT attisdropped"))
      out[each.at("name")][each.at("attname")] = {
          .width = parse_number<int>(each.at("width")).value_or(0),
          .is_timestamp = each.at("category") == "D"};
    return out;
  }

  void define(const std::string& statements) override { run(statements); }

  void advance_sequence(const std::string& table,
                        const std::string& column) override {
    run("SELECT setval(name, used) FROM (SELECT pg_get_serial_sequence('"
        + table + "', '" + column + "')::regclass AS name, max(" + column
        + ")::bigint AS used FROM " + table + ") s WHERE used > nextval(name)");
  }

  std::string quote(const std::string& text) override {
    if (text.contains('\0') || !is_utf8(text))
      failed(errc::out_of_range, "a value has a NUL byte or is not UTF-8");
    return translated([&] { return server_->quote(text); });
  }

  std::string as_unix_ms(const std::string& column) const override {
    return "(extract(epoch FROM date_trunc('milliseconds', " + column
           + "::timestamptz)) * 1000)::bigint";
  }

  std::string timestamp_of(const std::string& unix_ms) const override {
    return "to_timestamp(" + unix_ms + " / 1000.0)";
  }

  std::string joined(const std::string& column,
                     const std::string& order) const override {
    return "string_agg(" + column + ", ',' ORDER BY " + order + ")";
  }

  std::string equals(const std::string& column,
                     const std::string& literal) const override {
    return column + " = " + literal;
  }

  std::string delete_from(const std::string& table) const override {
    return "DELETE FROM " + table;
  }

  sql::type_names types() const override {
    return {.text = "text",
            .serial = "bigserial",
            .local_time = "timestamp(3) NOT NULL DEFAULT now()",
            .instant = "timestamptz NOT NULL DEFAULT now()",
            .table_options = ""};
  }

private:
  void stream(const std::string& query, std::size_t rows_at_once,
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

  std::unique_ptr<pqxx::connection> server_;
  sql::watchdog watchdog_;
};

} // namespace

std::unique_ptr<sql::writer> open_writer(const database_url& url,
                                         const std::stop_token& stop) {
  try {
    return std::make_unique<connection>(url, purpose::write, stop);
  } catch (const state_error& problem) {
    // libpq has no codes for failed connections. A server's own refusal, such
    // as for a wrong password, is recognized by its severity.
    if (problem.reason.message.contains("FATAL:"))
      throw state_error{{errc::unauthenticated, problem.reason.message}};
    throw;
  }
}

result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url) {
  return sql::guarded([&]() -> std::unique_ptr<sql::session> {
    auto made =
        std::make_unique<connection>(url, purpose::read, std::stop_token{});
    made->run("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
    return made;
  });
}

} // namespace muster::storage::postgres
