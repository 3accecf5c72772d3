#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"

/// musterctl's commands for Conflux, Muster's config release API, without
/// argument parsing (deploy/docs/reference/apis/conflux/command-line.md).
namespace muster::ctl::conflux {

/// A command's arguments. An empty field was not given.
struct command_options {
  std::string server;
  std::string main_port; ///< a node's address for policies
  std::string ca;
  std::string output;
  std::string tenant;
  std::string app;
  std::string env;
  std::string name; ///< of the config, tenant, user, role or node
  std::string version;
  std::string file;
  std::string format;
  std::string description;
  std::string schema_file;
  std::string strategy;
  std::string mode;
  std::vector<std::string> labels;
  std::vector<std::string> quotas;
  std::string user;
  std::string role;
  std::string resource;
  std::string action;
  bool encrypts = false;
  bool skips_release = false; ///< a new version is not released
  bool is_dry = false;
  bool prunes = false;
  bool fails_on_drift = false;
  bool has_detailed_exit_code = false;
};

/// Returns the text to print. Throws `stop` (documents.hpp).
using command = std::string(const command_options& options);

command get_config, list_configs, list_versions, create_config;
command apply_release, roll_back, release_status;
command create_tenant, delete_tenant, create_user, grant_role, add_permission;
command cluster_status, add_node;
command log_in, log_out, login_status;
command apply_folder;

/// Runs a command. ~/.conflux/config.yaml supplies missing arguments.
result<std::string> execute_command(command& change, command_options options);

} // namespace muster::ctl::conflux
