#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "protocols/apis/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// Flags that control what the server does before and after a handler.
enum trait : std::uint16_t {
  /// Accepts `index` and `wait`, and reports its index and the leader.
  blocks = 1U << 0U,
  /// Reports its consistency mode and accepts `cached`.
  discovers = 1U << 1U,
  /// Rejects `ns` and `partition`.
  scoped = 1U << 2U,
  /// Is served from local state, even without a leader.
  local = 1U << 3U,
  /// Is served from local state only while there is no leader.
  lenient = 1U << 4U,
  /// Makes a change that does not depend on this node's state.
  blind = 1U << 5U,
  /// Is not rejected because of an unknown token.
  tokenless = 1U << 6U,
  /// Returns 401 while ACLs are disabled.
  of_acls = 1U << 7U,
  /// Reaches beyond this API, so it is denied if only other APIs authenticate.
  of_cluster = 1U << 8U,
  /// Errors have the headers of a query, as in Consul.
  index_on_errors = 1U << 9U,
  /// Implements its own waiting or streaming.
  lasts = 1U << 10U,
  /// Is a heartbeat, which the audit log does not record.
  heartbeat = 1U << 11U,
  /// Accepts a body up to the port's size limit.
  accepts_large_body = 1U << 12U,
  /// Short and called often, so it runs on the connection's I/O thread.
  frequent = 1U << 13U,
  /// Health checks that Muster sends may call it.
  check_target = 1U << 14U,
};

/// The permission that a route needs. For unnamed kinds and for `agent`, it is
/// checked before the handler runs. Otherwise the handler checks it for each
/// item that it changes or returns, and `dispatch` verifies that it did.
struct right {
  action what = action::none;
  kind of = kind::key;
};
constexpr right reads(kind of) {
  return {action::read, of};
}
constexpr right writes(kind of) {
  return {action::write, of};
}

struct endpoint {
  std::string_view method;
  /// `{name}` or `{name...}` is the call's `name`.
  std::string_view pattern;
  reply (*handle)(call&);
  right needs = {};
  unsigned traits = 0;
  /// Describes for the manual how the route differs from Consul.
  std::string_view remark = {};

  constexpr bool is(trait trait) const noexcept {
    return (traits & trait) != 0;
  }
};
using endpoint_list = std::span<const endpoint>;

/// Each list is defined next to its handlers.
endpoint_list kv_endpoints();
endpoint_list session_endpoints();
endpoint_list txn_endpoints();
endpoint_list agent_endpoints();
endpoint_list agent_service_endpoints();
endpoint_list catalog_endpoints();
endpoint_list health_endpoints();
endpoint_list console_endpoints();
endpoint_list query_endpoints();
endpoint_list event_endpoints();
endpoint_list coordinate_endpoints();
endpoint_list config_endpoints();
endpoint_list intention_endpoints();
endpoint_list connect_endpoints();
endpoint_list operator_endpoints();
endpoint_list snapshot_endpoints();
endpoint_list token_endpoints();
endpoint_list policy_endpoints();
endpoint_list login_endpoints();

} // namespace muster::consul::v1
