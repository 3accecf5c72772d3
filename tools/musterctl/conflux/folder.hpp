#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/musterctl/conflux/documents.hpp"

/// A folder of configs, TENANT/APP/ENV/NAME, as `apply` reads it. No network.
namespace muster::ctl::conflux {

struct wanted_rule {
  json::object labels; ///< none: the default release
  std::int64_t priority = 0;
  std::string file; ///< as messages name it
  std::string content;
};

struct wanted_config {
  std::string tenant;
  std::string app;
  std::string env;
  std::string name;
  std::string format; ///< empty: the node knows it, or tells it by the name
  std::string description;
  std::string schema;
  json::value retention;
  /// The guards: where the files say nothing, they stay as they are.
  json::value approval;
  std::optional<bool> encrypts;
  std::string kek;
  std::vector<wanted_rule> rules; ///< the default release is the last

  std::string path() const {
    return tenant + '/' + app + '/' + env + '/' + name;
  }
};

struct wanted_folder {
  std::vector<wanted_config> configs; ///< by their paths
  /// Tenant and application of each folder at that depth, empty ones too.
  std::vector<std::pair<std::string, std::string>> applications;
  std::vector<std::string> unused; ///< files that may have been meant
  std::vector<std::string> faults; ///< each begins with its file
};

wanted_folder read_folder(const std::string& path);

/// False for what is hidden, and what editors and merges leave.
bool can_be_folder(const std::string& name);
/// False for side files, too.
bool can_be_config(const std::string& name);

} // namespace muster::ctl::conflux
