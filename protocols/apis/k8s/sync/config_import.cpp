// Annotated ConfigMaps become configs.
#include <algorithm>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/config/tables.hpp"
#include "protocols/apis/k8s/rules/configs.hpp"
#include "protocols/apis/k8s/sync/import_task.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

class config_import final : public import_task {
public:
  explicit config_import(task_dependencies with)
      : import_task(std::move(with), true) {
    for (const auto& rule : rules().config_namespaces)
      if (auto& maps = maps_[rule.from]; !maps)
        maps =
            follow({.path = "/api/v1/namespaces/" + rule.from + "/configmaps",
                    .page_size = 50},
                   &read_config_map);
  }

private:
  using config = pb::SyncChange::Config;
  /// What one ConfigMap asks for.
  struct claims {
    std::map<std::string, config> configs; ///< by their IDs in the ledger
    std::vector<std::string> problems;
    std::map<std::string, std::string> clashes;
    /// Its annotations are invalid, so what it has stored stays.
    bool is_frozen = false;
  };

  awaitable<result<void>> reconcile(frontend::job_round& round) override;
  event_subject subject_of(const std::string& id) const override {
    return {"ConfigMap", id};
  }
  void read_object(const std::string& object, bool is_by_event);
  void set_clash(const std::string& object, const std::string& id,
                 std::string message);
  void report(const std::string& object, const claims& of);
  awaitable<result<void>> settle(frontend::job_round& round, std::string id,
                                 bool is_by_event);
  awaitable<result<void>> remove(frontend::job_round& round, std::string id);
  awaitable<result<void>> store(frontend::job_round& round, const config& one);

  std::map<std::string, std::shared_ptr<collection<config_map_object>>,
           std::less<>>
      maps_;
  std::map<std::string, claims> objects_;
  std::map<std::string, std::set<std::string>> claimants_; ///< by config
  /// The configs to look at, and whether a watch event is the reason.
  std::map<std::string, bool> due_;
};

void config_import::report(const std::string& object, const claims& of) {
  auto all = of.problems;
  for (const auto& [id, message] : of.clashes)
    all.push_back(message);
  set_problems(object, std::move(all));
}

void config_import::set_clash(const std::string& object, const std::string& id,
                              std::string message) {
  auto& of = objects_.at(object);
  if (message.empty())
    of.clashes.erase(id);
  else
    of.clashes[id] = "the key " + of.configs.at(id).key().data_id()
                     + " is not imported: " + std::move(message);
  report(object, of);
}

void config_import::read_object(const std::string& object, bool is_by_event) {
  const auto* found = maps_.find(namespace_in(object))->second->find(object);
  auto wanted = found != nullptr ? configs_of(rules(), object, *found)
                                 : imported_configs();
  auto& known = objects_[object];
  const auto was_frozen = std::exchange(known.is_frozen, !wanted);
  if (!wanted) {
    known.problems = {wanted.error().message + "; its configs are not updated"};
    return report(object, known);
  }
  for (const auto& [id, one] : std::exchange(known.configs, {})) {
    claimants_[id].erase(object);
    due_[id] |= is_by_event;
  }
  // It may have been invalid since before this term, without known claims.
  if (was_frozen)
    for (const auto& [id, one] : stored().entries())
      if (one.object == object)
        due_[id] |= is_by_event;
  for (auto& one : wanted->configs) {
    const auto id = model::key_of(one.key());
    claimants_[id].insert(object);
    due_[id] |= is_by_event;
    known.configs[id] = std::move(one);
  }
  known.problems = std::move(wanted->problems);
  std::erase_if(known.clashes, [&known](const auto& one) {
    return !known.configs.contains(one.first);
  });
  report(object, known);
  if (known.configs.empty())
    objects_.erase(object);
}

awaitable<result<void>> config_import::store(frontend::job_round& round,
                                             const config& one) {
  pb::SyncChange change;
  *change.mutable_config() = one;
  change.mutable_config()->set_revision(to_unix_ms(round.node().time().wall()));
  co_return co_await write(
      round, frontend::partition_of(round.node(), one.key()), change);
}

