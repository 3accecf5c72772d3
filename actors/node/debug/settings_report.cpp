#include "actors/node/debug/settings_report.hpp"

#include <map>
#include <string_view>

#include <fmt/format.h>

#include "actors/api/handle_cell.hpp"
#include "actors/core/base/redaction.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster::debug {

namespace {

api::handle_cell<std::string>& published_report() {
  static api::handle_cell<std::string> report;
  return report;
}

std::string without_secrets(const keys::row& key, const std::string& value) {
  // A key may have been pasted where the name of its file belongs.
  if (key.hidden || value.contains("-----BEGIN"))
    return "(hidden)";
  auto shown = redact_credentials(value);
  if (const auto query = shown.find('?', shown.find("://"));
      query != std::string::npos)
    shown.replace(query + 1, std::string::npos, "(hidden)");
  return shown;
}

/// The values that depend on other settings or on the host.
std::map<std::string, std::string> derived_values(const settings& values) {
  std::map<std::string, std::string> derived;
  const auto add = [&derived](std::string_view name, const auto& value) {
    derived[fmt::format("muster.{}", name)] = fmt::format("{}", value);
  };
  add("core.auth.enabled", values.auth.enabled);
  add("core.auth.admin.enabled", values.auth.guards_admin());
  add("core.auth.console.enabled", values.auth.guards_console());
  add("core.auth.metrics.enabled", values.auth.metrics_enabled);
  add("limits.response-cache-size", values.memory.response_cache_bytes);
  add("storage.config-cache-size", values.storage.config_cache_bytes);
  add("storage.rocksdb.block-cache-mb",
      values.storage.block_cache_bytes >> 20U);
  add("storage.rocksdb.write-buffer-mb",
      values.storage.write_buffer_bytes >> 20U);
  if (values.security.is_strict())
    for (const auto* spec : enabled_modules(values))
      for (const auto& each : spec->strict_settings)
        add(each.name, each.value);
  return derived;
}

} // namespace

void publish_settings(const loaded_settings& running) {
  auto shown = derived_values(running.values);
  for (const auto& [name, value] : running.given)
    if (const auto* key = keys::find(name))
      shown.emplace(name, without_secrets(*key, value));
  std::string report = "# Settings that are not listed have their defaults.\n";
  for (const auto& [name, value] : shown)
    report += fmt::format("{}={}\n", name, value);
  published_report().store(std::move(report));
}

std::string settings_report() {
  return published_report().load();
}

} // namespace muster::debug
