#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"

namespace muster {

/// IP addresses as text, in order of preference and without duplicates.
using ip_addresses = std::vector<std::string>;

/// A host name lookup that starts on construction and runs on its own thread.
/// It cannot be cancelled, and finishes in the background if the caller stops
/// waiting. The caller owns it and can use it from any thread.
class name_look_up {
public:
  /// The resolver function, which can block indefinitely.
  using resolve_function =
      std::function<result<ip_addresses>(const std::string& host)>;

  /// An IP address resolves to itself immediately.
  explicit name_look_up(const std::string& host);
  /// For tests.
  name_look_up(const std::string& host, const resolve_function& by);

  /// Blocks until `latest` at most. Fails with `not_found` if the host does not
  /// exist, with `deadline_exceeded` on timeout, and otherwise with
  /// `unavailable`. Error messages name the host.
  result<ip_addresses> wait_until(steady_time latest) const;

private:
  struct flight;
  struct flights;
  static std::shared_ptr<flight> begin(const std::string& host,
                                       const resolve_function& by);

  std::string host_;
  std::shared_ptr<flight> flight_;
};

/// Starts a lookup and waits for it.
result<ip_addresses> look_up(const std::string& host, milliseconds at_most);

} // namespace muster
