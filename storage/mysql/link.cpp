#include "storage/mysql/link.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include <errmsg.h>
#include <mysql.h>
#include <mysqld_error.h>

#include "actors/core/base/utf8.hpp"

namespace muster::storage::mysql {

namespace {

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

/// The errors of a value that a column cannot hold. A duplicate is one, because
/// many columns ignore case. Only MySQL 8 has the last two.
constexpr auto value_errors = std::to_array<unsigned>(
    {ER_DATA_TOO_LONG, ER_WARN_DATA_OUT_OF_RANGE, WARN_DATA_TRUNCATED,
     ER_TRUNCATED_WRONG_VALUE, ER_TRUNCATED_WRONG_VALUE_FOR_FIELD,
     ER_INVALID_CHARACTER_STRING, ER_CANT_AGGREGATE_2COLLATIONS,
     ER_CANT_AGGREGATE_3COLLATIONS, ER_CANT_AGGREGATE_NCOLLATIONS, ER_DUP_ENTRY,
     /* cannot convert string */ 3854, /* impossible conversion */ 3988});

/// Leaves out the values and statements that a message quotes, because they
/// contain secrets.
[[noreturn]] void failed(MYSQL* server) {
  const auto number = mysql_errno(server);
  auto message = to_utf8(mysql_error(server));
  if (number == ER_PARSE_ERROR)
    message = "a statement has a syntax error";
  if (std::ranges::count(value_errors, number) == 0)
    throw state_error{{errc::unavailable, "MySQL: " + message}};
  const auto place = message.rfind(" for column ");
  throw state_error{
      {errc::out_of_range,
       number == ER_DUP_ENTRY
           ? "MySQL: the table has a name that differs only in case or accents"
           : "MySQL: error " + std::to_string(number)
                 + ", a value is too long or has unsupported characters"
                 + (place == message.npos ? "" : message.substr(place))}};
}

void set(MYSQL* server, mysql_option option, const void* value) {
  if (mysql_options(server, option, value) != 0)
    failed(server);
}

void ask_for_tls(MYSQL* server, const database_url& url, tls_mode mode) {
  const my_bool yes = 1;
  set(server, MYSQL_OPT_SSL_ENFORCE, &yes);
  if (mode != tls_mode::preferred && !url.tls_ca.empty())
    set(server, MYSQL_OPT_SSL_CA, url.tls_ca.c_str());
  for (const auto& [option, file] :
       {std::pair{MYSQL_OPT_SSL_CERT, &url.tls_certificate},
        {MYSQL_OPT_SSL_KEY, &url.tls_key}})
    if (!file->empty())
      set(server, option, file->c_str());
}

/// The handle has the error, if there is one.
link::handle attempt(const database_url& url, const host_port& at, purpose to,
                     tls_mode mode) {
  const unsigned connect_timeout_s = to == purpose::write ? 5 : 10;
  const unsigned answer_timeout_s = to == purpose::write ? 65 : 300;
  const unsigned tcp = MYSQL_PROTOCOL_TCP;
  const unsigned never = 0;
  link::handle out(mysql_init(nullptr), &mysql_close);
  auto* server = out.get();
  set(server, MYSQL_OPT_PROTOCOL, &tcp);
  set(server, MYSQL_OPT_LOCAL_INFILE, &never);
  set(server, MYSQL_OPT_CONNECT_TIMEOUT, &connect_timeout_s);
  set(server, MYSQL_OPT_READ_TIMEOUT, &answer_timeout_s);
  set(server, MYSQL_OPT_WRITE_TIMEOUT, &answer_timeout_s);
  set(server, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  const auto checks_name =
      static_cast<my_bool>(mode == tls_mode::verify_identity);
  set(server, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &checks_name);
  if (mode != tls_mode::disabled)
    ask_for_tls(server, url, mode);
  mysql_real_connect(server, at.host.c_str(), url.user.c_str(),
                     url.password.text.c_str(), url.name.c_str(), at.port,
                     nullptr, CLIENT_MULTI_STATEMENTS);
  return out;
}

link::handle connect(const database_url& url, const host_port& at, purpose to) {
  const auto mode = tls_mode_of(url);
  auto server = attempt(url, at, to, mode);
  // Old servers offer only TLS versions that OpenSSL no longer accepts.
  if (const auto why = mysql_errno(server.get());
      mode == tls_mode::preferred
      && (why == CR_SSL_CONNECTION_ERROR || why == CR_SERVER_LOST))
    server = attempt(url, at, to, tls_mode::disabled);
  if (const auto why = mysql_errno(server.get()); why != 0) {
    const bool is_refusal = why < CR_MIN_ERROR || why > CR_MAX_ERROR;
    throw state_error{{is_refusal && to == purpose::write
                           ? errc::unauthenticated
                           : errc::unavailable,
                       "MySQL: " + to_utf8(mysql_error(server.get()))}};
  }
  if (mode >= tls_mode::required
      && mysql_get_ssl_cipher(server.get()) == nullptr)
    throw state_error{
        {errc::unavailable,
         "MySQL: sslMode requires TLS, but the server has no TLS"}};
  return server;
}

} // namespace

link::link(const database_url& url, const host_port& at, purpose to,
           const std::stop_token& stop)
    : times_(url.time_zone),
      server_(sql::connect_until(
          stop, [url, at, to] { return connect(url, at, to); })),
      watchdog_(mysql_get_socket(server_.get()), stop) {}

void link::read_rows(const sql::row_visitor& visit) {
  const std::unique_ptr<MYSQL_RES, decltype(&mysql_free_result)> rows{
      mysql_use_result(server_.get()), &mysql_free_result};
  if (!rows)
    failed(server_.get());
  const auto* fields = mysql_fetch_fields(rows.get());
  while (auto* values = mysql_fetch_row(rows.get())) {
    const auto* sizes = mysql_fetch_lengths(rows.get());
    sql::row one;
    for (unsigned i = 0; i < mysql_num_fields(rows.get()); ++i) {
      auto& value = one[fields[i].name];
      value.assign(values[i] != nullptr ? values[i] : "", sizes[i]);
      if (fields[i].type == MYSQL_TYPE_DATETIME
          || fields[i].type == MYSQL_TYPE_TIMESTAMP)
        value = times_.unix_ms_of(value);
    }
    visit(one);
  }
  if (mysql_errno(server_.get()) != 0)
    failed(server_.get());
}

void link::run(const std::string& statements, const sql::row_visitor& visit) {
  int status =
      mysql_real_query(server_.get(), statements.data(), statements.size());
  for (; status == 0; status = mysql_next_result(server_.get())) {
    if (mysql_field_count(server_.get()) != 0)
      read_rows(visit);
    if (mysql_more_results(server_.get()) == 0)
      return;
  }
  failed(server_.get());
}

} // namespace muster::storage::mysql
