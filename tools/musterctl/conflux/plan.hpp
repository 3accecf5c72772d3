#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/musterctl/apply/protected_config.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/conflux/folder.hpp"

/// Plans and makes the changes with which `musterctl apply` matches a config in
/// Conflux, the config release API, to its local files.
namespace muster::ctl::conflux {

struct plan {
  const desired_config* wanted = nullptr;
  std::string comment;
  json::value there; ///< the node's config; null if it must be created
  /// For each desired rule, a version with its content, or 0 if there is none.
  std::vector<std::int64_t> versions;
  json::object settings; ///< only the settings that differ
  bool rules_differ = false;
  /// An open, rejected or rolled-back proposal for exactly these rules.
  json::value proposal;
  std::string diff;
  /// Set if the command can ask a node for policies.
  std::optional<gitops::protected_config> policy;

  /// Whether approval is required once the desired settings are applied.
  bool needs_approval() const;
  bool changes_rules() const { return rules_differ && proposal.is_null(); }
  bool changes() const { return changes_rules() || !settings.empty(); }
};

/// Changes nothing.
plan make_plan(const client& api_client, const desired_config& requested,
               const std::string& message,
               std::optional<gitops::protected_config> policy);

/// Returns what Conflux's own API refuses under the policy, if anything: a
/// creation or another schema. The rest of the plan must wait for it.
std::optional<gitops::protected_config::request>
first_request(const plan& plan);

/// A dry run: throws `stop` if the node would reject a content or a setting.
void validate(const client& api_client, const plan& plan);

/// Applies the plan. Sets `proposal` if the rules now wait for approval.
void follow(const client& api_client, plan& plan);

} // namespace muster::ctl::conflux
