#include "actors/runtime/partition/partition_proxy.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <random>
#include <utility>
#include <vector>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/zones.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/queries.hpp"
#include "actors/core/model/describe.hpp"
#include "actors/core/watch/feed_follower.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/partition/config_cache.hpp"
#include "actors/runtime/partition/partition_wire.hpp"
#include "actors/runtime/raft/leader_forwarder.hpp"
#include "actors/support/trace/commands.hpp"
#include "actors/support/trace/propagation.hpp"

namespace muster::runtime {

namespace {

/// To oneself: try again what did not work. Only the newest one counts.
struct proxy_tick {
  std::uint64_t number = 0;
};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::proxy_tick)

namespace muster::runtime {

namespace {

using proxy_impl = partition_proxy_actor::extend<caf::reacts_to<proxy_tick>>;

constexpr milliseconds tick_interval{100};
/// As long as all goes well: there are many partitions.
constexpr milliseconds idle_tick_every{2'000};
constexpr milliseconds worker_timeout{5'000};
/// A node that does not answer for so long is left.
constexpr milliseconds proxy_read_timeout{1'500};
/// More than a server holds back an answer without news.
constexpr milliseconds feed_timeout{4'000};
/// A replica that is here is waited for at start: it may be a member's.
constexpr milliseconds own_replica_wait{10'000};
/// So long others are asked what changed before the tables here were shown.
constexpr milliseconds told_wait{10'000};
/// So long nothing may be as new as what readers saw before; a replica that
/// knows its leader has what is committed sooner.
constexpr milliseconds floor_trusted_for{2'000};

std::uint64_t random_id() {
  std::random_device source;
  return (std::uint64_t{source()} << 32U) ^ source();
}

class partition_proxy_state {
public:
  static constexpr const char* actor_name = "partition_proxy";

  partition_proxy_state(proxy_impl::pointer self, partition_proxy_parts parts)
      : self_(self), parts_(std::move(parts)),
        forwarder_(self, forwarder_parts()), began_(now()),
        follower_(told_wait),
        cache_(parts_.context.configs, view(),
               [this](const config_cache::reader& first) { fetch(first); }) {
    // Since when, a predecessor knew.
    if (view().is_here())
      own_tables_tell({});
    tick({0});
  }

  cluster::partition_view& view() const {
    return parts_.handles.views[parts_.partition.value];
  }
  state_worker_actor worker() const {
    return parts_.handles.worker_of(parts_.partition);
  }

  /// These answer the message that is being handled, as the worker would here.
  caf::result<api::config_loaded> load(const api::load_config& m);
  caf::result<api::answer> query(const api::query& m);
  caf::result<model::outcome> propose(const api::propose& m);
  caf::result<log_index> barrier(const api::read_barrier& m);
  void replica_is_ready();
  caf::result<api::done> stand_in(bool disowned);
  void tick(const proxy_tick& m);

private:
  struct remote_read {
    pb::Query what;
    steady_time until;
    std::function<void(pb::Answer)> done;
    /// Reads the own tables instead, once they are shown.
    std::function<void()> here;
    std::function<void(const error&)> failed;
    trace::span traced;
  };
  using remote_read_ptr = std::shared_ptr<remote_read>;

  steady_time now() const { return parts_.context.time.steady(); }
  member_actor own_replica() const {
    return parts_.handles.replicas[parts_.partition.value].load();
  }
  leader_forwarder_parts forwarder_parts();
  node_id server();
  void left(node_id who);
  template <class Done, class Failed>
  void ask(node_id to, const pb::Query& what, milliseconds at_most, Done done,
           Failed failed);
  template <class M>
  void read_locally(const M& m, reply& to);
  bool has_room_for_read() const {
    return reads_ + cache_.readers() < parts_.reads_max;
  }
  void fetch(const config_cache::reader& first);
  void begin_read(const remote_read_ptr& r, const trace_context& cause);
  void start_read(const remote_read_ptr& r);
  void follow();
  bool take_part(std::optional<log_index> asked, const pb::FeedPart& part);
  void begin_watches_anew();
  void own_tables_tell(log_index from);
  void ask_leader();
  void led_by(node_id who);
  void show();
  void behind_floor();
  void doubt_floor();
  void correct_floor(log_index wrong, log_index committed);
  void announce();
  bool shows(log_index index);
  void park(const remote_read_ptr& r);
  void retry_parked();
  bool is_settled() const;
  void hurry();
  void arm(milliseconds wait);

  proxy_impl::pointer self_;
  partition_proxy_parts parts_;
  leader_forwarder<proxy_impl::pointer> forwarder_;
  steady_time began_;
  bool announced_ = false;
  std::uint64_t ticks_ = 0;
  bool idle_ = false;

  node_id server_; ///< where it reads; 0 = nobody yet
  node_id left_;   ///< who did not answer last
  node_id leader_;
  watch::feed_follower follower_;
  config_cache cache_;
  bool following_ = false;
  std::vector<remote_read_ptr> parked_;
  std::size_t reads_ = 0;

  bool wants_show_ = false;
  bool showing_ = false;
  /// Since when what is found is older than what readers saw.
  std::optional<steady_time> behind_since_;
  /// At least so far the own tables are, once they are shown.
  log_index applied_here_;
};

leader_forwarder_parts partition_proxy_state::forwarder_parts() {
  auto& figures = parts_.handles.figures.partitions[parts_.partition.value];
  return {.partition = parts_.partition,
          .client = random_id(),
          .time = parts_.context.time,
          .times = parts_.times,
          .leader = [this] { return leader_; },
          .here =
              [this] {
                return leader_ == parts_.self ? own_replica() : member_actor{};
              },
          .peer_sender = [this] { return parts_.handles.peer_sender.load(); },
          .shows = [this](log_index index) { return shows(index); },
          .parked = [this] { hurry(); },
          .refused_writes = &figures.refused_writes};
}

// -- other nodes --------------------------------------------------------------

/// One that shows the partition: the same while it can, else the nearest with
/// the greatest weight, and others for other partitions.
node_id partition_proxy_state::server() {
  const auto members = parts_.context.members.load();
  const auto& own = members->own();
  std::map<std::pair<int, double>, std::vector<node_id>> ranked;
  bool left_is_there = false;
  for (const auto& m : members->all) {
    if (m.id == parts_.self || m.state == api::member_state::down
        || !std::ranges::binary_search(m.shows, parts_.partition.value))
      continue;
    if (m.id == server_)
      return server_;
    if (m.id == left_) {
      left_is_there = true;
      continue;
    }
    ranked[{cluster::distance(own, m), -m.wishes.weight}].push_back(m.id);
  }
  if (!ranked.empty()) {
    const auto& some = ranked.begin()->second;
    server_ = some[(parts_.self.value + parts_.partition.value) % some.size()];
  } else if (left_is_there) {
    server_ = left_; // perhaps it answers again
  }
  return server_;
}

void partition_proxy_state::left(node_id who) {
  left_ = who;
  if (server_ == who)
    server_ = {};
}

template <class Done, class Failed>
void partition_proxy_state::ask(node_id to, const pb::Query& what,
                                milliseconds at_most, Done done,
                                Failed failed) {
  const auto peer_sender = parts_.handles.peer_sender.load();
  if (!peer_sender) {
    failed(error{errc::unavailable,
                 "the cluster transport is restarting; try again"});
    return;
  }
  self_
      ->request(
          peer_sender, at_most,
          read_partition_at{to, parts_.partition, what.SerializeAsString()})
      .then(
          [done, failed](const std::string& bytes) {
            pb::Answer answer;
            if (answer.ParseFromString(bytes))
              done(std::move(answer));
            else
              failed(
                  error{errc::data_loss, "cannot parse a member's response"});
          },
          [failed](const caf::error& e) { failed(api::from_caf(e)); });
}

// -- reads --------------------------------------------------------------------

error too_many_reads() {
  return {errc::resource_exhausted, "too many reads in progress"};
}

template <class M>
void partition_proxy_state::read_locally(const M& m, reply& to) {
  if (const auto own = worker())
    to.pass_on(own, m);
  else
    to.fail({errc::unavailable, "the storage worker is restarting; try again"});
}

caf::result<api::config_loaded>
partition_proxy_state::load(const api::load_config& m) {
  reply to{self_};
  if (view().is_here())
    read_locally(m, to);
  else if (!has_room_for_read())
    to.fail(too_many_reads());
  else
    cache_.load({m, share(std::move(to)), now(),
                 now() + parts_.times.leader_wait, view().floor()});
  if (cache_.awaits_feed())
    hurry();
  return caf::delegated<api::config_loaded>{};
}

void partition_proxy_state::fetch(const config_cache::reader& first) {
  const auto& key = first.request.key;
  const auto r = std::make_shared<remote_read>();
  model::to_wire(key, *r->what.mutable_config());
  r->until = first.deadline;
  r->done = [this, key](pb::Answer a) {
    cache_.fetched(key, log_index{a.read_at()},
                   from_wire(key, std::move(*a.mutable_config())));
    if (cache_.awaits_feed())
      hurry();
  };
  r->here = [this, key] {
    for (const auto& one : cache_.cancel(key))
      read_locally(one.request, *one.to);
  };
  r->failed = [this, key](const error& why) {
    cache_.failed(key, why, now());
    hurry();
  };
  parts_.handles.figures.partitions[parts_.partition.value]
      .remote_config_reads.add();
  begin_read(r, first.request.meta.trace);
}

caf::result<api::answer> partition_proxy_state::query(const api::query& m) {
  const auto to = share(reply{self_});
  if (view().is_here()) {
    read_locally(m, *to);
  } else if (!has_room_for_read()) {
    to->fail(too_many_reads());
  } else {
    const auto r = std::make_shared<remote_read>();
    r->what = m.what;
    r->until = now() + parts_.times.leader_wait;
    r->done = [to](pb::Answer a) {
      to->deliver(
          api::answer{std::make_shared<const pb::Answer>(std::move(a))});
    };
    r->here = [this, m, to] { read_locally(m, *to); };
    r->failed = [to](const error& why) { to->fail(why); };
    begin_read(r, m.meta.trace);
  }
  return caf::delegated<api::answer>{};
}

void partition_proxy_state::begin_read(const remote_read_ptr& r,
                                       const trace_context& cause) {
  ++reads_;
  r->traced = {cause, "read at replica", trace::kind::client};
  if (r->traced)
    r->what.set_traceparent(trace::format_traceparent(r->traced.context()));
  start_read(r);
}

void partition_proxy_state::start_read(const remote_read_ptr& r) {
  const auto to = server();
  if (to.value == 0) {
    park(r);
    return;
  }
  r->what.set_at_least(view().floor().value);
  ask(
      to, r->what, proxy_read_timeout,
      [this, r](pb::Answer answer) {
        if (!view().admit(log_index{answer.read_at()})) {
          park(r);
          return;
        }
        --reads_;
        behind_since_.reset();
        r->traced.end();
        r->done(std::move(answer));
      },
      [this, r, to](const error& why) {
        // Leaving a member that is only busy could cost the feed and the cache.
        if (why.code != errc::resource_exhausted) {
          left(to);
          behind_floor();
        }
        if (now() < r->until) {
          park(r);
          return;
        }
        --reads_;
        r->traced.fail(errc::unavailable);
        r->failed({errc::unavailable, why.message});
      });
}

// -- changes ------------------------------------------------------------------

void partition_proxy_state::follow() {
  if (following_ || !follower_.wants_part())
    return;
  const auto to = server();
  if (to.value == 0) {
    hurry();
    return;
  }
  following_ = true;
  pb::Query what;
  auto& feed = *what.mutable_feed();
  const auto after = follower_.after();
  if (after)
    feed.set_after(after->value);
  ask(
      to, what, feed_timeout,
      [this, after](const pb::Answer& answer) {
        following_ = false;
        if (take_part(after, answer.feed()))
          follow();
        else
          hurry();
      },
      [this, to](const error&) {
        following_ = false;
        left(to);
        hurry();
      });
}

/// What changed is not known: watchers of a group that ends watch the next one,
/// and compare.
void partition_proxy_state::begin_watches_anew() {
  const auto groups =
      parts_.context.owners.groups_where([&](const key_view& k) {
        return model::config_partition(k.space, k.group,
                                       parts_.handles.partitions())
               == parts_.partition;
      });
  for (const auto& group : groups)
    caf::anon_send_exit(group, caf::exit_reason::user_shutdown);
  notify_row_subscribers(parts_.context, parts_.partition);
  if (!groups.empty())
    spdlog::info("partition {}: missed changes from the remote replica; "
                 "resynchronizing the listeners of {} config groups",
                 parts_.partition.value, groups.size());
}

void partition_proxy_state::own_tables_tell(log_index from) {
  cache_.reset();
  if (follower_.shown(from, now()))
    begin_watches_anew();
}

/// False: own tables are shown, nobody knows yet since when.
bool partition_proxy_state::take_part(std::optional<log_index> asked,
                                      const pb::FeedPart& part) {
  const log_index upto{part.upto()};
  std::vector<watch::fed_change> changes;
  for (const auto& each : part.changes()) {
    auto& change = changes.emplace_back(from_wire(each));
    change.trace =
        trace::parse_traceparent(each.traceparent()).value_or(trace_context{});
  }
  // This comes before the floor rises, so that unchanged configs stay hits.
  if (!follower_.is_here())
    cache_.follow(part.gap() ? std::nullopt : asked, upto, changes);
  // Whoever is woken reads what it was woken for.
  if (!view().admit(upto) && !follower_.is_here())
    return false;
  const auto order = follower_.take(asked, upto, part.gap());
  if (order.anew)
    begin_watches_anew();
  for (auto& change : changes) {
    if (change.at > order.upto)
      break;
    route_event(parts_.context, {parts_.partition, change.at,
                                 std::move(change.what), change.trace});
  }
  led_by(node_id{part.leader()});
  announce();
  return true;
}

// -- writes -------------------------------------------------------------------

void partition_proxy_state::led_by(node_id who) {
  if (who.value == 0 || who == leader_)
    return;
  leader_ = who;
  forwarder_.leader_changed();
}

/// The feed says who leads, but only now and then.
void partition_proxy_state::ask_leader() {
  // The feed has ended, but calls that came before are still in progress.
  if (const auto replica = own_replica(); replica && view().is_here()) {
    self_->request(replica, worker_timeout, get_group{})
        .then([this](const group_status& group) { led_by(group.leader); },
              [](const caf::error&) {});
    return;
  }
  const auto to = server();
  if (to.value == 0)
    return;
  pb::Query what;
  what.mutable_feed();
  ask(
      to, what, proxy_read_timeout,
      [this](const pb::Answer& answer) {
        led_by(node_id{answer.feed().leader()});
      },
      [this, to](const error&) { left(to); });
}

caf::result<model::outcome>
partition_proxy_state::propose(const api::propose& m) {
  const auto replica = own_replica();
  if (replica && view().is_here()) {
    reply{self_}.pass_on(replica, m);
    return caf::delegated<model::outcome>{};
  }
  if (const auto fine = model::check_command(*m.command); !fine)
    return api::to_caf(fine.error());
  if (const auto set = model::command_set(*m.command); set > 1)
    if (const auto fine =
            cluster::check_all_apply(*parts_.context.members.load(), set);
        !fine)
      return api::to_caf(fine.error());
  if (spdlog::should_log(spdlog::level::debug))
    spdlog::debug("write requested on this node: {}",
                  model::describe(*m.command));
  return forwarder_.pass(trace::with_context(m.command, m.meta.trace),
                         m.meta.deadline);
}

caf::result<log_index>
partition_proxy_state::barrier(const api::read_barrier& m) {
  const auto replica = own_replica();
  if (replica && view().is_here()) {
    reply{self_}.pass_on(replica, m);
    return caf::delegated<log_index>{};
  }
  return forwarder_.pass_read();
}

// -- who shows the partition --------------------------------------------------

void partition_proxy_state::replica_is_ready() {
  wants_show_ = !follower_.is_here();
  show();
  hurry();
}

/// Asked until it is known: whether and since when the own tables tell.
void partition_proxy_state::show() {
  const auto to = worker();
  if (!wants_show_ || showing_ || !to)
    return;
  showing_ = true;
  self_->request(to, worker_timeout, start_serving{parts_.partition})
      .then(
          [this](log_index from) {
            showing_ = wants_show_ = false;
            behind_since_.reset();
            own_tables_tell(from);
            announce();
            follow();
            retry_parked();
          },
          [this](const caf::error&) {
            showing_ = false;
            behind_floor();
          });
}

/// What was to be read is not as new as what readers saw, or does not answer.
void partition_proxy_state::behind_floor() {
  if (!behind_since_)
    behind_since_ = now();
  if (now() - *behind_since_ < floor_trusted_for)
    return;
  behind_since_ = now();
  doubt_floor();
}

/// Readers may have seen the tables of a server that was started alone on the
/// cluster's data. What a majority has committed tells.
void partition_proxy_state::doubt_floor() {
  const auto floor = view().floor();
  const auto correct = [this, floor](log_index committed) {
    correct_floor(floor, committed);
  };
  const auto ask_at = [this, correct](node_id leader) {
    if (const auto peer_sender = parts_.handles.peer_sender.load();
        peer_sender && leader.value != 0)
      self_
          ->request(peer_sender, worker_timeout,
                    read_at{leader, parts_.partition, true})
          .then(correct, [](const caf::error&) {});
  };
  const auto replica = own_replica();
  if (!replica) {
    ask_leader();
    ask_at(leader_);
    return;
  }
  self_->request(replica, worker_timeout, get_group{})
      .then(
          [this, replica, correct, ask_at](const group_status& g) {
            if (g.leader == parts_.self)
              self_->request(replica, worker_timeout, read_here{true})
                  .then(correct, [](const caf::error&) {});
            else
              ask_at(g.leader);
          },
          [](const caf::error&) {});
}

void partition_proxy_state::correct_floor(log_index wrong,
                                          log_index committed) {
  if (committed >= wrong || !view().correct(wrong, committed))
    return;
  spdlog::warn(
      "partition {}: earlier reads on this node returned data that no majority "
      "has committed, because a member was once run on its own",
      parts_.partition.value);
  cache_.reset();
  follower_ = watch::feed_follower{told_wait};
  applied_here_ = {};
  begin_watches_anew();
  hurry();
}

/// The replica here goes. Asked again until it is done.
caf::result<api::done> partition_proxy_state::stand_in(bool disowned) {
  wants_show_ = false;
  const auto to = worker();
  if (!to)
    return api::to_caf(
        {errc::unavailable, "the storage worker is restarting; try again"});
  auto owed = share(reply{self_});
  self_->request(to, worker_timeout, stop_serving{parts_.partition, disowned})
      .then(
          [this, owed, disowned](log_index upto) {
            owed->deliver(api::done{});
            cache_.reset();
            if (!disowned) {
              follower_.hidden(upto);
            } else if (follower_.is_here()) {
              // What watchers were told is not what happened.
              follower_ = watch::feed_follower{told_wait};
              applied_here_ = {};
              begin_watches_anew();
            }
            // The feed of a quiet partition takes seconds to respond, and
            // nothing would be cached until then.
            if (const auto from = follower_.after())
              cache_.follow(std::nullopt, *from, {});
            follow();
            retry_parked();
            hurry();
          },
          fail_with(owed));
  return caf::delegated<api::done>{};
}

void partition_proxy_state::announce() {
  const bool own_may_come =
      !view().is_here() && own_replica() && now() - began_ < own_replica_wait;
  if (announced_ || own_may_come)
    return;
  announced_ = true;
  caf::anon_send(parts_.starter, partition_usable{parts_.partition});
}

/// What the leader did for this node is answered once readers here see it: at
/// another node that is named an index, in own tables when they have it.
bool partition_proxy_state::shows(log_index index) {
  if (view().admit(index) || index <= applied_here_)
    return true;
  if (const auto own = worker())
    self_->request(own, worker_timeout, get_applied{parts_.partition})
        .then(
            [this](const raft::log_position& at) {
              if (at.index <= applied_here_)
                return;
              applied_here_ = at.index;
              forwarder_.answer_late();
            },
            [](const caf::error&) {});
  hurry();
  return false;
}

void partition_proxy_state::park(const remote_read_ptr& r) {
  parked_.push_back(r);
  hurry();
}

/// Nothing waits for another try.
bool partition_proxy_state::is_settled() const {
  return announced_ && !wants_show_ && parked_.empty() && !forwarder_.is_busy()
         && !cache_.awaits_feed() && (following_ || !follower_.wants_part());
}

void partition_proxy_state::arm(milliseconds wait) {
  self_->delayed_send(self_, wait, proxy_tick{++ticks_});
}

void partition_proxy_state::hurry() {
  if (std::exchange(idle_, false))
    arm(tick_interval);
}

void partition_proxy_state::retry_parked() {
  for (const auto& r : std::exchange(parked_, {}))
    if (view().is_here()) {
      --reads_;
      r->here();
    } else if (now() < r->until) {
      start_read(r);
    } else {
      --reads_;
      r->failed({errc::unavailable,
                 "no member with a replica of the partition is reachable"});
    }
}

void partition_proxy_state::tick(const proxy_tick& m) {
  if (m.number != ticks_)
    return;
  idle_ = false;
  show();
  if (follower_.overdue(now()))
    begin_watches_anew();
  follow();
  retry_parked();
  cache_.tick(now());
  if (forwarder_.has_parked())
    ask_leader();
  forwarder_.tick();
  forwarder_.answer_late();
  idle_ = is_settled();
  arm(idle_ ? idle_tick_every : tick_interval);
}

// -- the actor ----------------------------------------------------------------

proxy_impl::behavior_type partition_proxy(
    proxy_impl::stateful_pointer<holder<partition_proxy_state>> self,
    const partition_proxy_parts& parts) {
  auto& s = self->state.it.emplace(self, parts);
  drop_unexpected(self);
  return {
      [&s](const api::load_config& m) { return s.load(m); },
      [](const api::load_service&) -> caf::result<api::service_state> {
        return api::to_caf(
            {errc::internal,
             "this query is not supported by a config partition"});
      },
      [&s](const api::query& m) { return s.query(m); },
      [&s](const api::propose& m) { return s.propose(m); },
      [&s](const api::read_barrier& m) { return s.barrier(m); },
      [&s](const replica_ready&) { s.replica_is_ready(); },
      [&s](const stand_in& m) { return s.stand_in(m.disowned); },
      [&s](const proxy_tick& m) { s.tick(m); },
  };
}

} // namespace

partition_proxy_actor spawn_partition_proxy(caf::actor_system& system,
                                            partition_proxy_parts parts) {
  return system.spawn(partition_proxy, std::move(parts));
}

} // namespace muster::runtime
