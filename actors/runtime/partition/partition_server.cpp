#include "actors/runtime/partition/partition_server.hpp"

#include <map>
#include <utility>
#include <vector>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/watch/change_feed.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/partition/partition_wire.hpp"

namespace muster::runtime {

namespace {

/// To oneself: look whose time is over.
struct serve_overdue {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::serve_overdue)

namespace muster::runtime {

namespace {

using server_impl =
    partition_server_actor::extend<caf::reacts_to<serve_overdue>>;

constexpr milliseconds look_every{100};
constexpr milliseconds state_timeout{3'000};

class partition_server_state {
public:
  static constexpr const char* actor_name = "partition_server";

  partition_server_state(server_impl::pointer self,
                         partition_server_parts parts)
      : self_(self), parts_(parts) {
    self_->set_down_handler([this](const caf::down_msg& m) { on_down(m); });
    self_->delayed_send(self_, look_every, serve_overdue{});
  }

  caf::result<std::string> read(const read_partition& m);
  void changed(const model::event& e);
  void shown(const tables_shown& m);
  void advanced(const tables_advanced& m);
  void overdue();

private:
  struct waiting_read {
    std::shared_ptr<const pb::Query> what;
    steady_time until;
    owed_reply to;
  };
  struct served {
    watch::change_feed feed;
    /// Whose changes are told; null: of nobody yet.
    state_worker_actor worker;
    bool begun = false;
    std::vector<waiting_read> waiting;
  };

  bool shows(partition_id partition) const {
    return partition.value < parts_.handles.views.size()
           && parts_.handles.views[partition.value].is_here();
  }
  void begin(partition_id partition, served& s);
  /// Null: nobody wants to hear of that group.
  served* begun(partition_id partition);
  void on_down(const caf::down_msg& m);
  void serve_waiting(partition_id partition, served& s);
  /// False: it has to wait.
  bool serve(partition_id partition, const served& s, const waiting_read& r,
             bool at_once);
  void give_part(partition_id partition, const served& s, const waiting_read& r,
                 const std::optional<watch::change_feed::part>& found);

  server_impl::pointer self_;
  partition_server_parts parts_;
  std::map<partition_id, served> served_;
};

// -- what is here -------------------------------------------------------------

/// From the first read on the worker tells what it applies.
void partition_server_state::begin(partition_id partition, served& s) {
  s.worker = parts_.handles.worker_of(partition);
  if (!s.worker)
    return;
  parts_.handles.followed[partition.value] = true;
  self_->monitor(s.worker);
  self_->request(s.worker, state_timeout, get_applied{partition})
      .then(
          [this, partition, &s,
           asked = s.worker.address()](const raft::log_position& at) {
            if (!s.worker || s.worker.address() != asked)
              return;
            s.begun = true;
            s.feed.begin(at.index);
            serve_waiting(partition, s);
          },
          [&s](const caf::error&) { s.worker = nullptr; });
}

/// What its successor applies may lack what this one did not tell.
void partition_server_state::on_down(const caf::down_msg& m) {
  for (auto& [_, s] : served_)
    if (s.worker && s.worker.address() == m.source) {
      s.worker = nullptr;
      s.begun = false;
    }
}

auto partition_server_state::begun(partition_id partition) -> served* {
  const auto found = served_.find(partition);
  return found != served_.end() && found->second.begun ? &found->second
                                                       : nullptr;
}

void partition_server_state::changed(const model::event& e) {
  if (auto* s = begun(e.partition))
    s->feed.add(e.index, e.what, e.trace);
}

/// While the tables were not shown nothing was told.
void partition_server_state::shown(const tables_shown& m) {
  if (auto* s = begun(m.partition)) {
    s->feed.begin(m.from);
    serve_waiting(m.partition, *s);
  }
}

void partition_server_state::advanced(const tables_advanced& m) {
  if (auto* s = begun(m.partition)) {
    s->feed.reach(m.upto);
    serve_waiting(m.partition, *s);
  }
}

// -- reads --------------------------------------------------------------------

caf::result<std::string> partition_server_state::read(const read_partition& m) {
  if (!shows(m.partition))
    return api::to_caf(
        {errc::unavailable, "this node has no replica of the partition"});
  auto& s = served_
                .try_emplace(m.partition,
                             served{watch::change_feed{parts_.feed_changes_max},
                                    {},
                                    false,
                                    {}})
                .first->second;
  waiting_read r{
      m.what,
      parts_.time.steady()
          + (m.what->has_feed() ? parts_.feed_wait : parts_.read_wait),
      share(reply{self_})};
  if (!s.worker)
    begin(m.partition, s);
  if (!serve(m.partition, s, r, false))
    s.waiting.push_back(std::move(r));
  return caf::delegated<std::string>{};
}

void partition_server_state::serve_waiting(partition_id partition, served& s) {
  std::erase_if(s.waiting, [&](const waiting_read& r) {
    return serve(partition, s, r, false);
  });
}

bool partition_server_state::serve(partition_id partition, const served& s,
                                   const waiting_read& r, bool at_once) {
  if (!s.begun || s.feed.reached().value < r.what->at_least())
    return false;
  if (!r.what->has_feed()) {
    self_->request(s.worker, state_timeout, read_partition{partition, r.what})
        .then([to = r.to](const std::string& found) { to->deliver(found); },
              fail_with(r.to));
    return true;
  }
  const auto& feed = r.what->feed();
  const auto after =
      feed.has_after() ? log_index{feed.after()} : s.feed.reached();
  const auto found = s.feed.since(after, parts_.part_changes_max);
  // Progress without a change counts too: the follower's cache may wait for it.
  const bool is_news = !feed.has_after() || !found || found->upto > after;
  if (!is_news && !at_once)
    return false;
  give_part(partition, s, r, found);
  return true;
}

void partition_server_state::overdue() {
  self_->delayed_send(self_, look_every, serve_overdue{});
  const auto now = parts_.time.steady();
  for (auto& [partition, s] : served_)
    std::erase_if(s.waiting, [&](const waiting_read& r) {
      if (now < r.until && shows(partition))
        return false;
      if (!shows(partition) || !r.what->has_feed()
          || !serve(partition, s, r, true))
        r.to->fail(
            {errc::unavailable, "this node's replica has not caught up yet"});
      return true;
    });
}

void partition_server_state::give_part(
    partition_id partition, const served& s, const waiting_read& r,
    const std::optional<watch::change_feed::part>& found) {
  pb::Answer answer;
  auto& out = *answer.mutable_feed();
  out.set_gap(!found);
  out.set_upto(found ? found->upto.value : s.feed.reached().value);
  if (found)
    for (const auto& each : found->changes)
      to_wire(each, *out.add_changes());
  const auto replica = parts_.handles.replicas[partition.value].load();
  const auto give = [to = r.to](pb::Answer a, node_id leader) {
    a.mutable_feed()->set_leader(leader.value);
    to->deliver(a.SerializeAsString());
  };
  if (!replica) {
    give(std::move(answer), {});
    return;
  }
  self_->request(replica, state_timeout, get_group{})
      .then([give, answer](const group_status& g) { give(answer, g.leader); },
            [give, answer](const caf::error&) { give(answer, {}); });
}

server_impl::behavior_type partition_server(
    server_impl::stateful_pointer<holder<partition_server_state>> self,
    const partition_server_parts& parts) {
  auto& s = self->state.it.emplace(self, parts);
  drop_unexpected(self);
  return {
      [&s](const read_partition& m) { return s.read(m); },
      [&s](const model::event& e) { s.changed(e); },
      [&s](const tables_shown& m) { s.shown(m); },
      [&s](const tables_advanced& m) { s.advanced(m); },
      [&s](serve_overdue) { s.overdue(); },
  };
}

} // namespace

partition_server_actor spawn_partition_server(caf::actor_system& system,
                                              partition_server_parts parts) {
  return system.spawn(partition_server, parts);
}

} // namespace muster::runtime