awaitable<result<void>> config_import::remove(frontend::job_round& round,
                                              std::string id) {
  const auto key = model::parse_config_key(id);
  config gone;
  gone.mutable_key()->set_namespace_id(key.space);
  gone.mutable_key()->set_group(key.group);
  gone.mutable_key()->set_data_id(key.data_id);
  auto done = co_await store(round, gone);
  if (done)
    stored().erase(id);
  co_return done;
}

awaitable<result<void>> config_import::settle(frontend::job_round& round,
                                              std::string id,
                                              bool is_by_event) {
  const auto* known = stored().find(id);
  const auto owner = known != nullptr ? known->object : std::string();
  const auto maps = maps_.find(namespace_in(owner));
  const auto of_owner = objects_.find(owner);
  if ((maps != maps_.end() && maps->second->lists() == 0)
      || (of_owner != objects_.end() && of_owner->second.is_frozen))
    co_return result<void>{};
  const auto& rivals = claimants_[id];
  // The settings are as good a proof as an event or the ConfigMap itself.
  const bool is_missing = maps != maps_.end()
                          && maps->second->find(owner) == nullptr
                          && (!is_by_event || stored().is_missing(id));
  stored().set_missing(id, is_missing && rivals.empty());
  if (rivals.empty()) {
    claimants_.erase(id);
    // A namespace that cannot be listed may be a misspelling of the owner's.
    if (known == nullptr || is_missing
        || (maps == maps_.end() && !has_all_lists()))
      co_return result<void>{};
    co_return co_await remove(round, id);
  }
  const auto winner = rivals.contains(owner) ? owner : *rivals.begin();
  for (const auto& one : rivals)
    if (one != winner)
      set_clash(one, id, "the ConfigMap " + winner + " has that config");
  const auto& wanted = objects_.at(winner).configs.at(id);
  result<void> done;
  if (wanted.has_content()
      && (known == nullptr || known->digest != wanted.digest())) {
    done = co_await create_namespace(round, wanted.key().namespace_id());
    if (done)
      done = co_await store(round, wanted);
    if (done)
      stored().put(id, {winner, text_of(model::to_config_key(wanted.key())),
                        wanted.digest(), 1});
  }
  if (!done && done.error().code != errc::already_exists)
    co_return done;
  set_clash(winner, id, done ? std::string() : done.error().message);
  co_return result<void>{};
}

awaitable<result<void>> config_import::reconcile(frontend::job_round& round) {
  const auto loaded = co_await load(round);
  MUSTER_CO_TRY(loaded);
  const auto compared = lists();
  std::map<std::string, bool> changed;
  for (const auto& [space, maps] : maps_)
    for (const auto& object : maps->take_changed())
      changed[object] = true;
  if (take_new_lists() || *loaded) {
    for (const auto& [space, maps] : maps_)
      for (const auto& [object, one] : maps->objects())
        changed.try_emplace(object);
    for (const auto& [object, one] : objects_)
      changed.try_emplace(object);
    for (const auto& [id, one] : stored().entries())
      due_.try_emplace(id);
  }
  for (const auto& [object, is_by_event] : changed) {
    read_object(object, is_by_event);
    MUSTER_CO_TRY(co_await yield(round));
  }
  for (; !due_.empty(); due_.erase(due_.begin())) {
    // A list that has just arrived is still unread, so its configs would seem
    // to be unclaimed. It starts another round.
    if (compared != lists())
      co_return result<void>{};
    auto done =
        co_await settle(round, due_.begin()->first, due_.begin()->second);
    if (done)
      done = co_await yield(round);
    MUSTER_CO_TRY(done);
  }
  if (compared != lists())
    co_return result<void>{};
  const auto gone = stored().removable(compared);
  for (const auto& id : gone)
    MUSTER_CO_TRY(co_await remove(round, id));
  co_return result<void>{};
}

} // namespace

std::shared_ptr<task> make_config_import(task_dependencies deps) {
  return std::make_shared<config_import>(std::move(deps));
}

} // namespace muster::k8s
