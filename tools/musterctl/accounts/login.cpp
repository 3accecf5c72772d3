// musterctl login, logout.
#include <algorithm>
#include <cstdio>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/accounts/cluster_login.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/environment.hpp"
#include "tools/musterctl/io/password_input.hpp"

namespace muster::ctl {

namespace {

struct login_request {
  node_options at;
  std::string user = "nacos";
  bool prints_token = false;
};

/// Logs in at nodes that the user named but that are not known to be members.
/// They get their own login instead of another node's token.
void log_in_at_others(const login_request& wanted, const std::string& password,
                      std::vector<std::string> covered) {
  for (const auto& address : addresses_in(wanted.at.node)) {
    const auto node = node_client::without_login({address, wanted.at.ca});
    if (!node || std::ranges::count(covered, node->name()) > 0)
      continue;
    if (const auto more = log_in_and_save(*node, wanted.user, password))
      covered.insert(covered.end(), more->begin(), more->end());
    else
      warn("not logged in at " + node->name() + ": " + more.error().message);
  }
}

result<std::string> enter(const login_request& wanted) {
  const auto node = node_client::without_login(wanted.at);
  MUSTER_TRY(node);
  if (const auto files = login_files::of_user(); !files && !wanted.prints_token)
    return cannot_save_login(files.error());
  const auto password =
      read_password("Password for " + wanted.user + " at " + node->name());
  MUSTER_TRY(password);
  if (wanted.prints_token) {
    auto token = log_in(*node, wanted.user, *password);
    if (token)
      *token += '\n';
    return token;
  }
  auto members = log_in_and_save(*node, wanted.user, *password);
  MUSTER_TRY(members);
  if (!members->empty())
    std::fprintf(stderr, "The login also applies to %s\n",
                 printable(CLI::detail::join(*members, ", ")).c_str());
  members->push_back(node->name());
  log_in_at_others(wanted, *password, *members);
  if (!variable("MUSTER_TOKEN").empty())
    warn("MUSTER_TOKEN is set and overrides this login");
  return printable(wanted.user) + " is logged in at " + node->name() + '\n';
}

result<std::string> leave(const std::string& from) {
  const auto files = login_files::of_user();
  bool was_logged_in = false;
  for (const auto& address : addresses_in(from)) {
    const auto node = address_in(address);
    if (!node || !files)
      return std::unexpected(node ? files.error() : node.error());
    const auto was_there = files->remove(*node);
    MUSTER_TRY(was_there);
    was_logged_in = was_logged_in || *was_there;
  }
  return printable(from) + (was_logged_in ? ": done\n" : ": not logged in\n");
}

} // namespace

void add_login(CLI::App& app, action& chosen) {
  const command_group<login_request> commands(app, chosen);
  auto& options = commands.options();
  auto* login = commands.add(
      "login", "Log in to a cluster and save the token for later commands",
      &enter);
  add_node_options(*login, options.at);
  login->add_option("--user", options.user, "User name (default: nacos)");
  login->add_flag("--print-token", options.prints_token,
                  "Print the token for MUSTER_TOKEN instead of saving it");
  auto* logout = commands.add(
      "logout", "Delete the saved token",
      [](const login_request& parsed) { return leave(parsed.at.node); });
  add_node_options(*logout, options.at);
}

} // namespace muster::ctl
