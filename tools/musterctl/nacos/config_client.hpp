#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"

/// Implements `musterctl config`. Each command returns the text to print. The
/// manual is deploy/docs/reference/apis/nacos/transfer.md.
namespace muster::ctl {

/// A command's arguments. An empty field was not given.
struct config_request {
  node_options at;
  std::string space = "public";
  /// Empty means DEFAULT_GROUP for one config and any group for a list.
  std::string group;
  std::string data_id;
  std::string version; ///< a history ID
  /// Selects the content after that change, which `version` alone does only for
  /// a creation.
  bool is_as_of = false;
  std::string version_flag = "--version"; ///< for messages
  std::string file;                       ///< `-`: standard input, or output
  std::string other_space;
  std::string type;
  std::string description;
  std::string app_name;
  std::string tags;
  std::string cas_md5;
  std::string policy = "abort";
  bool validates = false;
  bool reveals = false;
  std::string format;
  // These are only for `explain`.
  std::string apollo_app; ///< `ENV/APP`
  std::string tenant;
  std::string client_ip;
  std::string client_tag;
  std::vector<std::string> client_labels;
  std::string client_user;
  bool is_anonymous = false;
};

using config_command = result<std::string>(const node_client& node,
                                           const config_request& wanted);

config_command list_configs;
config_command get_config;
config_command put_config;
config_command remove_config;
config_command list_history;
config_command list_listeners;
config_command roll_back;
config_command diff_config;
config_command import_configs;
config_command export_configs;

} // namespace muster::ctl
