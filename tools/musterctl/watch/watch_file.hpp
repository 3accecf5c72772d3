#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/client/node_client.hpp"

/// Implements `musterctl config watch`, with the client library.
namespace muster::ctl {

/// The command's arguments. An empty field was not given.
struct watch_request {
  node_options at;
  std::string name;
  std::string space, group;     ///< for Nacos
  std::string tenant, app, env; ///< for Conflux
  std::vector<std::string> labels;
  std::string file;
  std::string command;
  std::string user, password_file;
  std::string snapshot, snapshot_key_file;
  bool is_conflux = false;
  bool is_once = false;
  bool restores = false; ///< undoes local edits of the file
};

/// Writes each version of the config to the file until SIGTERM or SIGINT.
result<std::string> watch_config(const watch_request& request);

} // namespace muster::ctl
