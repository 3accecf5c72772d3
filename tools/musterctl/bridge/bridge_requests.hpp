#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"

/// Implements `musterctl bridge`. Each function returns what to print.
namespace muster::ctl::bridge_requests {

struct bridge_options {
  node_options at;
  std::string format = "table";
  std::string name;
  std::string system; ///< NACOS, CONSUL or APOLLO
  std::string urls;   ///< separated by commas
  std::string user, secret_file, ca_file, certificate_file, key_file;
  std::vector<std::string> scopes;
  /// Dubbo's providers write their metadata to these groups.
  std::vector<std::string> shared_groups{"dubbo", "mapping"};
  std::string filter, conflict_id, subject;
  unsigned timeout_s = 300;
  bool skips_services = false;
  bool skips_configs = false;
  bool is_dry_run = false;
  bool is_new_system = false;
  bool lists_services = false;
  bool selects_all = false;
  bool undoes = false;
  bool is_forced = false;
  bool has_moved_consumers = false;
  bool abandons = false;
};

using output = result<std::string>;

output add(const node_client& node, const bridge_options& wanted);
output update(const node_client& node, const bridge_options& wanted);
output status(const node_client& node, const bridge_options& wanted);
/// If there are problems, it prints the report itself and fails.
output verify(const node_client& node, const bridge_options& wanted);
output cut_over(const node_client& node, const bridge_options& wanted);
output confirm(const node_client& node, const bridge_options& wanted);
output conflicts(const node_client& node, const bridge_options& wanted);
output apply(const node_client& node, const bridge_options& wanted);
output discard(const node_client& node, const bridge_options& wanted);
/// Waits until the bridge is gone.
output remove(const node_client& node, const bridge_options& wanted);

} // namespace muster::ctl::bridge_requests
