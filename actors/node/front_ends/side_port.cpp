#include "actors/node/front_ends/side_port.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>

#include <spdlog/spdlog.h>

#include "actors/node/front_ends/http_settings.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/apis/console/redirects.hpp"

namespace muster {

namespace {

/// People are few beside clients, whose descriptors they must leave alone.
constexpr std::size_t share_of_connections = 16;

bool belongs_to_another_api(std::uint16_t port, const settings& s) {
  // The shared ports are open already, so binding to one of them fails.
  const auto opens_later = [port](const module_port& each) {
    return each.port == port && !frontend::is_shared(each.spec);
  };
  return port == s.sdk_port() || port == s.server.port + cluster_port_offset
         || std::ranges::any_of(ports_of(enabled_modules(s), s), opens_later);
}

bool is_for_console(const common::route& row) {
  return row.pattern.contains("/console/") || row.pattern.contains("/auth/");
}

} // namespace

side_port::plan side_port::for_console(const settings& s) {
  std::set<std::string_view> of_modules;
  for (const auto* spec : enabled_modules(s))
    of_modules.insert(spec->console_port_paths.begin(),
                      spec->console_port_paths.end());
  return {"console", "console.port", s.console_port(), s.console.context_path,
          [of_modules](const common::route& row) {
            return is_for_console(row) || of_modules.contains(row.pattern);
          }};
}

side_port::plan side_port::for_mcp_registry(const settings& s) {
  return {
      "mcp", "ai.mcp.registry.port",
      s.mcp_registry.enabled ? s.mcp_registry.port : std::uint16_t{0}, "",
      [](const common::route& row) { return row.pattern.starts_with("/v0"); }};
}

void side_port::open(const front_end_dependencies& deps,
                     std::span<const common::product> of_main_port,
                     std::optional<common::product> own) {
  const auto& s = deps.chosen;
  auto wanted = http_of(deps);
  wanted.label = plan_.label;
  wanted.port = plan_.port;
  wanted.limits.connections_max =
      1 + wanted.limits.connections_max / share_of_connections;
  if (wanted.port == 0)
    return;
  for (auto product : of_main_port) {
    auto& rows = rows_.emplace_back();
    std::ranges::copy_if(product.routes, std::back_inserter(rows),
                         plan_.serves);
    product.routes = rows;
    if (!plan_.context_path.empty())
      product.context_path = plan_.context_path;
    if (!rows.empty())
      products_.push_back(std::move(product));
  }
  if (own) {
    products_.emplace_back(std::move(*own)).context_path = plan_.context_path;
    console::add_slash_redirect(products_, plan_.context_path);
  }
  auto server = std::make_unique<http::server>(wanted, deps.node, deps.pool,
                                               products_, deps.metrics);
  const auto started =
      belongs_to_another_api(wanted.port, s)
          ? fail(errc::failed_precondition,
                 "the port is used by another API of this node")
          : server->start();
  if (started)
    http_ = std::move(server);
  else
    spdlog::warn("cannot open {} {}; its API routes remain available on the "
                 "main port: {}",
                 plan_.setting, wanted.port, started.error().message);
}

std::string side_port::where() const {
  return http_
             ? ", " + plan_.label + " on port " + std::to_string(http_->port())
             : "";
}

void side_port::stop(milliseconds grace) {
  if (http_)
    http_->stop(grace);
}

} // namespace muster
