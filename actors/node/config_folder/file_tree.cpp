#include "actors/node/config_folder/file_tree.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <stdexcept>

namespace muster::config_folder {

namespace fs = std::filesystem;

namespace {

constexpr std::array yaml_endings{".yaml", ".yml"};

/// This includes `..data`, where Kubernetes keeps the targets of its links.
bool is_hidden(const std::string& name) {
  return name.starts_with('.') || name == "lost+found";
}

class tree_walk {
public:
  tree_walk(const fs::path& root, const layout& of, const read_options& options,
            const config_visitor& visit)
      : root_(root), layout_(of), options_(options), visit_(visit),
        files_(root, of, options) {}

  tree_summary run() && {
    walk({}, 0);
    std::erase_if(found_.ignored, [this](const fs::path& file) {
      return files_.was_read(file);
    });
    return std::move(found_);
  }

private:
  void take(const fs::path& entry, std::size_t depth) {
    const auto name = entry.filename().string();
    std::error_code unknown;
    const bool is_folder = fs::is_directory(root_ / entry, unknown);
    if (depth == 0 && !is_folder && !unknown) {
      found_.ignored.push_back(entry);
      return;
    }
    files_.inside(entry);
    if (is_folder && depth == layout_.depth)
      refuse(entry.string()
             + ": expected a config, found a folder; the layout is "
             + layout_.text);
    if (is_folder && depth == 0)
      found_.top_folders.push_back(name);
    if (is_folder && depth == 1)
      found_.scopes.emplace_back(entry.parent_path(), name);
    if (is_folder) {
      walk(entry, depth + 1);
    } else if (depth < layout_.depth || name.contains('@')) {
      found_.ignored.push_back(entry);
    } else if (const auto config = layout_.described_by(name); config.empty()) {
      take_config(entry);
    } else if (!fs::exists(root_ / entry.parent_path() / config, unknown)) {
      files_.tolerate(entry.string() + ": there is no " + config
                          + " in the same folder",
                      "the file is read as a config");
      take_config(entry);
    }
  }

  void take_config(const fs::path& file) {
    found_.has_config = true;
    visit_(files_, file);
  }

  void walk(const fs::path& folder, std::size_t depth) {
    std::set<std::string> names;
    for (const auto& each : fs::directory_iterator(root_ / folder)) {
      if (is_hidden(each.path().filename()))
        continue;
      if (++entries_ > options_.entries_max)
        throw std::length_error("the folder has more than "
                                + std::to_string(options_.entries_max)
                                + " files and folders");
      names.insert(each.path().filename());
    }
    for (const auto& name : names)
      try {
        if (can_be_folder(name))
          take(folder / name, depth);
        else if (options_.is_lenient)
          options_.warn(
              (folder / name).string()
              + " is ignored: it has the name of a backup or a temporary file");
      } catch (const stop& fault) {
        found_.faults.push_back(fault.why.message);
      }
  }

  fs::path root_;
  const layout& layout_;
  const read_options& options_;
  const config_visitor& visit_;
  file_tree files_;
  tree_summary found_;
  std::size_t entries_ = 0;
};

} // namespace

bool can_be_folder(const std::string& name) {
  constexpr std::array endings{"~",    ".swp",  ".swo", ".bak",
                               ".tmp", ".orig", ".rej"};
  return !is_hidden(name) && !name.starts_with('#') && name != "Thumbs.db"
         && name != "desktop.ini"
         && std::ranges::none_of(
             endings, [&](const char* each) { return name.ends_with(each); });
}

std::string layout::described_by(const std::string& name) const {
  for (const char* yaml : yaml_endings)
    if (const auto ending = std::string(side_ending) + yaml;
        name.ends_with(ending))
      return name.substr(0, name.size() - ending.size());
  return {};
}

bool layout::can_be_config(const std::string& name) const {
  return can_be_folder(name) && described_by(name).empty();
}

fs::path file_tree::inside(const fs::path& file) const {
  std::error_code why;
  auto real = fs::canonical(root_ / file, why);
  if (why)
    refuse(file.string() + ": " + why.message());
  if (options_.is_lenient)
    return real;
  const auto below = real.lexically_relative(root_);
  if (below.empty() || *below.begin() == ".."
      || std::count(below.begin(), below.end(), ".git") > 0)
    refuse(file.string() + ": the path leads out of the folder, to "
           + real.string());
  return real;
}

void file_tree::tolerate(const std::string& fault,
                         const char* consequence) const {
  if (!options_.is_lenient)
    refuse(fault);
  options_.warn(fault + "; " + consequence);
}

std::string file_tree::bytes_in(const fs::path& file) {
  const auto real = inside(file);
  if (!fs::is_regular_file(real))
    refuse(file.string() + ": not a regular file");
  used_.insert({real, (root_ / file).lexically_normal()});
  const auto size = fs::file_size(real);
  bytes_ += size;
  if (bytes_ > options_.bytes_max)
    throw std::length_error("the folder has more than "
                            + std::to_string(options_.bytes_max >> 20U)
                            + " MiB");
  std::string bytes(size, '\0');
  std::ifstream input(real, std::ios::binary);
  if (!input.read(bytes.data(), static_cast<std::streamsize>(size)))
    refuse(file.string() + ": cannot be read: "
           + std::generic_category().message(input.is_open() ? EIO : errno));
  return bytes;
}

std::string file_tree::text_in(const fs::path& file, bool is_verbatim) {
  auto bytes = bytes_in(file);
  std::string text;
  try {
    text = plain_text(bytes);
  } catch (const stop& fault) {
    refuse(file.string() + ": " + fault.why.message);
  }
  if (('\n' + text).contains("\n<<<<<<< ") && text.contains("\n>>>>>>> "))
    tolerate(file.string() + ": the file contains merge conflict markers",
             "they become part of the config");
  return is_verbatim ? std::move(bytes) : std::move(text);
}

std::vector<fs::path> file_tree::side_files_of(const fs::path& config) const {
  std::vector<fs::path> out;
  // A long name leaves no room for the ending, which is not an error.
  std::error_code unknown;
  for (const char* yaml : yaml_endings)
    if (const auto side = config.string() + layout_.side_ending + yaml;
        fs::exists(fs::symlink_status(root_ / side, unknown)))
      out.emplace_back(side);
  return out;
}

void file_tree::read_side_file(
    const fs::path& config,
    const std::function<void(const json::value&)>& take) {
  bool is_described = false;
  for (const auto& file : side_files_of(config)) {
    const auto side = file.string();
    if (std::exchange(is_described, true))
      refuse(side + ": the config already has an options file");
    const auto text = text_in(side);
    try {
      if (const auto given = from_yaml(text); !given.is_null())
        take(given);
    } catch (const stop& fault) {
      refuse(side + ": " + fault.why.message);
    }
  }
}

tree_summary walk_tree(const std::string& path, const layout& of,
                       const read_options& options,
                       const config_visitor& visit) {
  try {
    return tree_walk(fs::canonical(path), of, options, visit).run();
  } catch (const fs::filesystem_error& why) {
    refuse((why.path1().empty() ? path : why.path1().string()) + ": "
           + why.code().message());
  } catch (const std::length_error& why) {
    refuse(why.what());
  }
}

} // namespace muster::config_folder
