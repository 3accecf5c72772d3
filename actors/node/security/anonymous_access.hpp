#pragma once

#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "protocols/frontend/module/api_module.hpp"

namespace muster {

using route_filter = std::function<bool(const common::route&)>;

/// The node's route tables and auth settings, as input to the exposure report.
struct node_tables {
  common::auth_switches auth;
  std::span<const frontend::module_entry> modules;
  std::vector<common::product> own; ///< on the main port
  /// Select the routes of the main port that these ports serve too.
  route_filter on_console_port, on_mcp_port;
  /// For the routes that the console's pages call, if no module selects them.
  frontend::console_filter console_permissions = nullptr;
};

/// Derives from the permission tables and the settings what a caller without
/// credentials can do. Each function adds that to the line of one port. The
/// constructor's arguments must outlive this.
class anonymous_access_finder {
public:
  anonymous_access_finder(const settings& s, const node_tables& tables);

  void add_main_port(frontend::exposed_api& line) const;
  void add_sdk_port(frontend::exposed_api& line) const;
  /// Includes the calls that the console's pages make to other APIs.
  void add_console_port(frontend::exposed_api& line) const;
  void add_mcp_port(frontend::exposed_api& line) const;
  void add_module_ports(const frontend::module_spec& spec,
                        frontend::exposed_api& http,
                        frontend::exposed_api& grpc) const;

private:
  /// An enabled module, or the node itself if the pointers are null.
  struct provider {
    const frontend::module_spec* spec = nullptr;
    std::unique_ptr<frontend::api_module> api;
    frontend::api_tables tables;
  };
  using findings = std::vector<frontend::anonymous_access>;

  frontend::anonymous_access find(const provider& from,
                                  const frontend::reachable_endpoint& endpoint,
                                  const common::permission& enforced,
                                  const common::auth_switches& auth) const;
  void find_in_routes(findings& to, const provider& from,
                      std::span<const common::product> products,
                      const route_filter& is_served) const;
  void find_in_console_calls(findings& to, const provider& from) const;
  findings find_on_main_port(const route_filter& is_served) const;
  bool is_switched_off(const common::route& row) const;
  void add(frontend::exposed_api& line, findings all) const;

  const settings& settings_;
  const node_tables& tables_;
  const frontend::settings_context context_;
  std::vector<provider> providers_;
  bool guards_backups_ = false; ///< with a credential other than an account
};

} // namespace muster
