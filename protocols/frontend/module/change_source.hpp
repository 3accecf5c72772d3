#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/core/accounts/table_snapshot.hpp"
#include "muster/change.pb.h"
#include "protocols/frontend/module/delivery.hpp"
#include "protocols/frontend/routing/route.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::frontend {

/// A config that a client may have meant.
struct neighbor {
  pb::changes::Target config;
  /// Its namespace has the name that the client passes as an ID.
  bool is_scope_named_so = false;
};

/// What an API supplies so that its configs can have change requests and
/// explanations: its permissions, its commands, and what it serves. Used on any
/// thread that runs handlers. The arguments must outlive a call.
class change_source {
public:
  template <class T>
  using async = boost::asio::awaitable<result<T>>;
  using target = pb::changes::Target;
  using request = pb::changes::Request;
  using writer = std::function<async<model::outcome>()>;

  virtual ~change_source() = default;

  virtual target::Api api() const = 0;
  /// Checks the names, and gives them the spelling that the API stores.
  virtual result<void> normalize(target& config) const = 0;

  virtual async<bool> may_read(common::context& call,
                               const target& config) const = 0;
  /// Only for display. Unlike `authorize`, it uses no quota and is not audited.
  virtual async<bool> may_publish(common::context& call,
                                  const target& config) const = 0;
  /// Fails with `permission_denied` unless the caller could do this directly if
  /// there were no policy.
  virtual async<void> authorize(common::context& call, const target& config,
                                request::Action action) const = 0;

  /// Returns the command that would make the change directly.
  virtual async<pb::Command> command_for(common::context& call,
                                         const target& config,
                                         const request& wanted) const = 0;

  /// Returns the number of the config's listeners at each address, or nothing
  /// if the API cannot tell.
  virtual async<std::vector<std::size_t>>
  count_listeners(common::context& /*call*/, const target& /*config*/) const {
    co_return std::vector<std::size_t>{};
  }

  /// The authentication switch that applies to its clients.
  virtual common::scope client_scope() const { return common::scope::accounts; }
  /// Uses the code that serves clients. Returns at least one delivery.
  virtual async<std::vector<delivery>>
  explain(common::context& call, const target& config,
          const client_description& client) const = 0;
  virtual async<std::vector<neighbor>>
  find_neighbors(common::context& call, const target& config) const = 0;

  /// Calls `write`, which can create the config. It is for quotas that the
  /// command does not enforce itself.
  virtual async<model::outcome> within_quotas(common::context& /*call*/,
                                              const target& /*config*/,
                                              const writer& write) const {
    return write();
  }
};

/// Returns an empty name without a login. A user's token acts as that user, who
/// could otherwise approve their own change.
inline std::string account_of(const access::caller& caller) {
  const auto* who = caller.who.get();
  while (who != nullptr && who->within && !who->within->name.empty())
    who = who->within.get();
  return who != nullptr ? who->name : std::string();
}

/// A principal would lack a role that has no permissions.
inline bool has_role(const api::node& node, const std::string& account,
                     std::string_view role) {
  const auto accounts = node.account_snapshot();
  if (!accounts)
    return false;
  const auto bound = accounts->roles_of_users().find(account);
  return bound
         && std::count(bound->roles.begin(), bound->roles.end(), role) != 0;
}

/// Rejects a field of a request that the API would otherwise ignore.
inline result<void> refuse_if(bool is_used, const char* message) {
  return is_used ? fail(errc::invalid_argument, message) : result<void>{};
}

inline bool is_for_gray(const pb::changes::Request& wanted) {
  return wanted.gray() || !wanted.gray_ips().empty()
         || !wanted.gray_labels().empty();
}

} // namespace muster::frontend
