// Services and EndpointSlices become instances.
#include <algorithm>
#include <utility>

#include "actors/core/model/naming/tables.hpp"
#include "protocols/apis/k8s/rules/instances.hpp"
#include "protocols/apis/k8s/sync/import_task.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

/// Marks the instances that stand for a whole Service: an ExternalName, or
/// external addresses. No object has a colon in its name.
constexpr std::string_view external_suffix = ":external";
constexpr int batch_instances_min = 1'000;

/// The slices that refer to each Service, pod or Node.
class slice_index {
public:
  void set(const std::string& slice, std::set<std::string> objects) {
    auto& known = objects_[slice];
    for (const auto& one : known)
      slices_.erase({one, slice});
    known = std::move(objects);
    for (const auto& one : known)
      slices_.emplace(one, slice);
    if (known.empty())
      objects_.erase(slice);
  }

  void add_slices_of(const std::string& object,
                     std::set<std::string>& to) const {
    for (auto at = slices_.lower_bound({object, {}});
         at != slices_.end() && at->first == object; ++at)
      to.insert(at->second);
  }

  std::set<std::string> objects_of(const std::string& slice) const {
    const auto found = objects_.find(slice);
    return found != objects_.end() ? found->second : std::set<std::string>();
  }

private:
  std::map<std::string, std::set<std::string>> objects_;
  std::set<std::pair<std::string, std::string>> slices_;
};

/// The objects of one kind, from one watch or from one for each namespace.
template <class Object>
class watched_kind {
public:
  /// The empty namespace stands for all.
  std::map<std::string, std::shared_ptr<collection<Object>>, std::less<>> parts;

  /// Null if the object's namespace is not watched.
  const collection<Object>* part_of(std::string_view id) const {
    auto found = parts.find(std::string_view());
    if (found == parts.end())
      found = parts.find(namespace_in(id));
    return found != parts.end() ? found->second.get() : nullptr;
  }

  bool awaits_list(std::string_view id) const {
    const auto* part = part_of(id);
    return part != nullptr && part->lists() == 0;
  }

  const Object* find(std::string_view id) const {
    const auto* part = part_of(id);
    return part != nullptr ? part->find(id) : nullptr;
  }

  std::set<std::string> take_changed() {
    std::set<std::string> out;
    for (const auto& [space, part] : parts)
      out.merge(part->take_changed());
    return out;
  }
};

class service_import final : public import_task {
public:
  explicit service_import(task_dependencies with)
      : import_task(std::move(with), false) {
    if (rules().watched_namespaces.empty())
      follow_namespace({});
    for (const auto& space : rules().watched_namespaces)
      if (!services_.parts.contains(space))
        follow_namespace(space);
    if (rules().imports_external_addresses)
      nodes_ = follow({.path = "/api/v1/nodes", .page_size = 100},
                      &read_node_addresses);
  }

private:
  awaitable<result<void>> reconcile(frontend::job_round& round) override;
  event_subject subject_of(const std::string& id) const override {
    return {"Service", id};
  }
  void follow_namespace(const std::string& space);
  void index_slice(const std::string& id);
  bool is_merged(const std::string& service_id) const;
  slice_object merge_slices(const std::string& service_id,
                            std::set<std::string>& nodes) const;
  void take_events();
  void check_annotations(const std::string& id);
  void report(const std::string& service,
              const result<pb::SyncChange::Instances>& wanted);
  void mark_all();
  void plan(const std::string& id, bool is_by_event);
  awaitable<result<void>> flush(frontend::job_round& round,
                                std::set<std::string>& to_repeat);

  watched_kind<service_object> services_;
  watched_kind<slice_object> slices_;
  watched_kind<label_map> pods_;
  std::shared_ptr<collection<node_addresses>> nodes_;
  slice_index by_service_, by_pod_, by_node_;

  /// The slices to look at. Those of watch events go first.
  std::set<std::string> changed_, listed_;
  pb::SyncChange batch_;
  int batch_weight_ = 0;
};

