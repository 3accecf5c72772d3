#include "protocols/apis/memquorum/engines.hpp"

#include <algorithm>
#include <utility>

#include "protocols/frontend/pipeline/readiness.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/leadership.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::memquorum {

namespace {

constexpr partition_id first_group{0};
/// After this time, the transfer is retried, possibly to another successor.
constexpr milliseconds successor_timeout{1'500};

/// Returns the groups of which this node has a replica.
std::vector<partition_id> groups_here(const api::node& node) {
  std::vector<partition_id> out{first_group};
  for (const auto shard : shards_of(node, node.members()->own()))
    out.push_back(rules::partition_of_shard(shard));
  return out;
}

std::string group_name(partition_id group) {
  return group == first_group ? "cluster"
                              : "shard-" + std::to_string(group.value - 1);
}

void name_as_registered(const naming::service_view& registered, engine& one) {
  for (const auto& host : registered.hosts) {
    const auto& is = *host->registered;
    const auto whose = is.metadata.find(member_key);
    if (whose != is.metadata.end() && whose->second == one.address) {
      one.name = naming::id_of(is, registered.key.view());
      one.address = cluster::address_text(is.ip, is.port);
      return;
    }
  }
}

/// Returns the members that are acceptable as the new leader.
result<std::vector<node_id>> wanted_leaders(const api::node& node,
                                            const std::string& name) {
  auto heirs = transfer_candidates_of(node, first_group);
  if (name.empty()) {
    if (heirs.empty())
      return fail(errc::failed_precondition, "no other node can become leader");
    return heirs;
  }
  const auto all = engines_of(node);
  const auto named = std::ranges::find(all, name, &engine::name);
  if (named == all.end())
    return fail(errc::not_found, "no node has this nodeId");
  if (named->member != node.members()->self
      && std::ranges::find(heirs, named->member) == heirs.end())
    return fail(errc::failed_precondition,
                "that node is down or is not a voter");
  return std::vector{named->member};
}

} // namespace

std::vector<std::uint32_t> shards_of(const api::node& node,
                                     const api::member& member) {
  std::vector<std::uint32_t> out;
  for (std::uint32_t shard = 0; shard < shard_count(node); ++shard)
    if (node.facts().standalone
        || std::ranges::binary_search(member.shows,
                                      rules::partition_of_shard(shard).value))
      out.push_back(shard);
  return out;
}

node_id leader_of(const api::node& node, partition_id group) {
  return node.facts().standalone ? node.members()->self
                                 : node.group(group).leader;
}

std::string_view role_of(const api::node& node, node_id member) {
  const auto leader = leader_of(node, first_group);
  if (leader.value == 0)
    return "CANDIDATE";
  return leader == member ? "LEADER" : "FOLLOWER";
}

std::vector<engine> engines_of(const api::node& node) {
  const auto members = node.members();
  const auto registered = common::view_of(node, engines_service);
  std::vector<engine> out;
  for (const auto& each : members->all) {
    const bool is_healthy = each.id == members->self
                                ? !unavailability_reason(node)
                                : each.state == api::member_state::up;
    out.push_back({each.id, each.address(), each.address(),
                   role_of(node, each.id), is_healthy, shards_of(node, each)});
    if (registered)
      name_as_registered(*registered, out.back());
  }
  return out;
}

std::string_view name_of(const std::vector<engine>& all, node_id member) {
  const auto found = std::ranges::find(all, member, &engine::member);
  return found == all.end() ? std::string_view{} : found->name;
}

awaitable<node_id> find_leader(common::call_scope by, std::uint32_t shard) {
  const auto group = rules::partition_of_shard(shard);
  const auto members = by.node.members();
  if (by.node.facts().standalone
      || std::ranges::binary_search(members->own().shows, group.value))
    co_return leader_of(by.node, group);
  const frontend::store client(by.node, by.meta, group);
  muster::pb::Query query;
  query.mutable_feed();
  const auto told = co_await client.read_local(std::move(query));
  co_return node_id{told ? told->what->feed().leader() : 0};
}

std::optional<std::string> unavailability_reason(const api::node& node) {
  const auto groups = groups_here(node);
  auto found = pipeline::readiness_of(node, {.leaders = groups});
  if (found.is_ready())
    return std::nullopt;
  if (found.leaderless != nullptr)
    return group_name(*found.leaderless) + " has no leader";
  return std::move(found.reason);
}

std::vector<node_id> transfer_candidates_of(const api::node& node,
                                            partition_id group) {
  const auto members = node.members();
  const auto voters = node.group(group).voters;
  std::vector<node_id> out;
  for (const auto& each : members->all)
    if (voters && each.id != members->self
        && each.state == api::member_state::up
        && std::ranges::find(*voters, each.id) != voters->end())
      out.push_back(each.id);
  return out;
}

awaitable<result<node_id>> move_leadership(common::call_scope by,
                                           std::string to) {
  const auto wanted = wanted_leaders(by.node, to);
  MUSTER_CO_TRY(wanted);
  const auto leader = leader_of(by.node, first_group);
  if (std::ranges::find(*wanted, leader) != wanted->end())
    co_return leader;
  common::leadership_transfer transfer{
      {},
      by.meta.deadline,
      {errc::unknown, "the leadership transfer has not completed yet"},
      successor_timeout};
  const auto members = by.node.members();
  for (const auto id : *wanted) {
    const auto* who = members->find(id);
    transfer.candidates.push_back(who ? *who : api::member{});
  }
  co_return co_await common::transfer_leadership(by, std::move(transfer));
}

void add_raft_metrics(const api::node& node, common::metric_list& out) {
  const auto self = node.members()->self;
  for (const auto group : groups_here(node)) {
    const auto facts = node.group(group);
    const auto leader = leader_of(node, group);
    const prometheus::ClientMetric::Label label{"group", group_name(group)};
    const auto* role = leader == self ? "leader" : "follower";
    // Export one series, not three, because MemQuorum's alert counts series.
    out.gauge("memquorum_raft_state",
              "1 for this node's role in the Raft group", 1,
              {label, {"state", leader.value == 0 ? "candidate" : role}});
    out.counter("memquorum_raft_leader_elections_total",
                "Elections in the Raft group, counted by its current term",
                static_cast<double>(facts.term), {label});
    out.gauge(
        "memquorum_raft_applied_index",
        "Index of the last log entry of the Raft group that this node applied",
        static_cast<double>(facts.applied), {label});
  }
}

} // namespace muster::memquorum
