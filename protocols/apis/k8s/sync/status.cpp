#include "protocols/apis/k8s/sync/status.hpp"

#include <functional>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/k8s/sync/clusters.hpp"
#include "protocols/apis/k8s/sync/import_task.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::k8s {

namespace {
namespace status_api {

using boost::asio::awaitable;

constexpr std::string_view source_prefix = "k8s/";

struct question {
  std::string_view topic;
  void (clusters::*answer)(std::string, clusters::responder);
};
constexpr question status_question{"k8s-status", &clusters::describe};
constexpr question release_question{"k8s-release", &clusters::release};

const api_context& shared_of(const common::context& c) {
  return c.dependencies<api_context>();
}

/// Empty if no member runs the sync.
awaitable<result<std::string>> ask_leader(common::context& c, question what,
                                          std::string body) {
  return common::ask_job_owner(c.node, c.request.meta, what.topic,
                               std::move(body),
                               std::bind_front(what.answer, shared_of(c).sync));
}

awaitable<result<std::string>> show(common::context& c) {
  std::string text(c.request.params().get("filter").substr(0, 256));
  const auto found = co_await ask_leader(c, status_question, std::move(text));
  if (!found)
    co_return fail(errc::unavailable, found.error().message);
  std::string json;
  common::json_out to(json);
  to.object()
      .member("running", !found->empty())
      .member_raw("clusters", found->empty() ? "[]" : *found);
  // The rest of the status must also work while a partition is unavailable.
  if (const auto sources = co_await frontend::read_synced_sources(c.node);
      sources) {
    to.key("formerClusters").array();
    for (const std::string_view one : *sources)
      if (one.starts_with(source_prefix)
          && !shared_of(c).sync->has(one.substr(source_prefix.size())))
        to.value(one.substr(source_prefix.size()));
    to.end();
  }
  to.end();
  co_return json;
}

awaitable<result<std::string>> prune(common::context& c) {
  const std::string cluster(c.request.params().get("cluster").substr(0, 256));
  const auto& sync = *shared_of(c).sync;
  const auto source = std::string(source_prefix) + cluster;
  std::string outcome(release_complete);
  if (sync.has(cluster)) {
    const auto done = co_await ask_leader(c, release_question, cluster);
    if (!done || done->empty())
      co_return fail(errc::unavailable,
                     done ? "no member runs the sync at the moment"
                          : done.error().message);
    outcome = *done;
  } else {
    const auto sources = co_await frontend::read_synced_sources(c.node);
    if (!sources)
      co_return fail(errc::unavailable, sources.error().message);
    if (!sources->contains(source))
      co_return fail(errc::not_found,
                     "nothing was imported from a cluster of that name");
  }
  for (const bool of_configs : {false, true}) {
    if (sync.has(cluster,
                 of_configs ? config_import_name : service_import_name))
      continue;
    if (const auto done = co_await frontend::remove_synced_entries(
            c.node, source, of_configs);
        !done)
      co_return fail(errc::unavailable, done.error().message);
  }
  if (outcome != release_complete)
    co_return fail(errc::unavailable, "pruning is incomplete, because "
                                          + outcome
                                          + "; see `musterctl k8s status`");
  co_return frontend::message_json(
      "what is no longer listed or synced is removed");
}

/// For administrators only, because it concerns all namespaces.
constexpr common::permission may(common::action what) {
  return {common::scope::accounts, what, common::resource::fixed,
          "console/k8s"};
}

constexpr common::route rows[] = {
    {http::method::get, "/v1/k8s/status", may(common::action::read),
     common::compat_switch::none, &frontend::json_handler<show>},
    {http::method::post, "/v1/k8s/prune", may(common::action::write),
     common::compat_switch::none, &frontend::json_handler<prune>}};

void collect_metrics(const std::shared_ptr<const clusters>& sync,
                     common::metric_list& out) {
  sync->visit_counters([&out](const task_dependencies& task) {
    const common::metric_labels labels{{"cluster", task.rules->cluster},
                                       {"task", std::string(task.name)}};
    const auto number = [](std::uint64_t value) {
      return static_cast<double>(value);
    };
    const auto& has = *task.counters;
    out.gauge("muster_k8s_synced", "Instances or configs that are synced",
              number(has.synced), labels);
    out.gauge("muster_k8s_held_removals",
              "Instances or configs that are kept although a list lacks them",
              number(has.held), labels);
    out.gauge("muster_k8s_problems", "Objects that cannot be fully synced",
              number(has.problems), labels);
    out.gauge("muster_k8s_lag_seconds",
              "How long the sync has been behind; 0 if it is up to date",
              number(has.lag_ms) / 1000, labels);
    out.counter("muster_k8s_writes_total", "Writes that the sync has made",
                number(has.writes), labels);
    out.counter("muster_k8s_lists_total", "Complete lists of objects",
                number(has.lists), labels);
    out.counter("muster_k8s_errors_total", "Failed attempts to read or write",
                number(has.errors), labels);
  });
}

} // namespace status_api
} // namespace

common::product status_product(std::shared_ptr<const api_context> shared) {
  static constexpr std::string_view audited_params[] = {"cluster"};
  return {.name = "k8s",
          .context_path = "/muster",
          .routes = status_api::rows,
          .parts = std::move(shared),
          .audit = {.params = audited_params}};
}

common::topic_handlers
leader_topic_handlers(const std::shared_ptr<clusters>& sync) {
  common::topic_handlers out;
  for (const auto what :
       {status_api::status_question, status_api::release_question})
    out.emplace(what.topic,
                [sync, what](std::string body, clusters::responder done) {
                  (*sync.*what.answer)(std::move(body), std::move(done));
                });
  return out;
}

std::shared_ptr<prometheus::Collectable>
make_metrics(std::shared_ptr<const clusters> sync) {
  return common::make_collector(
      std::bind_front(&status_api::collect_metrics, std::move(sync)));
}

} // namespace muster::k8s
