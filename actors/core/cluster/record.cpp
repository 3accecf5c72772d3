#include "actors/core/cluster/record.hpp"

#include <algorithm>
#include <utility>

namespace muster::cluster {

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
