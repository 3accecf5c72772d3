#include "actors/core/cluster/record.hpp"

#include <algorithm>
#include <utility>

namespace muster::cluster {

namespace {

void list_address(std::string& list, const std::string& host,
                  std::uint32_t port) {
  list += (list.empty() ? "" : ", ") + address_text(host, port);
}

/// The members of `earlier` that founded `later` on other data directories,
/// while another of its members was listed there but never took part.
std::string refounders(const pb::MembershipRecord& earlier,
                       const pb::MembershipRecord& later) {
  std::string out;
  bool is_one_absent = false;
  for (const auto& each : later.members()) {
    const auto* was = find(earlier, node_id{each.node()});
    if (!each.founder() || was == nullptr || was->incarnation().empty())
      continue;
    if (each.incarnation().empty())
      is_one_absent = true;
    else if (each.incarnation() != was->incarnation())
      list_address(out, each.address().host(), each.address().http_port());
  }
  return is_one_absent ? out : std::string();
}

} // namespace

const pb::MemberRecord* find(const pb::MembershipRecord& record, node_id node) {
  const auto found =
      std::ranges::find(record.members(), node.value, &pb::MemberRecord::node);
  return found != record.members().end() ? &*found : nullptr;
}

pb::MemberAddress address_of(const member& m) {
  pb::MemberAddress out;
  out.set_host(m.host);
  out.set_http_port(m.http_port);
  out.set_sdk_port(m.sdk_port);
  out.set_cluster_port(m.cluster_port);
  return out;
}

member member_at(node_id id, const pb::MemberAddress& at) {
  return {.id = id,
          .host = at.host(),
          .http_port = static_cast<std::uint16_t>(at.http_port()),
          .sdk_port = static_cast<std::uint16_t>(at.sdk_port()),
          .cluster_port = static_cast<std::uint16_t>(at.cluster_port())};
}

std::vector<member> members_in(const pb::MembershipRecord& record,
                               const std::vector<member>& configured,
                               const std::vector<address_change>& moved) {
  std::vector<member> out;
  for (const auto& each : record.members()) {
    const node_id id{each.node()};
    const auto& at = each.address();
    auto is = member_at(id, at);
    const auto was = is.http_port;
    const auto now = moved_to({is.host, was}, moved);
    const auto known = std::ranges::find(configured, id, &member::id);
    if (known != configured.end() && known->host == now.host
        && known->http_port == now.port) {
      out.push_back(*known);
      continue;
    }
    // The other ports keep their distance from the main one.
    for (auto* port : {&is.http_port, &is.sdk_port, &is.cluster_port})
      *port = static_cast<std::uint16_t>(*port + now.port - was);
    is.host = now.host;
    out.push_back(std::move(is));
  }
  return out;
}

result<node_id> member_named(const pb::MembershipRecord& record,
                             const member& wanted) {
  for (const auto& each : record.members())
    if (each.address().host() == wanted.host
        && each.address().http_port() == wanted.http_port)
      return node_id{each.node()};
  const auto* moved = find(record, wanted.id);
  if (moved == nullptr)
    return wanted.id;
  return fail(
      errc::failed_precondition,
      wanted.address() + " is the former address of the member at "
          + address_text(moved->address().host(), moved->address().http_port())
          + "; use that address for the member, or choose another address for "
            "a new node");
}

bool is_member(const pb::MembershipRecord& record, node_id node,
               std::string_view incarnation) {
  const auto* m = find(record, node);
  return m && (m->incarnation().empty() || m->incarnation() == incarnation);
}

std::string explain_other_cluster(const pb::MembershipRecord& own,
                                  const pb::MembershipRecord& other) {
  const std::string remedy =
      " The two clusters are never merged. To continue with the earlier data, "
      "stop all nodes and run musterd --data DIR --recovery-report on a node "
      "that has it";
  if (const auto lost = refounders(own, other); !lost.empty())
    return lost + " started with empty data directories while this node was "
           + "unreachable, and founded the new cluster " + other.id()
           + ". This node keeps the data of the earlier cluster " + own.id()
           + "." + remedy;
  if (const auto lost = refounders(other, own); !lost.empty())
    return "this cluster, " + own.id() + ", was founded by " + lost
           + " with empty data directories. A member that was unreachable then "
             "is back, and has the data of the earlier cluster "
           + other.id() + "." + remedy;
  std::string members;
  for (const auto& each : other.members())
    list_address(members, each.address().host(), each.address().http_port());
  return "refusing a node of cluster " + other.id() + " (members: " + members
         + "): this node belongs to cluster " + own.id()
         + " and keeps its data. If one of the two replaced the other in a "
           "restore or recovery, stop the former members, move their data "
           "directories aside, and add them with musterctl member add "
           "HOST:PORT";
}

beginning::beginning(node_id self, std::vector<node_id> configured)
    : self_(self), configured_(std::move(configured)) {
  std::ranges::sort(configured_);
  heard_of_none(self_);
}

beginning::beginning(node_id self, const pb::MembershipRecord& record)
    : self_(self) {
  learned(record);
}

void beginning::heard_of_none(node_id from) {
  without_.insert(from);
  found_if_alone();
}

void beginning::missed(node_id other) {
  missed_.insert(other);
  found_if_alone();
}

void beginning::found_if_alone() {
  if (members_ || kept_out_)
    return;
  const auto without = std::ranges::count_if(
      configured_, [this](node_id n) { return without_.contains(n); });
  const auto is_clear = [this](node_id n) {
    return without_.contains(n) || missed_.contains(n);
  };
  if (static_cast<std::size_t>(without) > configured_.size() / 2
      && std::ranges::all_of(configured_, is_clear))
    members_ = raft::configuration{configured_, {}, {}};
}

std::string
beginning::explain_founding(const std::vector<member>& founders) const {
  std::string all;
  std::string unreached;
  for (const auto& each : founders) {
    list_address(all, each.host, each.http_port);
    if (!without_.contains(each.id))
      list_address(unreached, each.host, each.http_port);
  }
  auto out = "founding a new cluster with the members " + all + ". ";
  if (!unreached.empty())
    out += "Not reached: " + unreached
           + ". If a cluster existed before, its data may still be there, and "
             "the new cluster starts empty: stop this node and see \"Recover "
             "from a lost majority\" in the manual. ";
  return out
         + "Once the cluster runs, set cluster.initial-state=existing so that "
           "empty data directories cannot found another one";
}

void beginning::learned(const pb::MembershipRecord& record) {
  if (members_)
    return;
  members_.emplace();
  const auto* own = find(record, self_);
  if (!own || !own->founder())
    return;
  for (const auto founder : record.founders())
    members_->voters.emplace_back(founder);
  std::ranges::sort(members_->voters);
}

} // namespace muster::cluster
