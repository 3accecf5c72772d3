// musterctl user …
#include <cstdio>
#include <memory>

#include <CLI/CLI.hpp>

#include "actors/support/accounts/passwords.hpp"
#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/accounts/cluster_login.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"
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

result<std::string> list_users(const user_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const auto all = list(*node, users);
  MUSTER_TRY(all);
  return shown(sorted(*all), wanted.format);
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

result<std::string> add_user(const user_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const auto password = wanted.asks_password ? read_new_password(wanted.name)
                                             : accounts::generate_password();
  MUSTER_TRY(password);
  const std::string path = users.path;
  MUSTER_TRY(
      wanted.is_first_admin
          ? change(*node, "POST", path + "/admin", {{"password", *password}})
          : change(*node, "POST", path,
                   {{"username", wanted.name}, {"password", *password}}));
  return told(wanted.name, !wanted.asks_password, *password);
}

result<std::string> remove_user(const user_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const parameters who{{"username", wanted.name}};
  // The API reports success for any name, so a typo would go unnoticed.
  const auto known = list(*node, users, who);
  MUSTER_TRY(known);
  if (known->rows.empty())
    return fail(errc::not_found,
                "user '" + printable(wanted.name) + "' does not exist");
  MUSTER_TRY(change(*node, "DELETE", users.path, who));
  return printable(wanted.name) + ": done\n";
}

result<std::string> set_password(const user_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const auto password = wanted.draws_password ? accounts::generate_password()
                                              : read_new_password(wanted.name);
  MUSTER_TRY(password);
  MUSTER_TRY(change(*node, "PUT", users.path,
                    {{"username", wanted.name}, {"newPassword", *password}}));
  // A new password revokes the user's tokens, including the saved one.
  if (node->login().user == wanted.name)
    if (const auto done = log_in_and_save(*node, wanted.name, *password); !done)
      warn("the password was changed, but you must log in again: "
           + done.error().message);
  return told(wanted.name, wanted.draws_password, *password);
}

void add_user_add(CLI::App& user, const std::shared_ptr<user_request>& wanted,
                  action& chosen) {
  auto* command = user.add_subcommand(
      "add", "Create a user and print a generated password");
  auto* name =
      command->add_option("name", wanted->name, "Name of the new user");
  auto* first = command->add_flag(
      "--first-admin", wanted->is_first_admin,
      "Create the first administrator, named nacos. This needs no login");
  name->excludes(first);
  command->add_flag(
      "--ask-password", wanted->asks_password,
      "Read the password from the terminal or standard input instead");
  command->callback([wanted, &chosen] {
    if (wanted->is_first_admin)
      wanted->name = "nacos";
    if (wanted->name.empty())
      throw CLI::RequiredError("name");
    chosen = [wanted] { return add_user(*wanted); };
  });
}

} // namespace

void add_user(CLI::App& app, action& chosen) {
  auto* user = app.add_subcommand("user", "Manage users");
  user->require_subcommand(1);
  const auto wanted = std::make_shared<user_request>();
  add_node_options(*user, wanted->at);
  auto* all = user->add_subcommand("list", "List users");
  add_output_option(*all, wanted->format);
  all->callback(
      [wanted, &chosen] { chosen = [wanted] { return list_users(*wanted); }; });
  add_user_add(*user, wanted, chosen);
  auto* removal = user->add_subcommand("remove", "Delete a user");
  removal->add_option("name", wanted->name, "User name")->required();
  removal->callback([wanted, &chosen] {
    chosen = [wanted] { return remove_user(*wanted); };
  });
  auto* password = user->add_subcommand(
      "password",
      "Change a password, read from the terminal or standard input");
  password->add_option("name", wanted->name, "User name")->required();
  password->add_flag("--generate,--draw", wanted->draws_password,
                     "Generate a password and print it");
  password->callback([wanted, &chosen] {
    chosen = [wanted] { return set_password(*wanted); };
  });
}

} // namespace muster::ctl
