#include "tools/musterctl/conflux/folder.hpp"

#include <filesystem>
#include <map>
#include <set>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "tools/musterctl/apply/file_tree.hpp"

namespace muster::ctl::conflux {

namespace {

namespace fs = std::filesystem;
using namespace gitops;

template <class Number>
Number whole_at(const json::value& in, const std::string& name) {
  const auto number = parse_number<Number>(stringify(in, name));
  if (!number)
    refuse(name + " must be a whole number, not '" + stringify(in, name) + "'");
  return *number;
}

const json::array& rules_in(const json::value& in) {
  const auto& rules = value_at(in, "rules");
  if (!rules.is_null() && !rules.is_array())
    refuse("rules must be a list");
  return items_at(rules);
}

/// Normalizes the policy to the form that the node returns.
json::value retention_of(const json::value& given) {
  if (given.is_null())
    return nullptr;
  allow_only(given, "retention_policy", {"strategy", "rules"});
  const auto strategy = ascii::lower(stringify(given, "strategy"));
  if (!strategy.empty() && strategy != "and" && strategy != "or")
    refuse("strategy must be AND or OR");
  json::array rules;
  for (const auto& each : rules_in(given)) {
    allow_only(each, "a rule of retention_policy", {"type", "keep"});
    const auto type = ascii::lower(stringify(each, "type"));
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

void read_guards(const json::value& side, desired_config& to) {
  if (const auto& given = value_at(side, "approval_settings");
      !given.is_null()) {
    allow_only(given, "approval_settings", {"required", "webhook_id"});
    json::object approval{
        {"required", optional_bool_at(given, "required").value_or(true)},
        {"webhook_id", nullptr}};
    if (!value_at(given, "webhook_id").is_null())
      approval["webhook_id"] = whole_at<std::uint32_t>(given, "webhook_id");
    to.approval = approval;
  }
  if (const auto& given = value_at(side, "encryption"); !given.is_null()) {
    allow_only(given, "encryption", {"enabled", "kek_id"});
    to.encrypts = optional_bool_at(given, "enabled").value_or(true);
    if (*to.encrypts)
      to.kek = stringify(given, "kek_id");
  }
}

/// The format must be spelled as the node returns it, or no existing version
/// would ever match.
std::string format_of(const json::value& side) {
  static const std::set<std::string> known{"",    "json", "yaml",       "toml",
                                           "xml", "ini",  "properties", "text"};
  auto word = ascii::lower(stringify(side, "format"));
  if (word == "yml")
    word = "yaml";
  if (!known.contains(word))
    refuse("format must be json, yaml, toml, xml, ini, properties or text");
  return word;
}

/// Runs the server's check locally, because the API cannot validate rules
/// without storing them.
void check_rules(const desired_config& config) {
  model::releases::rule_list rules;
  std::set<std::map<std::string, std::string>> seen;
  for (const auto& wanted : config.rules) {
    auto& rule = *rules.Add();
    rule.set_version(1);
    std::map<std::string, std::string> labels;
    for (const auto& each : wanted.labels) {
      auto& label = *rule.add_labels();
      label.set_name(std::string(each.key()));
      label.set_value(stringify(each.value()));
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
  const auto& given = value_at(rule, "labels");
  if (!given.is_object() || given.get_object().empty())
    refuse("a rule needs labels, such as {region: eu}; the config's own file "
           "is the default release");
  json::object out;
  for (const auto& each : given.get_object()) {
    if (each.value().is_structured() || each.value().is_null())
      refuse("the label '" + std::string(each.key()) + "' needs one value");
    if (!out.emplace(ascii::lower(each.key()), stringify(each.value())).second)
      refuse("the label '" + std::string(each.key()) + "' is given twice");
  }
  return out;
}

constexpr layout conflux_layout{"TENANT/APP/ENV/NAME", 3, ".conflux"};

/// Returns whether contents are used byte for byte.
bool describe(file_tree& files, const json::value& side, const fs::path& at,
              desired_config& to) {
  allow_only(side, "an options file",
             {"format", "description", "schema_file", "retention_policy",
              "approval_settings", "encryption", "verbatim", "rules"});
  const auto is_verbatim = optional_bool_at(side, "verbatim").value_or(false);
  to.format = format_of(side);
  to.description = stringify(side, "description");
  if (const auto file = stringify(side, "schema_file"); !file.empty())
    to.schema = files.text_in(at / file);
  to.retention = retention_of(value_at(side, "retention_policy"));
  read_guards(side, to);
  for (const auto& each : rules_in(side)) {
    allow_only(each, "a rule", {"labels", "priority", "file"});
    if (stringify(each, "file").empty())
      refuse("a rule needs a 'file' with the content for its clients");
    const auto file = at / stringify(each, "file");
    auto& rule = to.rules.emplace_back();
    rule.labels = labels_of(each);
    rule.priority = value_at(each, "priority").is_null()
                        ? 10
                        : whole_at<std::int32_t>(each, "priority");
    rule.file = file.lexically_normal();
    rule.content = files.text_in(file, is_verbatim);
  }
  check_rules(to);
  return is_verbatim;
}

desired_config config_in(file_tree& files, const fs::path& file) {
  const std::vector<std::string> parts(file.begin(), file.end());
  desired_config config;
  config.tenant = parts[0];
  config.app = parts[1];
  config.env = parts[2];
  config.name = parts[3];
  bool is_verbatim = false;
  files.read_side_file(file, [&](const json::value& side) {
    is_verbatim = describe(files, side, file.parent_path(), config);
  });
  config.rules.push_back({{}, 0, file, files.text_in(file, is_verbatim)});
  return config;
}

} // namespace

bool can_be_config(const std::string& name) {
  return conflux_layout.can_be_config(name);
}

desired_folder read_folder(const std::string& path) {
  desired_folder out;
  out.applications = read_tree(path, conflux_layout,
                               [&out](file_tree& files, const fs::path& file) {
                                 out.configs.push_back(config_in(files, file));
                               })
                         .scopes;
  return out;
}

} // namespace muster::ctl::conflux
