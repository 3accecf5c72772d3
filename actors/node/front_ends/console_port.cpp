#include "actors/node/front_ends/console_port.hpp"

#include <algorithm>
#include <iterator>

#include <spdlog/spdlog.h>

#include "actors/node/front_ends/http_settings.hpp"

namespace muster {

namespace {

constexpr std::uint16_t usual_port = 8081;
/// People are few beside clients, whose descriptors they must leave alone.
constexpr std::size_t share_of_connections = 16;

/// Nodes with other main ports may share a machine.
std::uint16_t port_of(const settings& s) {
  const bool is_usual = s.server.port == settings::server_group{}.port;
  return s.console.port.value_or(is_usual ? usual_port : std::uint16_t{0});
}

bool is_another_doors(std::uint16_t port, const settings& s) {
  return port == s.sdk_port() || port == s.server.port + cluster_port_offset
         || (s.consul.enabled && port == s.consul.port)
         || (s.dns.enabled && port == s.dns.port);
}

bool is_for_console(const common::route& row) {
  return row.pattern.contains("/console/") || row.pattern.contains("/auth/");
}

} // namespace

void console_port::open(const front_end_parts& parts,
                        std::span<const common::product> of_main_port) {
  const auto& s = parts.chosen;
  auto wanted = http_of(parts);
  wanted.label = "console";
  wanted.port = port_of(s);
  wanted.limits.connections_max =
      1 + wanted.limits.connections_max / share_of_connections;
  if (wanted.port == 0)
    return;
  for (auto product : of_main_port) {
    auto& rows = rows_.emplace_back();
    std::ranges::copy_if(product.routes, std::back_inserter(rows),
                         is_for_console);
    product.routes = rows;
    if (!s.console.context_path.empty())
      product.context_path = s.console.context_path;
    if (!rows.empty())
      products_.push_back(std::move(product));
  }
  auto server = std::make_unique<http::server>(wanted, parts.node, parts.pool,
                                               products_, parts.metrics);
  const auto started = is_another_doors(wanted.port, s)
                           ? fail(errc::failed_precondition,
                                  "this node needs it for another door")
                           : server->start();
  if (started)
    http_ = std::move(server);
  else
    spdlog::warn(
        "console.port {} stays closed, the main port serves the console: {}",
        wanted.port, started.error().message);
}

std::string console_port::where() const {
  return http_ ? ", the console on port " + std::to_string(http_->port()) : "";
}

void console_port::stop(milliseconds grace) {
  if (http_)
    http_->stop(grace);
}

} // namespace muster
