// Implements the `config` and `release` commands.
#include <algorithm>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "tools/musterctl/conflux/client.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl::conflux {

namespace {

/// Also accepts the form that tables show, such as `v3`.
std::uint64_t version_in(const std::string& text) {
  const auto number =
      parse_number<std::uint64_t>(text.substr(text.starts_with('v') ? 1 : 0));
  if (!number || *number == 0)
    refuse("'" + text + "' is not a version number, such as 3 or v3");
  return *number;
}

std::string rules_table(const json::value& of) {
  auto rules = items_at(of, "releases");
  std::stable_sort(rules.begin(), rules.end(),
                   [](const json::value& a, const json::value& b) {
                     return integer_at(a, "priority")
                            > integer_at(b, "priority");
                   });
  json::array rows;
  for (const auto& rule : rules) {
    const auto labels = pairs_text(value_at(rule, "labels"));
    rows.push_back(
        json::object{{"version", value_at(rule, "version_id")},
                     {"priority", value_at(rule, "priority")},
                     {"labels", labels.empty() ? "(default)" : labels}});
  }
  return shown_as("table", rows, {"version", "priority", "labels"});
}

/// Formats the result of a rule change, which may have become a proposal.
std::string released(const command_options& wanted, const json::value& answer) {
  const auto proposal = stringify(answer, "proposal_id");
  if (!proposal.empty())
    print_notice("Nothing is released yet: " + proposal
                 + " waits for approval");
  if (wanted.output != "table")
    return shown_as(wanted.output, answer, {});
  return proposal.empty()
             ? rules_table(answer)
             : shown_as("table", answer, {"proposal_id", "approval_status"});
}

json::object content_fields(const command_options& wanted) {
  const auto content = must(read_file(wanted.file));
  json::object out{{"description", wanted.description}};
  if (content.starts_with("\xFF\xFE") || content.starts_with("\xFE\xFF"))
    refuse("the content is UTF-16; save it as UTF-8");
  if (is_utf8(content)) {
    out["content"] = content;
  } else {
    out["content"] = encode(base64::plain, content);
    out["content_encoding"] = "base64";
  }
  if (!wanted.format.empty())
    out["format"] = wanted.format;
  if (wanted.encrypts)
    out["encryption"] = json::object{{"enabled", true}};
  if (!wanted.schema_file.empty())
    out["schema"] = plain_text(must(read_file(wanted.schema_file)));
  return out;
}

} // namespace

std::string get_config(const command_options& wanted) {
  const auto path = path_by_name(wanted);
  const auto labels = pairs_in(wanted.labels, "--labels");
  const auto api_client = client::of_user(wanted);
  const auto config = path_by_id(api_client.get(path));
  auto id = wanted.version;
  if (id.empty()) {
    parameters query;
    for (const auto& each : labels)
      query.emplace_back("label." + std::string(each.key()),
                         stringify(each.value()));
    id = stringify(api_client.get(config + "/resolve?" + encoded(query)),
                   "version_id");
  }
  auto version =
      api_client.get(config + "/versions/" + std::to_string(version_in(id)));
  if (wanted.output == "raw" || wanted.output == "table")
    return for_output(content_of(version));
  return shown_as(wanted.output, version, {});
}

std::string list_configs(const command_options& wanted) {
  parameters query;
  for (const auto& each : parameters{
           {"tenant", wanted.tenant}, {"app", wanted.app}, {"env", wanted.env}})
    if (!each.second.empty())
      query.push_back(each);
  auto all = client::of_user(wanted).all(
      "/api/v1/mgt/configs?" + encoded(query), "configs");
  const auto path_of = [](const json::value& config) {
    std::string path;
    for (const auto* part : {"tenant", "app", "env"})
      path += stringify(value_at(config, "namespace"), part) + '\0';
    return path + stringify(config, "name");
  };
  std::sort(all.begin(), all.end(),
            [&](const json::value& a, const json::value& b) {
              return natural_less(path_of(a), path_of(b));
            });
  if (wanted.output != "table")
    return shown_as(wanted.output, all, {});
  json::array rows;
  for (const auto& each : all) {
    json::object row{{"name", value_at(each, "name")},
                     {"format", value_at(each, "format")},
                     {"latest_version", value_at(each, "latest_version_id")},
                     {"last_modified", value_at(each, "updated_at")}};
    for (const auto* part : {"tenant", "app", "env"})
      row[part] = value_at(value_at(each, "namespace"), part);
    rows.push_back(std::move(row));
  }
  return shown_as("table", rows,
                  {"name", "format", "latest_version", "last_modified",
                   "tenant", "app", "env"});
}

std::string list_versions(const command_options& wanted) {
  const auto path = path_by_name(wanted);
  return shown_as(
      wanted.output,
      client::of_user(wanted).all(path + "/versions?", "versions"),
      {"id", "format", "size", "creator", "created_at", "description"});
}

std::string create_config(const command_options& wanted) {
  const auto path = path_to_put(wanted);
  const auto given = content_fields(wanted);
  const auto api_client = client::of_user(wanted);
  const auto answer =
      wanted.skips_release
          ? api_client.send("POST", path_by_name(wanted) + "/versions", given)
          : api_client.send("PUT", path, given);
  if (!value_at(answer, "proposal_id").is_null())
    return released(wanted, answer);
  if (value_at(answer, "changed") == json::value(false))
    print_notice("The default release already has this content");
  return shown_as(wanted.output, answer, {"version_id"});
}

std::string apply_release(const command_options& wanted) {
  const auto path = path_by_name(wanted);
  const auto labels = pairs_in(wanted.labels, "--labels");
  const bool is_canary = wanted.strategy.empty() ? !wanted.labels.empty()
                                                 : wanted.strategy == "canary";
  if (is_canary == labels.empty())
    refuse(
        is_canary
            ? "a canary release needs --labels NAME=VALUE,..."
            : "a stable release goes to all clients and cannot have --labels");
  json::object strategy{{"type", is_canary ? "canary" : "stable"}};
  if (is_canary)
    strategy["canary_labels"] = labels;
  const json::object plan{{"version_id", version_in(wanted.version)},
                          {"strategy", strategy},
                          {"comment", wanted.description}};
  const auto api_client = client::of_user(wanted);
  return released(
      wanted, api_client.send(
                  "POST", path_by_id(api_client.get(path)) + "/publish", plan));
}

std::string roll_back(const command_options& wanted) {
  const auto path = path_by_name(wanted);
  const json::object plan{
      {"version_id", version_in(wanted.version)},
      {"mode", wanted.mode.empty() ? "stable_only" : wanted.mode},
      {"comment", wanted.description}};
  const auto api_client = client::of_user(wanted);
  const auto answer = api_client.send(
      "POST", path_by_id(api_client.get(path)) + "/rollback", plan);
  if (items_at(answer, "releases").size() > 1)
    print_notice("Canary rules remain in place; --mode emergency removes them");
  return released(wanted, answer);
}

std::string release_status(const command_options& wanted) {
  const auto path = path_by_name(wanted);
  const auto config = client::of_user(wanted).get(path);
  if (wanted.output != "table")
    return shown_as(wanted.output, config, {});
  if (const auto& next = value_at(config, "next_default"); !next.is_null())
    print_notice("Version " + stringify(next, "version_id")
                 + " becomes the default at " + stringify(next, "at"));
  return rules_table(config);
}

} // namespace muster::ctl::conflux
