#include <errmsg.h>
#include <mysql.h>
#include <sys/socket.h>

#include <utility>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/outbound/probes/deadline.hpp"
#include "protocols/outbound/probes/protocols.hpp"

namespace muster::outbound::probes {

namespace {

constexpr std::size_t mysql_packet_bytes_max = 64U << 10U;
constexpr unsigned mysql_rows_max = 100;

report out_of_resources() {
  return {.error = failure{failure::kind::no_resources,
                           "cannot open a MySQL connection"}};
}

/// Logs in and runs the statement with the connector's non-blocking calls. It
/// may be destroyed at any step.
class mysql_session {
public:
  explicit mysql_session(const mysql& what) : what_(what) {}
  mysql_session(const mysql_session&) = delete;
  mysql_session& operator=(const mysql_session&) = delete;

  /// A pending call must end before its memory is freed, and the connector
  /// would wait for unread rows.
  ~mysql_session() {
    if (awaited_ != 0 || row_ != nullptr)
      ::shutdown(socket(), SHUT_RDWR);
    while (awaited_ != 0)
      awaited_ = resume(MYSQL_WAIT_TIMEOUT);
    mysql_free_result(rows_);
    mysql_close(link_);
  }

  /// Both return nothing if `on_ready` must be called once the socket is ready.
  std::optional<report> start(const std::string& ip, std::uint16_t port) {
    const unsigned over_tcp = MYSQL_PROTOCOL_TCP;
    const unsigned off = 0;
    // Set for the whole process, so that it applies to the greeting too.
    mysql_options(nullptr, MYSQL_OPT_MAX_ALLOWED_PACKET,
                  &mysql_packet_bytes_max);
    // The target must not read files, or choose which plugin is loaded.
    if (link_ == nullptr || !set(MYSQL_OPT_NONBLOCK, nullptr)
        || !set(MYSQL_OPT_PROTOCOL, &over_tcp)
        || !set(MYSQL_OPT_LOCAL_INFILE, &off)
        || !set(MARIADB_OPT_RESTRICTED_AUTH,
                "mysql_native_password,caching_sha2_password"))
      return out_of_resources();
    awaited_ = mysql_real_connect_start(
        &logged_in_, link_, ip.c_str(), what_.user.c_str(),
        what_.password.c_str(), nullptr, port, nullptr, 0);
    return advance();
  }
  std::optional<report> on_ready() {
    awaited_ = resume(awaited_ & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE));
    return advance();
  }

  int socket() const { return mysql_get_socket(link_); }
  bool wants_write() const { return (awaited_ & MYSQL_WAIT_WRITE) != 0; }

private:
  enum class call : std::uint8_t { log_in, query, fetch };

  bool set(mysql_option option, const void* value) {
    return mysql_options(link_, option, value) == 0;
  }

  int resume(int happened) {
    if (call_ == call::log_in)
      return mysql_real_connect_cont(&logged_in_, link_, happened);
    if (call_ == call::query)
      return mysql_real_query_cont(&query_error_, link_, happened);
    return mysql_fetch_row_cont(&row_, rows_, happened);
  }

  std::optional<report> advance() {
    while (awaited_ == 0) {
      const auto number = mysql_errno(link_);
      if (number == CR_IPSOCK_ERROR)
        return out_of_resources();
      if (logged_in_ == nullptr || query_error_ != 0 || number != 0)
        return report{.status = number != 0 ? number : CR_UNKNOWN_ERROR};
      if (!start_next_call())
        return report{.body = last_value_};
    }
    return std::nullopt;
  }

  /// False if there is none.
  bool start_next_call() {
    const auto& statement = what_.statement;
    if (call_ == call::log_in) {
      call_ = call::query;
      if (!statement.empty())
        awaited_ = mysql_real_query_start(&query_error_, link_,
                                          statement.data(), statement.size());
      return !statement.empty();
    }
    if (std::exchange(call_, call::fetch) == call::query)
      rows_ = mysql_use_result(link_);
    else if (row_ == nullptr || ++rows_read_ == mysql_rows_max)
      return false;
    else
      last_value_ = std::string(
          mysql_num_fields(rows_) > 1 && row_[1] != nullptr ? row_[1] : "");
    if (rows_ != nullptr)
      awaited_ = mysql_fetch_row_start(&row_, rows_);
    return rows_ != nullptr;
  }

  const mysql& what_;
  MYSQL* const link_ = mysql_init(nullptr);
  call call_ = call::log_in;
  int awaited_ = 0; ///< the events that `call_` waits for; 0: it has ended
  MYSQL* logged_in_ = nullptr;
  int query_error_ = 0;
  MYSQL_RES* rows_ = nullptr;
  MYSQL_ROW row_ = nullptr;
  unsigned rows_read_ = 0;
  std::string last_value_;
};

/// Waits on a socket that the connector owns and closes.
struct borrowed_socket : boost::asio::posix::stream_descriptor {
  explicit borrowed_socket(const boost::asio::any_io_executor& executor)
      : boost::asio::posix::stream_descriptor(executor) {}
  borrowed_socket(const borrowed_socket&) = delete;
  borrowed_socket& operator=(const borrowed_socket&) = delete;
  ~borrowed_socket() { release(); }
};

} // namespace

boost::asio::awaitable<report>
query_mysql(const mysql& request, const std::string& ip, std::uint16_t port,
            milliseconds timeout, const std::stop_token& stop) {
  const auto executor = co_await boost::asio::this_coro::executor;
  mysql_session session(request);
  borrowed_socket socket(executor);
  const deadline limit(executor, timeout, stop,
                       [&socket] { socket.release(); });
  auto out = session.start(ip, port);
  while (!out) {
    boost::system::error_code ec;
    socket.assign(session.socket(), ec);
    if (ec)
      co_return out_of_resources();
    const auto event = session.wants_write() ? borrowed_socket::wait_write
                                             : borrowed_socket::wait_read;
    auto token = boost::asio::redirect_error(boost::asio::use_awaitable, ec);
    co_await socket.async_wait(event, token);
    socket.release();
    if (const auto why = limit.ended())
      out.emplace().error = failure{*why, "no response from MySQL"};
    else
      out = session.on_ready();
  }
  co_return std::move(*out);
}

} // namespace muster::outbound::probes
