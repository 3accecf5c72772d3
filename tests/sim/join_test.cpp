// Nodes that found and join a cluster by themselves, with lost messages,
// partitions, crashes, elections and lost disks. Discovery, admission and the
// cluster record are the real ones. Raft is reduced to "a majority can commit".
#include <doctest/doctest.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/core/cluster/admission.hpp"
#include "actors/core/cluster/discovery.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/cluster/tables.hpp"
#include "tests/harness/support/environment.hpp"
#include "tests/harness/support/map_state.hpp"
#include "tests/sim/raft/random.hpp"

using namespace muster;

namespace {

struct join_sim_node {
  pb::JoinNode name;
  // The disk.
  std::string incarnation;
  std::vector<pb::JoinNode> founders;
  bool has_record = false;
  // The process. It runs if `discovery` is set.
  std::optional<cluster::discovery> discovery;
  bool is_outsider = false;
  std::vector<cluster::join_probe> probes;
  std::size_t answered = 0;
  bool is_probing = false;
  std::string waits_for;
  // The side of the network partition.
  std::uint64_t side = 0;

  node_id id() const { return node_id{name.id()}; }
  std::string address() const { return cluster::address_text(name); }
};

struct join_sim_counts {
  std::size_t replaced = 0;
  std::size_t postponed = 0;
  /// Rounds in which enough empty nodes ran while all data holders were down.
  std::size_t tempted = 0;
};

class join_world {
public:
  join_world(std::uint64_t seed, join_sim_counts& counts)
      : random_(seed), counts_(counts), nodes_(random_.between(2, 7)),
        expect_(random_.between(1, std::min<std::size_t>(nodes_.size(), 4))),
        loses_majority_(seed % 3 == 0) {
    for (std::size_t at = 0; at < nodes_.size(); ++at) {
      auto& each = nodes_[at];
      const auto host = "node" + std::to_string(at);
      each.name.set_id(cluster::id_of(host, 8848).value);
      *each.name.mutable_address() = cluster::address_of({{}, host});
      wipe(each);
      if (random_.chance(400'000))
        configured_.push_back(at);
    }
    if (configured_.empty())
      configured_.push_back(random_.between(0, nodes_.size() - 1));
  }

  /// The first fault found, or an empty text.
  std::string run() {
    for (int turn = 0; turn < 4'000 && fault_.empty(); ++turn) {
      disturb(any_node());
      step(any_node());
    }
    loss_ = 0;
    has_election_ = false;
    for (auto& each : nodes_) {
      each.side = 0;
      if (!each.discovery)
        start(each);
    }
    const auto is_settled = [this] {
      return record_
             && (!has_majority(nodes_.front())
                 || std::ranges::all_of(nodes_, [this](const auto& each) {
                      return has_entered(each);
                    }));
    };
    for (int turn = 0; turn < 20'000 && fault_.empty() && !is_settled(); ++turn)
      step(any_node());
    if (fault_.empty() && !is_settled()) {
      fault_ = "not all nodes joined:";
      for (const auto& each : nodes_)
        fault_ += "\n" + each.address() + ": "
                  + (each.has_record         ? "has the record"
                     : each.founders.empty() ? each.waits_for
                                             : "is founding");
    }
    return fault_;
  }

private:
  join_sim_node& any_node() {
    return nodes_[random_.between(0, nodes_.size() - 1)];
  }

  void wipe(join_sim_node& n) {
    n.discovery.reset();
    n.incarnation = "disk-" + std::to_string(++disks_);
    n.founders.clear();
    n.has_record = false;
  }

  void start(join_sim_node& n) const {
    n.discovery.emplace(n.name, static_cast<std::uint32_t>(expect_));
    n.is_outsider = false;
    n.is_probing = false;
  }

  /// Some configured address must keep the data, or nobody could know of it.
  bool may_wipe(const join_sim_node& n) const {
    const auto keeps_data = [&](std::size_t at) {
      return &nodes_[at] != &n && nodes_[at].has_record;
    };
    if (!std::ranges::any_of(configured_, keeps_data))
      return false;
    const auto others = std::ranges::count_if(nodes_, [&](const auto& each) {
      return &each != &n && has_entered(each);
    });
    return loses_majority_ || 2 * others > record_->members_size();
  }

  void disturb(join_sim_node& n) {
    if (!n.discovery && random_.chance(30'000))
      start(n);
    else if (random_.chance(6'000))
      n.discovery.reset();
    else if (random_.chance(8'000) && may_wipe(n))
      wipe(n);
    if (random_.chance(n.side == 0 ? 3'000 : 30'000))
      n.side = 1 - n.side;
    if (random_.chance(has_election_ ? 20'000 : 5'000))
      has_election_ = !has_election_;
  }

  static bool connects(const join_sim_node& from, const join_sim_node& to) {
    return from.discovery && to.discovery && from.side == to.side;
  }

  bool has_entered(const join_sim_node& n) const {
    const auto* entry = record_ ? cluster::find(*record_, n.id()) : nullptr;
    return entry != nullptr && entry->incarnation() == n.incarnation
           && entry->state() == pb::MemberRecord::ACTIVE;
  }

  /// A member votes if it is a founder or has entered.
  bool has_majority(const join_sim_node& from) const {
    std::size_t voters = 0;
    std::size_t present = 0;
    for (const auto& each : nodes_) {
      const auto* entry = cluster::find(*record_, each.id());
      if (entry == nullptr
          || (entry->incarnation().empty() && !entry->founder()))
        continue;
      ++voters;
      if (connects(from, each)
          && cluster::is_member(*record_, each.id(), each.incarnation))
        ++present;
    }
    return 2 * present > voters;
  }

  void apply(pb::Command command) {
    command.set_time_ms(1);
    model::apply(command, partition_id{0}, log_index{++index_}, state_);
    record_ = model::cluster_table::get(state_, model::cluster_record_key);
  }

  void enter(join_sim_node& n) {
    pb::Command command;
    auto& body = *command.mutable_enter_cluster();
    body.set_node(n.name.id());
    body.set_incarnation(n.incarnation);
    body.set_cluster(n.incarnation);
    *body.mutable_address() = n.name.address();
    for (const auto& each : n.founders) {
      auto& founder = *body.add_founders();
      founder.set_node(each.id());
      *founder.mutable_address() = each.address();
    }
    apply(std::move(command));
    n.has_record = true;
  }

  static std::set<std::uint64_t> founder_ids(const join_sim_node& n) {
    std::set<std::uint64_t> out;
    for (const auto& each : n.founders)
      out.insert(each.id());
    return out;
  }

  /// A majority of the founders elects a leader, unless one of them has a
  /// record.
  void try_founding(join_sim_node& n) {
    const auto ids = founder_ids(n);
    std::size_t agreeing = 0;
    for (const auto& each : nodes_) {
      if (!ids.contains(each.name.id()) || !connects(n, each))
        continue;
      if (each.has_record) {
        n.is_outsider = !cluster::is_member(*record_, n.id(), n.incarnation);
        return;
      }
      agreeing += founder_ids(each) == ids ? 1 : 0;
    }
    if (2 * agreeing <= ids.size())
      return;
    if (ids.size() < expect_)
      fault_ = "too few nodes founded the cluster";
    else if (!record_)
      enter(n);
    // Founders that were cut off before they learned the record are the same
    // Raft group.
    else if (!std::ranges::is_permutation(record_->founders(), ids)
             || !cluster::is_member(*record_, n.id(), n.incarnation))
      fault_ = n.address() + " founded a second cluster";
  }

  /// What the membership and placement actors do.
  void follow_record(join_sim_node& n) {
    if (!record_ || has_election_ || !has_majority(n))
      return;
    const auto* entry = cluster::find(*record_, n.id());
    if (entry != nullptr && entry->state() == pb::MemberRecord::LEAVING) {
      apply(member_change(n, pb::MemberChange::FORGET));
    } else if (cluster::is_member(*record_, n.id(), n.incarnation)) {
      n.is_outsider = false;
      enter(n);
    }
  }

  static pb::Command member_change(const join_sim_node& n,
                                   pb::MemberChange::Kind kind) {
    pb::Command command;
    command.mutable_member_change()->set_node(n.name.id());
    command.mutable_member_change()->set_kind(kind);
    return command;
  }

  pb::JoinStatus status_of(const join_sim_node& n) const {
    pb::JoinStatus out;
    *out.mutable_node() = n.name;
    out.set_incarnation(n.incarnation);
    out.set_partitions(16);
    if (n.has_record)
      out.set_cluster(record_->id());
    else if (!n.founders.empty())
      out.mutable_founders()->Assign(n.founders.begin(), n.founders.end());
    else
      n.discovery->describe(out);
    return out;
  }

  void begin_round(join_sim_node& n) const {
    n.probes.clear();
    for (const auto at : configured_)
      if (&nodes_[at] != &n)
        n.probes.push_back({nodes_[at].address(), true, {}});
    for (const auto& each : n.discovery->candidates())
      if (const auto target = cluster::address_text(each);
          std::ranges::find(n.probes, target, &cluster::join_probe::target)
          == n.probes.end())
        n.probes.push_back({target, false, {}});
    n.answered = 0;
    n.is_probing = true;
  }

  join_sim_node& node_at(const std::string& address) {
    return *std::ranges::find(nodes_, address, &join_sim_node::address);
  }

  /// One probe in each step, so a round sees the others at different times.
  void send_probe(join_sim_node& n) {
    auto& probe = n.probes[n.answered++];
    auto& other = node_at(probe.target);
    probe.status = fail(errc::unavailable, "no response");
    if (!connects(n, other) || random_.chance(loss_))
      return;
    other.discovery->probed_by(status_of(n));
    if (!random_.chance(loss_))
      probe.status = status_of(other);
  }

  void ask_admission(const join_sim_node& n, const join_sim_node& member) {
    if (!connects(n, member) || !member.has_record)
      return;
    if (has_election_ || !has_majority(member)) {
      ++counts_.postponed;
      return;
    }
    // The failure detector may be wrong either way.
    const auto next =
        cluster::admit(*record_, status_of(member), status_of(n),
                       [this](node_id) { return random_.chance(500'000); });
    if (next.what == cluster::admission::action::add) {
      pb::Command command;
      auto& added = *command.mutable_member_add()->mutable_member();
      added.set_node(n.name.id());
      *added.mutable_address() = n.name.address();
      apply(std::move(command));
    } else if (next.what == cluster::admission::action::remove_former) {
      if (cluster::is_member(*record_, n.id(), n.incarnation))
        fault_ = n.address() + " was removed although it has its disk";
      ++counts_.replaced;
      apply(member_change(n, pb::MemberChange::REMOVE));
    }
  }

  void count_temptation() {
    std::size_t empty = 0;
    for (const auto& each : nodes_) {
      if (each.discovery && each.has_record)
        return;
      empty += each.discovery ? 1 : 0;
    }
    counts_.tempted += record_ && empty >= expect_ ? 1 : 0;
  }

  void end_round(join_sim_node& n) {
    using action = cluster::discovery_step::action;
    n.is_probing = false;
    count_temptation();
    if (n.is_outsider)
      n.discovery->give_up_founding();
    const auto next = n.discovery->decide(status_of(n), n.probes);
    n.waits_for = next.reason + " " + next.detail;
    if (next.what == action::join)
      ask_admission(n, node_at(n.probes[next.source].target));
    else if (next.what != action::wait)
      n.founders = next.founders;
  }

  void step(join_sim_node& n) {
    if (!n.discovery)
      return;
    if (random_.chance(200'000))
      follow_record(n);
    if (n.has_record)
      return;
    if (!n.founders.empty() && !n.is_outsider)
      try_founding(n);
    else if (!n.is_probing)
      begin_round(n);
    else if (n.answered < n.probes.size())
      send_probe(n);
    else
      end_round(n);
  }

  sim::random random_;
  join_sim_counts& counts_;
  std::vector<join_sim_node> nodes_;
  std::size_t expect_;
  bool loses_majority_;
  /// The nodes that `--join` names, the same on all.
  std::vector<std::size_t> configured_;
  std::uint64_t loss_ = 50'000;
  bool has_election_ = false;
  std::size_t disks_ = 0;
  test::map_state state_;
  std::uint64_t index_ = 0;
  std::optional<pb::MembershipRecord> record_;
  std::string fault_;
};

} // namespace

TEST_CASE("joining: one cluster is founded, and every node ends up in it") {
  const auto first = test::number_from("MUSTER_JOIN_SEED", 1);
  const auto count = test::number_from("MUSTER_JOIN_SEEDS", 300);
  join_sim_counts counts;
  for (auto seed = first; seed < first + count; ++seed) {
    const auto fault = join_world(seed, counts).run();
    REQUIRE_MESSAGE(fault.empty(), fault, "; again: MUSTER_JOIN_SEED=", seed,
                    " MUSTER_JOIN_SEEDS=1 sim_test -tc='joining*'");
  }
  if (count >= 300) {
    CHECK(counts.replaced > 0);
    CHECK(counts.postponed > 0);
    CHECK(counts.tempted > 0);
  }
}
