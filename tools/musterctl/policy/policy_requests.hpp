#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/policy/rollout_options.hpp"
#include "tools/musterctl/policy/scope_options.hpp"

/// The requests of `musterctl policy`. Each returns what to print.
namespace muster::ctl::policy_requests {

struct policy_options : scope_options {
  node_options at;
  std::string format = "table";
  /// `PATTERN=FILE` and `PATTERN=FORMAT`.
  std::vector<std::string> schemas, formats;
  std::vector<std::string> ref_files;
  bool is_strict = false;
  std::vector<std::string> exemptions, trusted_sources;
  std::string approvers;
  unsigned approvals = 0; ///< 0: not given
  rollout_options rollout;
  std::vector<std::string> masks;
  std::vector<std::string> removals; ///< `RULE[=PATTERN]`
  bool is_dry_run = false;
};

using output = result<std::string>;

output set(const node_client& node, const policy_options& wanted);
output update(const node_client& node, const policy_options& wanted);
output show(const node_client& node, const policy_options& wanted);
output list(const node_client& node, const policy_options& wanted);
output check(const node_client& node, const policy_options& wanted);
output remove(const node_client& node, const policy_options& wanted);

/// Says nothing if the policy cannot be read.
void warn_if_no_policy(const node_options& at, const std::string& space);

} // namespace muster::ctl::policy_requests
