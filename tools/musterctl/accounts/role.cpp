// musterctl role …, musterctl permission …

#include <CLI/CLI.hpp>

#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/cli/command_group.hpp"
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

parameters binding(const role_request& options) {
  return {{"role", options.role}, {"username", options.user}};
}

parameters permission(const role_request& options) {
  return {{"role", options.role},
          {"resource", options.resource},
          {"action", options.action}};
}

result<std::string> show(const node_client& node, const role_request& options,
                         const list_kind& what, const parameters& filter) {
  const auto all = list(node, what, filter);
  MUSTER_TRY(all);
  return shown(sorted(*all), options.format);
}

/// The resources of these APIs start with the API's name, not with a namespace.
bool is_api_prefix(const std::string& prefix) {
  return prefix == "memquorum" || prefix == "apollo";
}

/// The API accepts any text, although a typo grants nothing.
void warn_of_unknown_resource(const node_client& node,
                              const std::string& resource) {
  if (resource.find_first_of(":/*") == std::string::npos)
    warn("resource '" + resource + "' matches nothing; a whole namespace is '"
         + resource + ":*:*'");
  else if (const auto space = resource.substr(0, resource.find(':'));
           space.find_first_of("/*") == std::string::npos
           && !is_api_prefix(space))
    warn_of_unknown_namespace(node, space);
}

/// The server stores any permission below `console/`, but ignores most.
void warn_of_reserved_resource(const role_request& options) {
  const auto& resource = options.resource;
  const auto& action = options.action;
  if ((resource == "console/backup" && action == "rw")
      || (resource == "console/emergency" && action.contains('w'))
      || (resource == "console/policies" && action.contains('r')))
    return;
  warn("resources below console/ are reserved for administrators, except for "
       "rw on console/backup, w on console/emergency and r on "
       "console/policies");
}

/// Nacos' routes refuse this role, with a message that names no alternative.
result<void> change_entry(const node_client& node, const role_request& options,
                          const char* method, const list_kind& kind,
                          const parameters& row) {
  auto done = change(node, method, kind.path, row);
  if (!done && options.resource.empty() && options.role == "ROLE_ADMIN")
    done.error().message += "; use `musterctl administrator add NAME` or "
                            "`musterctl administrator remove NAME`";
  return done;
}

result<std::string> add(const node_client& node, const role_request& options,
                        const list_kind& what, const parameters& row) {
  MUSTER_TRY(change_entry(node, options, "POST", what, row));
  if (options.resource.starts_with("console/"))
    warn_of_reserved_resource(options);
  else if (!options.resource.empty())
    warn_of_unknown_resource(node, options.resource);
  return printable(options.role) + ": done\n";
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
result<std::string> remove(const node_client& node, const role_request& options,
                           const list_kind& what, const parameters& row,
                           const std::string& missing) {
  const parameters of_role{{"role", options.role}};
  auto known = list(node, what, of_role);
  bool is_there = known && has(*known, row);
  // A role without users may still have permissions.
  if (known && !is_there && options.of_all) {
    known = list(node, permissions, of_role);
    is_there = known && !known->rows.empty();
  }
  MUSTER_TRY(known);
  if (!is_there)
    return fail(errc::not_found, printable(missing));
  MUSTER_TRY(change_entry(node, options, "DELETE", what, row));
  return printable(options.role) + ": done\n";
}

result<std::string> remove_role(const node_client& node,
                                const role_request& options) {
  return remove(node, options, roles, binding(options),
                options.of_all
                    ? "role '" + options.role + "' does not exist"
                    : "the user '" + options.user + "' does not have the role '"
                          + options.role + "'");
}

result<std::string> remove_permission(const node_client& node,
                                      const role_request& options) {
  return remove(node, options, permissions, permission(options),
                "the role '" + options.role + "' has no permission '"
                    + options.action + "' for '" + options.resource + "'");
}

} // namespace

void add_role(CLI::App& app, action& chosen) {
  const command_group<role_request> commands(app, chosen, "role",
                                             "Assign roles to users");
  auto& options = commands.options();

  auto* all =
      commands.add("list", "List roles and their users",
                   [](const node_client& node, const role_request& parsed) {
                     return show(node, parsed, roles, binding(parsed));
                   });
  all->add_option("--role", options.role, "Only this role");
  all->add_option("--user", options.user, "Only the roles of this user");
  add_output_option(*all, options.format);

  auto* addition = commands.add(
      "add", "Assign a role to a user. A new role has no permissions",
      [](const node_client& node, const role_request& parsed) {
        return add(node, parsed, roles, binding(parsed));
      });
  addition->add_option("role", options.role, "Role name")->required();
  addition->add_option("--user", options.user, "User name")->required();

  auto* removal = commands.add("remove", "Remove a role from a user",
                               &remove_role, [](role_request& parsed) {
                                 if (parsed.user.empty() && !parsed.of_all)
                                   throw CLI::RequiredError("--user or --all");
                               });
  removal->add_option("role", options.role, "Role name")->required();
  auto* user = removal->add_option("--user", options.user, "User name");
  removal
      ->add_flag("--all", options.of_all,
                 "Remove the role from all users and delete its permissions")
      ->excludes(user);
}

void add_permission(CLI::App& app, action& chosen) {
  const command_group<role_request> commands(app, chosen, "permission",
                                             "Grant permissions to roles");
  auto& options = commands.options();

  auto* all = commands.add(
      "list", "List permissions",
      [](const node_client& node, const role_request& parsed) {
        return show(node, parsed, permissions, {{"role", parsed.role}});
      });
  all->add_option("--role", options.role, "Only the permissions of this role");
  add_output_option(*all, options.format);

  const auto name_it = [&options](CLI::App& command) {
    command.add_option("--role", options.role, "Role name")->required();
    command
        .add_option("--resource", options.resource,
                    "NAMESPACE:GROUP:TYPE/NAME, such as 'public:*:*'")
        ->required();
    command.add_option("--action", options.action, "r (read), w (write) or rw")
        ->required()
        ->check(CLI::IsMember({"r", "w", "rw"}));
  };
  auto* addition =
      commands.add("add", "Grant a permission",
                   [](const node_client& node, const role_request& parsed) {
                     return add(node, parsed, permissions, permission(parsed));
                   });
  name_it(*addition);
  auto* removal =
      commands.add("remove", "Revoke a permission", &remove_permission);
  name_it(*removal);
}

} // namespace muster::ctl
