// musterctl administrator …
#include <string>

#include <CLI/CLI.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/admin_api.hpp"

namespace muster::ctl {

namespace {
namespace administrator_command {

struct request {
  node_options at;
  std::string name;
  std::string format;
};

result<std::string> list_administrators(const node_client& node,
                                        const request& options) {
  const auto bindings = list(node, roles, {{"role", "ROLE_ADMIN"}});
  MUSTER_TRY(bindings);
  text_table names{.names = {"username"}, .rows = {}};
  for (const auto& binding : bindings->rows)
    names.rows.push_back({binding.at(1)});
  return shown(sorted(names), options.format);
}

result<std::string> change_role(const node_client& node, const char* method,
                                const std::string& name) {
  const auto response =
      call_admin_api(node,
                     {.method = method,
                      .path = "/muster/v1/administrators",
                      .query = {{"username", name}}},
                     node.name()
                         + " runs a version of Muster that cannot add or "
                           "remove administrators");
  MUSTER_TRY(response);
  return printable(name)
         + (flag_at(*response, "changed") ? ": done\n"
                                          : ": no change needed\n");
}

result<std::string> add_role_to(const node_client& node,
                                const request& options) {
  return change_role(node, "POST", options.name);
}

result<std::string> remove_role_from(const node_client& node,
                                     const request& options) {
  return change_role(node, "DELETE", options.name);
}

} // namespace administrator_command
} // namespace

void add_administrator(CLI::App& app, action& chosen) {
  using namespace administrator_command;
  const command_group<request> commands(
      app, chosen, "administrator",
      "Choose the users who have all permissions");
  auto& options = commands.options();
  add_output_option(
      *commands.add("list", "List the administrators", &list_administrators),
      options.format);
  commands.add("add", "Make an existing user an administrator", &add_role_to)
      ->add_option("name", options.name, "User name")
      ->required();
  commands
      .add("remove", "Make an administrator an ordinary user",
           &remove_role_from)
      ->add_option("name", options.name, "User name")
      ->required();
}

} // namespace muster::ctl
