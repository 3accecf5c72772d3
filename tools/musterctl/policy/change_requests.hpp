#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/musterctl/policy/rollout_options.hpp"
#include "tools/musterctl/policy/scope_options.hpp"

/// The requests of `musterctl change`. Each returns what to print.
namespace muster::ctl::change_requests {

struct change_options : scope_options {
  node_options at;
  std::string format = "table";
  std::string id;
  std::string note, emergency;
  /// `group` is a Nacos group or an Apollo cluster.
  std::string name, group;
  /// As in the request's body. `file` has the content or the schema.
  std::string action = "PUBLISH", file, type;
  std::string if_md5;
  bool is_gray = false;
  std::vector<std::string> gray_ips, gray_labels;
  rollout_options rollout;
  bool reveals = false;
  bool is_dry_run = false;
  bool waits = false;
  bool with_ended = false;
  unsigned limit = 100;
  std::optional<unsigned> older_than_days;
  unsigned timeout_s = 0; ///< 0: none
};

using output = result<std::string>;

output create(const node_client& node, const change_options& wanted);
output list(const node_client& node, const change_options& wanted);
output show(const node_client& node, const change_options& wanted);
/// `verb` is `approve`, `reject`, `cancel`, `revert`, `pause`, `resume`,
/// `promote` or `abort`.
output act(const node_client& node, const change_options& wanted,
           const std::string& verb);
output wait(const node_client& node, const change_options& wanted);
/// Deletes the change `id`, or else those of the scope that are old enough.
output purge(const node_client& node, const change_options& wanted);

/// Returns the policy's warnings about a direct publish of a Nacos config, or
/// none if the caller cannot get them. `path` is `GROUP/DATA_ID`.
std::vector<std::string> hazards_of_publish(const node_client& node,
                                            const std::string& space,
                                            const std::string& path,
                                            const std::string& content,
                                            const std::string& type);

} // namespace muster::ctl::change_requests
