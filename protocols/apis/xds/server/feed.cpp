#include "protocols/apis/xds/server/feed.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/api/memory_rows.hpp"
#include "actors/api/node.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/catalog/table_snapshot.hpp"
#include "protocols/apis/xds/mapping/service_entry.hpp"
#include "protocols/apis/xds/rules/consul_rules.hpp"
#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/time_slice.hpp"
#include "protocols/base/filter/literals.hpp"

namespace muster::xds {

using boost::asio::awaitable;

namespace {

constexpr milliseconds pause_max{500};
/// An estimate, to decide whether a service is encoded by a worker.
constexpr std::size_t bytes_per_instance = 512;
constexpr std::size_t replayed_configs_max = 16;

api::job_spec feed_job(std::string name) {
  return {.name = std::move(name), .state = api::runs_while::open};
}

bool exists(const api::node& node, const service_key& key) {
  const auto slot = node.services().find(key.view());
  const auto view = slot ? slot->view() : nullptr;
  return view && view->kind_fixed;
}

/// Null if the snapshot lacks the service.
service_ptr published(const registry_snapshot& in, const service_key& key) {
  const auto found = in.services.find(canonical_name(key));
  return found != in.services.end() ? found->second : nullptr;
}

/// The stored age. Without one, it is when this node first published the
/// service, or else when it will.
std::uint64_t since_in(const registry_snapshot& of,
                       const api::catalog_ptr& records,
                       const service_key& key) {
  if (const auto age = records ? stored_age(*records, key) : std::nullopt)
    return *age;
  const auto found = published(of, key);
  return found && found->has_hosts() ? std::max(found->since, unstored_ages)
                                     : unstored_ages + of.serial;
}

/// A misspelled label would otherwise show only as failed requests.
std::vector<std::string> notes_on_subsets(const service_resources& of) {
  std::vector<std::string> out;
  for (const auto& one : of.clusters)
    if (one.instances == 0 && of.clusters.front().instances > 0)
      out.push_back("no instance belongs to the subset " + one.subset);
  return out;
}

std::string entry_source_prefix(std::string_view kind) {
  return "consul " + std::string(kind) + "/";
}

} // namespace

/// Notes what has changed, and wakes the job for it.
class feed::change_listener final : public frontend::watcher {
public:
  explicit change_listener(feed& of) : watcher(of.watchers_), of_(of) {
    watch(api::memory_rows::all_service_views(), services);
    watch(api::memory_rows::catalog_rules(), catalog);
    for (std::uint64_t p = 1; p <= of.context_.node.facts().partitions; ++p)
      watch(api::memory_rows::config_group(partition_id{p}, rule_group),
            configs);
  }

private:
  enum subject : std::uint8_t { services, catalog, configs };

  void on_change(const frontend::row_change& change, std::size_t tag) override {
    if (tag == configs)
      return on_config(change.row);
    if (tag == catalog)
      of_.has_catalog_changed_ = true;
    else
      of_.changed_services_.note(change);
    of_.resources_job_.wake();
  }

  void on_config(const model::row_changed* row) {
    if (row != nullptr)
      of_.unread_namespaces_.insert(api::memory_rows::namespace_of(*row));
    else
      for (auto& [space, state] : of_.namespaces_) {
        of_.unread_namespaces_.insert(space);
        // A restore can reuse a revision for another content.
        for (auto& [data_id, revision] : state.revisions)
          revision = 0;
      }
    of_.rules_job_.wake();
  }

