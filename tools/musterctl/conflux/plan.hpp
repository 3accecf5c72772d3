#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/conflux/folder.hpp"

/// What stands between a config's files and the config that a node has.
namespace muster::ctl::conflux {

struct plan {
  const wanted_config* wanted = nullptr;
  std::string comment;
  json::value there; ///< the config; null: it has to be made
  /// For each wanted rule a version that has its content; 0: there is none yet.
  std::vector<std::int64_t> versions;
  json::object settings; ///< those that differ
  bool rules_differ = false;
  /// That asks for just these rules: it waits, or was rejected.
  json::value proposal;
  std::string diff;

  /// Once the settings are as they are wanted.
  bool needs_approval() const;
  bool changes_rules() const { return rules_differ && proposal.is_null(); }
  bool changes() const { return changes_rules() || !settings.empty(); }
};

/// Changes nothing.
plan make_plan(const client& door, const wanted_config& wanted,
               const std::string& message);

/// Stops if the node would not take a content or a setting. Changes nothing.
void validate(const client& door, const plan& what);

/// Afterwards `proposal` is set if the rules wait for approval.
void follow(const client& door, plan& what);

} // namespace muster::ctl::conflux
