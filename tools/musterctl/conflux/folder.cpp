#include "tools/musterctl/conflux/folder.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <filesystem>
#include <initializer_list>
#include <map>
#include <set>
#include <stdexcept>

#include "actors/core/base/text.hpp"
#include "actors/core/model/releases/rules.hpp"
#include "tools/musterctl/io/contents.hpp"

namespace muster::ctl::conflux {

namespace {

namespace fs = std::filesystem;

constexpr std::size_t config_depth = 3;
constexpr std::size_t entries_max = 100'000;
constexpr std::size_t all_bytes_max = std::size_t{512} << 20U;
constexpr std::array side_endings{".conflux.yaml", ".conflux.yml"};

bool is_leftover(const std::string& name) {
  constexpr std::array endings{"~",    ".swp",  ".swo", ".bak",
                               ".tmp", ".orig", ".rej"};
  return name.starts_with('.') || name.starts_with('#') || name == "Thumbs.db"
         || name == "desktop.ini"
         || std::ranges::any_of(
             endings, [&](const char* each) { return name.ends_with(each); });
}

/// Returns the config that a side file describes, or "" for any other name.
std::string described_by(const std::string& name) {
  for (const std::string_view ending : side_endings)
    if (name.ends_with(ending))
      return name.substr(0, name.size() - ending.size());
  return {};
}

/// Rejects unknown keys, so that a typo cannot silently disable a setting.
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

std::string in_lower_case(std::string text) {
  for (auto& c : text)
    c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

std::optional<bool> truth_at(const json::value& in, const std::string& name) {
  const auto word = in_lower_case(text_at(in, name));
  if (word.empty())
    return std::nullopt;
  if (word == "true" || word == "yes" || word == "on")
    return true;
  if (word != "false" && word != "no" && word != "off")
    refuse(name + " must be true or false");
  return false;
}

template <class Number>
Number whole_at(const json::value& in, const std::string& name) {
  const auto number = parse_number<Number>(text_at(in, name));
  if (!number)
    refuse(name + " must be a whole number, not '" + text_at(in, name) + "'");
  return *number;
}

const json::array& rules_in(const json::value& in) {
  const auto& rules = member(in, "rules");
  if (!rules.is_null() && !rules.is_array())
    refuse("rules must be a list");
  return list_of(rules);
}

/// Normalizes the policy to the form that the node returns.
json::value retention_of(const json::value& given) {
  if (given.is_null())
    return nullptr;
  allow_only(given, "retention_policy", {"strategy", "rules"});
  const auto strategy = in_lower_case(text_at(given, "strategy"));
  if (!strategy.empty() && strategy != "and" && strategy != "or")
    refuse("strategy must be AND or OR");
  json::array rules;
  for (const auto& each : rules_in(given)) {
    allow_only(each, "a rule of retention_policy", {"type", "keep"});
    const auto type = in_lower_case(text_at(each, "type"));
    if (type != "count" && type != "days")
      refuse("type must be count or days");
    rules.push_back(json::object{
        {"type", type}, {"keep", whole_at<std::uint32_t>(each, "keep")}});
  }
  if (rules.empty())
    return nullptr;
  return json::object{{"strategy", strategy == "and" ? "AND" : "OR"},
                      {"rules", rules}};
}

void read_guards(const json::value& side, wanted_config& to) {
  if (const auto& given = member(side, "approval_settings"); !given.is_null()) {
    allow_only(given, "approval_settings", {"required", "webhook_id"});
    json::object approval{
        {"required", truth_at(given, "required").value_or(true)},
        {"webhook_id", nullptr}};
    if (!member(given, "webhook_id").is_null())
      approval["webhook_id"] = whole_at<std::uint32_t>(given, "webhook_id");
    to.approval = approval;
  }
  if (const auto& given = member(side, "encryption"); !given.is_null()) {
    allow_only(given, "encryption", {"enabled", "kek_id"});
    to.encrypts = truth_at(given, "enabled").value_or(true);
    if (*to.encrypts)
      to.kek = text_at(given, "kek_id");
  }
}

/// The format must be spelled as the node returns it, or no existing version
/// would ever match.
std::string format_of(const json::value& side) {
  static const std::set<std::string> known{"",    "json", "yaml",       "toml",
                                           "xml", "ini",  "properties", "text"};
  auto word = in_lower_case(text_at(side, "format"));
  if (word == "yml")
    word = "yaml";
  if (!known.contains(word))
    refuse("format must be json, yaml, toml, xml, ini, properties or text");
  return word;
}

/// Runs the server's check locally, because the API cannot validate rules
/// without storing them.
void check_rules(const wanted_config& config) {
  model::releases::rule_list rules;
  std::set<std::map<std::string, std::string>> seen;
  for (const auto& wanted : config.rules) {
    auto& rule = *rules.Add();
    rule.set_version(1);
    std::map<std::string, std::string> labels;
    for (const auto& each : wanted.labels) {
      auto& label = *rule.add_labels();
      label.set_name(std::string(each.key()));
      label.set_value(text_of(each.value()));
      labels[label.name()] = label.value();
    }
    if (!seen.insert(labels).second)
      refuse("two rules have the labels " + pairs_text(wanted.labels));
    if (wanted.priority < 0)
      refuse("with a priority below 0 the default release would always win");
  }
  rules.Add()->set_version(1);
  if (const auto good = model::releases::check_rules(rules); !good)
    throw stop{good.error()};
}

json::object labels_of(const json::value& rule) {
  const auto& given = member(rule, "labels");
  if (!given.is_object() || given.get_object().empty())
    refuse("a rule needs labels, such as {region: eu}; the config's own file "
           "is the default release");
  json::object out;
  for (const auto& each : given.get_object()) {
    if (each.value().is_structured() || each.value().is_null())
      refuse("the label '" + std::string(each.key()) + "' needs one value");
    if (!out.emplace(in_lower_case(each.key()), text_of(each.value())).second)
      refuse("the label '" + std::string(each.key()) + "' is given twice");
  }
  return out;
}

class reader {
public:
  explicit reader(fs::path root) : root_(std::move(root)) {}

  wanted_folder read() && {
    walk({}, 0);
    for (const auto& each : others_)
      if (!used_.contains(root_ / each))
        out_.unused.push_back(each.string());
    return std::move(out_);
  }

private:
  /// Rejects links that leave the folder, so that a repository cannot publish
  /// other files from this machine.
  fs::path inside(const fs::path& file) const {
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

  std::string text_in(const fs::path& file, bool is_verbatim = false) {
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

  /// Returns whether contents are used byte for byte.
  bool describe(const json::value& side, const fs::path& at,
                wanted_config& to) {
    allow_only(side, "a side file",
               {"format", "description", "schema_file", "retention_policy",
                "approval_settings", "encryption", "verbatim", "rules"});
    const auto is_verbatim = truth_at(side, "verbatim").value_or(false);
    to.format = format_of(side);
    to.description = text_at(side, "description");
    if (const auto file = text_at(side, "schema_file"); !file.empty())
      to.schema = text_in(at / file);
    to.retention = retention_of(member(side, "retention_policy"));
    read_guards(side, to);
    for (const auto& each : rules_in(side)) {
      allow_only(each, "a rule", {"labels", "priority", "file"});
      if (text_at(each, "file").empty())
        refuse("a rule needs a 'file' with the content for its clients");
      const auto file = at / text_at(each, "file");
      auto& rule = to.rules.emplace_back();
      rule.labels = labels_of(each);
      rule.priority = member(each, "priority").is_null()
                          ? 10
                          : whole_at<std::int32_t>(each, "priority");
      rule.file = file.lexically_normal();
      rule.content = text_in(file, is_verbatim);
    }
    check_rules(to);
    return is_verbatim;
  }

  void add_config(const fs::path& file) {
    const std::vector<std::string> parts(file.begin(), file.end());
    wanted_config config;
    config.tenant = parts[0];
    config.app = parts[1];
    config.env = parts[2];
    config.name = parts[3];
    bool is_verbatim = false;
    bool is_described = false;
    for (const auto* ending : side_endings) {
      const auto side = file.string() + ending;
      if (!fs::exists(fs::symlink_status(root_ / side)))
        continue;
      if (std::exchange(is_described, true))
        refuse(side + ": the config already has a side file");
      const auto text = text_in(side);
      try {
        if (const auto given = from_yaml(text); !given.is_null())
          is_verbatim = describe(given, file.parent_path(), config);
      } catch (const stop& fault) {
        refuse(side + ": " + fault.why.message);
      }
    }
    config.rules.push_back({{}, 0, file, text_in(file, is_verbatim)});
    out_.configs.push_back(std::move(config));
  }

  void visit(const fs::path& entry, std::size_t depth) {
    const auto name = entry.filename().string();
    std::error_code unknown;
    const bool is_folder = fs::is_directory(root_ / entry, unknown);
    if (depth == 0 && !is_folder && !unknown)
      return; // README, licence and the like
    inside(entry);
    if (is_folder && depth == config_depth)
      refuse(entry.string()
             + ": expected a config, found a folder; the layout is "
               "TENANT/APP/ENV/NAME");
    if (is_folder && depth == 1)
      out_.applications.emplace_back(entry.parent_path(), name);
    if (is_folder)
      walk(entry, depth + 1);
    else if (depth < config_depth || name.contains('@'))
      others_.push_back(entry);
    else if (const auto config = described_by(name); config.empty())
      add_config(entry);
    else if (!fs::exists(root_ / entry.parent_path() / config, unknown))
      refuse(entry.string() + ": there is no " + config
             + " in the same folder");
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
        if (!is_leftover(name))
          visit(folder / name, depth);
      } catch (const stop& fault) {
        out_.faults.push_back(fault.why.message);
      }
  }

  fs::path root_;
  wanted_folder out_;
  std::vector<fs::path> others_;
  std::set<fs::path> used_;
  std::size_t entries_ = 0;
  std::size_t bytes_ = 0;
};

} // namespace

bool can_be_folder(const std::string& name) {
  return !is_leftover(name);
}

bool can_be_config(const std::string& name) {
  return !is_leftover(name) && described_by(name).empty();
}

wanted_folder read_folder(const std::string& path) {
  try {
    return reader(fs::canonical(path)).read();
  } catch (const fs::filesystem_error& why) {
    refuse((why.path1().empty() ? path : why.path1().string()) + ": "
           + why.code().message());
  } catch (const std::length_error& why) {
    refuse(why.what());
  }
}

} // namespace muster::ctl::conflux