  feed& of_;
};

feed::feed(frontend::job_context context, api::row_watches& watches,
           std::shared_ptr<hub> to, mapping_settings settings,
           consul_entries entries, milliseconds pause)
    : context_(context), thread_(context.pool.next()),
      watchers_(std::make_shared<frontend::watch_group>(watches)),
      hub_(std::move(to)), consul_entries_(entries), pause_(pause),
      rules_job_(context, feed_job("xds-rules")),
      resources_job_(context, feed_job("xds-resources")),
      records_(std::make_shared<record_store>(context)) {
  next_.settings =
      std::make_shared<const mapping_settings>(std::move(settings));
}

feed::~feed() = default;

void feed::start() {
  const auto self = shared_from_this();
  hub_->wake_feed = [weak = weak_from_this()] {
    if (const auto alive = weak.lock())
      alive->resources_job_.wake();
  };
  rules_job_.start(
      [self](frontend::job_round& round) { return self->load_rules(round); },
      thread_);
  resources_job_.start(
      [self](frontend::job_round& round) { return self->publish(round); },
      thread_);
  records_->start(thread_);
}

void feed::stop() {
  records_->stop();
  rules_job_.stop();
  resources_job_.stop();
  hub_->on_loop(thread_, [self = shared_from_this()](event_loop& /*loop*/) {
    self->listener_.reset();
  });
  watchers_->wait_empty(milliseconds{1'000});
}

/// Both jobs call this before they read, so that no change is missed.
void feed::listen() {
  if (!listener_ && !resources_job_.is_stopped())
    listener_ = std::make_unique<change_listener>(*this);
}

// -- rules --------------------------------------------------------------------

feed::namespace_state& feed::namespace_named(const std::string& space) {
  const auto [at, is_new] = namespaces_.try_emplace(space);
  if (is_new) {
    ++unloaded_count_;
    unread_namespaces_.insert(space);
    rules_job_.wake();
  }
  return at->second;
}

awaitable<bool> feed::load_rules(frontend::job_round& round) {
  listen();
  bool has_all = true;
  const auto due = std::exchange(unread_namespaces_, {});
  for (const auto& space : due) {
    if (round.is_superseded())
      break;
    const auto done = co_await load_namespace(space);
    if (done)
      continue;
    spdlog::warn("cannot read the routing rules of namespace {}, and will "
                 "retry: {}",
                 filter::quote(space), done.error().message);
    unread_namespaces_.insert(space);
    has_all = false;
  }
  co_return has_all;
}

awaitable<result<void>> feed::load_namespace(std::string space) {
  MUSTER_CO_TRY(co_await load_stored_versions(space));
  auto read = co_await read_rule_configs(context_.node, space,
                                         namespace_named(space).revisions,
                                         next_.settings->domain_suffix);
  MUSTER_CO_TRY(read);
  apply(space, std::move(*read));
  auto done = co_await replay_history(space);
  auto& state = namespace_named(space);
  state.has_configs = state.has_configs || done;
  unresolved_namespaces_.insert(space);
  resources_job_.wake();
  co_return done;
}

awaitable<result<void>> feed::load_stored_versions(std::string space) {
  const auto now = context_.node.catalog();
  if (!now)
    co_return fail(errc::unavailable, "the catalog is not loaded yet");
  auto& state = namespace_named(space);
  const auto all = stored_versions(*now, space);
  std::erase_if(state.version_indexes, [&](const auto& each) {
    if (all.contains(each.first))
      return false;
    state.rules.set_stored(each.first.use.value(), each.first.name, nullptr);
    return true;
  });
  for (const auto& each : all) {
    const auto& key = each.first;
    if (state.version_indexes[key] == each.second.index)
      continue;
    document_ptr version;
    std::function<void()> work = [&] {
      if (auto read = read_stored(key, each.second.body))
        version = std::make_shared<const rule_document>(std::move(*read));
    };
    MUSTER_CO_TRY(co_await common::offload(std::move(work)));
    state.rules.set_stored(key.use.value(), key.name, std::move(version));
    state.version_indexes[key] = each.second.index;
  }
  co_return result<void>{};
}

/// Any thread.
result<rule_document> feed::read_stored(const record_key& key,
                                        const record_body& body) const {
  rule_document absent;
  for (const auto kind : consul_rule_kinds)
    if (const auto prefix = entry_source_prefix(kind);
        key.name.starts_with(prefix))
      return body.number != 0
                 ? read_entry(kind, key.name.substr(prefix.size()), body)
                 : absent;
  absent.has_history = true;
  if (body.number == 0)
    return absent;
  return read_config_version(body.text, body.number, key.space,
                             next_.settings->domain_suffix);
}

void feed::apply(const std::string& space, rule_configs read) {
  auto& state = namespace_named(space);
  for (const auto& [data_id, revision] : state.revisions)
    if (!read.revisions.contains(data_id))
      state.rules.erase(config_source_name(space, data_id));
  for (auto& one : read.changed) {
    const auto source = config_source_name(space, one.data_id);
    if (one.was_never_valid)
      state.rules.erase(source);
    if (one.last_valid)
      state.rules.put(source, std::move(*one.last_valid));
    state.rules.put(source, std::move(one.read));
  }
  state.revisions = std::move(read.revisions);
  const auto whole_group = config_source_name(space, "*");
  state.rules.erase(whole_group);
  if (read.are_too_many)
    state.rules.put(whole_group,
                    fail(errc::resource_exhausted,
                         "the group has too many configs to be read"));
}

/// The function can be called on any thread.
service_ages feed::ages() const {
  return [&node = context_.node, known = next_,
          records = catalog_ ? catalog_ : context_.node.catalog()](
             const service_key& key) {
    return exists(node, key) ? std::optional(since_in(known, records, key))
                             : std::nullopt;
  };
}

/// A node that has restarted, or has skipped a version, does not know the last
/// valid routes. The history gives every node the same ones.
awaitable<result<void>> feed::replay_history(std::string space) {
  auto& state = namespace_named(space);
  const auto rules = state.rules;
  const auto known = ages();
  const auto sources = rules.sources_of_broken_routes(known);
  std::vector<std::string> data_ids;
  for (const auto& [data_id, revision] : state.revisions)
    if (data_ids.size() < replayed_configs_max
        && sources.contains(config_source_name(space, data_id)))
      data_ids.push_back(data_id);
  if (data_ids.empty())
    co_return result<void>{};
  auto versions = co_await read_rule_histories(context_.node, space, data_ids,
                                               next_.settings->domain_suffix);
  MUSTER_CO_TRY(versions);
  routing_map replayed;
  std::function<void()> work = [&] {
    replayed = rules.replay(sources, std::move(*versions), known);
  };
  const auto ran = co_await common::offload(std::move(work));
  state.rules.set_replayed(std::move(replayed));
  co_return ran;
}

result<rule_document> feed::read_entry(std::string_view kind,
                                       std::string_view name,
                                       const record_body& version) const {
  if (consul_entries_ == consul_entries::apply) {
    auto read = read_consul_entry(kind, name, version.text);
    if (read) {
      read->revision = version.number;
      read->text = version.text;
    }
    return read;
  }
  rule_document out;
  if (consul_entries_ == consul_entries::separate)
    out.notes.emplace_back(
        "the entry has no effect, because consul.share-services is false");
  else
    out.warnings.emplace_back(
        "the entry has no effect, because anybody could have written it; set "
        "consul.acl.enabled=true and consul.acl.default-policy=deny");
  return out;
}

void feed::follow_catalog() {
  const auto now = context_.node.catalog();
  if (!now)
    return;
  static const catalog::table_snapshot no_catalog;
  const std::string home(public_namespace);
  auto& rules = namespace_named(home).rules;
  const auto note = [&](const catalog::document* was,
                        const catalog::document* is) {
    const auto& one = is != nullptr ? *is : *was;
    if (const auto key = key_of_record(one)) {
      next_.record_count += is != nullptr ? 1 : 0;
      next_.record_count -= was != nullptr ? 1 : 0;
      return follow_record(*key);
    }
    for (const auto kind : consul_rule_kinds) {
      if (!one.name.starts_with("config:" + std::string(kind) + "/"))
        continue;
      const auto source = entry_source_prefix(kind).append(one.own_name());
      if (is != nullptr)
        rules.put(source,
                  read_entry(kind, one.own_name(),
                             {one.record.modify_index(), one.record.body()}));
      else
        rules.erase(source);
      unresolved_namespaces_.insert(home);
    }
  };
  now->documents().compare_with((catalog_ ? *catalog_ : no_catalog).documents(),
                                note);
  catalog_ = now;
  // A check that starts to warn may not change the service's view.
  for (const auto& [key, known] : checked_)
    if (now->find_service(catalog::name_in_catalog(key.view())) != known)
      changed_services_.mark(key);
}

void feed::follow_record(const record_key& key) {
  may_records_differ_ = is_next_new_ = true;
  const auto& state = namespace_named(key.space);
  if (key.use) {
    unread_namespaces_.insert(key.space);
    rules_job_.wake();
    return;
  }
  changed_services_.mark(parse_name(key.name, public_namespace));
  if (!state.rules.rivals().empty())
    unresolved_namespaces_.insert(key.space);
}

/// What a rule's host means, and whether it is reported, depends on the
/// services.
void feed::note_changed_destinations() {
  for (const auto& key : changed_services_.changed())
    if (const auto space = namespaces_.find(key.space);
        space != namespaces_.end())
      if (const auto existed = space->second.rules.existed(key);
          existed && *existed != exists(context_.node, key))
        unresolved_namespaces_.insert(key.space);
}

/// Only the publishing job does this, so that all services of a snapshot are
/// encoded with the same rules.
void feed::resolve_rules() {
  const auto known = ages();
  for (const auto& space : std::exchange(unresolved_namespaces_, {})) {
    auto& state = namespaces_.at(space);
    const std::set before(state.rules.problems().begin(),
                          state.rules.problems().end());
    next_.rule_problem_count -= state.rules.problems().size();
    if (!state.is_loaded)
      state.rules.finish_loading();
    for (auto& key : state.rules.resolve(known))
      changed_services_.mark(std::move(key));
    next_.rule_problem_count += state.rules.problems().size();
    for (const auto& one : state.rules.problems())
      if (!before.contains(one))
        spdlog::warn("xDS rule {}: {}", filter::quote(one.source), one.message);
    next_.rules.insert_or_assign(space,
                                 std::make_shared<const rule_set>(state.rules));
    if (!state.is_loaded && state.has_configs) {
      state.is_loaded = true;
      --unloaded_count_;
      for (const auto& key : state.waiting)
        changed_services_.mark(key);
      state.waiting.clear();
    }
  }
  may_records_differ_ = is_next_new_ = true;
}

// -- resources ----------------------------------------------------------------

std::set<std::string> feed::warned_instances(const service_key& key) {
  std::set<std::string> out;
  auto& found = checked_[key];
  found = catalog_
              ? catalog_->find_service(catalog::name_in_catalog(key.view()))
              : nullptr;
  if (found)
    for (const auto& one : found->instances)
      if (catalog::status_of(one) == pb::CheckRecord::WARNING)
        out.insert(one.on->record->name() + '/' + one.what->id());
  return out;
}

/// Returns false if the service has to be tried again.
awaitable<bool> feed::encode(service_key key) {
  auto& space = namespace_named(key.space);
  if (!space.is_loaded) {
    space.waiting.insert(std::move(key));
    co_return true;
  }
  const auto routing = space.rules.routing_of(key);
  const auto slot = context_.node.services().find(key.view());
  service_input input{key, slot ? slot->view() : nullptr, routing,
                      since_in(next_, catalog_, key)};
  input.previous = published(next_, key);
  checked_.erase(key);
  if (routing && std::ranges::any_of(routing->subsets, [](const auto& each) {
        return each.second.is_only_passing;
      }))
    input.warned = warned_instances(key);

  std::shared_ptr<service_resources> made;
  std::vector<std::string> problems;
  std::function<void()> work = [&, settings = next_.settings,
                                serves_istio = serves_istio_] {
    made = encode_service(input, problems);
    if (serves_istio && made && made->view)
      encode_service_entry(*made->view, *settings, problems);
  };
  const auto bytes =
      (input.view ? input.view->hosts.size() + input.view->remote.size() : 0)
      * (1 + (routing ? routing->subsets.size() : 0)) * bytes_per_instance;
  if (const auto ran =
          co_await common::offload_if_large(bytes, std::move(work));
      !ran)
    co_return false;
  store(key, std::move(made), std::move(problems));
  co_return true;
}

void feed::store(const service_key& key,
                 std::shared_ptr<service_resources> made,
                 std::vector<std::string> problems) {
  const auto name = canonical_name(key);
  const auto old = published(next_, key);
  // A subscription to a service that does not exist also creates a view.
  if (!made && !old)
    return;
  is_next_new_ = true;
  const bool had_hosts = old && old->has_hosts();
  const bool has_hosts = made && made->has_hosts();
  if (has_hosts && !had_hosts)
    namesakes_.add(*made);
  else if (had_hosts && !has_hosts)
    namesakes_.remove(*old);
  std::vector<const service_resources*> others;
  auto names = namesakes_.namesakes_of(made ? *made : *old);
  others.reserve(names.size());
  for (const auto& one : names)
    others.push_back(next_.services.find(one)->second.get());
  auto notes = made ? notes_on_subsets(*made) : std::vector<std::string>();
  if (has_hosts && !others.empty())
    settle_clashes(*made, others, *next_.settings, serves_istio_, problems,
                   notes);
  const bool has_other_age =
      has_hosts && had_hosts && made->since != old->since;
  if (has_hosts != had_hosts || has_other_age
      || (has_hosts && !made->view != !old->view))
    for (const auto* one : others) {
      changed_services_.mark(one->key);
      may_records_differ_ = true;
      are_hosts_unsettled_ = are_hosts_unsettled_ || has_other_age;
      resources_job_.wake();
    }
  if (!has_hosts)
    names.clear();

  if (made)
    next_.services.insert_or_assign(name, std::move(made));
  else
    next_.services.erase(name);
  for (const auto& [texts, to] : {std::pair{&problems, &next_.service_problems},
                                  {&notes, &next_.service_notes},
                                  {&names, &next_.namesakes}})
    if (texts->empty())
      to->erase(name);
    else
      to->insert_or_assign(name, std::move(*texts));
}

awaitable<bool> feed::publish(frontend::job_round& round) {
  listen();
  const auto& time = context_.node.time();
  const auto began = time.steady();
  if (began < paused_until_) {
    round.wake_after(paused_until_ - began);
    co_return true;
  }
  common::time_slice slice(time);
  if (!serves_istio_ && hub_->serves_istio) {
    serves_istio_ = true;
    changed_services_.request_rescan();
  }
  if (changed_services_.rescan(context_.node))
    for (const auto& [name, service] : next_.services)
      changed_services_.mark(service->key);
  if (std::exchange(has_catalog_changed_, false))
    follow_catalog();
  note_changed_destinations();
  if (!unresolved_namespaces_.empty())
    resolve_rules();

  const auto due = changed_services_.take();
  bool has_all = true;
  for (const auto& key : due) {
    if (const bool is_done = co_await encode(key); !is_done) {
      changed_services_.mark(key);
      has_all = false;
    }
    if (!slice.is_over())
      continue;
    co_await slice.yield();
    if (round.is_superseded())
      co_return true;
  }
  // A first snapshot that lacked services would make clients drop them.
  if (std::exchange(are_hosts_unsettled_, false) || !is_next_new_ || !has_all
      || (next_.serial == 0 && unloaded_count_ != 0))
    co_return has_all;
  is_next_new_ = false;
  ++next_.serial;
  auto snapshot = std::make_shared<const registry_snapshot>(next_);
  hub_->publish(snapshot);
  records_->follow(std::move(snapshot), catalog_,
                   std::exchange(may_records_differ_, false));
  // Expensive changes merge for longer, to leave the loop time for requests.
  const auto ended = time.steady();
  paused_until_ =
      ended + std::max(pause_, std::min(3 * (ended - began), pause_max));
  co_return true;
}

} // namespace muster::xds
