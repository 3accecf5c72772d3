// musterctl namespace …
#include <algorithm>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

namespace {

constexpr const char* spaces_path = "/v3/admin/core/namespace";

struct space_request {
  node_options at;
  std::string id;
  std::string name;
  std::string description;
  std::string format;
  bool lists_all = false;
};

result<void> check_namespace_id(const std::string& id) {
  if (id.empty() || id.find_first_of(" \t\r\n") != std::string::npos)
    return fail(errc::invalid_argument, "invalid namespace ID '" + printable(id)
                                            + "': it must be one word");
  return {};
}

/// Scripts take a row as proof that they need not create the namespace.
void move_uncreated_to_warnings(text_table& table) {
  const auto is_uncreated = [](const auto& row) {
    return row.back() == "false";
  };
  for (const auto& row : table.rows)
    if (is_uncreated(row))
      warn("namespace '" + row[0] + "' does not exist, but holds configs ("
           + row[2] + ") or services; --all lists it");
  std::erase_if(table.rows, is_uncreated);
  table.names.pop_back();
  for (auto& row : table.rows)
    row.pop_back();
}

result<std::string> list_spaces(const node_client& node,
                                const space_request& wanted) {
  const list_kind spaces{spaces_path,
                         {"namespace", "namespaceShowName", "configCount",
                          "namespaceDesc", "isCreated"},
                         {"configCount", "isCreated"}};
  node_request request{.path = std::string{spaces_path} + "/list",
                       .query = {{"withUncreated", "true"}}};
  auto items = ask_data(node, request);
  if (!items && items.error().code == errc::permission_denied) {
    // The console's list needs only a login.
    request.path = "/v3/console/core/namespace/list";
    items = ask_data(node, request);
  }
  MUSTER_TRY(items);
  auto all = rows_in(*items, spaces);
  MUSTER_TRY(all);
  all->names = {"id", "name", "configCount", "description", "isCreated"};
  for (auto& row : all->rows)
    row.back() = row.back() == "false" ? "false" : "true";
  if (!wanted.lists_all)
    move_uncreated_to_warnings(*all);
  auto table = sorted(std::move(*all));
  std::ranges::stable_partition(
      table.rows, [](const auto& row) { return row[0] == "public"; });
  return shown(table, wanted.format);
}

result<std::string> add_space(const node_client& node,
                              const space_request& wanted) {
  // The API would generate an ID without returning it.
  MUSTER_TRY(check_namespace_id(wanted.id));
  MUSTER_TRY(
      change(node, "POST", spaces_path,
             {{"namespaceId", wanted.id},
              {"namespaceName", wanted.name.empty() ? wanted.id : wanted.name},
              {"namespaceDesc", wanted.description}}));
  return printable(wanted.id) + ": done\n";
}

result<std::string> remove_space(const node_client& node,
                                 const space_request& wanted) {
  MUSTER_TRY(check_namespace_id(wanted.id));
  // The API reports success for `public` and for unknown namespaces.
  if (wanted.id == "public")
    return fail(errc::invalid_argument,
                "the namespace public cannot be deleted");
  const parameters which{{"namespaceId", wanted.id}};
  const auto known = ask_data(node, {.path = spaces_path, .query = which});
  if (!known && known.error().code != errc::permission_denied)
    return std::unexpected(known.error());
  MUSTER_TRY(change(node, "DELETE", spaces_path, which));
  if (known && known->is_object())
    if (const auto count = number_at(known->get_object(), "configCount", -1);
        count > 0)
      warn("the configs of this namespace (" + std::to_string(count)
           + ") were not deleted, and clients can still read them");
  return printable(wanted.id) + ": done\n";
}

} // namespace

void add_namespace(CLI::App& app, action& chosen) {
  const command_group<space_request> commands(app, chosen, "namespace",
                                              "Manage namespaces");
  auto& options = commands.options();
  auto* listing = commands.add("list", "List namespaces", &list_spaces);
  listing->add_flag(
      "--all", options.lists_all,
      "Include namespaces that hold data but were deleted or never created");
  add_output_option(*listing, options.format);
  for (auto* making :
       {commands.add("add", "Create a namespace", &add_space),
        commands.add("create", "Alias of 'namespace add'", &add_space)}) {
    making->add_option("id", options.id, "ID that clients use")->required();
    making->add_option("--name", options.name,
                       "Display name (default: the ID)");
    making->add_option("--description", options.description,
                       "Description of the namespace");
  }
  commands
      .add("remove", "Delete a namespace, but not its configs and services",
           &remove_space)
      ->add_option("id", options.id, "Namespace ID")
      ->required();
}

} // namespace muster::ctl
