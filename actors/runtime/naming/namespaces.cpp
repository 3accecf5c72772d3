#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/base/backoff.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/base/actor_restarts.hpp"
#include "actors/runtime/base/exit_text.hpp"
#include "actors/runtime/naming/instance_journal.hpp"
#include "actors/runtime/naming/namespace.hpp"
#include "actors/runtime/naming/namespaces.hpp"
#include "actors/runtime/node/context.hpp"

namespace muster::runtime {

namespace {

/// Messages to oneself.
struct find_stored {};
struct restart_space {
  std::string space;
};
/// Keeps `serving_clock` going.
struct ask_clock {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::find_stored)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::restart_space)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::ask_clock)

namespace muster::runtime {

namespace {

using root_actor
  = api::namespaces_actor::extend<caf::reacts_to<find_stored>,
                                  caf::reacts_to<restart_space>,
                                  caf::reacts_to<ask_clock>>;

class namespaces {
public:
  static constexpr const char* actor_name = "namespaces";

  namespaces(root_actor::pointer self, node_context& node)
    : self_(self), node_(node), rules_(node.naming) {
    ask();
    find();
  }

  ~namespaces() {
    for (const auto& [space, c] : spaces_)
      caf::anon_send_exit(c.actor, caf::exit_reason::user_shutdown);
  }

  /// Hands a request on to its namespace, which is made if need be.
  template <class Answer, class M>
  caf::result<Answer> pass(const std::string& space, const M& m) {
    if (!ready_)
      return starting();
    const auto found = spaces_.find(space);
    if (found == spaces_.end()) {
      if (spaces_.size() >= rules_.spaces_max)
        return api::to_caf(
          {errc::resource_exhausted, "too many namespaces in use: the limit is "
                                       + std::to_string(rules_.spaces_max)});
      return self_->delegate(add(space), m);
    }
    if (!found->second.actor)
      return api::to_caf({errc::unavailable, "the namespace is restarting"});
    return self_->delegate(found->second.actor, m);
  }

  /// Nobody repeats the message for a service that was stored during the start.
  caf::result<api::service_opened> open_service(const api::open_service& m) {
    if (!ready_ && !self_->current_sender())
      missed_.insert(m.key);
    return pass<api::service_opened>(m.key.space, m);
  }

  /// A namespace that is not here has no services: no need to make it.
  caf::result<api::service_page> list(const api::list_services& m) {
    if (ready_ && !spaces_.contains(m.space))
      return api::service_page{};
    return pass<api::service_page>(m.space, m);
  }

  void ask() {
    note_serving_member(node_.serving.now());
    self_->delayed_send(self_, node_.serving.plan_reading(can_expire()),
                        ask_clock{});
  }

  /// Whether there are members, instances or sessions that can time out.
  bool can_expire() const {
    const auto catalog = node_.catalog.load();
    return node_.distro != nullptr || node_.services.size() != 0
           || (catalog && !catalog->sessions().empty());
  }

  void find();
  void restart(const std::string& space);
  void on_down(const caf::down_msg& m);

private:
  struct child {
    namespace_actor actor;
    backoff delay;
  };

  static caf::error starting() {
    return api::to_caf({errc::unavailable, "the node is starting"});
  }

  const namespace_actor& add(const std::string& space);
  void start(const std::string& space, child& c);
  void note_serving_member(steady_time now);
  void list_stored();
  void open(const pb::ServiceNames& stored);
  void opened();
  void find_again(const caf::error& e);

