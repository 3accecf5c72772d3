#include "actors/runtime/client/connection.hpp"

#include <algorithm>

#include <caf/actor_system.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/naming/moved_clients.hpp"
#include "actors/core/watch/push_pace.hpp"
#include "actors/runtime/base/key_text.hpp"
#include "actors/runtime/client/spawn_connection.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"

namespace muster::runtime {

namespace {

/// Pushes are held back this long after the set-up, or until the first call.
constexpr milliseconds settle_time{100};
constexpr milliseconds tick_min{10};
/// A config is not pushed right after an answer to a listen: Go's client marks
/// the config as in step when it has read that answer, and a push that came in
/// between would be forgotten.
constexpr milliseconds listen_settles{30};

/// Keys of pushes: what kind, then the names.
template <class... Texts>
std::string push_key(char kind, const Texts&... texts) {
  std::string key(1, kind);
  ((key.append(1, '\0').append(texts)), ...);
  return key;
}

const std::string probe_key = push_key('p');
const std::string reset_key = push_key('r');

std::string push_key_of(const config_key& k) {
  return push_key('c', k.space, k.group, k.data_id);
}

std::string push_key_of(const service_key& k) {
  return push_key('s', k.space, k.group, k.service);
}

std::string kind_text(api::name_kind kind) {
  return kind == api::name_kind::config ? "config" : "service";
}

caf::error too_many_services() {
  return api::to_caf({errc::resource_exhausted,
                      "this connection has reached its limit of services"});
}

config_key group_of(const config_key& key) { return {key.space, key.group, {}}; }

watch::push_core::limits push_limits(const naming_settings& rules,
                                     bool is_go_sdk) {
  watch::push_core::limits out;
  const auto probe = static_cast<std::size_t>(watch::push_kind::probe);
  const auto config = static_cast<std::size_t>(watch::push_kind::config);
  out.policies[probe].answer_timeout = rules.probe_timeout;
  out.policies[config].tries_max = rules.config_push_tries_max;
  // The Go SDK acknowledges a push, but forgets it if it is still processing a
  // listen response. Only its next listen request shows that the push worked.
  out.policies[config].needs_confirmation = is_go_sdk;
  out.keys_max = rules.pushes_per_connection_max;
  return out;
}

api::push_tallies* tallies_of(watch::push_kind kind) {
  return kind == watch::push_kind::config    ? &api::tallies().config_pushes
         : kind == watch::push_kind::service ? &api::tallies().service_pushes
                                             : nullptr;
}

} // namespace

connection::connection(connection_impl::pointer self, node_context& node,
                       api::client_info info,
                       std::shared_ptr<api::push_sink> sink)
  : self_(self),
    node_(node),
    rules_(node.naming),
    id_(info.connection_id),
    sink_(std::move(sink)),
    services_(self, service_hooks()),
    groups_(self, group_hooks()),
    space_links_(self, space_hooks()),
    is_go_sdk_(api::is_go_sdk(info)),
    pushes_(push_limits(rules_, is_go_sdk_), now() + settle_time),
    liveness_({rules_.idle_before_probe, rules_.probe_timeout}, now()) {
  schedule();
}

connection::~connection() {
  spdlog::debug("client {} disconnected: {}", id_.view(),
                client_ended_ ? "closed by the client" : end_reason_.c_str());
  if (!client_ended_)
    sink_->close(end_reason_);
  if (node_.draining)
    services_.abandon();
}

// -- services -----------------------------------------------------------------

template <class Answer, class M, class F>
void connection::ask_service(const service_key& key, owed_reply to, M message,
                             F on_answer) {
  begin_request(key);
  schedule();
  const auto failed = [this, key, to](const error& e) {
    to->fail(e);
    end_request(key);
    services_.tidy(key);
  };
  const auto ask = [this, key, failed, message = std::move(message),
                    on_answer](const api::service_actor& actor) {
    self_->request(actor, rules_.request_timeout, message)
        .then(
            [this, key, on_answer](const Answer& a) {
              auto& use = end_request(key);
              on_answer(use, a);
              services_.tidy(key);
            },
            [failed](const caf::error& e) { failed(api::from_caf(e)); });
  };
  services_.with(key, ask, failed);
}

template <class M, class F>
void connection::leave_to_service(const service_key& key, M message, F sent) {
  begin_request(key);
  schedule();
  auto owed = share(reply{self_});
  services_.with(
      key,
      [this, key, owed, message = std::move(message),
       sent](const api::service_actor& actor) {
        auto& use = end_request(key);
        sent(use);
        owed->pass_on(actor, message);
        services_.tidy(key);
      },
      [this, key, owed](const error& e) {
        owed->fail(e);
        end_request(key);
        services_.tidy(key);
      });
}

bool connection::has_room_for(const service_key& key) const {
  return services_.size() < rules_.per_connection_max
         || services_.find_use(key) != nullptr;
}

caf::result<api::done> connection::publish(const api::client_publish& m) {
  alive();
  // This is the short form of what follows, for a service that is in use.
  if (const auto [actor, use] = services_.find_open(m.key);
      actor && !m.instances.empty()) {
    use->instances = m.instances;
    reply{self_}.pass_on(
        actor, api::publish_instances{m.meta, id_, me().target, m.instances});
    return caf::delegated<api::done>{};
  }
  if (!has_room_for(m.key))
    return too_many_services();
  // Counts from when it is sent: if the service's actor dies before it answers,
  // its successor is told.
  leave_to_service(
    m.key, api::publish_instances{m.meta, id_, me().target, m.instances},
    [instances = m.instances](service_use& use) { use.instances = instances; });
  return caf::delegated<api::done>{};
}

/// A later publication may be on its way already, and counts instead.
void connection::refused(const api::publish_refused& m) {
  auto* const use = services_.find_use(m.key);
  if (use == nullptr || !std::ranges::equal(use->instances, m.refused))
    return;
  use->instances = m.held;
  services_.tidy(m.key);
}

caf::result<api::done> connection::retract(const api::client_retract& m) {
  alive();
  // Without any use of this service there is nothing to retract.
  if (services_.find_use(m.key) == nullptr)
    return api::done{};
  leave_to_service(m.key, api::retract_instances{m.meta, id_},
                   [](service_use& use) { use.instances = {}; });
  return caf::delegated<api::done>{};
}

caf::result<naming::service_view_ptr>
connection::subscribe(const api::client_subscribe& m) {
  alive();
  spdlog::debug("client {} subscribes to {}", id_.view(), m.key);
  if (!has_room_for(m.key))
    return too_many_services();
  auto to = share(reply{self_});
  ask_service<naming::service_view_ptr>(
      m.key, to, api::watch_service{me(), m.clusters},
      [to, clusters = m.clusters](service_use& use,
                                  const naming::service_view_ptr& view) {
        if (!use.subscribed)
          use.subscribed = std::make_unique<subscription>();
        use.subscribed->counted =
            api::tally_share(api::tallies().subscriptions);
        use.subscribed->clusters = clusters;
        use.subscribed->view = view;
        to->deliver(view);
      });
  return caf::delegated<naming::service_view_ptr>{};
}

caf::result<api::done> connection::unsubscribe(const api::client_unsubscribe& m) {
  alive();
  if (services_.find_use(m.key) == nullptr)
    return api::done{};
  auto to = share(reply{self_});
  ask_service<api::done>(
      m.key, to, api::unwatch_service{me()},
      [this, to, key = m.key](service_use& use, const api::done& d) {
        use.subscribed = nullptr;
        forget(push_key_of(key));
        to->deliver(d);
      });
  return caf::delegated<api::done>{};
}

void connection::fired(const api::service_fired& m) {
  if (auto* const to = subscription_to(m.view->key);
      to != nullptr && to->budget != m.budget)
    to->budget = m.budget;
  service_seen(m.view->key, m.view);
  if (m.budget)
    m.budget->release(m.reserved);
}

/// Also what it was answered when it subscribed, but for once.
bool connection::is_news(const subscription& to,
                         const naming::service_view& view) {
  return view.version > to.view->version
         || (view.version == to.view->version && !to.pushed);
}

void connection::service_seen(const service_key& key,
                              naming::service_view_ptr view) {
  if (outlived_) {
    seen_elsewhere(*view);
    return;
  }
  auto* const to = subscription_to(key);
  if (to == nullptr || (to->view && !is_news(*to, *view)))
    return;
  const auto before = std::exchange(to->view, std::move(view));
  // A failover would push every list again. Like Nacos, a node does push when
  // a client repeats its registration there.
  if (to->pushed && before && naming::only_clients_moved(*before, *to->view))
    return;
  to->held_back = to->view->hosts.size() >= watch::large_list_instances
                  && items_.contains(push_key_of(key));
  if (!to->held_back)
    push_service(*to);
}

void connection::push_service(subscription& to) {
  to.pushed = true;
  api::push_item item;
  item.kind = api::push_item::what::service;
  item.service = to.view;
  item.key = push_key_of(to.view->key);
  push(watch::push_kind::service, std::move(item));
}

void connection::push_held_back(const service_key& key) {
  if (auto* const to = subscription_to(key); to && to->held_back && !outlived_)
    push_service(*to);
}

// -- configs ------------------------------------------------------------------

template <class M, class F>
void connection::ask_group(const config_key& group, std::shared_ptr<joint> job,
                           M message, F on_done) {
  ++job->left;
  ++groups_.use_of(group).in_progress;
  schedule();
  const auto failed = [this, group, job](const error& e) {
    job->failure = e;
    job->settle();
    --groups_.use_of(group).in_progress;
    groups_.tidy(group);
  };
  const auto ask = [this, group, job, failed, message = std::move(message),
                    on_done](const api::config_group_actor& actor) {
    self_->request(actor, rules_.request_timeout, message)
      .then(
        [this, group, job, on_done](const api::done&) {
          auto& use = groups_.use_of(group);
          --use.in_progress;
          on_done(use);
          job->settle();
          groups_.tidy(group);
        },
        [failed](const caf::error& e) { failed(api::from_caf(e)); });
  };
  groups_.with(group, ask, failed);
}

caf::result<api::done> connection::listen(const api::client_listen& m) {
  alive();
  if (listens_ + m.add.size() > rules_.listens_per_connection_max)
    return api::to_caf(
        {errc::resource_exhausted,
         "this connection has reached its limit of config listeners"});
  listened_at_ = now();
  for (const auto& key : m.add)
    spdlog::debug("client {} listens to {}", id_.view(), key);
  if (is_go_sdk_ && !items_.empty())
    for (const auto& key : m.add)
      carry_out(pushes_.confirm(push_key_of(key)));
  std::map<config_key, std::pair<listened, std::vector<std::string>>> by_group;
  for (std::size_t i = 0; i < m.add.size(); ++i)
    by_group[group_of(m.add[i])].first[m.add[i].data_id] =
        i < m.md5s.size() ? m.md5s[i] : "";
  for (const auto& key : m.remove)
    if (groups_.find_use(group_of(key)) != nullptr)
      by_group[group_of(key)].second.push_back(key.data_id);
  auto job = std::make_shared<joint>(reply{self_});
  // Held by this function, so that an answer that is there at once is not the
  // last one.
  ++job->left;
  for (auto& [group, ids] : by_group) {
    if (!ids.first.empty())
      add_listens(group, std::move(ids.first), job);
    if (!ids.second.empty())
      drop_listens(group, std::move(ids.second), job);
  }
  job->settle();
  return caf::delegated<api::done>{};
}

api::client_watches connection::watches(const api::list_watches& m) const {
  api::client_watches out;
  if (m.config && *m.config == config_key{}) {
    groups_.each([&out](const config_key& group, const group_use& use) {
      for (const auto& [id, md5] : use.data_ids)
        out.md5s.emplace_back(config_key{group.space, group.group, id}, md5);
    });
  } else if (const auto* use
             = m.config ? groups_.find_use(group_of(*m.config)) : nullptr) {
    const auto& ids = use->data_ids;
    if (const auto found = ids.find(m.config->data_id); found != ids.end())
      out.md5s.emplace_back(*m.config, found->second);
  }
  if (m.service)
    services_.each([&](const service_key& key, const service_use& use) {
      if (use.subscribed && (*m.service == service_key{} || *m.service == key))
        out.clusters.emplace_back(key, use.subscribed->clusters);
    });
  return out;
}

void connection::add_listens(const config_key& group, listened ids,
                             const std::shared_ptr<joint>& job) {
  api::watch_configs watch{me(), {}};
  for (const auto& each : ids)
    watch.data_ids.push_back(each.first);
  ask_group(group, job, std::move(watch),
            [this, added = std::move(ids)](group_use& use) {
              for (const auto& [id, md5] : added)
                if (use.data_ids.insert_or_assign(id, md5).second)
                  ++listens_;
              count_listens();
            });
}

void connection::drop_listens(const config_key& group,
                              std::vector<std::string> ids,
                              const std::shared_ptr<joint>& job) {
  ask_group(group, job, api::unwatch_configs{me(), ids},
            [this, group, ids](group_use& use) {
              for (const auto& id : ids) {
                listens_ -= use.data_ids.erase(id);
                forget(push_key_of(config_key{group.space, group.group, id}));
              }
              count_listens();
            });
}

void connection::fired(const api::config_fired& m) {
  const auto& key = m.change.key;
  const auto* const use = groups_.find_use(group_of(key));
  if (use == nullptr || !use->needed())
    return;
  if (const auto settled = listened_at_ + listen_settles; now() < settled)
    self_->delayed_send(self_, settled - now(), push_later{key});
  else
    push_config(key);
}

void connection::push_now(const push_later& m) {
  const auto* const use = groups_.find_use(group_of(m.config));
  if (use != nullptr && use->data_ids.contains(m.config.data_id))
    push_config(m.config);
}

void connection::push_config(const config_key& key) {
  api::push_item item;
  item.kind = api::push_item::what::config;
  item.key = push_key_of(key);
  item.config = key;
  push(watch::push_kind::config, std::move(item));
}

// -- names --------------------------------------------------------------------

connection::name_watch* connection::find_watch(api::name_kind kind,
                                               std::string_view space,
                                               std::string_view pattern) {
  const auto found = std::ranges::find_if(name_watches_, [&](const auto& w) {
    return w.what.kind == kind && w.what.space == space
           && w.what.pattern == pattern;
  });
  return found == name_watches_.end() ? nullptr : &*found;
}

bool connection::watches_any(api::name_kind kind,
                             std::string_view space) const {
  return std::ranges::any_of(name_watches_, [&](const auto& w) {
    return w.what.kind == kind && w.what.space == space;
  });
}

const connection::name_watch*
connection::find_matching(const api::name_fired& name) const {
  const auto found = std::ranges::find_if(name_watches_, [&](const auto& w) {
    return w.what.kind == name.kind && w.what.space == name.space
           && w.what.accepts(name.group, name.name);
  });
  return found == name_watches_.end() ? nullptr : &*found;
}

/// One push serves all watches that match its name, so a queued push is dropped
/// only if no other watch matches.
void connection::remove_watch(name_watch& w) {
  end_sync(w);
  name_watches_.erase(name_watches_.begin() + (&w - name_watches_.data()));
  std::vector<std::string> unwanted;
  for (auto& [key, item] : items_) {
    if (item.kind != api::push_item::what::name)
      continue;
    if (const auto* other = find_matching(item.name))
      item.text = other->what.pattern;
    else
      unwanted.push_back(key);
  }
  for (const auto& key : unwanted)
    forget(key);
}

/// The watch counts before the namespace actor confirms it. All watches of a
/// kind share one subscription there, which a cancellation must not end now.
caf::result<api::done> connection::watch_names(const api::client_watch_names& m) {
  alive();
  auto* entry = find_watch(m.kind, m.space, m.pattern);
  if (!entry)
    entry = &name_watches_.emplace_back();
  entry->what = m;
  entry->request = ++name_requests_;
  schedule();
  auto to = share(reply{self_});
  const auto failed = [this, m, to, request = entry->request](const error& e) {
    auto* known = find_watch(m.kind, m.space, m.pattern);
    if (known && known->request == request && !known->confirmed)
      remove_watch(*known);
    to->fail(e);
  };
  const auto registered = [this, m, to](const api::done& d) {
    if (auto* known = find_watch(m.kind, m.space, m.pattern))
      known->confirmed = true;
    to->deliver(d);
  };
  space_links_.with(
    m.space,
    [this, m, registered, failed](const caf::actor& actor) {
      self_
        ->request(actor, rules_.request_timeout,
                  api::watch_names{me(), m.kind, m.space})
        .then(registered,
              [failed](const caf::error& e) { failed(api::from_caf(e)); });
    },
    failed);
  return caf::delegated<api::done>{};
}

caf::result<api::done>
connection::unwatch_names(const api::client_unwatch_names& m) {
  alive();
  auto* known = find_watch(m.kind, m.space, m.pattern);
  if (!known)
    return api::done{};
  remove_watch(*known);
  if (watches_any(m.kind, m.space))
    return api::done{};
  auto to = share(reply{self_});
  space_links_.with(
    m.space,
    [this, m, to](const caf::actor& actor) {
      self_
        ->request(actor, rules_.request_timeout,
                  api::unwatch_names{me(), m.kind, m.space})
        .then(
          [this, to, space = m.space](const api::done& d) {
            to->deliver(d);
            space_links_.tidy(space);
          },
          fail_with(to));
    },
    [to](const error& e) { to->fail(e); });
  return caf::delegated<api::done>{};
}

void connection::fired(const api::name_fired& m) {
  const auto* w = find_matching(m);
  if (!w)
    return;
  api::push_item item;
  item.kind = api::push_item::what::name;
  item.key = push_key('n', kind_text(m.kind), m.space, m.group, m.name);
  item.name = m;
  item.text = w->what.pattern;
  push(watch::push_kind::name, std::move(item));
}

void connection::sync_names(const api::client_sync_names& m) {
  if (m.batches.empty())
    return;
  const auto& first = *m.batches.front();
  auto* w = find_watch(first.kind, first.space, first.pattern);
  if (!w)
    return;
  end_sync(*w);
  for (const auto& batch : m.batches) {
    if (batch->finish)
      w->finish = batch;
    else
      push_batch(*w, batch);
  }
  if (w->unanswered.empty() && w->finish)
    push_batch(*w, std::exchange(w->finish, nullptr));
}

void connection::push_batch(name_watch& w,
                            std::shared_ptr<const api::name_batch> batch) {
  api::push_item item;
  item.kind = api::push_item::what::names;
  item.key = push_key('b', kind_text(batch->kind), batch->space, batch->pattern,
                      batch->finish ? "end" : std::to_string(batch->number));
  item.text = batch->pattern;
  item.names = std::move(batch);
  w.unanswered.insert(item.key);
  push(watch::push_kind::name, std::move(item));
}

void connection::end_sync(name_watch& w) {
  for (const auto& key : std::exchange(w.unanswered, {}))
    forget(key);
  w.finish = nullptr;
}

void connection::sync_answered(const std::string& key) {
  for (auto& w : name_watches_) {
    if (w.unanswered.erase(key) == 0)
      continue;
    if (w.unanswered.empty() && w.finish)
      push_batch(w, std::exchange(w.finish, nullptr));
    return;
  }
}

// -- pushes -------------------------------------------------------------------

void connection::reset(const api::client_reset& m) {
  moving_until_ = now() + moved_kept;
  api::push_item item;
  item.kind = api::push_item::what::reset;
  item.key = reset_key;
  item.text = m.target;
  push(watch::push_kind::reset, std::move(item));
}

void connection::push(watch::push_kind kind, api::push_item item) {
  if (outlived_)
    return;
  open_push one{std::move(item), api::push_meter(tallies_of(kind))};
  const auto& [at, fresh] = items_.insert_or_assign(one.key, std::move(one));
  carry_out(pushes_.enqueue(at->first, kind, now()));
}

void connection::forget(const std::string& key) {
  pushes_.forget(key);
  items_.erase(key);
}

/// Data is read now, so that the last state wins.
bool connection::send(const std::string& key, std::uint64_t request_id) {
  const auto found = items_.find(key);
  if (found == items_.end())
    return false;
  auto& item = found->second;
  watch::push_budget* budget = nullptr;
  if (item.kind == api::push_item::what::service) {
    auto* const to = subscription_to(item.service->key);
    if (to == nullptr || !to->view)
      return false;
    to->held_back = false;
    item.service = to->view;
    item.clusters = to->clusters;
    budget = to->budget.get();
    if (item.service->hosts.empty())
      api::tallies().empty_pushes.add();
  }
  item.meter.sent();
  spdlog::debug("client {} is notified of {}", id_.view(), key);
  const bool is_queued = sink_->push(item, request_id);
  if (is_queued && budget != nullptr)
    budget->pay(sink_->last_push_bytes());
  return is_queued;
}

void connection::carry_out(watch::push_core::output out) {
  std::vector<std::uint64_t> unsent;
  for (const auto& s : out.sends)
    if (!send(s.key, s.request_id))
      unsent.push_back(s.request_id);
  for (const auto& key : out.given_up)
    items_.erase(key);
  for (const auto& key : out.done) {
    if (const auto done = items_.extract(key)) {
      done.mapped().meter.acknowledged();
      if (const auto& view = done.mapped().service)
        push_held_back(view->key);
    }
    if (key == probe_key)
      liveness_.probe_answered(true, now());
    sync_answered(key);
  }
  if (!out.disconnect.empty()) {
    close(std::move(out.disconnect));
    return;
  }
  // A failed push is tried again later, so this ends.
  for (const auto id : unsent)
    carry_out(pushes_.answered(id, false, now()));
  schedule();
}

void connection::answered(const api::push_answered& m) {
  liveness_.active(now());
  carry_out(pushes_.answered(m.request_id, m.ok, now()));
}

void connection::alive() {
  liveness_.active(now());
  if (open_)
    return;
  open_ = true;
  carry_out(pushes_.open(now()));
}

void connection::tick(const connection_tick& m) {
  if (m.generation != tick_generation_)
    return;
  if (outlived_) {
    stop_outliving();
    return;
  }
  tick_at_.reset();
  switch (liveness_.tick(now())) {
    case watch::liveness::verdict::alive:
      break;
    case watch::liveness::verdict::probe: {
      api::push_item item;
      item.key = probe_key;
      push(watch::push_kind::probe, std::move(item));
      break;
    }
    case watch::liveness::verdict::dead:
      close("the client did not respond to a probe");
      return;
  }
  carry_out(pushes_.tick(now()));
}

void connection::schedule() {
  if (outlived_)
    return;
  liveness_.bear(is_unused() ? rules_.unused_before_probe
                             : rules_.idle_before_probe);
  // In whole seconds: silent clients are probed many at a time, and a burst
  // costs a fraction of as many single wake-ups of clock, worker and socket.
  steady_time due =
    std::chrono::ceil<std::chrono::seconds>(liveness_.next_due());
  if (const auto push_due = pushes_.next_due())
    due = std::min(due, *push_due);
  // What is overdue must not put off the tick that is on its way.
  const auto at = now();
  const auto wait = std::max(due - at, tick_min);
  if (tick_at_ && *tick_at_ <= at + wait)
    return;
  tick_at_ = at + wait;
  self_->delayed_send(self_, wait, connection_tick{++tick_generation_});
}

void connection::close(std::string reason) {
  end_reason_ = std::move(reason);
  self_->quit();
}

namespace {

connection_impl::behavior_type
run_connection(connection_impl::stateful_pointer<holder<connection>> self,
               node_context* node, const api::client_info& info,
               const std::shared_ptr<api::push_sink>& sink) {
  auto& c = self->state.it.emplace(self, *node, info, sink);
  scheduling::add_trait(*self, scheduling::trait::runs_on_caller);
  drop_unexpected(self);
  self->set_down_handler([&c](const caf::down_msg& m) { c.on_down(m); });
  return {
    [&c](const api::client_publish& m) { return c.publish(m); },
    [&c](const api::client_retract& m) { return c.retract(m); },
    [&c](const api::client_subscribe& m) { return c.subscribe(m); },
    [&c](const api::client_unsubscribe& m) { return c.unsubscribe(m); },
    [&c](const api::client_listen& m) { return c.listen(m); },
    [&c](const api::list_watches& m) { return c.watches(m); },
    [&c](const api::client_watch_names& m) { return c.watch_names(m); },
    [&c](const api::client_unwatch_names& m) { return c.unwatch_names(m); },
    [&c](const api::client_sync_names& m) { c.sync_names(m); },
    [&c](const api::client_reset& m) { c.reset(m); },
    [&c](const api::push_answered& m) { c.answered(m); },
    [&c](api::client_active) { c.alive(); },
    [&c](api::stream_closed) { c.client_ended(); },
    [&c](const api::config_fired& m) { c.fired(m); },
    [&c](const api::publish_refused& m) { c.refused(m); },
    [&c](const api::service_fired& m) { c.fired(m); },
    [&c](const api::name_fired& m) { c.fired(m); },
    [&c](const connection_tick& m) { c.tick(m); },
    [&c](const push_later& m) { c.push_now(m); },
    [&c](const retry_link& m) { c.retry(m); },
  };
}

} // namespace

api::connection_actor spawn_connection(caf::actor_system& system,
                                       node_context& node,
                                       api::client_info info,
                                       std::shared_ptr<api::push_sink> sink) {
  return system.spawn(run_connection, &node, std::move(info), std::move(sink));
}

} // namespace muster::runtime
