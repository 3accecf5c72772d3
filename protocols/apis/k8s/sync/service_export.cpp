// Muster's services become Services with EndpointSlices.
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/api/node.hpp"
#include "protocols/apis/k8s/rules/exports.hpp"
#include "protocols/apis/k8s/sync/export_task.hpp"
#include "protocols/frontend/watch/service_feed.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

class service_export final : public export_task {
public:
  explicit service_export(task_dependencies with)
      : export_task(std::move(with)) {
    const auto own = std::string(owner_label) + '=' + rules().owner;
    for (const auto& rule : rules().exports)
      if (auto& to = targets_[rule.to]; !to.services)
        to = {follow({services_path(rule.to), own}, &read_whole),
              follow({slices_path(rule.to), own}, &read_whole)};
    watch_rows(api::memory_rows::all_service_views());
  }

private:
  struct target {
    std::shared_ptr<collection<json::value>> services, slices;
  };

  void on_row(const frontend::row_change& change) override {
    changes_.note(change);
    if (mark_changed_services() || change.row == nullptr)
      on_change();
  }

  /// Returns whether any of them is exported.
  bool mark_changed_services() {
    bool is_any_exported = false;
    for (const auto& key : changes_.take())
      if (auto id = export_id(rules(), key)) {
        sources_[*id].insert(key);
        mark(std::move(*id));
        is_any_exported = true;
      }
    return is_any_exported;
  }

  void on_resync() override {
    has_resynced_ = true;
    changes_.request_rescan();
  }
  event_subject subject_of(const std::string& id) const override {
    return {"Service", id};
  }
  void take_changes() override;
  awaitable<result<object_result>> plan(frontend::job_round& round,
                                        std::string id) override;

  std::map<std::string, target, std::less<>> targets_;
  std::map<std::string, std::set<service_key>> sources_; ///< by export ID
  std::set<std::string> defined_; ///< the IDs whose source was defined by hand
  frontend::service_feed changes_{frontend::service_feed::start::with_rescan};
  bool has_resynced_ = false;
};

void service_export::take_changes() {
  // No Service has a dot in its name, and `slice_prefix` adds one.
  const auto mark_service = [this](std::string_view id) {
    mark(std::string(id.substr(0, id.find('.'))));
  };
  for (const auto& [space, to] : targets_)
    for (const auto& objects : {to.services, to.slices})
      for (const auto& id : objects->take_changed())
        mark_service(id);
  if (take_new_lists())
    changes_.request_rescan();
  if (!changes_.rescan(parts().node))
    return;
  mark_known();
  mark_changed_services();
  for (const auto& [space, to] : targets_)
    for (const auto& objects : {to.services, to.slices})
      for (const auto& [id, one] : objects->objects())
        mark_service(id);
}

awaitable<result<export_task::object_result>>
service_export::plan(frontend::job_round& round, std::string id) {
  const auto& to = targets_.find(namespace_in(id))->second;
  if (to.services->lists() == 0 || to.slices->lists() == 0)
    co_return object_result();
  export_input input{id, {}, to.services->find(id)};
  // After a restart of all nodes, clients need time to register again. Their
  // Service would otherwise come back with another cluster IP.
  const bool may_return = !sources_.contains(id) && !has_resynced_;
  auto& keys = sources_[id];
  std::erase_if(keys, [&](const service_key& key) {
    const auto slot = round.node().services().find(key.view());
    if (auto view = slot ? slot->view() : nullptr;
        view && (view->kind_fixed || view->version == 0))
      input.candidates.push_back(std::move(view));
    return !slot;
  });
  // A service that is still loading has no instances yet.
  const bool is_loading = std::ranges::any_of(
      input.candidates, [](const auto& view) { return view->version == 0; });
  if (keys.empty() && (may_return || input.service == nullptr))
    sources_.erase(id);
  if (may_return || is_loading)
    co_return object_result();
  const auto prefix = slice_prefix(id);
  const auto& slices = to.slices->objects();
  for (auto at = slices.lower_bound(prefix);
       at != slices.end() && at->first.starts_with(prefix); ++at)
    input.slices.push_back(&at->second);
  input.now_s = to_unix_ms(round.node().time().wall()) / 1000;
  input.was_defined = defined_.contains(id);
  auto made = plan_export(rules(), input);
  // It is remembered until the Service is gone, because a deletion can fail.
  if (made.is_defined)
    defined_.insert(id);
  else if (!made.exported.empty() || input.service == nullptr)
    defined_.erase(id);
  co_return object_result{std::move(made.exported), made.endpoints,
                          std::move(made.problems), std::move(made.requests)};
}

} // namespace

std::shared_ptr<task> make_service_export(task_dependencies deps) {
  return std::make_shared<service_export>(std::move(deps));
}

} // namespace muster::k8s