void service_import::follow_namespace(const std::string& space) {
  const auto scope = space.empty() ? "" : "/namespaces/" + space;
  const auto core = "/api/v1" + scope;
  services_.parts[space] =
      follow({core + "/services", rules().selector}, &read_service);
  slices_.parts[space] =
      follow({.path = "/apis/discovery.k8s.io/v1" + scope + "/endpointslices",
              .fallback_path = core + "/endpoints"},
             &read_slice);
  if (rules().imports_pod_labels)
    pods_.parts[space] = follow(
        {.path = core + "/pods", .is_metadata_only = true}, &read_pod_labels);
}

void service_import::report(const std::string& service,
                            const result<pb::SyncChange::Instances>& wanted) {
  const auto* found = services_.find(service);
  auto all = found != nullptr ? misspelled_annotations(*found)
                              : std::vector<std::string>();
  if (!wanted)
    all.insert(all.begin(),
               wanted.error().message + "; its instances are not updated");
  set_problems(service, std::move(all));
}

/// A Service may have no slice yet.
void service_import::check_annotations(const std::string& id) {
  const auto* service = services_.find(id);
  report(id, service == nullptr
                 ? pb::SyncChange::Instances()
                 : instances_of(rules(), namespace_in(id), *service,
                                {std::string(name_in(id)), {}}, {}));
}

void service_import::index_slice(const std::string& id) {
  std::set<std::string> services;
  if (const auto* slice = slices_.find(id))
    services.insert(std::string(namespace_in(id)) + '/' + slice->service);
  by_service_.set(id, std::move(services));
}

bool service_import::is_merged(const std::string& service_id) const {
  const auto* service = services_.find(service_id);
  return service != nullptr && has_external_addresses(rules(), *service);
}

/// Adds the names of the Nodes that the result depends on.
slice_object service_import::merge_slices(const std::string& service_id,
                                          std::set<std::string>& nodes) const {
  std::set<std::string> ids;
  by_service_.add_slices_of(service_id, ids);
  std::vector<const slice_object*> slices;
  for (const auto& id : ids)
    if (const auto* slice = slices_.find(id))
      slices.push_back(slice);
  return merged_slice(std::string(name_in(service_id)),
                      *services_.find(service_id), slices,
                      [&](const std::string& node) {
                        return nodes_->find(*nodes.insert(node).first);
                      });
}

void service_import::take_events() {
  for (const auto& id : slices_.take_changed()) {
    auto services = by_service_.objects_of(id);
    index_slice(id);
    services.merge(by_service_.objects_of(id));
    for (const auto& one : services)
      if (is_merged(one))
        changed_.insert(one + std::string(external_suffix));
    changed_.insert(id);
  }
  if (nodes_)
    for (const auto& name : nodes_->take_changed())
      by_node_.add_slices_of(name, changed_);
  for (const auto& id : services_.take_changed()) {
    by_service_.add_slices_of(id, changed_);
    changed_.insert(id + std::string(external_suffix));
    check_annotations(id);
  }
  for (const auto& id : pods_.take_changed())
    by_pod_.add_slices_of(id, changed_);
}

void service_import::mark_all() {
  for (const auto& [space, part] : slices_.parts)
    for (const auto& [id, one] : part->objects()) {
      index_slice(id);
      listed_.insert(listed_.end(), id);
    }
  for (const auto& [space, part] : services_.parts)
    for (const auto& [id, one] : part->objects()) {
      if (!one.external_name.empty() || is_merged(id))
        listed_.insert(id + std::string(external_suffix));
      if (!one.annotations.empty())
        check_annotations(id);
    }
  for (const auto& [id, one] : stored().entries())
    listed_.insert(id);
  forget_problems_unless(
      [this](const auto& id) { return services_.find(id) != nullptr; });
}

