#include "actors/runtime/catalog/catalog_manager.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/merger.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/session_timers.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "actors/core/watch/hub.hpp"
#include "actors/runtime/base/monitors.hpp"
#include "actors/runtime/base/row_follower.hpp"
#include "actors/runtime/watch/memory_events.hpp"

namespace muster::runtime {

namespace {

/// Internal messages: check for expired sessions, and continue exchanging
/// instances between the services and the catalog.
struct look_at_sessions {};
struct exchange_instances {};
/// Follows the events of everything that was committed at this time.
struct tables_were_current {
  steady_time time;
};
/// A service has a new view, or has yet to read the catalog.
struct service_view_event {
  service_key key;
  bool has_view = false;
  trace_context cause = {};
};
/// Follows all changes of the input up to this generation.
struct input_received {
  api::catalog_input input;
  std::uint64_t generation = 0;
  owed_reply to;
};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::look_at_sessions)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::exchange_instances)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::service_view_event)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::input_received)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::tables_were_current)

namespace muster::runtime {

namespace {

using manager_actor = api::catalog_manager_actor::extend<
    caf::reacts_to<model::event>, caf::reacts_to<follower_tick>,
    caf::reacts_to<look_at_sessions>, caf::reacts_to<exchange_instances>,
    caf::reacts_to<service_view_event>, caf::reacts_to<input_received>,
    caf::reacts_to<tables_were_current>>;

constexpr milliseconds session_tick{500};
/// If the majority was lost for this long, clients could not renew either.
constexpr milliseconds outage_min{2'000};
/// Watchers learn of service changes in batches of this interval. The changes
/// are also merged in such batches, unless a reader needs them sooner.
constexpr milliseconds exchange_pause{100};
/// A write does not wait for more services than this, as after a restore.
constexpr std::size_t awaited_services_max = 100;

/// Only the default namespace has stored rows.
const catalog::table_snapshot_ptr& no_rows() {
  static const auto empty = std::make_shared<const catalog::table_snapshot>();
  return empty;
}

/// Batched changes continue the trace of the last sampled one.
void note_cause(trace_context& of_all, const trace_context& one) {
  if (one.is_sampled())
    of_all = one;
}

struct kept_catalog {
  using domain = model::catalog_domain;
  using table_snapshot = catalog::table_snapshot;
  static constexpr const char* what = "catalog";

  static pb::RowsRead& question(pb::Query& in) {
    return *in.mutable_catalog_rows();
  }
  static const pb::Rows& rows(const pb::Answer& in) {
    return in.catalog_rows();
  }
  std::function<void(node_context&, const table_snapshot&, const pb::Rows*)>
      show;
};

class catalog_manager {
public:
  static constexpr const char* actor_name = "catalog_keeper";

  catalog_manager(manager_actor::pointer self, node_context& node)
      : self_(self), node_(node), watchers_(node.naming.watches_max),
        targets_(self),
        rows_(self, node,
              {[this](node_context&, const catalog::table_snapshot& now,
                      const pb::Rows* changed) { show(now, changed); }}) {
    self_->delayed_send(self_, session_tick, look_at_sessions{});
  }

  auto& rows() noexcept { return rows_; }
  void on_event(const model::event& e) {
    note_cause(cause_, e.trace);
    rows_.on_event(e);
  }

  caf::result<api::done> watch(const api::watch_catalog& m) {
    auto names = m.names;
    for (const auto& name : names)
      rows_seen_.add(name);
    names.emplace_back(); // everything was reloaded
    if (const auto fine = watchers_.watch({m.who.target, m.who.token}, names);
        !fine)
      return api::to_caf(fine.error());
    targets_.add(m.who.target);
    return api::done{};
  }
  caf::result<api::done> unwatch(const api::unwatch_catalog& m) {
    watchers_.unwatch({m.who.target, m.who.token}, {});
    return api::done{};
  }
  void on_down(const caf::down_msg& m) {
    targets_.gone(m.source);
    if (const auto target = caf::actor_cast<caf::actor>(m.source))
      watchers_.drop(target);
    rows_.on_down(m);
  }
  void on_service_update(const service_view_event& m) {
    note_cause((m.has_view ? unseen_ : untold_)[m.key], m.cause);
    exchange();
  }
  void end_pause() {
    pauses_ = false;
    exchange();
  }
  caf::result<api::done> catch_up(api::catalog_input input);
  void on_input_received(const input_received& marker);
  /// Calls `work`, on any thread, when the services show the current catalog.
  void when_services_show(std::function<void()> work);
  void tick();
  void confirm_age(const tables_were_current& marker) {
    rows_.when_published([this, marker] {
      // The tables' time is unknown until their replica trusts its leader.
      node_.catalog_current_at =
          std::max(node_.catalog_current_at.load(), marker.time);
      is_confirming_age_ = false;
    });
  }

private:
  void show(const catalog::table_snapshot& now, const pb::Rows* changed);
  void merge(const pb::Rows& changed);
  void merge_unseen();
  void merge_spaces();
  catalog::merger& merger_of(const std::string& space);
  void note_restamped(const std::vector<std::string>& groups);
  void wake(const pb::Rows* changed);
  void wake(const std::set<std::string>& names);
  void report_merged();
  void note_services(const catalog::table_snapshot& before,
                     const catalog::table_snapshot& after);
  void exchange();
  void tell_services();
  void tell_service(const service_key& key, catalog_changed news);
  void tell_if_ready() const;
  void end_sessions();

  manager_actor::pointer self_;
  node_context& node_;
  catalog::table_snapshot_ptr
      table_snapshot_; ///< null until this actor has loaded it
  catalog::merger merger_{{}};
  std::map<std::string, catalog::merger> of_spaces_;
  trace_context cause_; ///< of changes that are not yet reported
  /// Services with an unprocessed view, and services with a pending update.
  std::map<service_key, trace_context> unseen_, untold_;
  /// The watch names of the groups whose new stamps have not been reported, and
  /// the cause of their change.
  std::set<std::string> unreported_;
  trace_context merge_cause_;
  /// Lives until the services have shown all that they were told.
  std::weak_ptr<deferred> until_shown_;
  std::size_t telling_ = 0;
  bool reported_all_ = true; ///< in this round, so far
  bool pauses_ = false;
  bool is_confirming_age_ = false;
  catalog::session_timers timers_;
  catalog::watched_rows rows_seen_;
  watch::hub<caf::actor> watchers_;
  monitors targets_;
  row_follower<kept_catalog, manager_actor::pointer> rows_;
};

void catalog_manager::show(const catalog::table_snapshot& now,
                           const pb::Rows* changed) {
  table_snapshot_ = std::make_shared<const catalog::table_snapshot>(now);
  const auto before = node_.catalog.exchange(table_snapshot_);
  // The first load follows a read barrier.
  if (!before && node_.tables_current_at)
    node_.catalog_current_at = node_.time.steady();
  note_services(before ? *before : *no_rows(), now);
  if (!changed && node_.naming.catalog_shows_services) {
    ++node_.catalog_merge_round;
    merger_ = catalog::merger(catalog::read_tags(node_.naming.catalog_tags));
    for (const auto& space : node_.services.spaces())
      if (has_catalog(node_, space))
        for (const auto& slot : node_.services.in_space(space))
          merger_of(space).see(slot->key(), slot->view());
    merge_spaces();
  }
  merge(changed ? *changed : pb::Rows::default_instance());
  note_cause(merge_cause_, std::exchange(cause_, {}));
  wake(changed);
  report_catalog(node_, changed);
  report_merged();
  exchange();
  tell_if_ready();
}

void catalog_manager::note_restamped(const std::vector<std::string>& groups) {
  for (const auto& group : groups)
    unreported_.insert(catalog::name_of_group(group));
}

void catalog_manager::merge(const pb::Rows& changed) {
  note_restamped(merger_.merge(table_snapshot_, changed, node_.time.wall()));
  node_.merged_catalog = merger_.merged();
}

void catalog_manager::report_merged() {
  wake(std::exchange(unreported_, {}));
  report_merged_catalog(node_);
  merge_cause_ = {};
}

catalog::merger& catalog_manager::merger_of(const std::string& space) {
  if (space == public_namespace)
    return merger_;
  return of_spaces_
      .try_emplace(space, catalog::read_tags(node_.naming.catalog_tags))
      .first->second;
}

/// Watches ignore namespaces. A watcher that is woken for another namespace
/// finds its own index unchanged and keeps waiting.
void catalog_manager::merge_spaces() {
  if (node_.naming.catalog_spaces.empty())
    return;
  auto table_snapshots = std::make_shared<node_context::catalog_map>();
  for (auto& [space, merger] : of_spaces_) {
    note_restamped(merger.merge(no_rows(), {}, node_.time.wall()));
    if (!merger.merged()->is_plain())
      table_snapshots->emplace(space, merger.merged());
  }
  std::erase_if(of_spaces_, [](const auto& each) {
    return each.second.merged()->is_plain();
  });
  node_.space_catalogs = std::move(table_snapshots);
}

void catalog_manager::wake(const pb::Rows* changed) {
  if (watchers_.empty())
    return;
  std::set<std::string> names;
  if (changed)
    rows_seen_.visit(*changed,
                     [&](const std::string& name) { names.insert(name); });
  if (!changed
      || names.contains(catalog::name_of_group(model::catalog::restores)))
    names = {std::string{}};
  wake(names);
}

/// Sends one message per target, however many of its watches fire.
void catalog_manager::wake(const std::set<std::string>& names) {
  if (watchers_.empty())
    return;
  std::map<caf::actor, std::vector<std::uint64_t>> fired;
  for (const auto& name : names)
    for (auto& each : watchers_.fire(name)) {
      auto& tokens = fired[each.target];
      tokens.insert(tokens.end(), each.tokens.begin(), each.tokens.end());
    }
  std::size_t woken = 0;
  for (const auto& [target, tokens] : fired)
    woken += tokens.size();
  const auto traced = trace::push_span(merge_cause_, "push catalog", woken);
  for (auto& [target, tokens] : fired)
    caf::anon_send(target, api::catalog_fired{std::move(tokens), traced});
}

// -- services -----------------------------------------------------------------

/// Separately loaded snapshots share no data, so every entry counts as changed.
void catalog_manager::note_services(const catalog::table_snapshot& before,
                                    const catalog::table_snapshot& after) {
  if (!node_.naming.services_show_catalog)
    return;
  std::string_view noted;
  const auto note = [&](const catalog::instance* one) {
    if (!one || one->what->name() == noted
        || !catalog::is_for_services(*one->what))
      return;
    noted = one->what->name();
    const auto key = catalog::parse_catalog_name(noted);
    note_cause(untold_[{std::string(key.space), std::string(key.group),
                        std::string(key.name)}],
               cause_);
  };
  after.services().compare_with(
      before.services(),
      [&](const catalog::service* old, const catalog::service* now) {
        catalog::visit_changed(old, now, [&](const auto* was, const auto* is) {
          note(was);
          note(is);
        });
      });
}

void catalog_manager::exchange() {
  if (!table_snapshot_ || pauses_
      || (unseen_.empty() && untold_.empty() && unreported_.empty()))
    return;
  pauses_ = true;
  reported_all_ = true;
  self_->delayed_send(self_, exchange_pause, exchange_instances{});
  merge_unseen();
  report_merged();
  tell_services();
}

void catalog_manager::merge_unseen() {
  if (!table_snapshot_ || unseen_.empty())
    return;
  ++node_.catalog_merge_round;
  for (const auto& [key, cause] : std::exchange(unseen_, {})) {
    note_cause(merge_cause_, cause);
    const auto slot = node_.services.find(key.view());
    merger_of(key.space).see(key, slot ? slot->view() : nullptr);
  }
  merge({});
  merge_spaces();
}

/// The generation can include changes that are still in the mailbox.
caf::result<api::done> catalog_manager::catch_up(api::catalog_input input) {
  const auto generation = node_.catalog_progress(input).generation();
  self_->send(self_, input_received{input, generation, share(reply{self_})});
  return caf::delegated<api::done>{};
}

void catalog_manager::on_input_received(const input_received& marker) {
  const auto confirm = [this, marker] {
    node_.catalog_progress(marker.input).publish(marker.generation);
    marker.to->deliver(api::done{});
  };
  if (marker.input == api::catalog_input::rows) {
    rows_.when_published(confirm);
    return;
  }
  // Stale reads must not wait for a reload of the rows, which needs a leader.
  merge_unseen();
  confirm();
}

void catalog_manager::when_services_show(std::function<void()> work) {
  if (untold_.size() <= awaited_services_max)
    tell_services();
  if (const auto until_shown = until_shown_.lock())
    until_shown->add(std::move(work));
  else
    work();
}

void catalog_manager::tell_services() {
  deferred_ptr until_shown;
  if (!untold_.empty() && untold_.size() <= awaited_services_max) {
    until_shown = std::make_shared<deferred>();
    // Waiting for the latest updates includes waiting for the earlier ones.
    if (const auto earlier = until_shown_.lock())
      earlier->add([until_shown] {});
    until_shown_ = until_shown;
  }
  for (const auto& [key, cause] : std::exchange(untold_, {}))
    tell_service(key, {cause, until_shown});
}

/// A service actor that is started or restarted reads the catalog itself.
void catalog_manager::tell_service(const service_key& key,
                                   catalog_changed news) {
  const auto spaces = node_.namespaces();
  if (!spaces) {
    untold_.emplace(key, news.cause);
    reported_all_ = false;
    return;
  }
  ++telling_;
  self_
      ->request(spaces, node_.naming.request_timeout,
                api::open_service{{}, key})
      .then(
          [this, news = std::move(news)](const api::service_opened& opened) {
            if (const auto to = opened.slot->actor())
              caf::anon_send(caf::actor_cast<caf::actor>(to), news);
            --telling_;
            tell_if_ready();
          },
          [this, key](const caf::error& e) {
            --telling_;
            if (api::from_caf(e).code != errc::resource_exhausted) {
              reported_all_ = false;
              on_service_update({key, false});
            }
            tell_if_ready();
          });
}

/// Readiness waits until the service lists include all catalog instances.
void catalog_manager::tell_if_ready() const {
  if (node_.catalog_ready && telling_ == 0 && reported_all_)
    node_.catalog_ready();
}

// -- sessions -----------------------------------------------------------------

void catalog_manager::tick() {
  self_->delayed_send(self_, session_tick, look_at_sessions{});
  if (!table_snapshot_)
    return;
  if (node_.tables_current_at && !std::exchange(is_confirming_age_, true))
    self_->send(self_, tables_were_current{node_.tables_current_at()});
  merge({});
  merge_spaces();
  exchange();
  const auto replica = node_.replica(meta_partition);
  if (!replica || table_snapshot_->sessions().empty()) {
    timers_ = {};
    return;
  }
  self_->request(replica, outage_min, api::read_barrier{})
      .then([this](log_index) { end_sessions(); },
            [this](const caf::error&) { timers_ = {}; });
}

/// Every node does this, and the first proposal ends the session.
void catalog_manager::end_sessions() {
  const auto replica = node_.replica(meta_partition);
  if (!replica)
    return;
  for (const auto& each :
       timers_.find_overdue(*table_snapshot_, node_.serving.now())) {
    pb::CatalogChange change;
    change.mutable_session_end()->set_id(each.id);
    change.mutable_session_end()->set_renewals(each.renewals);
    auto command = std::make_shared<pb::Command>();
    command->set_time_ms(to_unix_ms(node_.time.wall()));
    command->set_catalog(to_bytes(change));
    spdlog::debug("session {} was not renewed", each.id);
    caf::anon_send(replica, api::propose{{}, std::move(command)});
  }
}

manager_actor::behavior_type run_catalog_manager(
    manager_actor::stateful_pointer<holder<catalog_manager>> self,
    node_context* node) {
  auto& s = self->state.it.emplace(self, *node);
  drop_unexpected(self);
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  return {
      [&s](const model::event& e) { s.on_event(e); },
      [&s](const api::change_catalog& m) {
        return s.rows().change(m.meta, m.command, [&s](auto respond) {
          s.when_services_show(std::move(respond));
        });
      },
      [&s](const api::catch_up_catalog& m) { return s.catch_up(m.input); },
      [&s](const api::watch_catalog& m) { return s.watch(m); },
      [&s](const api::unwatch_catalog& m) { return s.unwatch(m); },
      [&s](const follower_tick& m) { s.rows().on_follower_tick(m); },
      [&s](const service_view_event& m) { s.on_service_update(m); },
      [&s](exchange_instances) { s.end_pause(); },
      [&s](const input_received& marker) { s.on_input_received(marker); },
      [&s](const tables_were_current& marker) { s.confirm_age(marker); },
      [&s](look_at_sessions) { s.tick(); },
  };
}

/// A catalog actor that is still starting reads all services itself.
template <class Message>
void send(const node_context& node, Message news) {
  if (!node.catalog_manager)
    return;
  if (const auto table_actor = node.catalog_manager())
    caf::anon_send(caf::actor_cast<manager_actor>(table_actor),
                   std::move(news));
}

} // namespace

api::catalog_manager_actor spawn_catalog_manager(caf::actor_system& system,
                                                 node_context& node) {
  return system.spawn(run_catalog_manager, &node);
}

bool has_catalog(const node_context& node, std::string_view space) {
  const auto& rules = node.naming;
  return rules.catalog_shows_services
         && (space == public_namespace
             || std::ranges::any_of(rules.catalog_spaces, [&](const auto& one) {
                  return one == "*" || one == space;
                }));
}

api::merged_catalog_ptr catalog_of(const node_context& node,
                                   std::string_view space) {
  if (!has_catalog(node, space))
    return nullptr;
  if (const auto all = node.space_catalogs.load())
    if (const auto found = all->find(space); found != all->end())
      return found->second;
  return catalog::as_merged(no_rows());
}

void notify_catalog(const node_context& node, const service_key& key,
                    const trace_context& cause, std::uint64_t& notified_round) {
  if (!has_catalog(node, key.space))
    return;
  const auto round = node.catalog_merge_round.load();
  if (std::exchange(notified_round, round) != round || cause.is_sampled())
    send(node, service_view_event{key, true, cause});
}

} // namespace muster::runtime
