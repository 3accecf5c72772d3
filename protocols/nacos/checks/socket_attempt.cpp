#include <cerrno>

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/outbound_header.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/nacos/checks/attempt.hpp"

/// Probes by TCP, and by HTTP, of whose answer only the status counts.
namespace muster::nacos::checks {

namespace {

constexpr std::size_t heard_bytes_max = 16U << 10;

verdict result_of(int fault) {
  if (fault == EADDRNOTAVAIL || fault == EAGAIN || fault == ENOBUFS
      || fault == ENOMEM)
    return shortage;
  if (fault == ECONNREFUSED)
    return {probe_result::refused, {"refused"}};
  return failed("unreachable", static_cast<unsigned>(fault));
}

std::string request_of(const naming::check_target& target) {
  const auto& how = *target.checker;
  auto host = cluster::address_text(parse_host(target.ip).value_or(""),
                                    target.probed_port);
  std::string out = how.path.starts_with('/') ? "GET " : "GET /";
  out.append(how.path).append(" HTTP/1.1\r\n");
  out.append(outbound_header).append(": check\r\n");
  std::string others;
  for (const auto& [name, value] : how.headers)
    if (common::same_letters(name, "Host"))
      host = value;
    else
      others.append(name).append(": ").append(value).append("\r\n");
  return out + "Host: " + host + "\r\n" + others + "Connection: close\r\n\r\n";
}

/// Of the first answer that is no interim one; 0: this is not HTTP. None: more
/// has to come.
std::optional<unsigned> status_in(std::string_view heard) {
  constexpr std::string_view example = "HTTP/1.1 200 ";
  while (heard.size() >= example.size()) {
    const auto status =
        parse_number<unsigned>(common::trim(heard.substr(8, 5)));
    if (!heard.starts_with("HTTP/1.") || !status)
      return 0;
    if (*status >= 200)
      return status;
    const auto end = heard.find("\r\n\r\n");
    if (end == std::string_view::npos)
      break;
    heard.remove_prefix(end + 4);
  }
  return std::nullopt;
}

class socket_attempt final : public attempt {
public:
  explicit socket_attempt(const naming::check_target& target)
      : target_(target) {}
  ~socket_attempt() override {
    if (socket_ >= 0)
      ::close(socket_);
  }

  progress begin(const std::string& ip) override {
    sockaddr_in v4{};
    sockaddr_in6 v6{};
    v4.sin_family = AF_INET;
    v6.sin6_family = AF_INET6;
    v4.sin_port = v6.sin6_port = htons(target_.probed_port);
    if (::inet_pton(AF_INET, ip.c_str(), &v4.sin_addr) == 1)
      return dial(AF_INET, &v4, sizeof v4);
    if (::inet_pton(AF_INET6, ip.c_str(), &v6.sin6_addr) == 1)
      return dial(AF_INET6, &v6, sizeof v6);
    return verdict{probe_result::not_run, {"not-allowed"}};
  }

  progress go_on() override {
    if (!std::exchange(is_connected_, true)) {
      int fault = 0;
      socklen_t size = sizeof fault;
      if (::getsockopt(socket_, SOL_SOCKET, SO_ERROR, &fault, &size) != 0)
        return shortage;
      // Who hangs up on a silent client has accepted it before.
      const bool was_accepted =
          fault == 0 || fault == ECONNRESET || fault == EPIPE;
      if (!was_accepted)
        return result_of(fault);
      if (target_.checker->kind == naming::check_kind::tcp)
        return passed;
      unsent_ = request_of(target_);
    }
    return unsent_.empty() ? hear() : say();
  }

private:
  progress dial(int family, const void* to, socklen_t size) {
    socket_ = ::socket(family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (socket_ < 0)
      return shortage;
    if (::connect(socket_, static_cast<const sockaddr*>(to), size) != 0
        && errno != EINPROGRESS)
      return result_of(errno);
    return pollfd{socket_, POLLOUT, 0};
  }

  progress say() {
    const auto sent =
        ::send(socket_, unsent_.data(), unsent_.size(), MSG_NOSIGNAL);
    if (sent >= 0)
      unsent_.erase(0, static_cast<std::size_t>(sent));
    else if (errno != EAGAIN)
      return failed("closed");
    return unsent_.empty() ? pollfd{socket_, POLLIN, 0}
                           : pollfd{socket_, POLLOUT, 0};
  }

  progress hear() {
    std::array<char, heard_bytes_max> bytes{};
    const auto got = ::recv(socket_, bytes.data(), bytes.size(), 0);
    if (got > 0)
      heard_.append(bytes.data(), static_cast<std::size_t>(got));
    else if (got == 0 || errno != EAGAIN)
      return failed("closed");
    const auto status = status_in(heard_);
    if (!status && heard_.size() < heard_bytes_max)
      return pollfd{socket_, POLLIN, 0};
    if (status == target_.checker->expected_status)
      return passed;
    return status.value_or(0) == 0 ? failed("not-http")
                                   : failed("status", *status);
  }

  const naming::check_target& target_;
  int socket_ = -1;
  bool is_connected_ = false;
  std::string unsent_;
  std::string heard_;
};

} // namespace

std::unique_ptr<attempt>
tcp_or_http_attempt(const naming::check_target& target) {
  return std::make_unique<socket_attempt>(target);
}

} // namespace muster::nacos::checks
