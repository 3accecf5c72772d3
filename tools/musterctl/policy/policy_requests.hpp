#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"

/// The requests of `musterctl policy`. Each returns what to print.
namespace muster::ctl::policy_requests {

struct policy_options {
  node_options at;
  std::string format = "table";
  /// `scope_flag` is the flag that has set `api` and `scope`.
  std::string api, scope, scope_flag;
  /// `PATTERN=FILE` and `PATTERN=FORMAT`.
  std::vector<std::string> schemas, formats;
  std::vector<std::string> exemptions, trusted_sources;
  bool is_dry_run = false;
};

using output = result<std::string>;

output set(const node_client& node, const policy_options& wanted);
output show(const node_client& node, const policy_options& wanted);
output list(const node_client& node, const policy_options& wanted);
output check(const node_client& node, const policy_options& wanted);
output remove(const node_client& node, const policy_options& wanted);

/// Says nothing if the policy cannot be read.
void warn_if_no_policy(const node_options& at, const std::string& space);

} // namespace muster::ctl::policy_requests
