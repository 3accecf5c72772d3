#pragma once

#include <string>
#include <vector>

#include "actors/core/cluster/member_warnings.hpp"
#include "actors/core/fitness/view.hpp"

/// What operators and clients are told about fitness.
namespace muster::fitness {

/// Why clients should use another node, or "" if this one is not stepping
/// aside. It names no member.
std::string not_ready_reason(const report& own);

/// Names each sick member and link, with the evidence and the remedy.
std::vector<cluster::member_warning>
warnings(const cluster_view& view, const cluster::member_list& members);

/// What has changed between two views, in sentences for the log.
struct log_lines {
  std::vector<std::string> faults;
  std::vector<std::string> recoveries;
};
log_lines describe_changes(const cluster_view& before,
                           const cluster_view& after,
                           const cluster::member_list& members);

} // namespace muster::fitness
