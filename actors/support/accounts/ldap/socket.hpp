#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>

#include <sys/types.h>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

namespace muster::ldap {

/// A TCP connection that ends at a deadline whatever the peer does, and
/// immediately on a stop request. Not thread-safe.
class socket {
public:
  socket(steady_time latest, std::stop_token stop)
      : latest_(latest), stop_(std::move(stop)) {}
  socket(const socket&) = delete;
  socket& operator=(const socket&) = delete;
  ~socket() { close(); }

  /// Connects to the first of the host's addresses that accepts. Call it once.
  result<void> connect(const std::string& host, std::uint16_t port);

  /// Like recv(2) and send(2) on a blocking socket, but they can also fail with
  /// `ETIMEDOUT` and `ECANCELED`.
  ssize_t read(void* into, std::size_t size);
  ssize_t write(const void* from, std::size_t size);

  int descriptor() const noexcept { return descriptor_; }
  /// Returns the errno value for a timeout or stop request, or 0 if neither
  /// occurred.
  int expired() const;
  /// The time until the deadline.
  milliseconds left() const;

private:
  /// Returns 0 or an errno value.
  int try_address(const std::string& address, std::uint16_t port,
                  steady_time until);
  /// Returns 0 when the socket is ready for these poll(2) events.
  int wait_for(short events, steady_time until) const;
  void close();

  const steady_time latest_;
  const std::stop_token stop_;
  int descriptor_ = -1;
  /// Wakes anything that waits on the socket, including libldap.
  std::optional<std::stop_callback<std::function<void()>>> on_stop_;
};

} // namespace muster::ldap
