#include "storage/mysql/connection.hpp"

#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <set>

#include <errmsg.h>
#include <mysql.h>

#include "actors/core/base/text.hpp"

namespace muster::storage::mysql {

namespace {

constexpr unsigned connect_timeout_s = 10;
constexpr unsigned answer_timeout_s = 300;

/// The C library silently treats an unknown zone as UTC.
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

/// Converts "2024-01-31 10:00:00.123", in the process's time zone.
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

/// In order of strictness.
enum class tls_mode : std::uint8_t {
  disabled,
  preferred,
  required,
  verify_ca,
  verify_identity
};

tls_mode tls_mode_of(const database_url& url) {
  // Connector/C 3.3 checks the chain without the host name if it has a CA file.
  // In all other cases the only way to check the chain is to check both.
  const auto chain = !url.tls_ca.empty() && MARIADB_PACKAGE_VERSION_ID < 30400
                         ? tls_mode::verify_ca
                         : tls_mode::verify_identity;
  const std::pair<std::string_view, tls_mode> modes[] = {
      {"", url.tls_ca.empty() ? tls_mode::preferred : chain},
      {"disable", tls_mode::disabled},
      {"prefer", tls_mode::preferred},
      {"require", tls_mode::required},
      {"verify-ca", chain},
      {"verify-full", tls_mode::verify_identity}};
  for (const auto& [name, mode] : modes)
    if (url.tls_mode == name)
      return mode;
  throw state_error{{errc::invalid_argument,
                     "invalid sslMode \"" + url.tls_mode
                         + "\": use DISABLED, PREFERRED, REQUIRED, VERIFY_CA "
                           "or VERIFY_IDENTITY"}};
}

class connection final : public sql::session {
public:
  void open(const database_url& url) {
    const auto mode = tls_mode_of(url);
    bool is_connected = connect(url, mode);
    // Old servers offer only TLS versions that OpenSSL no longer accepts.
    if (const auto why = mysql_errno(link_.get());
        !is_connected && mode == tls_mode::preferred
        && (why == CR_SSL_CONNECTION_ERROR || why == CR_SERVER_LOST)) {
      link_.reset(mysql_init(nullptr));
      is_connected = connect(url, tls_mode::disabled);
    }
    if (!is_connected)
      failed();
    if (mode >= tls_mode::required
        && mysql_get_ssl_cipher(link_.get()) == nullptr)
      throw state_error{
          {errc::unavailable,
           "MySQL: sslMode requires TLS, but the server has no TLS"}};
    // The server must wait to send more rows while a batch is being imported.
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
  bool connect(const database_url& url, tls_mode mode) {
    const unsigned tcp = MYSQL_PROTOCOL_TCP;
    const unsigned never = 0;
    set(MYSQL_OPT_PROTOCOL, &tcp);
    set(MYSQL_OPT_LOCAL_INFILE, &never);
    set(MYSQL_OPT_CONNECT_TIMEOUT, &connect_timeout_s);
    set(MYSQL_OPT_READ_TIMEOUT, &answer_timeout_s);
    set(MYSQL_OPT_WRITE_TIMEOUT, &answer_timeout_s);
    set(MYSQL_SET_CHARSET_NAME, "utf8mb4");
    const auto checks_name =
        static_cast<my_bool>(mode == tls_mode::verify_identity);
    set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &checks_name);
    if (mode != tls_mode::disabled)
      ask_for_tls(url, mode);
    const auto& at = url.hosts.front();
    return mysql_real_connect(link_.get(), at.host.c_str(), url.user.c_str(),
                              url.password.text.c_str(), url.name.c_str(),
                              at.port, nullptr, 0)
           != nullptr;
  }

  void ask_for_tls(const database_url& url, tls_mode mode) {
    const my_bool yes = 1;
    set(MYSQL_OPT_SSL_ENFORCE, &yes);
    if (mode != tls_mode::preferred && !url.tls_ca.empty())
      set(MYSQL_OPT_SSL_CA, url.tls_ca.c_str());
    for (const auto& [option, file] :
         {std::pair{MYSQL_OPT_SSL_CERT, &url.tls_certificate},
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
