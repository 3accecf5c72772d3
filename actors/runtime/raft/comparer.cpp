#include "actors/runtime/raft/comparer.hpp"

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/member_name.hpp"
#include "actors/core/compare/comparison.hpp"
#include "actors/core/raft/members.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/node/handles.hpp"
#include "muster/command.pb.h"
#include "muster/peer.pb.h"

namespace muster::runtime {

namespace {

/// Messages to self: check what is due; continue computing a checksum.
struct look_at_groups {};
struct add_more {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::look_at_groups)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::add_more)

namespace muster::runtime {

namespace {

using comparer_impl = comparer_actor::extend<caf::reacts_to<look_at_groups>,
                                             caf::reacts_to<add_more>>;

constexpr milliseconds compare_timeout{10'000};
constexpr std::size_t bytes_at_once = std::size_t{2} << 20U;

void encode_sum(partition_id partition, const compare::tables_checksum& in,
                pb::TablesSum& out) {
  out.set_group(partition.value);
  out.mutable_at()->set_term(in.at.term.value);
  out.mutable_at()->set_index(in.at.index.value);
  out.set_rows(in.rows);
  out.set_bytes(in.bytes);
  out.set_checksum(in.checksum);
}

compare::tables_checksum decoded(const pb::TablesSum& in) {
  return {.at = {term_id{in.at().term()}, log_index{in.at().index()}},
          .rows = in.rows(),
          .bytes = in.bytes(),
          .checksum = in.checksum()};
}

compare::members decoded(const pb::CompareTables& in) {
  compare::members out;
  for (const auto node : in.voters())
    out.voters.emplace_back(node);
  for (const auto node : in.learners())
    out.learners.emplace_back(node);
  return out;
}

std::vector<node_id> all_of(const compare::members& asked) {
  auto all = asked.voters;
  all.insert(all.end(), asked.learners.begin(), asked.learners.end());
  return all;
}

class comparer_state {
public:
  static inline const char* name = "comparer";

  explicit comparer_state(comparer_impl::pointer self) : self_(self) {}

  void start(comparer_dependencies parts);
  void take(const compare_tables& m);
  void on_response(const checksum_received& m);
  void look();
  void add_up();

private:
  struct job {
    partition_id partition;
    compare::members asked;
    compare::checksum_builder adder;
    milliseconds took{0};
  };
  struct partition {
    compare::comparisons known;
    compare::schedule schedule;
    /// A request to the replica, or a comparison, is in progress.
    bool is_asked = false;
  };

  void consider(partition_id p);
  void consider(partition_id p, const raft::configuration& members);
  void propose(partition_id p, const raft::configuration& members);
  std::optional<std::vector<compare::running_member>>
  comparable(const std::vector<node_id>& members) const;
  std::vector<compare::running_member>
  running(const std::vector<node_id>& members) const;
  bool runs_own_version(node_id member) const;
  void add_later(milliseconds wait);
  void on_checksum_computed(job done);
  void review(partition_id p);
  void report(partition_id p, const compare::comparisons::findings& n);
  void report_end(partition_id p, const compare::comparisons::findings& n);
  void rebuild(partition_id p);
  void forget(partition_id p);

  partition_figures& figures_of(partition_id p) const {
    return parts_->handles.figures.partitions[p.value];
  }
  bool leads(partition_id p) const { return figures_of(p).leads.get() != 0; }
  /// Its tables are about to be discarded, whatever they contain.
  bool is_rebuilding(partition_id p) const {
    return figures_of(p).rebuilding.get() != 0;
  }
  steady_time now() const { return parts_->context.time.steady(); }

  comparer_impl::pointer self_;
  std::optional<comparer_dependencies> parts_;
  std::vector<partition> groups_;
  /// The first job is running. At most one more per group is waiting.
  std::deque<job> jobs_;
  bool is_adding_ = false;
};

void comparer_state::start(comparer_dependencies parts) {
  parts_.emplace(std::move(parts));
  groups_.resize(parts_->handles.partitions() + 1);
  self_->delayed_send(self_, parts_->settings.look_every, look_at_groups{});
}

// -- scheduling ---------------------------------------------------------------

void comparer_state::look() {
  self_->delayed_send(self_, parts_->settings.look_every, look_at_groups{});
  for (std::uint64_t n = 0; n < groups_.size(); ++n) {
    const partition_id p{n};
    if (is_rebuilding(p)) {
      forget(p);
      continue;
    }
    review(p);
    if (leads(p))
      consider(p);
  }
}

void comparer_state::consider(partition_id p) {
  auto& g = groups_[p.value];
  const auto is_added_up = [p](const job& j) { return j.partition == p; };
  const auto replica = parts_->handles.replicas[p.value].load();
  if (!replica || g.is_asked || std::ranges::any_of(jobs_, is_added_up))
    return;
  g.is_asked = true;
  self_->request(replica, compare_timeout, get_group{})
      .then(
          [this, p, &g](const group_status& s) {
            g.is_asked = false;
            if (s.led && s.led->settled)
              consider(p, s.led->members);
          },
          [&g](const caf::error&) { g.is_asked = false; });
}

void comparer_state::consider(partition_id p,
                              const raft::configuration& members) {
  const auto all = raft::everybody(members);
  const auto there = comparable({all.begin(), all.end()});
  const log_index applied{figures_of(p).applied.get()};
  if (there && there->size() > 1
      && groups_[p.value].schedule.is_due(parts_->settings.rules, applied,
                                          *there, now()))
    propose(p, members);
}

/// Proposes only through this member and without a sequence; see
/// pb::CompareTables.
void comparer_state::propose(partition_id p,
                             const raft::configuration& members) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(parts_->context.time.wall()));
  auto& asked = *command->mutable_compare_tables();
  for (const auto node : members.voters)
    asked.add_voters(node.value);
  for (const auto node : members.learners)
    asked.add_learners(node.value);
  const auto replica = parts_->handles.replicas[p.value].load();
  if (!replica)
    return;
  auto& g = groups_[p.value];
  g.is_asked = true;
  self_->request(replica, compare_timeout, propose_here{std::move(command)})
      .then([&g](const model::outcome&) { g.is_asked = false; },
            [&g](const caf::error&) { g.is_asked = false; });
}

std::vector<compare::running_member>
comparer_state::running(const std::vector<node_id>& members) const {
  std::vector<compare::running_member> out;
  const auto list = parts_->context.members.load();
  for (const auto node : members)
    if (const auto* m = list->find(node);
        m != nullptr
        && (m->state == api::member_state::up
            || m->state == api::member_state::draining))
      out.push_back({node, m->boot});
  return out;
}

/// Returns the running members, or nullopt if one of them does not compare
/// tables or runs another version, which may apply some command differently.
std::optional<std::vector<compare::running_member>>
comparer_state::comparable(const std::vector<node_id>& members) const {
  auto there = running(members);
  const auto list = parts_->context.members.load();
  const auto* own = list->find(parts_->self);
  const auto fits = [&](const compare::running_member& m) {
    const auto* at = list->find(m.id);
    return at != nullptr && at->compares && at->version == own->version;
  };
  if (own == nullptr || !std::ranges::all_of(there, fits))
    return std::nullopt;
  return there;
}

/// Versions may compute checksums differently. A comparison is requested only
/// among equal versions, but a node that restarts after an upgrade applies the
/// requests in its log again, so checksums are filtered too.
bool comparer_state::runs_own_version(node_id member) const {
  const auto list = parts_->context.members.load();
  const auto* own = list->find(parts_->self);
  const auto* other = list->find(member);
  return own != nullptr && other != nullptr && other->version == own->version;
}

// -- checksums ----------------------------------------------------------------

void comparer_state::take(const compare_tables& m) {
  if (is_rebuilding(m.partition))
    return; // the others count this member as silent
  auto asked = decoded(*m.asked);
  const auto all = all_of(asked);
  if (std::ranges::find(all, parts_->self) == all.end())
    return; // joined after the request; no one waits for its checksum
  groups_[m.partition.value].schedule.begun(m.tables->position().index, now(),
                                            running(all));
  // Keep only the newest waiting job, because an open snapshot pins old rows.
  if (!jobs_.empty())
    jobs_.erase(std::remove_if(
                    jobs_.begin() + 1, jobs_.end(),
                    [&](const job& j) { return j.partition == m.partition; }),
                jobs_.end());
  jobs_.push_back(
      {m.partition, std::move(asked), compare::checksum_builder{m.tables}});
  add_later(milliseconds{0});
}

void comparer_state::add_later(milliseconds wait) {
  if (!jobs_.empty() && !std::exchange(is_adding_, true))
    self_->delayed_send(self_, wait, add_more{});
}

void comparer_state::add_up() {
  is_adding_ = false;
  if (jobs_.empty())
    return;
  auto& j = jobs_.front();
  const auto began = now();
  const auto bytes = j.adder.sum().bytes;
  const auto is_all = j.adder.go_on(bytes_at_once);
  const auto took = now() - began;
  j.took += took;
  auto& figures = parts_->handles.figures;
  figures.tables_compared_bytes.add(j.adder.sum().bytes - bytes);
  figures.tables_compared_ms.add(static_cast<std::uint64_t>(took.count()));
  if (!is_all)
    spdlog::error(
        "partition {}: cannot compute the checksum of this node's replica: {}",
        j.partition.value, is_all.error().message);
  if (!is_all || *is_all) {
    auto done = std::move(j);
    jobs_.pop_front();
    if (is_all)
      on_checksum_computed(std::move(done));
  }
  add_later(took);
}

void comparer_state::on_checksum_computed(job done) {
  const auto& sum = done.adder.sum();
  auto& g = groups_[done.partition.value];
  g.schedule.on_checksum_computed(done.took);
  if (const auto peer_sender = parts_->handles.peer_sender.load()) {
    auto out = std::make_shared<pb::TablesSum>();
    encode_sum(done.partition, sum, *out);
    for (const auto node : all_of(done.asked))
      if (node != parts_->self && runs_own_version(node))
        self_->send(peer_sender, checksum_out{node, out});
  }
  g.known.on_checksum_computed(parts_->self, sum, std::move(done.asked),
                               now() + parts_->settings.answer_wait);
  review(done.partition);
}

void comparer_state::on_response(const checksum_received& m) {
  if (m.sum->group() >= groups_.size() || !runs_own_version(m.from))
    return;
  groups_[m.sum->group()].known.on_response(m.from, decoded(*m.sum));
  review(partition_id{m.sum->group()});
}

// -- results ------------------------------------------------------------------

void comparer_state::review(partition_id p) {
  for (const auto& each : groups_[p.value].known.take_findings(now())) {
    report(p, each);
    if (each.is_over)
      report_end(p, each);
  }
}

/// The leader logs every differing member, and each of those also logs itself.
void comparer_state::report(partition_id p,
                            const compare::comparisons::findings& n) {
  auto& g = groups_[p.value];
  for (const auto node : n.differing) {
    g.schedule.found_differing(node);
    if (leads(p))
      parts_->handles.figures.tables_differing.add();
    if (leads(p) || node == parts_->self)
      spdlog::error("partition {}: at index {}, the data of member {} differs "
                    "from the majority's; its replica will be rebuilt",
                    p.value, n.at.value,
                    cluster::member_name(parts_->context.members.load(), node));
    if (node == parts_->self)
      rebuild(p);
  }
}

void comparer_state::rebuild(partition_id p) {
  forget(p);
  if (const auto supervisor = parts_->handles.supervisor.load())
    caf::anon_send(supervisor,
                   rebuild_group{p, "its data differs from the majority's"});
}

/// Discards the comparisons of tables that are about to be replaced.
void comparer_state::forget(partition_id p) {
  groups_[p.value].known.forget();
  std::erase_if(jobs_, [p](const job& j) { return j.partition == p; });
}

void comparer_state::report_end(partition_id p,
                                const compare::comparisons::findings& n) {
  for (const auto& each : running(n.now.equal))
    groups_[p.value].schedule.found_equal(each);
  if (!leads(p))
    return;
  auto& figures = parts_->handles.figures;
  figures.tables_compared.add();
  figures.tables_unanswered.add(n.now.silent.size());
  if (!n.now.undecided)
    return;
  figures.tables_undecided.add();
  spdlog::error("partition {}: at index {}, the replicas differ and no "
                "majority agrees, so none is rebuilt; compare the data on each "
                "member and replace the one that is wrong",
                p.value, n.at.value);
}

using comparer_ptr = comparer_impl::stateful_pointer<comparer_state>;

comparer_impl::behavior_type comparer(comparer_ptr self,
                                      const comparer_dependencies& parts) {
  auto& s = self->state;
  s.start(parts);
  drop_unexpected(self);
  return {
      [&s](const compare_tables& m) { s.take(m); },
      [&s](const checksum_received& m) { s.on_response(m); },
      [&s](look_at_groups) { s.look(); },
      [&s](add_more) { s.add_up(); },
  };
}

} // namespace

comparer_actor spawn_comparer(caf::actor_system& system,
                              comparer_dependencies deps) {
  return system.spawn<caf::detached>(comparer, std::move(deps));
}

} // namespace muster::runtime
