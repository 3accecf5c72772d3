#pragma once

#include <string>

#include "actors/node/config_folder/file_tree.hpp"
#include "tools/musterctl/conflux/documents.hpp"

/// Reads the folder of config files that `musterctl apply` publishes to a
/// server. The functions throw `conflux::stop`.
namespace muster::ctl::gitops {

using config_folder::allow_only;
using config_folder::can_be_folder;
using config_folder::file_tree;
using config_folder::layout;
using config_folder::optional_bool_at;
using config_folder::tree_summary;

/// Visits the configs in the order of their paths. It reports the errors of all
/// files together, and refuses a folder without configs.
tree_summary read_tree(const std::string& path, const layout& of,
                       const config_folder::config_visitor& visit);

} // namespace muster::ctl::gitops
