// Configs are projected into the ConfigMaps and Secrets that ask for them.
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/api/node.hpp"
#include "protocols/apis/k8s/rules/configs.hpp"
#include "protocols/apis/k8s/rules/exports.hpp"
#include "protocols/apis/k8s/sync/export_task.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

/// Kubernetes' limit for the data of one object.
constexpr std::size_t projected_bytes_max = std::size_t{1} << 20U;

/// An object's ID here is `configmaps/NAMESPACE/NAME` or `secrets/…`.
class config_export final : public export_task {
public:
  explicit config_export(task_dependencies with)
      : export_task(std::move(with)) {
    for (const auto& rule : rules().config_namespaces) {
      add("configmaps", rule.from);
      if (rules().projects_secrets)
        add("secrets", rule.from);
    }
  }

private:
  using place = std::pair<std::string, std::string>;

  void add(const std::string& kind, const std::string& space) {
    if (auto& objects = objects_[{kind, space}]; !objects)
      objects = follow({.path = "/api/v1/namespaces/" + space + '/' + kind,
                        .label_selector = std::string(project_label) + "=true",
                        .page_size = 50},
                       &read_whole);
  }

  void on_row(const frontend::row_change& change) override {
    if (change.row == nullptr) {
      mark_known();
      return on_change();
    }
    const auto found = readers_.extract(
        {api::memory_rows::namespace_of(*change.row), change.row->key});
    if (!found)
      return;
    for (const auto& id : found.mapped())
      mark(id);
    on_change();
  }

  event_subject subject_of(const std::string& id) const override {
    return {id.starts_with("secrets/") ? "Secret" : "ConfigMap",
            id.substr(id.find('/') + 1)};
  }

  void take_changes() override {
    const bool is_listed = take_new_lists();
    if (is_listed)
      mark_known();
    for (const auto& [where, objects] : objects_) {
      for (const auto& id : objects->take_changed())
        mark(where.first + '/' + id);
      if (is_listed)
        for (const auto& [id, one] : objects->objects())
          mark(where.first + '/' + id);
    }
  }

  awaitable<result<label_map>> read(frontend::job_round& round,
                                    const std::string& id,
                                    const projection& wanted);
  awaitable<result<object_result>> plan(frontend::job_round& round,
                                        std::string id) override;

  std::map<place, std::shared_ptr<collection<json::value>>> objects_;
  /// The objects that have read each namespace and group since its last change.
  std::map<place, std::set<std::string>> readers_;
};

/// Fails with `out_of_range` if the configs do not fit into one object.
awaitable<result<label_map>> config_export::read(frontend::job_round& round,
                                                 const std::string& id,
                                                 const projection& wanted) {
  label_map out;
  if (wanted.empty())
    co_return out;
  const auto& first = wanted.begin()->second;
  const auto partition = model::config_partition(
      first.space, first.group, round.node().facts().partitions);
  watch_rows(api::memory_rows::config_group(partition, first.group));
  readers_[{first.space, first.group}].insert(id);
  const frontend::store configs(round, partition);
  MUSTER_CO_TRY(co_await configs.barrier());
  std::size_t bytes = 0;
  for (const auto& [key, name] : wanted) {
    pb::Query query;
    auto& asked = *query.mutable_config_values();
    asked.mutable_name()->set_space(name.space);
    asked.mutable_name()->set_group(name.group);
    asked.mutable_name()->set_data_id(name.data_id);
    asked.set_with_content(true);
    const auto found = co_await configs.read_local(std::move(query));
    MUSTER_CO_TRY(found);
    const auto& values = found->what->config_values();
    if (!values.rows().empty())
      bytes += (out[key] = values.rows(0).content()).size();
    if (values.is_too_much() || bytes > projected_bytes_max)
      co_return fail(errc::out_of_range, "its configs are larger than 1 MiB");
  }
  co_return out;
}

awaitable<result<export_task::object_result>>
config_export::plan(frontend::job_round& round, std::string id) {
  const std::string kind(namespace_in(id));
  const auto name = name_in(id);
  const auto* found =
      objects_.at({kind, std::string(namespace_in(name))})->find(name);
  object_result out;
  if (found == nullptr)
    co_return out;
  // Events change the collection while the configs are read.
  const auto object = *found;
  const auto wanted = projection_of(rules(), object);
  if (!wanted) {
    out.problems.push_back(wanted.error().message + "; it is not updated");
    co_return out;
  }
  const auto contents = co_await read(round, id, *wanted);
  if (!contents && contents.error().code != errc::out_of_range)
    co_return std::unexpected(contents.error());
  if (!contents) {
    out.problems.push_back(contents.error().message + "; it is not updated");
    co_return out;
  }
  auto made = plan_projection(object, kind == "secrets", *wanted, *contents);
  for (const auto& [key, config] : *wanted)
    out.from += out.from.empty() ? text_of(config) : ", " + config.data_id;
  out.count = made.keys;
  out.problems = std::move(made.problems);
  if (made.request)
    out.requests.push_back(std::move(*made.request));
  co_return out;
}

} // namespace

std::shared_ptr<task> make_config_export(task_dependencies deps) {
  return std::make_shared<config_export>(std::move(deps));
}

} // namespace muster::k8s
