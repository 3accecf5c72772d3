#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/access/caller.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/frontend/auth/authenticator.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Identifies callers and checks the permissions of routes and messages.
namespace muster::common {

/// Nacos' three `core.auth` switches.
struct auth_switches {
  bool open = false;
  bool admin = false;
  bool console = false;
  bool metrics = false; ///< Muster's own
  /// The principal for anonymous callers, if they have any permissions.
  access::principal_ptr nobody = nullptr;

  /// Whether anything other than metrics requires authentication.
  bool any() const noexcept { return open || admin || console; }
  /// Whether the scope requires authentication.
  bool guards(scope where) const noexcept;
};

/// A caller and the identity that it proved.
struct admitted {
  access::caller caller;
  identity by; ///< empty if no credentials were needed or sent
};

/// Every API consults the authorizer before it runs a handler. It is
/// thread-safe, and the node must outlive it. A scope whose switch is off needs
/// no credentials and allows everything. With the switch on, the node's
/// accounts apply; if there are none, every request that needs a permission is
/// denied. Missing data never grants access.
class authorizer {
public:
  /// `authn` may be null. Credentials are then ignored, and every caller is
  /// anonymous.
  authorizer(auth_switches switches, const api::node& node,
             std::shared_ptr<authenticator> authn = nullptr) noexcept
      : switches_(std::move(switches)), node_(node), authn_(std::move(authn)) {
    // nop
  }

  /// Whether the scope requires authentication.
  bool guards(scope where) const noexcept { return switches_.guards(where); }

  /// Returns the name of the header that identifies other servers, for
  /// `shown.server`. It is empty if none is configured.
  std::string_view server_header() const noexcept {
    return authn_ ? authn_->server_header() : std::string_view{};
  }

  /// Identifies the caller of a request or stream using the current accounts.
  /// `from` is the peer address. Fails with `unauthenticated` for invalid
  /// credentials. Returns nothing if `log_in` must verify a password first.
  std::optional<result<admitted>>
  recognise(scope where, access::transport_kind through, std::string_view from,
            const shown_credentials& shown) const;
  /// Needs a thread with an actor bridge. `from` must outlive the coroutine.
  boost::asio::awaitable<result<admitted>>
  log_in(access::transport_kind through, std::string_view from,
         std::string user, std::string password) const;
  /// Returns the caller with current permissions, for long-running requests.
  /// Its principal is null if the identity is no longer valid.
  access::caller renew(const admitted& before) const;

  /// Returns success, or `permission_denied` with the reason.
  /// `name_resources()` returns the names of the requested resources, like a
  /// `resource_namer`; it is called only if they affect the decision.
  template <class Namer>
  result<void> decide(const permission& needs, const access::caller& client,
                      Namer&& name_resources) const {
    if (needs.what == action::none || access::may_everything(client))
      return {};
    if (!client.who || needs.of == resource::none)
      return refuse();
    if (needs.of == resource::identity)
      return client.who->name.empty() ? refuse() : result<void>{};
    if (needs.of == resource::fixed)
      return client.may(needs.what, needs.fixed_name) ? result<void>{}
                                                      : refuse();
    return may_all(client, needs.what, name_resources()) ? result<void>{}
                                                         : refuse();
  }

private:
  access::principal_ptr nobody() const;
  bool is_server(scope where, const shown_credentials& shown) const noexcept;
  static admitted admit(identity by, access::transport_kind through,
                        std::string_view from);
  static bool may_all(const access::caller& client, action action,
                      std::span<const std::string> resources) noexcept;
  result<void> refuse() const;

  auth_switches switches_;
  const api::node& node_;
  std::shared_ptr<authenticator> authn_;
};

} // namespace muster::common
