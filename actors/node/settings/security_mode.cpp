#include "actors/node/settings/security_mode.hpp"

#include <string_view>

#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/modules.hpp"

namespace muster {

std::vector<mode_conflict> apply_security_mode(loaded_settings& loaded) {
  auto& s = loaded.values;
  std::vector<mode_conflict> conflicts;
  if (!s.security.is_strict())
    return conflicts;
  const auto forbid = [&](bool is_open, const std::string& key,
                          std::string_view value, std::string_view effect) {
    if (is_open && loaded.given.contains("muster." + key))
      conflicts.push_back(
          {key, std::string(value) + " contradicts security.mode=strict: it "
                    + std::string(effect) + ". Remove this setting"});
  };

  auto& auth = s.auth;
  forbid(!auth.enabled, "core.auth.enabled", "'false'",
         "opens the client APIs");
  forbid(auth.admin_enabled == false, "core.auth.admin.enabled", "'false'",
         "opens the admin API");
  forbid(auth.console_enabled == false, "core.auth.console.enabled", "'false'",
         "opens the console API");
  forbid(!auth.metrics_enabled, "core.auth.metrics.enabled", "'false'",
         "opens the metrics");
  forbid(!auth.anonymous_read.empty(), "auth.anonymous.read",
         "'" + auth.anonymous_read + "'", "lets anonymous callers read data");
  forbid(s.cluster.plaintext, "cluster.plaintext", "'true'",
         "lets anyone who reaches the cluster port change all data; members "
         "need cluster.join-token or cluster.tls.*");
  forbid(s.cors.origins.contains('*'), "server.http.cors.allowed-origins",
         "'*'",
         "lets every web page try passwords and read the responses through "
         "its visitors' browsers, unlike a list of origins");
  auth.enabled = true;
  auth.admin_enabled = true;
  auth.console_enabled = true;
  auth.metrics_enabled = true;

  // A disabled module keeps its values: it may guard backups with a credential
  // that it could not have issued.
  for (const auto* spec : enabled_modules(s))
    for (const auto& each : spec->strict_settings) {
      const auto& row = *keys::find(each.name);
      const auto given = loaded.given.find(keys::display_name(row));
      forbid(given != loaded.given.end()
                 && !keys::same_value(row, given->second, each.value),
             std::string(each.name), each.other, each.effect);
      keys::assign(row, each.value, s);
    }
  return conflicts;
}

} // namespace muster
