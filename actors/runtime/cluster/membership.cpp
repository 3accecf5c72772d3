#include "actors/runtime/cluster/membership.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/clock_lead.hpp"
#include "actors/core/cluster/directory_age.hpp"
#include "actors/core/cluster/peer_checks.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/table.hpp"
#include "actors/core/raft/members.hpp"
#include "muster/peer.pb.h"

namespace muster::runtime {

namespace {

/// Messages to self: check this node's state; read the cluster's record from
/// partition 0.
struct look_at_self {};
struct read_cluster {};
/// A message to self: increase the data directory's age.
struct advance_age {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::look_at_self)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::read_cluster)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::advance_age)

namespace muster::runtime {

namespace {

using membership_impl = membership_actor::extend<caf::reacts_to<look_at_self>,
                                                 caf::reacts_to<read_cluster>,
                                                 caf::reacts_to<advance_age>>;

/// How soon other nodes learn that this one is serving or stopping.
constexpr milliseconds membership_interval{200};
constexpr milliseconds read_every{1'000};
/// No member can be added before the first record, so operators are waiting for
/// it.
constexpr milliseconds read_first_every{200};
constexpr milliseconds read_timeout{1'000};
constexpr milliseconds enter_timeout{15'000};
constexpr std::size_t other_clusters_max = 16;

std::vector<cluster::member> configured_members(const cluster_options& o) {
  auto all = o.peers;
  all.push_back(o.self);
  return all;
}

void log_changes(const pb::MembershipRecord& before,
                 const pb::MembershipRecord& after) {
  const auto name = [](const pb::MemberRecord& m) {
    return cluster::address_text(m.address().host(), m.address().http_port());
  };
  for (const auto& each : before.members())
    if (cluster::find(after, node_id{each.node()}) == nullptr)
      spdlog::info("member {} has left the cluster", name(each));
  for (const auto& each : after.members()) {
    const auto* was = cluster::find(before, node_id{each.node()});
    if (was == nullptr)
      spdlog::info("member {} was added to the cluster", name(each));
    else if (was->state() == each.state())
      continue;
    else if (each.state() == pb::MemberRecord::DRAINING)
      spdlog::info("member {} is being drained", name(each));
    else if (each.state() == pb::MemberRecord::LEAVING)
      spdlog::info("member {} is being removed", name(each));
    else
      spdlog::info("member {} is active again", name(each));
  }
}

class membership_state {
public:
  static inline const char* name = "membership";

  explicit membership_state(membership_impl::pointer self) : self_(self) {}

  void start(membership_parts parts) {
    parts_.emplace(std::move(parts));
    core_.emplace(parts_->options.self.id, known_members(parts_->options),
                  parts_->options.failures_max, now());
    std::vector<node_id> configured;
    for (const auto& each : configured_members(parts_->options))
      configured.push_back(each.id);
    if (const auto& known = parts_->options.remembered;
        known && !parts_->context.cluster.load())
      parts_->context.cluster =
          std::make_shared<const pb::MembershipRecord>(*known);
    if (const auto known = parts_->context.cluster.load()) {
      beginning_.emplace(parts_->options.self.id, *known);
      follow(*known);
    } else if (parts_->options.join.is_undecided) {
      beginning_.emplace(parts_->options.self.id, std::vector<node_id>{});
    } else if (!parts_->options.may_found) {
      // Without founders there is never a majority of them.
      beginning_.emplace(parts_->options.self.id, std::vector<node_id>{});
      spdlog::warn("this node belongs to no cluster yet and waits to join "
                   "one, because cluster.initial-state is existing. To found "
                   "a new cluster, set it to new");
    } else {
      beginning_.emplace(parts_->options.self.id, std::move(configured));
    }
    let_groups_begin();
    look();
    read_record();
    if (parts_->options.advance_age)
      self_->delayed_send(self_, parts_->options.age_interval, advance_age{});
  }

  void heard(const peer_seen& m) {
    core_->heard(m.from, m.facts, now());
    tell();
    note_applied(m.from, m.facts.applied);
    refusals_.responded(m.from, m.facts.boot);
    if (m.clock_offset)
      clock_offsets_.insert_or_assign(m.from, *m.clock_offset);
    else
      clock_offsets_.erase(m.from);
    api::clock_lead() = api::largest_clock_lead(clock_offsets_);
    if (!m.clustered) {
      beginning_->heard_of_none(m.from);
      let_groups_begin();
    }
  }
  void missed(const peer_missed& m) {
    core_->missed(m.from, now());
    tell();
    // A different node at that address might be a member under another name.
    if (!m.replaced)
      beginning_->missed(m.from);
    let_groups_begin();
  }
  void look() {
    core_->heard(parts_->options.self.id, parts_->own_facts(), now());
    tell();
    adopt_founders();
    note_joined();
    publish_warnings();
    // Retry in case the founders could not be stored earlier.
    let_groups_begin();
    self_->delayed_send(self_, membership_interval, look_at_self{});
  }
  void refused(const peer_refused& m) {
    refusals_.refused(m.what, parts_->context.time.steady());
  }
  void greeted(const pb::PeerHello& hello);
  void age();
  void read_record();

  void learn(const pb::MembershipRecord& record);

private:
  void adopt_founders();
  void note_joined();
  void publish_warnings();
  void increase_age();
  void outdate_clone();
  void stay_out(const pb::MembershipRecord& record);
  void follow(const pb::MembershipRecord& record);
  std::uint32_t presumed_command_set(const pb::MemberRecord& member) const;
  void check_versions();
  bool write_founders(const raft::configuration& members);
  void locate(const pb::PeerHello& hello);
  void note_applied(node_id by, log_index applied);
  void let_groups_begin();
  bool may_enter(const pb::MembershipRecord* record) const;
  void enter();
  wall_time now() const { return parts_->context.time.wall(); }

  void tell();
  void log_state(const cluster::member& m) const;
  void notify_peer_sender() {
    if (const auto peer_sender = parts_->peer_sender())
      self_->send(peer_sender, members_changed{});
  }

  membership_impl::pointer self_;
  bool entering_ = false;
  bool cannot_write_ = false;
  bool versions_known_ = false;
  /// The newest record that does not have this node as a member.
  pb::MembershipRecord excluded_by_;
  /// The IDs of other clusters that the log has reported.
  std::set<std::string> other_clusters_;
  /// Addresses that members have reported but that are not in the record yet.
  std::map<node_id, cluster::member> located_;
  cluster::refusal_watch refusals_;
  steady_time next_outdating_{};
  std::map<node_id, milliseconds> clock_offsets_;
  std::optional<cluster::beginning> beginning_;
  std::optional<membership_parts> parts_;
  std::optional<cluster::membership_core> core_;
};

/// Publishes the member list if it has changed.
void membership_state::tell() {
  if (const auto list = core_->take_change()) {
    const auto before = parts_->context.members.exchange(list);
    for (const auto& each : list->all) {
      const auto* was = before ? before->find(each.id) : nullptr;
      if (was != nullptr && was->state == each.state)
        continue;
      log_state(each);
      if (each.id == list->self)
        notify_peer_sender();
    }
  }
  check_versions();
}

void membership_state::publish_warnings() {
  auto& context = parts_->context;
  const auto members = context.members.load();
  std::erase_if(clock_offsets_,
                [&](const auto& each) { return !members->find(each.first); });
  auto all = refusals_.warnings(context.time.steady());
  std::ranges::move(cluster::clock_warnings(*members, clock_offsets_),
                    std::back_inserter(all));
  std::ranges::move(
      cluster::settings_warnings(*members, parts_->own_facts().checks),
      std::back_inserter(all));
  const auto known = context.directories.load();
  std::ranges::move(
      cluster::security_warnings(
          *members, parts_->options.security,
          known ? *known : pb::KnownDirectories::default_instance()),
      std::back_inserter(all));
  context.member_warnings =
      std::make_shared<const std::vector<cluster::member_warning>>(
          std::move(all));
}

void membership_state::log_state(const cluster::member& m) const {
  // Members refuse the probes of a non-member, which says nothing about them.
  if (parts_->context.outsider)
    return;
  const auto record = parts_->context.cluster.load();
  const auto* entry = record ? cluster::find(*record, m.id) : nullptr;
  const auto address = m.address();
  switch (m.state) {
  case cluster::member_state::starting:
    if (m.boot != 0)
      spdlog::info("member {} is STARTING: running, but not ready", address);
    return;
  case cluster::member_state::up:
    spdlog::info("member {} is UP", address);
    return;
  case cluster::member_state::suspicious:
    spdlog::info("member {} is SUSPICIOUS: a probe failed", address);
    return;
  case cluster::member_state::draining:
    spdlog::info("member {} is draining or stopping (state ISOLATION)",
                 address);
    return;
  case cluster::member_state::down:
    if (entry != nullptr && entry->incarnation().empty())
      spdlog::warn("member {0} is DOWN and has never joined; start it, or run "
                   "'musterctl member remove {0}'",
                   address);
    else
      spdlog::warn("member {} is DOWN: {} probes in a row failed", address,
                   m.failures);
    return;
  }
}

/// Partition 0 records the members and the data directories that they joined
/// with.
void membership_state::read_record() {
  self_->delayed_send(
      self_, parts_->context.cluster.load() ? read_every : read_first_every,
      read_cluster{});
  const auto tables = parts_->context.tables(meta_partition);
  if (!tables)
    return;
  api::query who{{}, meta_partition, {}};
  who.what.mutable_membership();
  self_->request(tables, read_timeout, std::move(who))
      .then(
          [this](const api::answer& a) {
            const auto& found = a.what->membership();
            if (found.has_record())
              learn(found.record());
            if (may_enter(found.has_record() ? &found.record() : nullptr))
              enter();
          },
          [](const caf::error&) {});
}

/// This is kept apart from the member list, because it changes with every
/// write, and a new list notifies many subscribers.
void membership_state::note_applied(node_id by, log_index applied) {
  auto& context = parts_->context;
  auto all = std::make_shared<std::map<node_id, log_index>>();
  if (const auto before = context.applied_by.load())
    *all = *before;
  (*all)[by] = applied;
  const auto members = context.members.load();
  std::erase_if(*all,
                [&](const auto& each) { return !members->find(each.first); });
  context.applied_by = std::move(all);
}

/// Continues as if the founders that the joiner agreed on were the member list.
void membership_state::adopt_founders() {
  const auto& context = parts_->context;
  auto& options = parts_->options;
  const auto founders = context.founders.load();
  if (!founders || context.cluster.load() || context.outsider
      || !std::exchange(options.join.is_undecided, false))
    return;
  std::vector<node_id> ids;
  for (const auto& each : cluster::members_in(*founders, {})) {
    ids.push_back(each.id);
    if (each.id != options.self.id)
      options.peers.push_back(each);
  }
  beginning_.emplace(options.self.id, std::move(ids));
  core_->set_members(configured_members(options), now());
  tell();
  notify_peer_sender();
}

/// A node that starts in the middle of its removal has not joined yet. The
/// removal ends first, and the joiner then asks for admission.
void membership_state::note_joined() {
  const auto record = parts_->context.cluster.load();
  const auto* own =
      record ? cluster::find(*record, parts_->options.self.id) : nullptr;
  if (own != nullptr && own->state() != pb::MemberRecord::LEAVING
      && parts_->own_facts().serving)
    parts_->context.has_joined = true;
}

/// Lets this node's groups start with the members known now.
void membership_state::let_groups_begin() {
  const auto& members = beginning_->members();
  if (!members || parts_->context.first_members.load()
      || !write_founders(*members))
    return;
  // With --join, the joiner has already checked that no earlier cluster exists.
  if (!parts_->context.cluster.load() && !parts_->options.join.is_enabled)
    spdlog::warn("{}", beginning_->explain_founding(
                           configured_members(parts_->options)));
  parts_->context.first_members =
      std::make_shared<const raft::configuration>(*members);
  parts_->groups_may_begin();
}

/// From the first vote on, the directory belongs to a member. A start without
/// the list, or with another one, must know that even before the cluster's
/// record exists.
bool membership_state::write_founders(const raft::configuration& members) {
  const auto& options = parts_->options;
  if (parts_->context.cluster.load() || !options.remember_founders)
    return true;
  pb::MembershipRecord record;
  for (const auto& each : configured_members(options))
    if (raft::is_voter(members, each.id)) {
      auto& founder = *record.add_members();
      founder.set_node(each.id.value);
      *founder.mutable_address() = cluster::address_of(each);
    }
  const auto done = options.remember_founders(record);
  if (!done && !std::exchange(cannot_write_, true))
    spdlog::error("cannot form the cluster: cannot write the initial member "
                  "list to the data directory: {}",
                  done.error().message);
  return done.has_value();
}

/// Uses the record's members, each at the address where it is reachable.
void membership_state::follow(const pb::MembershipRecord& record) {
  const auto& options = parts_->options;
  auto all =
      cluster::members_in(record, configured_members(options), options.moved);
  for (auto& each : all) {
    const auto found = located_.find(each.id);
    if (found == located_.end())
      continue;
    if (found->second.address() == each.address())
      located_.erase(found);
    else
      each = found->second;
  }
  for (auto& each : all)
    each.command_set = presumed_command_set(*cluster::find(record, each.id));
  core_->set_members(std::move(all), now());
  tell();
  notify_peer_sender();
}

/// The command set that applies to a member until it reports its own, so that
/// an absent member does not block writes. Returns 0 if it is unknown.
std::uint32_t
membership_state::presumed_command_set(const pb::MemberRecord& member) const {
  const auto list = parts_->context.members.load();
  if (const auto* listed = list->find(node_id{member.node()});
      listed != nullptr && (listed->boot != 0 || listed->command_set != 0))
    return std::max(listed->command_set, 1U);
  // A new member receives the whole log, so a write that is accepted now is no
  // different from one that was accepted before the member was added.
  if (versions_known_ || member.incarnation().empty())
    return model::newest_commands;
  if (const auto known = parts_->context.directories.load())
    for (const auto& each : known->members())
      if (each.node() == member.node()
          && each.incarnation() == member.incarnation())
        return each.command_set();
  return 0;
}

/// The node is not ready while it would refuse writes because of a member that
/// may run an older version.
void membership_state::check_versions() {
  const auto& context = parts_->context;
  if (versions_known_ || !context.cluster.load())
    return;
  const auto list = context.members.load();
  versions_known_ = std::ranges::all_of(list->all, [&](const auto& m) {
    return m.id == list->self || m.boot != 0
           || m.state == cluster::member_state::down
           || m.command_set >= model::newest_commands;
  });
  if (versions_known_ && context.members_ready)
    context.members_ready();
}

/// A member that has moved can record its new address only once it is reachable
/// there.
void membership_state::locate(const pb::PeerHello& hello) {
  const node_id from{hello.from()};
  const auto record = parts_->context.cluster.load();
  const auto members = parts_->context.members.load();
  const auto* known = members ? members->find(from) : nullptr;
  const auto& at = hello.address();
  if (!record || !known || from == parts_->options.self.id || at.host().empty()
      || !cluster::is_member(*record, from, hello.incarnation()))
    return;
  auto now = cluster::member_at(from, at);
  // A copy of the member must not take its place while it may still respond.
  if (now.address() == known->address() || known->failures == 0)
    return;
  spdlog::info("member {} has moved to {}", known->address(), now.address());
  located_.insert_or_assign(from, std::move(now));
  follow(*record);
}

void membership_state::greeted(const pb::PeerHello& hello) {
  locate(hello);
  if (hello.refusal_cause()
      == std::to_underlying(cluster::refusal_cause::second_process))
    outdate_clone();
  auto& context = parts_->context;
  // Members announce a new state at once. Only this node's own probes decide
  // whether a member is reachable.
  const auto list = context.members.load();
  const auto* m = list->find(node_id{hello.from()});
  // Only the process that has responded at the member's address counts. The age
  // of a clone would make the real member look like an outdated copy.
  if (m == nullptr || m->boot != hello.boot())
    return;
  if (m->failures == 0) {
    core_->heard(m->id, facts_of(hello), now());
    tell();
  }
  const auto known = context.directories.load();
  auto now = known ? std::make_shared<pb::KnownDirectories>(*known)
                   : std::make_shared<pb::KnownDirectories>();
  // A newer hello may have arrived since the peer receiver or sender checked
  // this one.
  if (!cluster::check_age(*now, hello))
    return;
  const bool is_older = cluster::note_age(*now, hello);
  if (!cluster::note_security(*now, hello) && !is_older)
    return;
  if (const auto& remember = parts_->options.remember_directories; remember)
    if (const auto done = remember(*now); !done)
      spdlog::error("cannot write the file KNOWN in the data directory: {}",
                    done.error().message);
  context.directories = std::move(now);
}

void membership_state::age() {
  self_->delayed_send(self_, parts_->options.age_interval, advance_age{});
  increase_age();
}

/// Once the members know a later age than the clone has, they also refuse it
/// after this process has stopped.
void membership_state::outdate_clone() {
  // The age must not increase twice while a hello is on its way.
  constexpr milliseconds interval{10'000};
  const auto now = parts_->context.time.steady();
  if (!parts_->options.advance_age || now < next_outdating_)
    return;
  next_outdating_ = now + interval;
  increase_age();
  notify_peer_sender();
}

void membership_state::increase_age() {
  if (auto now = parts_->options.advance_age(); now)
    parts_->context.directory_age =
        std::make_shared<const pb::DirectoryAge>(std::move(*now));
  else
    spdlog::error("cannot write the file AGE in the data directory: {}",
                  now.error().message);
}

/// Persist the record before using it, or a restart could forget whom it
/// rejected.
void membership_state::learn(const pb::MembershipRecord& record) {
  const auto known = parts_->context.cluster.load();
  if (known && known->id() != record.id()
      && other_clusters_.size() < other_clusters_max
      && other_clusters_.insert(record.id()).second)
    spdlog::error("{}", cluster::explain_other_cluster(*known, record));
  if (known
      && (known->id() != record.id() || known->version() >= record.version()))
    return;
  // A removal that follows at once must not look like one before the start.
  note_joined();
  const auto& options = parts_->options;
  if (!cluster::is_member(record, options.self.id, options.incarnation)) {
    stay_out(record);
    return;
  }
  if (const auto& remember = options.remember; remember)
    if (const auto done = remember(record); !done) {
      spdlog::error("cannot write the member list to the data directory: {}",
                    done.error().message);
      return;
    }
  parts_->context.cluster =
      std::make_shared<const pb::MembershipRecord>(record);
  if (known)
    log_changes(*known, record);
  else
    spdlog::info("this node is a member of cluster {}", record.id());
  parts_->context.outsider = false;
  beginning_->learned(record);
  let_groups_begin();
  follow(record);
}

/// A node that has yet to join waits for that. One that was removed stops
/// serving.
void membership_state::stay_out(const pb::MembershipRecord& record) {
  beginning_->kept_out();
  // Members that are behind send older records.
  if (record.id() == excluded_by_.id()
      && record.version() < excluded_by_.version())
    return;
  excluded_by_ = record;
  auto& context = parts_->context;
  if (context.cluster.load())
    context.was_removed = true;
  const auto& self = parts_->options.self;
  const auto address = self.address();
  const auto add = "'musterctl member add " + address + "'";
  auto level = spdlog::level::critical;
  std::string reason;
  if (parts_->options.join.is_enabled && !context.has_joined) {
    level = spdlog::level::info;
    reason = "the node is not a member and is about to join the cluster";
  } else if (!cluster::member_named(record, self)) {
    reason = "the node cannot join: a member that has moved used its address "
             + address + " before; give this node another address";
  } else if (cluster::find(record, self.id) != nullptr) {
    reason = "the node joined the cluster with another data directory; if that "
             "was lost, run 'musterctl member remove "
             + address + "' and then " + add;
  } else {
    level = spdlog::level::warn;
    reason = context.cluster.load()
                 ? "the node was removed from the cluster; stop it, or add it "
                   "again with "
                       + add
                 : "the node is waiting to be added to the cluster; run " + add;
  }
  const auto before = context.outsider_reason.exchange(
      std::make_shared<const std::string>(reason));
  if (!context.outsider.exchange(true) || !before || *before != reason)
    spdlog::log(level, "{} (cluster ID {})", reason, record.id());
  context.has_its_votes = false;
}

/// A founder may enter first. Other nodes enter only if they were added.
bool membership_state::may_enter(const pb::MembershipRecord* record) const {
  const auto& options = parts_->options;
  if (record == nullptr) {
    const auto& members = beginning_->members();
    return members && raft::is_voter(*members, options.self.id);
  }
  const auto* own = cluster::find(*record, options.self.id);
  return own
         && (own->incarnation().empty()
             || (own->incarnation() == options.incarnation
                 && to_bytes(own->address())
                        != to_bytes(cluster::address_of(options.self))));
}

void membership_state::enter() {
  const auto meta = parts_->context.replica(meta_partition);
  if (!meta || std::exchange(entering_, true))
    return;
  auto command = std::make_shared<pb::Command>();
  auto& body = *command->mutable_enter_cluster();
  body.set_node(parts_->options.self.id.value);
  body.set_incarnation(parts_->options.incarnation);
  body.set_cluster(parts_->options.incarnation);
  *body.mutable_address() = cluster::address_of(parts_->options.self);
  for (const auto& each : configured_members(parts_->options)) {
    auto& founder = *body.add_founders();
    founder.set_node(each.id.value);
    *founder.mutable_address() = cluster::address_of(each);
  }
  self_->request(meta, enter_timeout, api::propose{{}, std::move(command)})
      .then(
          [this](const model::outcome& o) {
            // A rejection is permanent, so the request is not repeated.
            entering_ = o.code != errc::ok;
            if (entering_)
              spdlog::critical("the cluster refused to let this node join: {}",
                               o.message);
          },
          [this](const caf::error&) { entering_ = false; });
}

using membership_ptr = membership_impl::stateful_pointer<membership_state>;

membership_impl::behavior_type membership(membership_ptr self,
                                          const membership_parts& parts) {
  auto& s = self->state;
  s.start(parts);
  return {
      [&s](const peer_seen& m) { s.heard(m); },
      [&s](const peer_missed& m) { s.missed(m); },
      [&s](const record_received& m) { s.learn(*m.record); },
      [&s](const member_greeted& m) { s.greeted(*m.hello); },
      [&s](const peer_refused& m) { s.refused(m); },
      [&s](look_at_self) { s.look(); },
      [&s](read_cluster) { s.read_record(); },
      [&s](advance_age) { s.age(); },
  };
}

} // namespace

std::vector<cluster::member> known_members(const cluster_options& options) {
  auto configured = configured_members(options);
  return options.remembered ? cluster::members_in(*options.remembered,
                                                  configured, options.moved)
                            : configured;
}

membership_actor spawn_membership(caf::actor_system& system,
                                  membership_parts parts) {
  // Remembering syncs a file.
  return system.spawn<caf::detached>(membership, std::move(parts));
}

} // namespace muster::runtime
