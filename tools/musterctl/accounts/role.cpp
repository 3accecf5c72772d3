// musterctl role …, musterctl permission …
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/nacos/namespace_check.hpp"

namespace muster::ctl {

namespace {

struct role_request {
  node_options at;
  std::string role, user, resource, action;
  std::string format;
  bool of_all = false;
};

parameters binding(const role_request& wanted) {
  return {{"role", wanted.role}, {"username", wanted.user}};
}

parameters permission(const role_request& wanted) {
  return {{"role", wanted.role},
          {"resource", wanted.resource},
          {"action", wanted.action}};
}

result<std::string> show(const role_request& wanted, const list_kind& what,
                         const parameters& filter) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const auto all = list(*node, what, filter);
  MUSTER_TRY(all);
  return shown(sorted(*all), wanted.format);
}

/// The API accepts any text, although a typo grants nothing.
void warn_of_unknown_resource(const node_client& node,
                              const std::string& resource) {
  if (resource.find_first_of(":/*") == std::string::npos)
    warn("resource '" + resource + "' matches nothing; a whole namespace is '"
         + resource + ":*:*'");
  else if (const auto space = resource.substr(0, resource.find(':'));
           space.find_first_of("/*") == std::string::npos)
    warn_of_unknown_namespace(node, space);
}

result<std::string> add(const role_request& wanted, const list_kind& what,
                        const parameters& row) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  MUSTER_TRY(change(*node, "POST", what.path, row));
  if (!wanted.resource.empty())
    warn_of_unknown_resource(*node, wanted.resource);
  return printable(wanted.role) + ": done\n";
}

/// Whether `rows` has a row with these values. An empty value matches anything.
bool has(const text_table& rows, const parameters& values) {
  for (const auto& row : rows.rows) {
    bool same = true;
    for (std::size_t i = 0; i < row.size(); ++i)
      same = same && (values[i].second.empty() || row[i] == values[i].second);
    if (same)
      return true;
  }
  return false;
}

/// The API reports success for any name, so a typo would leave the real entry
/// in effect. Fails with the message `missing` if the row does not exist.
result<std::string> remove(const role_request& wanted, const list_kind& what,
                           const parameters& row, const std::string& missing) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const parameters of_role{{"role", wanted.role}};
  auto known = list(*node, what, of_role);
  bool is_there = known && has(*known, row);
  // A role without users may still have permissions.
  if (known && !is_there && wanted.of_all) {
    known = list(*node, permissions, of_role);
    is_there = known && !known->rows.empty();
  }
  MUSTER_TRY(known);
  if (!is_there)
    return fail(errc::not_found, printable(missing));
  MUSTER_TRY(change(*node, "DELETE", what.path, row));
  return printable(wanted.role) + ": done\n";
}

result<std::string> remove_role(const role_request& wanted) {
  return remove(wanted, roles, binding(wanted),
                wanted.of_all
                    ? "role '" + wanted.role + "' does not exist"
                    : "the user '" + wanted.user + "' does not have the role '"
                          + wanted.role + "'");
}

result<std::string> remove_permission(const role_request& wanted) {
  return remove(wanted, permissions, permission(wanted),
                "the role '" + wanted.role + "' has no permission '"
                    + wanted.action + "' for '" + wanted.resource + "'");
}

} // namespace

void add_role(CLI::App& app, action& chosen) {
  auto* role = app.add_subcommand("role", "Assign roles to users");
  role->require_subcommand(1);
  const auto wanted = std::make_shared<role_request>();
  add_node_options(*role, wanted->at);

  auto* all = role->add_subcommand("list", "List roles and their users");
  all->add_option("--role", wanted->role, "Only this role");
  all->add_option("--user", wanted->user, "Only the roles of this user");
  add_output_option(*all, wanted->format);
  all->callback([wanted, &chosen] {
    chosen = [wanted] { return show(*wanted, roles, binding(*wanted)); };
  });

  auto* addition = role->add_subcommand(
      "add", "Assign a role to a user. A new role has no permissions");
  addition->add_option("role", wanted->role, "Role name")->required();
  addition->add_option("--user", wanted->user, "User name")->required();
  addition->callback([wanted, &chosen] {
    chosen = [wanted] { return add(*wanted, roles, binding(*wanted)); };
  });

  auto* removal = role->add_subcommand("remove", "Remove a role from a user");
  removal->add_option("role", wanted->role, "Role name")->required();
  auto* user = removal->add_option("--user", wanted->user, "User name");
  removal
      ->add_flag("--all", wanted->of_all,
                 "Remove the role from all users and delete its permissions")
      ->excludes(user);
  removal->callback([wanted, &chosen] {
    if (wanted->user.empty() && !wanted->of_all)
      throw CLI::RequiredError("--user or --all");
    chosen = [wanted] { return remove_role(*wanted); };
  });
}

void add_permission(CLI::App& app, action& chosen) {
  auto* group = app.add_subcommand("permission", "Grant permissions to roles");
  group->require_subcommand(1);
  const auto wanted = std::make_shared<role_request>();
  add_node_options(*group, wanted->at);

  auto* all = group->add_subcommand("list", "List permissions");
  all->add_option("--role", wanted->role, "Only the permissions of this role");
  add_output_option(*all, wanted->format);
  all->callback([wanted, &chosen] {
    chosen = [wanted] {
      return show(*wanted, permissions, {{"role", wanted->role}});
    };
  });

  const auto name_it = [&wanted](CLI::App& command) {
    command.add_option("--role", wanted->role, "Role name")->required();
    command
        .add_option("--resource", wanted->resource,
                    "NAMESPACE:GROUP:TYPE/NAME, such as 'public:*:*'")
        ->required();
    command.add_option("--action", wanted->action, "r (read), w (write) or rw")
        ->required()
        ->check(CLI::IsMember({"r", "w", "rw"}));
  };
  auto* addition = group->add_subcommand("add", "Grant a permission");
  name_it(*addition);
  addition->callback([wanted, &chosen] {
    chosen = [wanted] {
      return add(*wanted, permissions, permission(*wanted));
    };
  });
  auto* removal = group->add_subcommand("remove", "Revoke a permission");
  name_it(*removal);
  removal->callback([wanted, &chosen] {
    chosen = [wanted] { return remove_permission(*wanted); };
  });
}

} // namespace muster::ctl
