#pragma once

#include <filesystem>
#include <functional>
#include <initializer_list>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/musterctl/conflux/documents.hpp"

/// What `apply` does in the same way for Conflux and Nacos. The functions throw
/// `conflux::stop`.
namespace muster::ctl::gitops {

/// False for hidden names and for leftovers of editors and merges.
bool can_be_folder(const std::string& name);

struct layout {
  const char* text;        ///< for messages
  std::size_t depth;       ///< the number of folders above a config
  const char* side_ending; ///< which `.yaml` or `.yml` follows

  /// Returns the config that a side file describes, or "" for any other name.
  std::string described_by(const std::string& name) const;
  bool can_be_config(const std::string& name) const;
};

/// Reads the files below a folder. Paths are relative to it.
class file_tree {
public:
  file_tree(std::filesystem::path root, const layout& of)
      : root_(std::move(root)), layout_(of) {}

  /// Rejects links that leave the folder, so that a repository cannot publish
  /// other files from this machine.
  std::filesystem::path inside(const std::filesystem::path& file) const;
  std::string text_in(const std::filesystem::path& file,
                      bool is_verbatim = false);
  /// Calls `take` unless the config has no side file or an empty one.
  void
  read_side_file(const std::filesystem::path& config,
                 const std::function<void(const boost::json::value&)>& take);
  bool was_read(const std::filesystem::path& file) const {
    return used_.contains(root_ / file);
  }

private:
  std::filesystem::path root_;
  layout layout_;
  std::set<std::filesystem::path> used_;
  std::size_t bytes_ = 0;
};

using config_visitor =
    std::function<void(file_tree&, const std::filesystem::path&)>;
/// The names of the folders on the first two levels, which limit pruning.
using scope_list = std::vector<std::pair<std::string, std::string>>;

/// Visits the configs in the order of their paths. It reports the errors of all
/// files together, and refuses a folder without configs.
scope_list read_tree(const std::string& path, const layout& of,
                     const config_visitor& visit);

/// Rejects unknown keys, so that a typo cannot silently disable a setting.
void allow_only(const boost::json::value& in, const std::string& what,
                std::initializer_list<std::string_view> names);
std::optional<bool> truth_at(const boost::json::value& in,
                             const std::string& name);

} // namespace muster::ctl::gitops
