#include "actors/core/cluster/discovery.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/cluster/members.hpp"
#include "actors/core/model/cluster/tables.hpp"

namespace muster::cluster {

namespace {

using probe_list = std::vector<join_probe>;
using step_action = discovery_step::action;

discovery_step wait_because(std::string reason, std::string detail = {}) {
  return {.reason = std::move(reason), .detail = std::move(detail)};
}

void add_detail(std::string& details, const std::string& one) {
  details += (details.empty() ? "" : "; ") + one;
}

template <class Nodes>
std::set<std::string> addresses_of(const Nodes& nodes) {
  std::set<std::string> out;
  for (const pb::JoinNode& each : nodes)
    out.insert(address_text(each));
  return out;
}

/// The status of the node that responded at its own advertised address.
const pb::JoinStatus* status_at(const probe_list& probes,
                                const std::string& address) {
  for (const auto& each : probes)
    if (each.target == address && each.status
        && address_text(each.status->node()) == address)
      return &*each.status;
  return nullptr;
}

std::string why_absent(const probe_list& probes, const std::string& address) {
  const auto found = std::ranges::find(probes, address, &join_probe::target);
  if (found == probes.end())
    return address + ": not contacted yet";
  if (!found->status)
    return address + ": " + found->status.error().message;
  const auto advertised = address_text(found->status->node());
  return advertised == address
             ? address + ": it has no --bootstrap-expect"
             : address + ": the node there advertises " + advertised;
}

std::string silent_configured(const probe_list& probes) {
  std::string out;
  for (const auto& each : probes)
    if (each.is_configured && !each.status)
      add_detail(out, each.target + ": " + each.status.error().message);
  return out;
}

/// Why `own` cannot be in one cluster with a node that responded.
std::string conflicts(const pb::JoinStatus& own, const probe_list& probes) {
  std::string out;
  for (const auto& each : probes) {
    if (!each.status || each.status->incarnation() == own.incarnation())
      continue;
    const auto& other = *each.status;
    if (other.partitions() != own.partitions())
      add_detail(out, each.target + " has storage.partitions="
                          + std::to_string(other.partitions()) + ", not "
                          + std::to_string(own.partitions()));
    else if (address_text(other.node()) == address_text(own.node()))
      add_detail(out, each.target + " also advertises "
                          + address_text(own.node())
                          + "; give each node its own --advertise");
    else if (own.expect() != 0 && other.expect() != 0
             && other.expect() != own.expect())
      add_detail(out, each.target + " has --bootstrap-expect "
                          + std::to_string(other.expect()) + ", not "
                          + std::to_string(own.expect()));
  }
  return out;
}

/// Returns nullopt if no node that responded knows a cluster.
std::optional<discovery_step> join_existing(const pb::JoinStatus& own,
                                            const probe_list& probes,
                                            std::size_t attempt) {
  std::map<std::string, std::string> clusters;
  std::vector<std::size_t> members;
  for (std::size_t at = 0; at < probes.size(); ++at) {
    const auto& other = probes[at].status;
    if (!other || other->cluster().empty()
        || other->incarnation() == own.incarnation())
      continue;
    clusters.emplace(other->cluster(), probes[at].target);
    if (!other->removed()
        && (own.cluster().empty() || own.cluster() == other->cluster()))
      members.push_back(at);
  }
  if (clusters.empty())
    return std::nullopt;
  std::string found;
  for (const auto& [id, target] : clusters)
    add_detail(found, target + " has the data of cluster " + id);
  if (clusters.size() > 1 && own.cluster().empty())
    return wait_because("--join leads to more than one cluster", found);
  if (members.empty())
    return wait_because("no member of the cluster responds", found);
  const auto is_starting = [&](std::size_t at) {
    return !probes[at].status->serving();
  };
  if (!std::ranges::all_of(members, is_starting))
    std::erase_if(members, is_starting);
  // A member that is cut off from the majority must not be asked forever.
  return discovery_step{.what = step_action::join,
                        .source = members[attempt % members.size()]};
}

/// Returns nullopt if no node that responded is founding a cluster.
std::optional<discovery_step> adopt_founders(const pb::JoinStatus& own,
                                             const probe_list& probes) {
  const auto decider = std::ranges::find_if(probes, [](const auto& each) {
    return each.status && !each.status->founders().empty();
  });
  if (decider == probes.end())
    return std::nullopt;
  const auto& founders = decider->status->founders();
  auto others = addresses_of(founders);
  if (own.expect() == 0 || others.erase(address_text(own.node())) == 0)
    return wait_because("waiting for other nodes to found the cluster",
                        decider->target + " is founding it");
  // An absent founder may hold the data of a cluster that ran long ago.
  std::string absent;
  for (const auto& each : others)
    if (status_at(probes, each) == nullptr)
      add_detail(absent, why_absent(probes, each));
  if (!absent.empty())
    return wait_because("waiting for all founders to respond", absent);
  return discovery_step{.what = step_action::adopt,
                        .source =
                            static_cast<std::size_t>(decider - probes.begin()),
                        .founders = {founders.begin(), founders.end()}};
}

} // namespace

std::string address_text(const pb::JoinNode& node) {
  return address_text(node.address().host(), node.address().http_port());
}

discovery::discovery(pb::JoinNode self, std::uint32_t expect)
    : self_(std::move(self)), expect_(expect) {}

void discovery::describe(pb::JoinStatus& own) const {
  own.set_expect(expect_);
  own.set_has_seen_cluster(has_seen_cluster_);
  for (const auto& [_, each] : reached_)
    *own.add_candidates() = each;
  for (const auto& [_, each] : proposal_)
    *own.add_proposal() = each;
}

std::vector<pb::JoinNode> discovery::candidates() const {
  std::vector<pb::JoinNode> out;
  out.reserve(candidates_.size());
  for (const auto& [_, each] : candidates_)
    out.push_back(each);
  return out;
}

bool discovery::is_candidate(const pb::JoinStatus& other) const {
  return expect_ != 0 && other.expect() == expect_;
}

void discovery::remember(const pb::JoinNode& node) {
  auto address = address_text(node);
  if (address != address_text(self_)
      && std::ssize(candidates_) + 1 < model::members_max)
    candidates_.emplace(std::move(address), node);
}

void discovery::probed_by(const pb::JoinStatus& other) {
  if (is_candidate(other) && std::ssize(callers_) < model::members_max)
    callers_.emplace(address_text(other.node()), other.node());
}

/// A candidate that no node reaches is forgotten, unless it was proposed.
void discovery::update_candidates(const probe_list& probes) {
  candidates_.clear();
  reached_.clear();
  for (const auto& [_, each] : proposal_)
    remember(each);
  for (const auto& [_, each] : std::exchange(callers_, {}))
    remember(each);
  for (const auto& probe : probes) {
    if (!probe.status)
      continue;
    const auto& other = *probe.status;
    // A candidate that has become a member is the way into its cluster.
    if (is_candidate(other) || !other.cluster().empty())
      remember(other.node());
    for (const auto& each : other.founders())
      remember(each);
    if (!is_candidate(other))
      continue;
    for (const auto& each : other.candidates())
      remember(each);
    if (probe.target == address_text(other.node())
        && candidates_.contains(probe.target))
      reached_.emplace(probe.target, other.node());
  }
}

void discovery::extend_proposal(const probe_list& probes) {
  proposal_.insert(reached_.begin(), reached_.end());
  proposal_.emplace(address_text(self_), self_);
  const auto mark_listed = [this](const pb::JoinNode& node) {
    if (const auto found = proposal_.find(address_text(node));
        found != proposal_.end())
      found->second.set_is_listed(true);
  };
  for (const auto& probe : probes) {
    if (!probe.status)
      continue;
    if (probe.is_configured)
      mark_listed(probe.status->node());
    for (const auto& each : probe.status->proposal())
      if (each.is_listed())
        mark_listed(each);
  }
}

discovery_step discovery::propose(const probe_list& probes) {
  if (auto silent = silent_configured(probes); !silent.empty())
    return wait_because("a new cluster is founded only when every address of "
                        "--join responds",
                        std::move(silent));
  std::string absent;
  for (const auto& [address, _] : candidates_)
    if (!reached_.contains(address))
      add_detail(absent, why_absent(probes, address));
  if (!absent.empty())
    return wait_because("waiting for all founders to respond", absent);
  if (reached_.size() + 1 < expect_)
    return wait_because("waiting for " + std::to_string(expect_)
                        + " nodes to found a cluster; "
                        + std::to_string(reached_.size() + 1) + " found");
  extend_proposal(probes);
  std::vector<pb::JoinNode> founders;
  founders.reserve(proposal_.size());
  for (const auto& [_, each] : proposal_)
    founders.push_back(each);
  const auto is_same = [](const pb::JoinNode& a, const pb::JoinNode& b) {
    return a.id() == b.id() && a.is_listed() == b.is_listed();
  };
  const auto agrees = [&](const auto& each) {
    return std::ranges::equal(status_at(probes, each.first)->proposal(),
                              founders, is_same);
  };
  const auto listed = std::ranges::find_if(founders, &pb::JoinNode::is_listed);
  const auto& decider = listed != founders.end() ? *listed : founders.front();
  if (decider.id() != self_.id() || !std::ranges::all_of(reached_, agrees))
    return wait_because("agreeing on the founders of a new cluster");
  return {.what = step_action::found, .founders = std::move(founders)};
}

discovery_step discovery::decide(const pb::JoinStatus& own,
                                 const probe_list& probes) {
  update_candidates(probes);
  if (auto step = join_existing(own, probes, attempts_++)) {
    // The members may all go down again before this node has joined.
    give_up_founding();
    return std::move(*step);
  }
  if (auto found = conflicts(own, probes); !found.empty())
    return wait_because("this node's settings conflict with another node's",
                        std::move(found));
  const auto has_seen_cluster = [](const join_probe& each) {
    return each.status && each.status->has_seen_cluster();
  };
  if (has_seen_cluster_ || std::ranges::any_of(probes, has_seen_cluster))
    return wait_because("a cluster exists, but no address of --join leads to "
                        "one of its members",
                        silent_configured(probes));
  if (auto step = adopt_founders(own, probes))
    return std::move(*step);
  if (expect_ == 0)
    return wait_because("no address of --join leads to a cluster",
                        silent_configured(probes));
  return propose(probes);
}

} // namespace muster::cluster
