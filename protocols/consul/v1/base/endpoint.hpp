#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "protocols/consul/v1/base/call.hpp"

namespace muster::consul::v1 {

/// What the server does around a handler.
enum trait : std::uint16_t {
  /// Takes `index` and `wait`, and tells its index and who leads.
  blocks = 1U << 0U,
  /// Tells its consistency, and takes `cached`.
  discovers = 1U << 1U,
  /// Refuses `ns` and `partition`.
  scoped = 1U << 2U,
  /// Is answered from what this node has, also without a leader.
  local = 1U << 3U,
  /// The same, but only while there is no leader.
  lenient = 1U << 4U,
  /// What it changes depends on nothing that this node has.
  blind = 1U << 5U,
  /// A token that nobody knows is no reason to refuse it.
  tokenless = 1U << 6U,
  /// 401 while ACLs are off.
  of_acls = 1U << 7U,
  /// Reaches beyond this door: closed if only the other doors ask who it is.
  of_cluster = 1U << 8U,
  /// Errors have the headers of a query, as in Consul.
  index_on_errors = 1U << 9U,
  /// Waits or streams in a way of its own.
  lasts = 1U << 10U,
  /// A sign of life, of which the audit log keeps nothing.
  heartbeat = 1U << 11U,
  /// Takes a body as large as the port does.
  bulky = 1U << 12U,
  /// Short and called often, so it runs on the connection's I/O thread.
  frequent = 1U << 13U,
  /// Health checks that Muster sends may call it.
  check_target = 1U << 14U,
};

/// The right that a route needs. For kinds without names, and for `agent`, it
/// is checked before the handler runs; for the others the handler checks it on
/// each thing that it touches or shows, and `dispatch` verifies that it has.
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
  /// What it does otherwise than in Consul, for the manual.
  std::string_view remark = {};

  constexpr bool is(trait one) const noexcept { return (traits & one) != 0; }
};
using endpoint_list = std::span<const endpoint>;

/// Each stands beside its handlers.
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
