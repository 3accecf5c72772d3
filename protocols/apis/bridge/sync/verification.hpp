#pragma once

#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/apis/bridge/verify/comparison.hpp"

namespace muster::bridge {

struct verification_request {
  /// It then reads slowly, to spare the old system.
  bool is_background = false;
  /// For a cutover: only the entries of these scopes or prefixes. It ignores
  /// servers that cannot be asked.
  std::optional<std::vector<std::string>> scopes = {};
};

/// Runs the comparisons of `verify` that apply to the bridge, and adds what
/// they find to the report's problems. Any node can run it.
async<void> verify_bridge(const node_context& context,
                          const wire::Bridge& bridge, std::stop_token stop,
                          const verification_request& request,
                          wire::Report& report);

/// For a system other than Nacos, whose survey needs more than a scope.
std::unique_ptr<verify::survey> survey_of_entries(wire::System system,
                                                  const std::string& scope);

} // namespace muster::bridge
