// musterctl user …
#include <cstdio>

#include <CLI/CLI.hpp>

#include "actors/support/accounts/passwords.hpp"
#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/accounts/cluster_login.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/password_input.hpp"

namespace muster::ctl {

namespace {

struct user_request {
  node_options at;
  std::string name;
  std::string format;
  bool is_first_admin = false;
  bool asks_password = false;
  bool draws_password = false;
};

result<std::string> list_users(const node_client& node,
                               const user_request& options) {
  const auto all = list(node, users);
  MUSTER_TRY(all);
  return shown(sorted(*all), options.format);
}

/// Returns the command's output. A generated password is the only output, so
/// that a script can capture it.
std::string told(const std::string& user, bool drawn,
                 const std::string& password) {
  if (!drawn)
    return printable(user) + ": done\n";
  std::fprintf(stderr, "Password for %s (it will not be shown again):\n",
               printable(user).c_str());
  return password + '\n';
}

result<std::string> create_user(const node_client& node,
                                const user_request& options) {
  const auto password = options.asks_password ? read_new_password(options.name)
                                              : accounts::generate_password();
  MUSTER_TRY(password);
  const std::string path = users.path;
  MUSTER_TRY(
      options.is_first_admin
          ? change(node, "POST", path + "/admin", {{"password", *password}})
          : change(node, "POST", path,
                   {{"username", options.name}, {"password", *password}}));
  return told(options.name, !options.asks_password, *password);
}

bool is_administrator(const node_client& node, const std::string& name) {
  const auto bindings =
      list(node, roles, {{"role", "ROLE_ADMIN"}, {"username", name}});
  return bindings && !bindings->rows.empty();
}

result<std::string> remove_user(const node_client& node,
                                const user_request& options) {
  const parameters who{{"username", options.name}};
  // The API reports success for any name, so a typo would go unnoticed.
  const auto known = list(node, users, who);
  MUSTER_TRY(known);
  if (known->rows.empty())
    return fail(errc::not_found,
                "user '" + printable(options.name) + "' does not exist");
  auto done = change(node, "DELETE", users.path, who);
  if (!done && is_administrator(node, options.name))
    done.error().message += "; first run: musterctl administrator remove "
                            + shell_word(options.name);
  MUSTER_TRY(done);
  return printable(options.name) + ": done\n";
}

result<std::string> set_password(const node_client& node,
                                 const user_request& options) {
  const auto password = options.draws_password
                            ? accounts::generate_password()
                            : read_new_password(options.name);
  MUSTER_TRY(password);
  MUSTER_TRY(change(node, "PUT", users.path,
                    {{"username", options.name}, {"newPassword", *password}}));
  // A new password revokes the user's tokens, including the saved one.
  if (node.login().user == options.name)
    if (const auto done = log_in_and_save(node, options.name, *password); !done)
      warn("the password was changed, but you must log in again: "
           + done.error().message);
  return told(options.name, options.draws_password, *password);
}

void add_user_add(const command_group<user_request>& commands) {
  auto& options = commands.options();
  auto* command =
      commands.add("add", "Create a user and print a generated password",
                   &create_user, [](user_request& parsed) {
                     if (parsed.is_first_admin)
                       parsed.name = "nacos";
                     if (parsed.name.empty())
                       throw CLI::RequiredError("name");
                   });
  auto* name =
      command->add_option("name", options.name, "Name of the new user");
  auto* first = command->add_flag(
      "--first-admin", options.is_first_admin,
      "Create the first administrator, named nacos. This needs no login");
  name->excludes(first);
  command->add_flag(
      "--ask-password", options.asks_password,
      "Read the password from the terminal or standard input instead");
}

} // namespace

void add_user(CLI::App& app, action& chosen) {
  const command_group<user_request> commands(app, chosen, "user",
                                             "Manage users");
  auto& options = commands.options();
  auto* all = commands.add("list", "List users", &list_users);
  add_output_option(*all, options.format);
  add_user_add(commands);
  auto* removal = commands.add("remove", "Delete a user", &remove_user);
  removal->add_option("name", options.name, "User name")->required();
  auto* password = commands.add(
      "password", "Change a password, read from the terminal or standard input",
      &set_password);
  password->add_option("name", options.name, "User name")->required();
  password->add_flag("--generate,--draw", options.draws_password,
                     "Generate a password and print it");
}

} // namespace muster::ctl
