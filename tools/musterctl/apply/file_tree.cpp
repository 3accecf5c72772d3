#include "tools/musterctl/apply/file_tree.hpp"

#include <algorithm>
#include <array>
#include <stdexcept>

#include "actors/core/base/ascii.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"

namespace muster::ctl::gitops {

namespace fs = std::filesystem;
using namespace conflux;

namespace {

constexpr std::size_t entries_max = 100'000;
constexpr std::size_t all_bytes_max = std::size_t{512} << 20U;
constexpr std::array yaml_endings{".yaml", ".yml"};

class tree_walk {
public:
  tree_walk(const fs::path& root, const layout& of, const config_visitor& visit)
      : root_(root), layout_(of), visit_(visit), files_(root, of) {}

  scope_list run(const std::string& path) && {
    walk({}, 0);
    stop_for(faults_);
    for (const auto& each : others_)
      if (!files_.was_read(each))
        say(each.string() + " is ignored: its path is not " + layout_.text
            + ", and no options file refers to it");
    // A path that is one level off must not be taken as "delete everything".
    if (!has_config_)
      refuse(path + " has no config; the layout is " + layout_.text);
    return std::move(scopes_);
  }

private:
  void take(const fs::path& entry, std::size_t depth) {
    const auto name = entry.filename().string();
    std::error_code unknown;
    const bool is_folder = fs::is_directory(root_ / entry, unknown);
    if (depth == 0 && !is_folder && !unknown)
      return; // README, licence and the like
    files_.inside(entry);
    if (is_folder && depth == layout_.depth)
      refuse(entry.string()
             + ": expected a config, found a folder; the layout is "
             + layout_.text);
    if (is_folder && depth == 1)
      scopes_.emplace_back(entry.parent_path(), name);
    if (is_folder) {
      walk(entry, depth + 1);
    } else if (depth < layout_.depth || name.contains('@')) {
      others_.push_back(entry);
    } else if (const auto config = layout_.described_by(name); config.empty()) {
      has_config_ = true;
      visit_(files_, entry);
    } else if (!fs::exists(root_ / entry.parent_path() / config, unknown)) {
      refuse(entry.string() + ": there is no " + config
             + " in the same folder");
    }
  }

  void walk(const fs::path& folder, std::size_t depth) {
    std::set<std::string> names;
    for (const auto& each : fs::directory_iterator(root_ / folder)) {
      if (++entries_ > entries_max)
        throw std::length_error("the folder has more than 100,000 files");
      names.insert(each.path().filename());
    }
    for (const auto& name : names)
      try {
        if (can_be_folder(name))
          take(folder / name, depth);
      } catch (const stop& fault) {
        faults_.push_back(fault.why.message);
      }
  }

  fs::path root_;
  const layout& layout_;
  const config_visitor& visit_;
  file_tree files_;
  scope_list scopes_;
  std::vector<fs::path> others_;
  std::vector<std::string> faults_;
  std::size_t entries_ = 0;
  bool has_config_ = false;
};

} // namespace

bool can_be_folder(const std::string& name) {
  constexpr std::array endings{"~",    ".swp",  ".swo", ".bak",
                               ".tmp", ".orig", ".rej"};
  return !name.starts_with('.') && !name.starts_with('#') && name != "Thumbs.db"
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
  const auto below = real.lexically_relative(root_);
  if (below.empty() || *below.begin() == ".."
      || std::count(below.begin(), below.end(), ".git") > 0)
    refuse(file.string() + ": the path leads out of the folder, to "
           + real.string());
  return real;
}

std::string file_tree::text_in(const fs::path& file, bool is_verbatim) {
  const auto real = inside(file);
  if (!fs::is_regular_file(real))
    refuse(file.string() + ": not a regular file");
  used_.insert({real, (root_ / file).lexically_normal()});
  auto bytes = must(read_file(real));
  if ((bytes_ += bytes.size()) > all_bytes_max)
    throw std::length_error("the folder has more than 512 MiB");
  try {
    auto text = plain_text(bytes);
    if (('\n' + text).contains("\n<<<<<<< ") && text.contains("\n>>>>>>> "))
      refuse("the file contains merge conflict markers");
    return is_verbatim ? std::move(bytes) : std::move(text);
  } catch (const stop& fault) {
    refuse(file.string() + ": " + fault.why.message);
  }
}

void file_tree::read_side_file(
    const fs::path& config,
    const std::function<void(const json::value&)>& take) {
  bool is_described = false;
  for (const char* yaml : yaml_endings) {
    const auto side = config.string() + layout_.side_ending + yaml;
    if (!fs::exists(fs::symlink_status(root_ / side)))
      continue;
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

scope_list read_tree(const std::string& path, const layout& of,
                     const config_visitor& visit) {
  try {
    return tree_walk(fs::canonical(path), of, visit).run(path);
  } catch (const fs::filesystem_error& why) {
    refuse((why.path1().empty() ? path : why.path1().string()) + ": "
           + why.code().message());
  } catch (const std::length_error& why) {
    refuse(why.what());
  }
}

void allow_only(const json::value& in, const std::string& what,
                std::initializer_list<std::string_view> names) {
  std::string all;
  for (const auto name : names)
    all += (all.empty() ? "" : ", ") + std::string(name);
  if (!in.is_object())
    refuse(what + " must be a mapping of " + all);
  for (const auto& each : in.get_object())
    if (std::ranges::count(names, std::string_view(each.key())) == 0)
      refuse("unknown key '" + std::string(each.key()) + "' in " + what
             + "; valid keys: " + all);
}

std::optional<bool> truth_at(const json::value& in, const std::string& name) {
  const auto word = ascii::lower(text_at(in, name));
  if (word.empty())
    return std::nullopt;
  if (word == "true" || word == "yes" || word == "on")
    return true;
  if (word != "false" && word != "no" && word != "off")
    refuse(name + " must be true or false");
  return false;
}

} // namespace muster::ctl::gitops
