#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/musterctl/conflux/documents.hpp"

/// Reads a folder of configs (TENANT/APP/ENV/NAME) for `musterctl apply` to
/// publish to Conflux, the config release API. It does not use the network.
namespace muster::ctl::conflux {

struct desired_rule {
  json::object labels; ///< empty for the default release
  std::int64_t priority = 0;
  std::string file; ///< the path shown in messages
  std::string content;
};

struct desired_config {
  std::string tenant;
  std::string app;
  std::string env;
  std::string name;
  /// If empty, the node keeps the format or derives it from the name.
  std::string format;
  std::string description;
  std::string schema;
  json::value retention;
  /// Approval and encryption settings stay unchanged unless the files set them.
  json::value approval;
  std::optional<bool> encrypts;
  std::string kek;
  std::vector<desired_rule> rules; ///< the default release is the last

  std::string path() const {
    return tenant + '/' + app + '/' + env + '/' + name;
  }
};

struct desired_folder {
  std::vector<desired_config> configs; ///< sorted by path
  /// The tenant and name of each application folder, including empty ones.
  std::vector<std::pair<std::string, std::string>> applications;
};

/// Throws `stop` after it has printed the errors of all files.
desired_folder read_folder(const std::string& path);

/// False for side files and for the names that `apply` ignores.
bool can_be_config(const std::string& name);

} // namespace muster::ctl::conflux
