#pragma once

#include <span>
#include <string>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/module/exposed_api.hpp"

/// The exposure report: what a caller without credentials can do on each port.
/// It follows from the settings and the permission tables, and contains no
/// secrets.
namespace muster {

using frontend::exposed_api;
struct node_tables; // anonymous_access.hpp

struct exposure_report {
  std::string mode; ///< `security.mode`
  std::vector<exposed_api> apis;
  std::vector<std::string> warnings;
};

/// `is_member` means that the node also listens on the cluster port.
exposure_report report_exposure(const settings& s, const node_tables& tables,
                                bool is_member);

/// One line for the log and for `--check-config`.
std::string describe_exposure(const exposed_api& api);

/// For the console. `more_warnings` are those that depend on stored data.
std::string exposure_json(const exposure_report& report,
                          std::span<const std::string> more_warnings);

} // namespace muster
