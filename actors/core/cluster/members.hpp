#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"

/// Who is in the cluster, as one node sees it.
namespace muster::cluster {

/// `suspicious`: not heard of for a moment; it keeps what it is responsible
/// for. `down`: others take over. `draining`: it serves, and gives away what it
/// has.
enum class member_state : std::uint8_t {
  starting,
  up,
  suspicious,
  down,
  draining
};

/// What a node's settings ask of the placement.
struct placement_wishes {
  /// Of equally near nodes, those with the greatest weight are asked.
  double weight = 1;
  /// The greatest number of all members applies.
  std::uint32_t replicas = 3;
  bool prefers_to_lead = false;
  /// It is not sent to other members: that of partition 0's leader applies.
  bool gathers_leaders = false;
  bool operator==(const placement_wishes&) const = default;
};

/// How a member runs the health checks of the catalog. The numbers are sent to
/// other members.
enum class check_support : std::uint8_t {
  /// Version 0.3.0 or older: it runs its share of all checks, TTLs included.
  shared = 0,
  none = 1,
  /// It leaves all TTL checks to a leader of partition 0 that has this value.
  ttls_on_leader = 2,
};

struct member {
  node_id id;
  std::string host{};
  std::uint16_t http_port = 8848; ///< the main port: names the member
  std::uint16_t sdk_port = 9848;
  std::uint16_t cluster_port = 9849;
  member_state state = member_state::starting;
  /// Drawn at each start of its process; 0 = never seen.
  std::uint64_t boot = 0;
  std::string version{}; ///< of Muster; empty = never seen
  std::string datacenter{};
  std::string region{};
  std::string zone{};
  placement_wishes wishes{};
  /// Partitions, except 0, that it shows from tables of its own, in order.
  std::vector<std::uint64_t> shows{};
  /// It takes part in comparisons of tables.
  bool compares = false;
  check_support checks = check_support::shared;
  /// The newest model::command_set that it applies; presumed while boot is 0.
  std::uint32_t command_set = 0;
  /// Tries to reach it that failed since the last one that did not.
  std::uint32_t failures = 0;
  wall_time changed{}; ///< when `state` did

  /// `host:http_port`, without brackets: Nacos' name for it.
  std::string address() const;
};

/// Immutable; replaced as a whole. Sorted by address, so that all nodes that
/// see the same members see them in the same order.
struct member_list {
  std::uint64_t version = 0; ///< rises with each change that this node sees
  node_id self;
  std::vector<member> all; ///< with this node itself

  const member* find(node_id id) const;
  const member& own() const;
};
using member_list_ptr = std::shared_ptr<const member_list>;

/// Whether all other members apply the commands of that set.
/// `failed_precondition`: one is too old. Else `unavailable`: one may be too
/// old. Who is down does not count: most members commit without it, and it
/// learns from them what it lacks.
result<void> check_all_apply(const member_list& members,
                             std::uint32_t command_set);

/// A node that stands alone.
member_list_ptr alone(member self);

/// The id of the node with that main address: the same wherever it is
/// computed, never 0. FNV-1a, 64 bits, as its authors publish it.
node_id id_of(std::string_view host, std::uint16_t http_port);

/// `host:port` as people write it and settings read it: an IPv6 address stands
/// in brackets.
std::string address_text(std::string_view host, std::uint32_t port);

/// UP, SUSPICIOUS, …: as Nacos writes them.
std::string_view name_of(member_state state);

} // namespace muster::cluster
