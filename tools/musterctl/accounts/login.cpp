// musterctl login, logout.
#include <cstdio>
#include <cstdlib>
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/accounts/account_client.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/io/password_input.hpp"

namespace muster::ctl {

namespace {

struct login_request {
  node_options at;
  std::string user = "nacos";
};

result<std::string> enter(const login_request& wanted) {
  const auto node = node_client::of_nobody(wanted.at);
  const auto files = login_files::of_user();
  if (!node || !files)
    return std::unexpected(node ? files.error() : node.error());
  const auto password =
      read_password("Password of " + wanted.user + " at " + node->name());
  if (!password)
    return std::unexpected(password.error());
  const auto token = log_in(*node, wanted.user, *password);
  if (!token)
    return std::unexpected(token.error());
  if (const auto saved =
          files->save(node->where(), {wanted.user, *token, node->ca()});
      !saved)
    return std::unexpected(saved.error());
  if (secure_getenv("MUSTER_TOKEN") != nullptr)
    std::fprintf(stderr, "MUSTER_TOKEN is set, and counts before this\n");
  return printable(wanted.user) + " is logged in at " + node->name() + '\n';
}

result<std::string> leave(const std::string& from) {
  const auto node = address_in(from);
  const auto files = login_files::of_user();
  if (!node || !files)
    return std::unexpected(node ? files.error() : node.error());
  const auto was_there = files->remove(*node);
  if (!was_there)
    return std::unexpected(was_there.error());
  return printable(from) + (*was_there ? ": done\n" : ": was so already\n");
}

} // namespace

void add_login(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<login_request>();
  auto* login = app.add_subcommand(
      "login", "Asks for a password, and keeps the node's token for later "
               "commands");
  add_node_options(*login, wanted->at);
  login->add_option("--user", wanted->user, "Who logs in (nacos)");
  login->callback(
      [wanted, &chosen] { chosen = [wanted] { return enter(*wanted); }; });
  auto* logout = app.add_subcommand("logout", "Forgets that token");
  add_node_options(*logout, wanted->at);
  logout->callback([wanted, &chosen] {
    chosen = [wanted] { return leave(wanted->at.node); };
  });
}

} // namespace muster::ctl
