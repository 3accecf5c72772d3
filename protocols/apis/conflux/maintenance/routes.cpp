#include "protocols/apis/conflux/maintenance/routes.hpp"

#include <array>
#include <utility>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/conflux/mirror.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/maintenance/maintenance_jobs.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"
#include "protocols/apis/conflux/operations/views.hpp"

namespace muster::conflux {

namespace {
namespace retention_api {

using http::method;

constexpr std::uint32_t verdicts_default = 1'000;

json::value time_or_null(std::uint64_t unix_ms) {
  return unix_ms == 0 ? json::value{} : json::value(rfc3339_millis(unix_ms));
}

json::value last_run_view(const pb::Found& found) {
  if (!found.has_collected())
    return {};
  const auto& run = found.collected();
  json::object out{
      {"timestamp", rfc3339_millis(run.time_ms())},
      {"duration_seconds", static_cast<double>(run.duration_ms()) / 1000},
      {"result", run.failure().empty() ? "SUCCESS" : "FAILURE"},
      {"versions_deleted", run.versions()},
      {"bytes_reclaimed", run.bytes()}};
  if (!run.failure().empty())
    out["error"] = run.failure();
  return out;
}

json::value cursor_of(const pb::Found& found) {
  return found.next().empty() ? json::value{}
                              : json::value(encode(base64::url, found.next()));
}

json::object preview_of(const pb::Found& found) {
  json::array deleted;
  json::array kept;
  for (const auto& verdict : found.verdicts())
    if (verdict.kept_for().empty())
      deleted.emplace_back(verdict.version());
    else
      kept.emplace_back(json::object{{"id", verdict.version()},
                                     {"reason", verdict.kept_for()}});
  return {{"config_id", found.configs(0).id()},
          {"policy", view_of(found.configs(0).retention())},
          {"versions_to_be_deleted", std::move(deleted)},
          {"versions_to_be_kept", std::move(kept)},
          {"pagination", json::object{{"next_cursor", cursor_of(found)}}}};
}

json::object nacos_view(const pb::Config& config) {
  const auto key = model::releases::nacos_key(config.name());
  return {{"namespace", key.namespace_id()},
          {"group", key.group()},
          {"data_id", key.data_id()},
          {"withheld", config.mirror_note().empty()
                           ? json::value{}
                           : json::value(config.mirror_note())}};
}

/// Checks that the caller is allowed to read the config that `what` names.
awaitable<result<pb::Found>> read_config(const call& by, pb::Read what) {
  auto found = co_await read(by.node, by.meta, std::move(what),
                             consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (found->configs().empty())
    co_return fail(errc::not_found, "there is no such config");
  MUSTER_CO_TRY(
      admit(by, act::read, found->configs(0).name(), &found->tenants(0)));
  co_return found;
}

awaitable<result<api_response>> collect(const call& by, json::object all) {
  MUSTER_CO_TRY(extract::check_known_fields(all, ""));
  MUSTER_CO_TRY(admit(by, act::admin, {}, nullptr));
  by.shared.background_jobs->collect_soon();
  api_response out{202, json::object{{"service_status", "RUNNING"}}};
  co_return out;
}

awaitable<result<api_response>> status(const call& by, json::object /*all*/) {
  MUSTER_CO_TRY(admit(by, act::admin, {}, nullptr));
  // Read this first, so that IDLE is never reported with an outdated last run.
  const bool is_running = by.shared.background_jobs->is_collecting();
  pb::Read what;
  what.set_collected(true);
  const auto found = co_await read(by.node, by.meta, std::move(what),
                                   consistency::linearizable);
  MUSTER_CO_TRY(found);
  const auto next_ms = by.shared.background_jobs->next_collection_ms(
      found->collected().time_ms());
  api_response out;
  out.body = json::object{{"service_status", is_running ? "RUNNING" : "IDLE"},
                          {"last_run", last_run_view(*found)},
                          {"next_run_scheduled_at", time_or_null(next_ms)}};
  co_return out;
}

awaitable<result<api_response>> preview(const call& by, json::object all) {
  auto what = extract::config_named(all);
  MUSTER_CO_TRY(what);
  MUSTER_CO_TRY(extract::page(all, *what));
  if (!all.contains("limit"))
    what->set_limit(verdicts_default);
  what->set_retention_at(true);
  what->set_now_ms(to_unix_ms(by.node.time().wall()));
  const auto found = co_await read_config(by, std::move(*what));
  MUSTER_CO_TRY(found);
  api_response out{200, preview_of(*found)};
  co_return out;
}

awaitable<result<api_response>> in_nacos(const call& by, json::object all) {
  auto what = extract::config_named(all);
  MUSTER_CO_TRY(what);
  const auto found = co_await read_config(by, std::move(*what));
  MUSTER_CO_TRY(found);
  api_response out{200, nacos_view(found->configs(0))};
  co_return out;
}

constexpr common::route get(std::string_view path, common::handler handle) {
  return {method::get, path, reads, {}, handle};
}

constexpr std::array rows{
    common::route{method::post, "/_cluster/gc", writes, {}, &serve<collect>},
    get("/_cluster/gc/status", &serve<status>),
    get("/_cluster/gc/configs/{id}", &serve<preview>),
    get("/_cluster/gc/configs/{id}/preview", &serve<preview>),
    get("/mgt/configs/{id}/nacos", &serve<in_nacos>),
};

} // namespace retention_api
} // namespace

common::product
maintenance_product(const std::shared_ptr<const api_context>& shared) {
  return product_of("/api/v1", retention_api::rows, shared);
}

} // namespace muster::conflux
