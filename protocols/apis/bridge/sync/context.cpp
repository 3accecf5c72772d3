#include "protocols/apis/bridge/sync/context.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/core/naming/internal_namespace.hpp"
#include "protocols/frontend/http/bridge_marker.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::bridge {

steady_time node_context::now() const {
  return node().time().steady();
}

bool node_context::is_suspended() const {
  return jobs.host.is_suspended(muster::jobs::integration::bridges);
}

bool node_context::has_faithful_commands() const {
  return frontend::is_upgrade_complete(
      node(), model::bridge_domain::faithful_command_set);
}

result<void> node_context::check_size(const wire::Value& value) const {
  if (value.content().size() > config_bytes_max)
    return fail(errc::invalid_argument, "it exceeds Muster's limit of "
                                            + std::to_string(config_bytes_max)
                                            + " bytes");
  return {};
}

result<adapter_dependencies>
node_context::dependencies_for(const wire::Bridge& bridge,
                               std::stop_token stop) const {
  MUSTER_TRY(check_system(bridge.system()));
  const auto& connection = bridge.connection();
  remote::endpoint_settings servers{.urls = {},
                                    .ca = connection.ca(),
                                    .certificate = connection.certificate(),
                                    .key = connection.key()};
  servers.urls.assign(connection.urls().begin(), connection.urls().end());
  auto endpoint = http_endpoint::create(
      servers, http::bridge_marker(node().members()->own()), std::move(stop),
      node().time());
  MUSTER_TRY(endpoint);
  return adapter_dependencies{bridge, std::move(*endpoint), node().time()};
}

result<std::unique_ptr<remote_system>>
node_context::connect(const wire::Bridge& bridge, std::stop_token stop) const {
  auto dependencies = dependencies_for(bridge, std::move(stop));
  MUSTER_TRY(dependencies);
  return kind_of(bridge.system()).connect(std::move(*dependencies));
}

std::vector<wire::Scope> scopes_and_parts(const wire::Bridge& bridge) {
  std::vector<wire::Scope> all;
  for (const auto& scope : bridge.scopes()) {
    all.push_back(scope);
    all.append_range(scope.parts());
  }
  return all;
}

std::vector<std::string> service_namespaces(const wire::Bridge& bridge) {
  std::vector<std::string> spaces;
  if (bridge.skips_services())
    return spaces;
  if (bridge.system() == wire::CONSUL)
    spaces.emplace_back(public_namespace);
  else
    for (const auto& scope : bridge.scopes())
      spaces.push_back(scope.name());
  return spaces;
}

std::vector<std::string>
unlisted_namespaces(const node_context& context, const wire::Bridge& bridge,
                    const std::vector<std::string>& listed) {
  if (!bridge.discovers_scopes() || bridge.skips_services())
    return {};
  auto spaces = context.node().services().spaces();
  std::erase_if(spaces, [&](const std::string& space) {
    return space == internal_namespace || std::ranges::count(listed, space) != 0
           || model::bridge_domain::covers(bridge, space);
  });
  std::ranges::sort(spaces);
  return spaces;
}

bool is_bridged(const wire::Bridge& bridge, const service_key& key) {
  if (bridge.system() != wire::CONSUL)
    return true;
  const auto name = catalog::name_in_catalog(key.view());
  return name != catalog::server_service
         && catalog::parse_catalog_name(name) == key.view();
}

bool is_outage(const error& failure) {
  return failure.retriable() || failure.code == errc::deadline_exceeded
         || failure.code == errc::cancelled || failure.code == errc::unknown;
}

std::string entry_name(const wire::Bridge& bridge, const std::string& scope,
                       const std::string& key) {
  return bridge.system() == wire::CONSUL ? key : scope + '/' + key;
}

bool is_within(std::string_view name, std::string_view subject) {
  return subject.empty() || name == subject
         || (name.starts_with(subject)
             && (subject.ends_with('/') || name[subject.size()] == '/'));
}

void add_held(wire::BridgeStatus& status, std::string_view subject,
              std::uint32_t count) {
  status.set_held_removals(status.held_removals() + count);
  if (count > 0 && status.held_size() < listed_problems_max)
    status.add_held(to_utf8(subject));
}

} // namespace muster::bridge
