#pragma once

#include <string>

#include "tools/musterctl/client/node_client.hpp"

/// What `musterctl config` does (deploy/docs/apis/nacos/transfer.md). Each
/// returns what to print.
namespace muster::ctl {

/// What is empty was not given.
struct config_request {
  node_options at;
  std::string space = "public";
  std::string group; ///< of one config DEFAULT_GROUP then, of several any
  std::string data_id;
  std::string version; ///< an id of the history
  std::string file;    ///< `-`: standard input, or output
  std::string other_space;
  std::string type;
  std::string description;
  std::string app_name;
  std::string tags;
  std::string cas_md5;
  std::string policy = "abort";
  bool validates = false;
  std::string format;
};

using config_command = result<std::string>(const node_client& node,
                                           const config_request& wanted);

config_command list_configs;
config_command get_config;
config_command put_config;
config_command remove_config;
config_command list_history;
config_command roll_back;
config_command diff_config;
config_command import_configs;
config_command export_configs;

} // namespace muster::ctl
