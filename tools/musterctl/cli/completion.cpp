#include "tools/musterctl/cli/completion.hpp"

#include <algorithm>
#include <cctype>
#include <set>
#include <string_view>
#include <utility>

#include <CLI/CLI.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/arguments.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/nacos_api.hpp"

namespace muster::ctl {

namespace {
namespace name_completion {

using name_list = std::vector<std::string>;

constexpr milliseconds response_timeout{2'000};
constexpr const char* names_max = "500";

/// Names come from other users, and bash inserts them without quotes.
bool is_safe_to_insert(const std::string& name) {
  return !name.empty() && !name.starts_with('-') && printable(name) == name
         && std::ranges::all_of(name, [](char letter) {
              const auto byte = static_cast<unsigned char>(letter);
              return byte >= 0x80 || std::isalnum(byte) != 0
                     || std::string_view("._:-").contains(letter);
            });
}

name_list fetch_names(const scanned_arguments& given, const char* path,
                      parameters query, const field_path& items,
                      const char* field) {
  if (!prepare_connections(given))
    return {};
  node_options options;
  if (auto nodes = given.value_of("--node", default_nodes()); !nodes.empty())
    options.node = std::move(nodes);
  options.ca = given.value_of("--ca");
  const auto node = node_client::of_user(options);
  if (!node)
    return {};
  const auto response = call_admin_api(
      *node,
      {.path = path, .query = std::move(query), .at_most = response_timeout},
      "");
  name_list out;
  if (response)
    for (const auto& item : items_at(*response, items))
      out.push_back(string_at(item, field));
  return out;
}

name_list config_names(const scanned_arguments& given, const std::string& group,
                       const std::string& data_id, const char* field) {
  for (const auto* flag : {"--tenant", "--env", "--server", "--apollo"})
    if (given.values.contains(flag))
      return {};
  return fetch_names(given, "/v3/admin/cs/config/list",
                     {{"namespaceId", given.value_of("--namespace", "public")},
                      {"groupName", group},
                      {"dataId", data_id},
                      {"search", "blur"},
                      {"pageSize", names_max}},
                     {"data", "pageItems"}, field);
}

/// The flag or the name of the argument whose value is being typed.
std::string expected_value(const scanned_arguments& given) {
  if (!given.unfinished_flag.empty() || given.argument_count > 0)
    return given.unfinished_flag;
  for (const auto* option : given.command->get_options())
    if (option->get_positional())
      return option->get_name(true);
  return {};
}

name_list candidates(const scanned_arguments& given, const std::string& typed) {
  const auto expected = expected_value(given);
  const auto* parent = given.command->get_parent();
  const auto group = parent != nullptr ? parent->get_name() : "";
  const auto& verb = given.command->get_name();
  if (expected == "--context" || (group == "context" && expected == "name")) {
    const auto files = context_files::of_user();
    return files ? files->names() : name_list{};
  }
  // The operator's namespace is one of Kubernetes.
  if ((expected == "--namespace" && verb != "operator")
      || expected == "--to-namespace"
      || (group == "namespace" && verb == "remove" && expected == "id"))
    return fetch_names(given, "/v3/console/core/namespace/list", {}, "data",
                       "namespace");
  if (group != "config" && group != "change")
    return {};
  if (expected == "--group")
    return config_names(given, typed + '*', "", "groupName");
  if (expected == "data-id" || (group == "change" && expected == "name"))
    return config_names(given, given.value_of("--group", "DEFAULT_GROUP"),
                        typed + '*', "dataId");
  if (expected != "id")
    return {};
  const bool takes_ended = verb == "show" || verb == "revert";
  return fetch_names(
      given, "/muster/v1/changes",
      {{"all", takes_ended ? "true" : "false"}, {"limit", names_max}},
      "changes", "id");
}

} // namespace name_completion
} // namespace

std::string complete_names(const CLI::App& root,
                           std::vector<std::string> words) {
  if (words.empty())
    return {};
  auto typed = words.back();
  if (const auto mark = typed.find('=');
      typed.starts_with("--") && mark != std::string::npos) {
    words.back().resize(mark);
    typed.erase(0, mark + 1);
  } else {
    words.pop_back();
  }
  if (typed.starts_with('-'))
    return {};
  const auto names = name_completion::candidates(
      scan_arguments(root, std::move(words)), typed);
  std::string out;
  for (const auto& name : std::set(names.begin(), names.end()))
    if (name.starts_with(typed) && name_completion::is_safe_to_insert(name))
      out.append(name).append("\n");
  return out;
}

} // namespace muster::ctl