void service_import::plan(const std::string& id, bool is_by_event) {
  // A namespace whose Role is missing must not stop the others.
  if (services_.awaits_list(id) || slices_.awaits_list(id)
      || pods_.awaits_list(id))
    return;
  // A namespace that cannot be listed may be a misspelling of this one.
  if (services_.part_of(id) == nullptr && !has_all_lists())
    return;
  const bool is_external = id.ends_with(external_suffix);
  const auto space = namespace_in(id);
  const auto* slice = slices_.find(id);
  const auto service_id = is_external ? id.substr(0, id.rfind(':'))
                          : slice != nullptr
                              ? std::string(space) + '/' + slice->service
                              : std::string();
  const auto* service = services_.find(service_id);
  index_slice(id);
  std::set<std::string> pods, nodes;
  const pod_lookup labels_of = [&](const std::string& pod) {
    return rules().imports_pod_labels ? pods_.find(*pods.insert(pod).first)
                                      : nullptr;
  };
  result<pb::SyncChange::Instances> wanted;
  if (is_merged(service_id)) {
    if (is_external) {
      wanted = instances_of(rules(), space, *service,
                            merge_slices(service_id, nodes), labels_of);
      report(service_id, wanted);
    }
  } else if (service != nullptr
             // It may have slices from before it became an ExternalName.
             && is_external != service->external_name.empty()
             && (!is_external || rules().imports_external_names)) {
    wanted = instances_of(rules(), space, *service,
                          is_external ? slice_of_external(
                              std::string(name_in(service_id)), *service)
                                      : *slice,
                          labels_of);
    report(service_id, wanted);
  }
  by_pod_.set(id, std::move(pods));
  by_node_.set(id, std::move(nodes));
  // A namespace that has left the settings is not missing from any list.
  const bool is_missing = service == nullptr && services_.part_of(id) != nullptr
                          && (!is_by_event || stored().is_missing(id));
  stored().set_missing(id, is_missing);
  const auto* known = stored().find(id);
  if (is_missing || !wanted
      || (wanted->instances().empty()
              ? known == nullptr
              : known != nullptr && known->digest == wanted->digest()))
    return;
  wanted->set_object(id);
  batch_weight_ += std::max(1, wanted->instances_size());
  *batch_.add_instances() = std::move(*wanted);
}

awaitable<result<void>>
service_import::flush(frontend::job_round& round,
                      std::set<std::string>& to_repeat) {
  auto change = std::exchange(batch_, {});
  batch_weight_ = 0;
  result<void> done;
  for (const auto& one : change.instances())
    if (done && !one.instances().empty())
      done = co_await create_namespace(round, one.service().namespace_id());
  if (done && !change.instances().empty())
    done = co_await write(round, partition_id{0}, change);
  for (const auto& one : change.instances())
    if (!done)
      to_repeat.insert(one.object());
    else if (one.instances().empty())
      stored().erase(one.object());
    else
      stored().put(one.object(),
                   {one.object(), text_of(model::to_service_key(one.service())),
                    one.digest(),
                    static_cast<std::size_t>(one.instances_size())});
  co_return done;
}

awaitable<result<void>> service_import::reconcile(frontend::job_round& round) {
  const auto loaded = co_await load(round);
  MUSTER_CO_TRY(loaded);
  if (rules().watched_namespaces.empty() ? !has_all_lists()
                                         : nodes_ && nodes_->lists() == 0)
    co_return result<void>{};
  if (take_new_lists() || *loaded)
    mark_all();
  const auto compared = lists();
  // An object is planned once per batch, because the ledger lags behind it.
  for (take_events(); !changed_.empty() || !listed_.empty(); take_events()) {
    const bool is_by_event = !changed_.empty();
    auto& due = is_by_event ? changed_ : listed_;
    const auto until = now() + milliseconds{20};
    result<void> done;
    while (done && !due.empty() && batch_weight_ < batch_instances_min
           && now() < until) {
      plan(due.extract(due.begin()).value(), is_by_event);
      done = co_await yield(round);
    }
    // A failed write must not turn a deletion that was watched into a guess.
    if (done)
      done = co_await flush(round, due);
    MUSTER_CO_TRY(done);
  }
  // A newer list has caused another round, which knows all that is missing.
  // Only all lists together show whether most objects are missing.
  if (compared != lists() || std::ranges::count(compared, 0U) != 0)
    co_return result<void>{};
  const auto gone = stored().removable(compared);
  for (const auto& id : gone) {
    batch_.add_instances()->set_object(id);
    if (batch_.instances_size() < batch_instances_min)
      continue;
    MUSTER_CO_TRY(co_await flush(round, listed_));
  }
  co_return co_await flush(round, listed_);
}

} // namespace

std::shared_ptr<task> make_service_import(task_dependencies deps) {
  return std::make_shared<service_import>(std::move(deps));
}

} // namespace muster::k8s