  root_actor::pointer self_;
  node_context& node_;
  const naming_settings& rules_;
  std::map<std::string, child> spaces_;
  /// Short, because a joining node is not ready until this has succeeded.
  backoff find_delay_{milliseconds{500}};
  /// Namespaces that are still bringing up what is stored.
  std::size_t opening_ = 0;
  std::set<service_key> missed_;
  bool ready_ = false;
};

/// Clients can return as soon as any member serves, even if this node never
/// does: a member forwards their heartbeats or takes them over.
void namespaces::note_serving_member(steady_time now) {
  if (node_.distro == nullptr || node_.shown == nullptr
      || node_.shown->open_since() != shown_services::not_yet)
    return;
  const auto members = node_.members.load();
  if (members
      && std::ranges::count(members->all, api::member_state::up,
                            &api::member::state)
             > 0)
    node_.shown->opened(now);
}

/// The tables are complete only after the log was applied to them: the read
/// barrier of partition 0 says when.
void namespaces::find() {
  find_delay_.started(node_.serving.now());
  const auto replica = node_.replica(meta_partition);
  if (!replica) {
    find_again(starting());
    return;
  }
  self_->request(replica, rules_.request_timeout, api::read_barrier{})
    .then([this](log_index) { list_stored(); },
          [this](const caf::error& e) { find_again(e); });
}

void namespaces::list_stored() {
  const auto tables = node_.tables(meta_partition);
  if (!tables) {
    find_again(starting());
    return;
  }
  api::query all{{}, meta_partition, {}};
  all.what.mutable_services();
  self_->request(tables, rules_.request_timeout, std::move(all))
      .then(
          [this](const api::answer& stored) { open(stored.what->services()); },
          [this](const caf::error& e) { find_again(e); });
}

void namespaces::find_again(const caf::error& e) {
  const auto wait
    = std::max(find_delay_.died(node_.serving.now()), backoff::first);
  spdlog::debug("stored services cannot be found yet: {}",
                api::from_caf(e).message);
  self_->delayed_send(self_, wait, find_stored{});
}

void namespaces::open(const pb::ServiceNames& stored) {
  std::set<std::string> found{std::string(public_namespace)};
  for (const auto& name : stored.names())
    found.insert(name.space());
  // Left by a namespaces actor that died.
  for (auto& space : node_.services.spaces())
    found.insert(std::move(space));
  opening_ = found.size();
  for (const auto& space : found) {
    const auto failed = [this, space](const caf::error& e) {
      spdlog::warn("cannot load the services of namespace {} yet: {}", space,
                   api::from_caf(e).message);
      opened();
    };
    self_->request(add(space), rules_.open_timeout, await_stored{})
      .then([this](const api::done&) { opened(); }, failed);
  }
}

void namespaces::opened() {
  if (--opening_ > 0)
    return;
  ready_ = true;
  for (const auto& key : std::exchange(missed_, {}))
    caf::anon_send(root_actor{self_}, api::open_service{{}, key});
  if (node_.naming_ready)
    node_.naming_ready();
}

const namespace_actor& namespaces::add(const std::string& space) {
  auto& c = spaces_[space];
  if (!c.actor)
    start(space, c);
  return c.actor;
}

void namespaces::start(const std::string& space, child& c) {
  c.delay.started(node_.serving.now());
  c.actor = spawn_namespace(self_->system(), node_, space);
  self_->monitor(c.actor);
}

void namespaces::restart(const std::string& space) {
  auto& c = spaces_[space];
  if (!c.actor)
    start(space, c);
}

void namespaces::on_down(const caf::down_msg& m) {
  for (auto& [space, c] : spaces_) {
    if (!c.actor || c.actor.address() != m.source)
      continue;
    c.actor = nullptr;
    const auto wait = c.delay.died(node_.serving.now());
    actor_restarts::add("namespace");
    spdlog::error("the actor of namespace {} failed: {}; restarting it in {} ms",
                  space, exit_text(m.reason), wait.count());
    if (wait == milliseconds{0})
      start(space, c);
    else
      self_->delayed_send(self_, wait, restart_space{space});
    return;
  }
}

root_actor::behavior_type
run_namespaces(root_actor::stateful_pointer<holder<namespaces>> self,
               node_context* node) {
  auto& s = self->state.it.emplace(self, *node);
  drop_unexpected(self);
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  using api::done;
  return {
    [&s](const api::open_service& m) { return s.open_service(m); },
    [&s](const api::open_config_group& m) {
      return s.pass<api::config_group_actor>(m.space, m);
    },
    [&s](const api::list_services& m) { return s.list(m); },
    [&s](const api::watch_names& m) { return s.pass<done>(m.space, m); },
    [&s](const api::unwatch_names& m) { return s.pass<done>(m.space, m); },
    [&s](find_stored) { s.find(); },
    [&s](const restart_space& m) { s.restart(m.space); },
    [&s](ask_clock) { s.ask(); },
  };
}

} // namespace

api::namespaces_actor spawn_namespaces(caf::actor_system& system,
                                       node_context& node) {
  return system.spawn(run_namespaces, &node);
}

} // namespace muster::runtime
