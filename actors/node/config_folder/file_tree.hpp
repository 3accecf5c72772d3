#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/node/config_folder/documents.hpp"

/// Reads a folder of configs, for `musterctl apply` and `config.seed-dir`. The
/// functions block, and throw `stop`.
namespace muster::config_folder {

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

struct read_options {
  std::function<void(const std::string&)> warn;
  /// For the seed directory, which belongs to the operator and whose released
  /// forms must not stop a node: links may lead anywhere, and `tolerate` warns.
  bool is_lenient = false;
  std::size_t entries_max = 100'000;
  std::size_t bytes_max = std::size_t{512} << 20U;
};

/// Reads the files below a folder. Paths are relative to it.
class file_tree {
public:
  file_tree(std::filesystem::path root, const layout& of, read_options options)
      : root_(std::move(root)), layout_(of), options_(std::move(options)) {}

  /// Throws the fault, or if lenient, warns of it and of its consequence.
  void tolerate(const std::string& fault, const char* consequence) const;

  /// Rejects links that leave the folder, so that a repository cannot publish
  /// other files from this machine.
  std::filesystem::path inside(const std::filesystem::path& file) const;
  std::string text_in(const std::filesystem::path& file,
                      bool is_verbatim = false);
  std::vector<std::filesystem::path>
  side_files_of(const std::filesystem::path& config) const;
  /// Calls `take` unless the config has no side file or an empty one.
  void
  read_side_file(const std::filesystem::path& config,
                 const std::function<void(const boost::json::value&)>& take);
  bool was_read(const std::filesystem::path& file) const {
    return used_.contains(root_ / file);
  }

private:
  std::string bytes_in(const std::filesystem::path& file);

  std::filesystem::path root_;
  layout layout_;
  read_options options_;
  std::set<std::filesystem::path> used_;
  std::size_t bytes_ = 0;
};

using config_visitor =
    std::function<void(file_tree&, const std::filesystem::path&)>;
/// The names of the folders on the first two levels, which limit pruning.
using scope_list = std::vector<std::pair<std::string, std::string>>;

struct tree_summary {
  std::vector<std::string> top_folders;
  scope_list scopes;
  /// Files that are neither configs nor used by one, such as a README.
  std::vector<std::filesystem::path> ignored;
  /// The errors of all files. Each starts with the file's relative path.
  std::vector<std::string> faults;
  bool has_config = false;
};

/// Visits the configs in the order of their paths.
tree_summary walk_tree(const std::string& path, const layout& of,
                       const read_options& options,
                       const config_visitor& visit);

} // namespace muster::config_folder
