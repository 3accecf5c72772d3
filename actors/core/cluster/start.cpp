#include "actors/core/cluster/start.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/cluster/members.hpp"
#include "actors/core/cluster/record.hpp"

namespace muster::cluster {

namespace {

std::unexpected<error> refuse(std::string why) {
  return fail(errc::failed_precondition, std::move(why));
}

std::string text_of(const host_port& at) {
  return address_text(at.host, at.port);
}

std::string text_of(const std::vector<host_port>& all) {
  std::string out;
  for (const auto& each : all)
    out += (out.empty() ? "" : ",") + text_of(each);
  return out;
}

host_port address_in(const pb::MemberRecord& m) {
  return {m.address().host(),
          static_cast<std::uint16_t>(m.address().http_port())};
}

/// Finds the main address on one of these hosts whose hash is `id`.
std::optional<host_port> address_behind(node_id id,
                                        const std::vector<std::string>& hosts) {
  // The hashes of `host:` followed by each port number. Each is computed from
  // the hash of the number without its last digit.
  std::vector<std::uint64_t> hashes(
      std::size_t{std::numeric_limits<std::uint16_t>::max()} + 1);
  for (const auto& host : hosts) {
    hashes[0] = fnv1a(host + ":");
    for (std::size_t port = 1; port < hashes.size(); ++port) {
      const char digit = static_cast<char>('0' + port % 10);
      hashes[port] = fnv1a({&digit, 1}, hashes[port / 10]);
      if (hashes[port] == id.value)
        return host_port{host, static_cast<std::uint16_t>(port)};
    }
  }
  return std::nullopt;
}

/// Member IDs are address hashes, so all nodes with the same list agree on
/// them.
result<start_plan> with_list(const start_preferences& wish,
                             const own_place& here) {
  const auto self = here.find(wish.list);
  MUSTER_TRY(self);
  start_plan out;
  for (const auto& each : wish.list) {
    const placed_member member{id_of(each.host, each.port), each};
    if (each == *self)
      out.self = member;
    else
      out.others.push_back(member);
  }
  return out;
}

/// Starts as the recorded member, regardless of the configured list.
result<start_plan> as_member(const pb::MembershipRecord& members,
                             const pb::MemberRecord& own,
                             const start_preferences& wish,
                             const own_place& here) {
  const auto self = moved_to(address_in(own), wish.moved);
  const auto cluster =
      members.id().empty() ? "its cluster" : "cluster " + members.id();
  const auto whose = "the data directory belongs to the member " + text_of(self)
                     + " of " + cluster;
  if (wish.how == start_preferences::mode::alone)
    return refuse(whose
                  + " and cannot be used by a standalone node, because "
                    "acknowledged writes could be lost. Remove the standalone "
                    "setting, or use an empty data directory. To shrink the "
                    "cluster, run 'musterctl member remove HOST:PORT'");
  const auto found = here.find({self});
  // Name resolution is unavailable, so the address may still be this node's.
  if (!found && found.error().code == errc::unavailable)
    return std::unexpected(found.error());
  if (!found)
    return refuse(whose + ", but this node is " + here.name
                  + ". Check that this is the right data directory. If the "
                    "member has moved to this address, start it with --moved "
                  + text_of(self) + "=NEW-HOST:PORT");
  start_plan out;
  out.self = placed_member{node_id{own.node()}, self};
  out.moved = wish.moved;
  std::vector<host_port> all;
  for (const auto& each : members.members()) {
    all.push_back(moved_to(address_in(each), wish.moved));
    if (each.node() != own.node())
      out.others.push_back({node_id{each.node()}, all.back()});
  }
  if (wish.list.empty())
    out.remark = "no member list is configured: ";
  else if (!std::ranges::is_permutation(all, wish.list))
    out.remark = "the configured member list (" + text_of(wish.list)
                 + ") differs from the cluster's: ";
  if (!out.remark.empty())
    out.remark += "this node starts as the member " + text_of(self) + " of "
                  + cluster + " (" + text_of(all)
                  + "), as recorded in its data directory";
  return out;
}

result<start_plan> with_empty_directory(const start_preferences& wish,
                                        const own_place& here) {
  if (wish.how == start_preferences::mode::alone)
    return start_plan{};
  if (!wish.list.empty())
    return with_list(wish, here);
  if (wish.how == start_preferences::mode::cluster)
    return refuse("cluster mode is set (standalone=false or MODE=cluster), but "
                  "there is no member list; set --members or member.list, or "
                  "list the members in cluster.conf");
  return start_plan{};
}

/// The directory was created by a member that never learned of the other
/// members.
result<start_plan> as_nameless_member(const host_port& was,
                                      const start_preferences& wish,
                                      const own_place& here) {
  const auto whose = "the data directory was created by the member "
                     + text_of(was) + " of a cluster";
  if (wish.how == start_preferences::mode::alone)
    return refuse(whose
                  + " and cannot be used by a standalone node; start it with "
                    "the cluster's --members, or with an empty data directory");
  if (wish.list.empty())
    return refuse(whose
                  + " but contains no member list yet; start it with the "
                    "cluster's --members");
  auto plan = with_list(wish, here);
  if (plan && plan->self->at != was)
    return refuse(whose + ", but this node is " + text_of(plan->self->at)
                  + ". Check that this is the right data directory");
  return plan;
}

/// The data belongs to a standalone node.
result<start_plan> with_own_data(node_id node, const start_preferences& wish,
                                 const own_place& here) {
  if (wish.how == start_preferences::mode::alone || wish.list.empty()) {
    start_plan alone;
    if (wish.how == start_preferences::mode::cluster)
      alone.remark = "standalone=false, but there is no member list: the node "
                     "remains standalone";
    return alone;
  }
  const auto self = here.find(wish.list);
  MUSTER_TRY(self);
  const auto own = text_of(*self);
  // Two empty nodes could outvote the one that has the data.
  if (wish.list.size() > 1)
    return refuse(
        "the data directory belongs to a standalone node, so it cannot form a "
        "new cluster together with other nodes. To keep its data, start it "
        "with --members "
        + own + ", start each other node with --members " + own
        + ",HOST:PORT (its own address) and an empty data directory, and add "
          "them with musterctl member add HOST:PORT --node "
        + own
        + ". To join an existing cluster instead, use an empty data directory");
  start_plan out;
  out.self = placed_member{node, *self};
  out.remark = "this standalone node is now a cluster whose only member is "
               + own
               + "; add other nodes with 'musterctl member add HOST:PORT'";
  return out;
}

} // namespace

host_port moved_to(host_port at, const std::vector<address_change>& moved) {
  const auto found = std::ranges::find(moved, at, &address_change::from);
  return found != moved.end() ? found->to : at;
}

result<start_plan> plan_start(const directory_knowledge& directory,
                              const start_preferences& preferences,
                              const own_place& here) {
  if (!directory.node)
    return with_empty_directory(preferences, here);
  const auto node = *directory.node;
  if (directory.members) {
    const auto* own = find(*directory.members, node);
    if (own == nullptr)
      return refuse("the data directory is inconsistent: its node ID "
                    + std::to_string(node.value)
                    + " is not in its stored member list");
    return as_member(*directory.members, *own, preferences, here);
  }
  for (const auto& each : preferences.list)
    if (id_of(each.host, each.port) == node)
      return as_nameless_member(each, preferences, here);
  for (const auto& each : preferences.moved)
    if (id_of(each.from.host, each.from.port) == node)
      return as_nameless_member(each.from, preferences, here);
  if (const auto was = address_behind(node, here.hosts))
    return as_nameless_member(*was, preferences, here);
  return with_own_data(node, preferences, here);
}

} // namespace muster::cluster
