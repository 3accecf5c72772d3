#include <errmsg.h>
#include <mysql.h>
#include <sys/socket.h>

#include "protocols/common/text/words.hpp"
#include "protocols/nacos/checks/attempt.hpp"

/// Logs in and runs the checker's statement, by the connector's calls that do
/// not block.
namespace muster::nacos::checks {

namespace {

constexpr std::size_t packet_bytes_max = 64U << 10;
constexpr unsigned rows_max = 100;
/// With this statement Nacos counts a replica as unhealthy.
constexpr std::string_view asks_for_primary =
    "show global variables where variable_name='read_only'";

class log_in_attempt final : public attempt {
public:
  explicit log_in_attempt(const naming::check_target& target)
      : how_(*target.checker), port_(target.probed_port) {}

  /// A call that is under way has to end before its memory can go, and unread
  /// rows would be waited for.
  ~log_in_attempt() override {
    if (awaited_ != 0 || row_ != nullptr)
      ::shutdown(mysql_get_socket(link_), SHUT_RDWR);
    while (awaited_ != 0)
      awaited_ = resume(MYSQL_WAIT_TIMEOUT);
    mysql_free_result(rows_);
    mysql_close(link_);
  }

  progress begin(const std::string& ip) override {
    const unsigned tcp = MYSQL_PROTOCOL_TCP;
    const unsigned never = 0;
    // For the whole process, so that it holds from the target's greeting on.
    mysql_options(nullptr, MYSQL_OPT_MAX_ALLOWED_PACKET, &packet_bytes_max);
    // The target must not get at files, or choose which plug-in is loaded.
    if (link_ == nullptr || !set(MYSQL_OPT_NONBLOCK, nullptr)
        || !set(MYSQL_OPT_PROTOCOL, &tcp)
        || !set(MYSQL_OPT_LOCAL_INFILE, &never)
        || !set(MARIADB_OPT_RESTRICTED_AUTH,
                "mysql_native_password,caching_sha2_password"))
      return shortage;
    ip_ = ip;
    awaited_ = mysql_real_connect_start(
        &logged_in_, link_, ip_.c_str(), how_.user.c_str(),
        how_.password.c_str(), nullptr, port_, nullptr, 0);
    return advance();
  }

  progress go_on() override {
    awaited_ = resume(awaited_ & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE));
    return advance();
  }

private:
  enum class call : std::uint8_t { log_in, query, fetch };

  bool set(mysql_option option, const void* value) {
    return mysql_options(link_, option, value) == 0;
  }

  int resume(int happened) {
    if (call_ == call::log_in)
      return mysql_real_connect_cont(&logged_in_, link_, happened);
    if (call_ == call::query)
      return mysql_real_query_cont(&query_fault_, link_, happened);
    return mysql_fetch_row_cont(&row_, rows_, happened);
  }

  progress advance() {
    while (awaited_ == 0) {
      if (mysql_errno(link_) == CR_IPSOCK_ERROR)
        return shortage;
      if (logged_in_ == nullptr || query_fault_ != 0 || mysql_errno(link_) != 0)
        return failed("mysql", mysql_errno(link_));
      if (!begin_next_call())
        return is_replica_ ? failed("replica") : passed;
    }
    const auto socket = mysql_get_socket(link_);
    return (awaited_ & MYSQL_WAIT_WRITE) != 0 ? pollfd{socket, POLLOUT, 0}
                                              : pollfd{socket, POLLIN, 0};
  }

  /// False: all is done.
  bool begin_next_call() {
    const auto statement = common::trim(how_.statement);
    if (call_ == call::log_in) {
      call_ = call::query;
      if (!statement.empty())
        awaited_ = mysql_real_query_start(&query_fault_, link_,
                                          statement.data(), statement.size());
      return !statement.empty();
    }
    if (std::exchange(call_, call::fetch) == call::query)
      rows_ = mysql_use_result(link_);
    else if (row_ == nullptr || ++rows_read_ == rows_max)
      return false;
    else if (common::same_letters(statement, asks_for_primary))
      is_replica_ = mysql_num_fields(rows_) > 1 && row_[1] != nullptr
                    && std::string_view(row_[1]) == "ON";
    if (rows_ != nullptr)
      awaited_ = mysql_fetch_row_start(&row_, rows_);
    return rows_ != nullptr;
  }

  const naming::health_checker& how_;
  const std::uint16_t port_;
  std::string ip_;
  MYSQL* const link_ = mysql_init(nullptr);
  call call_ = call::log_in;
  int awaited_ = 0; ///< by that call; 0: it has ended
  MYSQL* logged_in_ = nullptr;
  int query_fault_ = 0;
  MYSQL_RES* rows_ = nullptr;
  MYSQL_ROW row_ = nullptr;
  unsigned rows_read_ = 0;
  bool is_replica_ = false;
};

} // namespace

std::unique_ptr<attempt> mysql_attempt(const naming::check_target& target) {
  return std::make_unique<log_in_attempt>(target);
}

} // namespace muster::nacos::checks
