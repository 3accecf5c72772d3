#include <algorithm>
#include <ranges>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/foreign_settings.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/support/settings/values.hpp"

namespace muster {

namespace {

/// Muster does not read these settings, but has its own for the same purpose.
struct foreign_protection {
  std::string_view names; ///< separated by `|`
  bool (*is_request)(std::string_view value);
  bool (*is_provided)(const settings& loaded);
  std::string_view remedy;
};

/// A value that is no flag may be a mistyped request.
bool is_not_off(std::string_view value) {
  return values::flag(value) != false;
}

bool is_not_on(std::string_view value) {
  return values::flag(value) != true;
}

bool is_restriction(std::string_view value) {
  return value != "[]" && value != "0.0.0.0" && value != "::";
}

/// Without this setting, members on other hosts need TLS with certificates.
bool guards_cluster_port(const settings& loaded) {
  return !loaded.cluster.plaintext;
}

constexpr std::string_view cluster_port_remedy =
    "cluster.plaintext=true opens the port between the nodes to everyone. "
    "Replace that with cluster.join-token or cluster.tls.*";

constexpr foreign_protection foreign_protections[] = {
    {"config.encryption.enabled", &is_not_off,
     [](const settings& loaded) { return !loaded.encryption.key_file.empty(); },
     "configs would be stored as plain text. Set config.encryption.key-file"},
    {"remote.server.grpc.cluster.tls.enabled"
     "|remote.client.grpc.cluster.tls.enabled|remote.peer.rpc.tls.enableTls",
     &is_not_off, &guards_cluster_port, cluster_port_remedy},
    {"raft.allowed_peers|raft.management_token|raft.bind_address",
     &is_restriction, &guards_cluster_port, cluster_port_remedy},
    {"core.auth.oauth.auto_create_user", &is_not_on,
     [](const settings& loaded) {
       return loaded.oidc.issuer.empty() || !loaded.oidc.create_users;
     },
     "every user of the provider could log in. Set "
     "core.auth.plugin.oidc.auto-create-user=false"},
};

} // namespace

std::vector<missing_protection>
find_missing_protections(std::span<const source::entry> all,
                         const settings& loaded) {
  std::vector<missing_protection> out;
  const auto strongest_first = std::views::reverse(all);
  for (const auto& protection : foreign_protections) {
    if (protection.is_provided(loaded))
      continue;
    for (const auto name : split(protection.names, '|')) {
      const auto written = std::ranges::find_if(
          strongest_first, [flat = keys::flatten(name)](const auto& entry) {
            return !ascii::trim_space(entry.value).empty()
                   && keys::flatten(entry.key) == flat;
          });
      if (written != strongest_first.end()
          && protection.is_request(ascii::trim_space(written->value)))
        out.push_back({*written, "Muster does not read this setting, and "
                                     + std::string(protection.remedy)
                                     + ", or remove this setting"});
    }
  }
  return out;
}

} // namespace muster
