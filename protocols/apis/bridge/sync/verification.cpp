#include "protocols/apis/bridge/sync/verification.hpp"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/bridge/sync/entry_sync.hpp"
#include "protocols/apis/bridge/sync/server_survey.hpp"

namespace muster::bridge {

namespace {

constexpr milliseconds background_pause{50};

result<std::vector<std::unique_ptr<verify::source>>>
all_sources(const node_context& context, const wire::Bridge& bridge,
            const std::stop_token& stop) {
  auto sources =
      verify::muster_nodes(context.node(), *context.ports, bridge.system());
  for (const auto& url : bridge.connection().urls()) {
    auto dependencies =
        context.dependencies_for(with_server(bridge, url), stop);
    MUSTER_TRY(dependencies);
    sources.push_back(verify::old_server(std::move(*dependencies)));
  }
  return sources;
}

/// No API of Nacos lists gray releases by tag or label, so only Muster's are
/// known. Returns the configs that other APIs of Muster have made.
async<std::set<std::string>> inspect_own_configs(const node_context& context,
                                                 const wire::Bridge& bridge,
                                                 const std::string& space,
                                                 wire::Report& report) {
  const auto local = records(context.node()).entries(bridge);
  const auto listed = co_await local->list(space);
  MUSTER_CO_TRY(listed);
  const auto grays = co_await local->list_grays(
      space, std::ranges::to<std::vector>(listed->digests | std::views::keys));
  MUSTER_CO_TRY(grays);
  for (const auto& [key, reason] : grays->skipped)
    add_problem(report, entry_name(bridge, space, key), reason);
  co_return std::ranges::to<std::set>(listed->skipped | std::views::keys);
}

std::vector<std::string> scopes_to_verify(const wire::Bridge& bridge,
                                          const verification_request& request) {
  if (request.scopes)
    return *request.scopes;
  std::vector<std::string> names;
  // After a cutover, nothing keeps the entries of a one-way bridge up to date.
  for (const auto& scope : bridge.scopes())
    if (request.is_background ? is_copied(bridge, scope)
                              : !bridge.skips_configs())
      names.push_back(scope.name());
  return names;
}

} // namespace

async<void> verify_bridge(const node_context& context,
                          const wire::Bridge& bridge, std::stop_token stop,
                          const verification_request& request,
                          wire::Report& report) {
  auto sources = all_sources(context, bridge, stop);
  MUSTER_CO_TRY(sources);
  const auto system = bridge.system();
  std::vector<std::unique_ptr<verify::survey>> surveys;
  if (!request.scopes)
    for (const auto& space : service_namespaces(bridge))
      surveys.push_back(system == wire::CONSUL
                            ? verify::consul_services(bridge.id())
                            : verify::nacos_services(space, bridge.id()));
  for (const auto& scope : scopes_to_verify(bridge, request)) {
    if (system != wire::NACOS) {
      surveys.push_back(survey_of_entries(system, scope));
      continue;
    }
    auto own_copies =
        co_await inspect_own_configs(context, bridge, scope, report);
    MUSTER_CO_TRY(own_copies);
    surveys.push_back(verify::nacos_configs(scope, std::move(*own_copies)));
  }
  verify::comparison all(
      std::move(*sources), context.node().time(),
      request.is_background ? background_pause : milliseconds{0}, stop);
  for (const auto& survey : surveys)
    MUSTER_CO_TRY(co_await all.run(*survey));
  const auto is_reported = [&report](const std::string& server) {
    return std::ranges::contains(report.problems(), server,
                                 &wire::Problem::subject);
  };
  for (const auto& finding : all.findings())
    if (finding.is_difference
        || (!request.scopes && !is_reported(finding.subject)))
      add_problem(report, finding.subject, finding.message);
  co_return result<void>();
}

} // namespace muster::bridge
