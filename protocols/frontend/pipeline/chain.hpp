#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "protocols/frontend/auth/authorizer.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Authenticates, authorizes and rate-limits all HTTP and gRPC requests.
namespace muster::pipeline {

/// A request as the chain sees it, on any transport. The transport implements
/// this; it is used by one thread at a time.
class request_view {
public:
  request_view(const common::permission& permission, std::string_view limit,
               access::transport_kind transport, std::string_view peer) noexcept
      : needs(permission), point(limit), through(transport), address(peer) {}
  request_view(const request_view&) = delete;
  request_view& operator=(const request_view&) = delete;
  virtual ~request_view() = default;

  /// These two are called only if they matter, so they may parse and allocate.
  virtual common::shown_credentials credentials() const = 0;
  virtual std::vector<std::string> resources() const = 0;

  const common::permission& needs;
  const std::string_view point; ///< as `common::route::point`
  const access::transport_kind through;
  const std::string_view address; ///< of the connection's peer
};

/// Why the chain rejects a request. The transport or product renders it.
struct denial {
  enum class cause : std::uint8_t {
    closed,      ///< the node is starting or impaired
    rate_limit,  ///< see `wait`
    credentials, ///< they are wrong, or cannot be verified now
    anonymous,   ///< a permission is needed and the caller is unknown
    permission,  ///< the caller is known and lacks the permission
  };
  cause by;
  error why;
  milliseconds wait{0}; ///< until a request will be accepted again
};

struct verdict {
  std::optional<denial> denied = {};
  /// A password has to be verified first: call `chain::log_in`.
  bool needs_log_in = false;
  /// Also set if an authenticated caller is denied, for the audit log.
  common::admitted who = {};
};

/// The steps before a handler, in their order: node state, limit per address,
/// authentication, authorization, limit per user and per point.
///
/// A cheap view of objects that the listener owns and that outlive it. Any
/// thread. A transport with checks of its own between the steps calls them one
/// by one; others call `admit`.
class chain {
public:
  /// `traffic` is null if there are no limits.
  chain(const api::node& node, const common::authorizer& auth,
        common::traffic_control* traffic) noexcept
      : node_(&node), auth_(&auth), traffic_(traffic) {}

  std::optional<denial> check_state(const common::permission& needs) const;
  /// Whether `check_waiting` applies to a request that waits for a change.
  bool can_wait_elsewhere(const common::permission& needs) const;
  /// Denies further waiting if other members would learn of a change sooner.
  std::optional<denial> check_waiting() const;
  std::optional<denial> limit_address(const request_view& request) const;
  /// Authenticates, authorizes and calls `limit_caller`.
  verdict admit_caller(const request_view& request) const;
  /// All of the above.
  verdict admit(const request_view& request) const;
  /// Completes a verdict with `needs_log_in`. On a thread with an actor bridge.
  boost::asio::awaitable<verdict> log_in(const request_view& request) const;

  std::optional<denial> authorize(const request_view& request,
                                  const access::caller& caller) const;
  std::optional<denial> limit_caller(const request_view& request,
                                     const access::caller& caller) const;
  /// The caller with its current permissions.
  access::caller renew(const common::admitted& caller) const {
    return auth_->renew(caller);
  }
  /// Whether the permission requires authentication.
  bool guards(const common::permission& needs) const noexcept {
    return needs.what != common::action::none && auth_->guards(needs.where);
  }

private:
  verdict decide(const request_view& request,
                 result<common::admitted> known) const;
  bool limits_requests() const noexcept {
    return traffic_ != nullptr && traffic_->limits_requests();
  }

  const api::node* node_;
  const common::authorizer* auth_;
  common::traffic_control* traffic_;
};

} // namespace muster::pipeline
