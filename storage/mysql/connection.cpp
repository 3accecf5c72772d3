#include "storage/mysql/connection.hpp"

#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <set>

#include <mysql.h>

#include "actors/core/base/text.hpp"

namespace muster::storage::mysql {

namespace {

constexpr unsigned connect_timeout_s = 10;
constexpr unsigned answer_timeout_s = 300;

/// The C library takes a zone that it does not know for UTC, without a word.
void use_time_zone(const std::string& given) {
  const auto zone = posix_time_zone(given);
  std::error_code ignored;
  const bool is_offset =
      zone.starts_with("UTC")
      && zone.find_first_not_of("+-:0123456789", 3) == zone.npos;
  if (!is_offset
      && !std::filesystem::is_regular_file("/usr/share/zoneinfo/" + zone,
                                           ignored))
    throw state_error{{errc::invalid_argument, "unknown time zone " + given}};
  ::setenv("TZ", zone.c_str(), 1); // NOLINT(concurrency-mt-unsafe): one thread
}

/// Of "2024-01-31 10:00:00.123" in the zone of this process.
std::string unix_ms_of(const std::string& local) {
  std::tm parts{};
  const char* rest = ::strptime(local.c_str(), "%Y-%m-%d %H:%M:%S", &parts);
  if (rest == nullptr)
    return {};
  parts.tm_isdst = -1;
  std::string fraction = *rest == '.' ? rest + 1 : "";
  fraction.resize(3, '0');
  return std::to_string(std::mktime(&parts) * 1000
                        + parse_number<int>(fraction).value_or(0));
}

class connection final : public sql::session {
public:
  void open(const database_url& url) {
    const unsigned tcp = MYSQL_PROTOCOL_TCP;
    const unsigned never = 0;
    set(MYSQL_OPT_PROTOCOL, &tcp);
    set(MYSQL_OPT_LOCAL_INFILE, &never);
    set(MYSQL_OPT_CONNECT_TIMEOUT, &connect_timeout_s);
    set(MYSQL_OPT_READ_TIMEOUT, &answer_timeout_s);
    set(MYSQL_OPT_WRITE_TIMEOUT, &answer_timeout_s);
    set(MYSQL_SET_CHARSET_NAME, "utf8mb4");
    const bool needs_tls = !url.tls_mode.empty() && url.tls_mode != "disable"
                           && url.tls_mode != "prefer";
    if (needs_tls)
      ask_for_tls(url);
    const auto& at = url.hosts.front();
    if (mysql_real_connect(link_.get(), at.host.c_str(), url.user.c_str(),
                           url.password.text.c_str(), url.name.c_str(), at.port,
                           nullptr, 0)
        == nullptr)
      failed();
    if (needs_tls && mysql_get_ssl_cipher(link_.get()) == nullptr)
      throw state_error{{errc::unavailable, "MySQL: the server has no TLS"}};
    // The server waits with the next rows while a batch is imported.
    run("SET net_write_timeout = 600, group_concat_max_len = 1048576");
    run("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    run("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY");
    select("SHOW TABLES", [this](const sql::row& each) {
      tables_.insert(each.begin()->second);
    });
  }

  bool has_table(const std::string& name) override {
    return tables_.contains(name);
  }

  void select(const std::string& query,
              const sql::row_visitor& visit) override {
    run(query);
    const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> rows{
        mysql_use_result(link_.get()), &mysql_free_result};
    if (!rows)
      failed();
    const auto* fields = mysql_fetch_fields(rows.get());
    while (auto* values = mysql_fetch_row(rows.get())) {
      const auto* sizes = mysql_fetch_lengths(rows.get());
      sql::row one;
      for (unsigned i = 0; i < mysql_num_fields(rows.get()); ++i) {
        auto& value = one[fields[i].name];
        value.assign(values[i] != nullptr ? values[i] : "", sizes[i]);
        if (fields[i].type == MYSQL_TYPE_DATETIME
            || fields[i].type == MYSQL_TYPE_TIMESTAMP)
          value = unix_ms_of(value);
      }
      visit(one);
    }
    if (mysql_errno(link_.get()) != 0)
      failed();
  }

  /// `select` converts it.
  std::string as_unix_ms(const std::string& column) const override {
    return column;
  }

  std::string joined(const std::string& column,
                     const std::string& order) const override {
    return "GROUP_CONCAT(" + column + " ORDER BY " + order + ")";
  }

private:
  void ask_for_tls(const database_url& url) {
    const my_bool yes = 1;
    set(MYSQL_OPT_SSL_ENFORCE, &yes);
    if (url.tls_mode != "require")
      set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &yes);
    for (const auto& [option, file] :
         {std::pair{MYSQL_OPT_SSL_CA, &url.tls_ca},
          {MYSQL_OPT_SSL_CERT, &url.tls_certificate},
          {MYSQL_OPT_SSL_KEY, &url.tls_key}})
      if (!file->empty())
        set(option, file->c_str());
  }

  void set(mysql_option option, const void* value) {
    if (mysql_options(link_.get(), option, value) != 0)
      failed();
  }

  void run(const std::string& statement) {
    if (mysql_real_query(link_.get(), statement.data(), statement.size()) != 0)
      failed();
  }

  [[noreturn]] void failed() const {
    throw state_error{
        {errc::unavailable, std::string("MySQL: ") + mysql_error(link_.get())}};
  }

  std::unique_ptr<MYSQL, decltype(&mysql_close)> link_{mysql_init(nullptr),
                                                       &mysql_close};
  std::set<std::string> tables_;
};

} // namespace

result<std::unique_ptr<sql::session>> open_snapshot(const database_url& url) {
  return sql::guarded([&]() -> std::unique_ptr<sql::session> {
    if (!url.time_zone.empty())
      use_time_zone(url.time_zone);
    auto made = std::make_unique<connection>();
    made->open(url);
    return made;
  });
}

} // namespace muster::storage::mysql
