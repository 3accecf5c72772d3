#include "actors/support/accounts/ldap/socket.hpp"

#include <algorithm>
#include <cerrno>
#include <limits>
#include <memory>
#include <system_error>

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "actors/support/resolver/look_up.hpp"

namespace muster::ldap {

result<void> socket::connect(const std::string& host, std::uint16_t port) {
  const auto found = name_look_up(host).wait_until(latest_);
  MUSTER_TRY(found);
  int problem = ETIMEDOUT;
  auto untried = std::ssize(*found);
  for (const auto& address : *found) {
    // Share the time, so that an unresponsive address leaves some for the rest.
    const auto share = left() / untried--;
    problem = try_address(address, port, system_clock().steady() + share);
    if (problem == 0)
      return {};
  }
  return fail(errc::unavailable, std::generic_category().message(problem));
}

ssize_t socket::read(void* into, std::size_t size) {
  for (;;) {
    if (const int problem = wait_for(POLLIN, latest_); problem != 0) {
      errno = problem;
      return -1;
    }
    const auto got = ::recv(descriptor_, into, size, 0);
    if (got >= 0 || errno != EAGAIN)
      return got;
  }
}

ssize_t socket::write(const void* from, std::size_t size) {
  for (;;) {
    if (const int problem = wait_for(POLLOUT, latest_); problem != 0) {
      errno = problem;
      return -1;
    }
    const auto sent = ::send(descriptor_, from, size, MSG_NOSIGNAL);
    if (sent >= 0 || errno != EAGAIN)
      return sent;
  }
}

int socket::expired() const {
  if (stop_.stop_requested())
    return ECANCELED;
  return left() <= milliseconds::zero() ? ETIMEDOUT : 0;
}

milliseconds socket::left() const {
  return latest_ - system_clock().steady();
}

int socket::try_address(const std::string& address, std::uint16_t port,
                        steady_time until) {
  close();
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found)
      != 0)
    return EINVAL;
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> to(found, freeaddrinfo);
  descriptor_ =
      ::socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (descriptor_ < 0)
    return errno;
  on_stop_.emplace(stop_, [at = descriptor_] { ::shutdown(at, SHUT_RDWR); });
  if (::connect(descriptor_, to->ai_addr, to->ai_addrlen) == 0)
    return 0;
  if (errno != EINPROGRESS)
    return errno;
  if (const int problem = wait_for(POLLOUT, until); problem != 0)
    return problem;
  int problem = 0;
  socklen_t size = sizeof problem;
  ::getsockopt(descriptor_, SOL_SOCKET, SO_ERROR, &problem, &size);
  return problem;
}

int socket::wait_for(short events, steady_time until) const {
  for (;;) {
    if (const int over = expired(); over != 0)
      return over;
    const auto time = (until - system_clock().steady()).count();
    if (time <= 0)
      return ETIMEDOUT;
    pollfd one{descriptor_, events, 0};
    const int ready = ::poll(&one, 1,
                             static_cast<int>(std::min<std::int64_t>(
                                 time, std::numeric_limits<int>::max())));
    if (ready > 0)
      return 0;
    if (ready < 0 && errno != EINTR)
      return errno;
  }
}

void socket::close() {
  // Reset this first, or it could shut down a reused descriptor number.
  on_stop_.reset();
  if (descriptor_ >= 0)
    ::close(descriptor_);
  descriptor_ = -1;
}

} // namespace muster::ldap
