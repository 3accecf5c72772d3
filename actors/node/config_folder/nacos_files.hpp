#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "actors/node/config_folder/file_tree.hpp"

/// Reads Nacos configs from a folder, for `musterctl apply` and seeding.
namespace muster::config_folder {

inline constexpr layout nacos_layout{"NAMESPACE/GROUP/DATA_ID", 2, ".nacos"};

struct nacos_file {
  std::string space, group, data_id;
  std::string content;
  /// What the options file sets, by the API's names.
  std::map<std::string, std::string> metadata;
};

/// Reads a config with its options file. The result has one element, unless a
/// lenient tree takes an invalid options file for another config.
std::vector<nacos_file> read_nacos_file(file_tree& tree,
                                        const std::filesystem::path& file);

} // namespace muster::config_folder
