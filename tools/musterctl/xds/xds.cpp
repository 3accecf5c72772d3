// musterctl xds
#include <filesystem>
#include <memory>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/base64.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/password_input.hpp"
#include "tools/musterctl/io/shown_text.hpp"
#include "tools/musterctl/xds/bootstrap.hpp"

namespace muster::ctl {

namespace {
namespace xds_commands {

using conflux::list_of;
using conflux::member;
using conflux::text_at;

constexpr std::uint16_t default_xds_port = 15010;

struct xds_request {
  node_options at;
  std::string format = "table";
  std::string id_part;

  std::string client;
  std::uint16_t port = default_xds_port;
  std::string user;
  std::string listen = "127.0.0.1:15001";
  bootstrap_options file;
};

/// Contacts no node, so that it also works while the cluster is down.
result<std::string> print_bootstrap(const xds_request& wanted) {
  auto file = wanted.file;
  for (const auto& node : addresses_in(wanted.at.node)) {
    auto address = address_in(node);
    if (!address)
      return std::unexpected(address.error());
    if (node.starts_with("https://") && wanted.at.ca.empty())
      return fail(errc::invalid_argument,
                  "pass --ca FILE, which the client needs to verify the nodes");
    address->port = wanted.port;
    file.servers.push_back(std::move(*address));
  }
  const auto listener = parse_host_port(wanted.listen);
  if (!listener)
    return fail(errc::invalid_argument, "invalid --listen \""
                                            + printable(wanted.listen)
                                            + "\": expected IP:PORT");
  file.listener = *listener;
  if (!wanted.at.ca.empty())
    file.ca_file = std::filesystem::absolute(wanted.at.ca).string();
  if (!wanted.user.empty()) {
    const auto password = read_password("Password of " + wanted.user + ": ");
    if (!password)
      return password;
    file.authorization =
        "Basic " + encode(base64::plain, wanted.user + ":" + *password);
  }
  return wanted.client == "envoy" ? envoy_bootstrap(file)
                                  : grpc_bootstrap(file);
}

/// Adds the client's row, and a line to `notes` for each of its last NACKs.
void add_client(const boost::json::value& client, const std::string& node,
                text_table& to, std::string& notes) {
  const auto id = text_at(client, "id");
  auto& row = to.rows.emplace_back(std::vector{id, text_at(client, "address"),
                                               text_at(client, "agent"),
                                               text_at(client, "mode"), node});
  const auto first_type = row.size();
  row.resize(to.names.size(), "-");
  for (const auto& one : list_of(member(client, "types"))) {
    const auto type = text_at(one, "type");
    for (auto at = first_type; at < row.size(); ++at)
      if (to.names[at] == type)
        row[at] = text_at(one, "state") + " "
                  + text_at(one, "sentVersion").substr(0, 8);
    if (const auto& nack = member(one, "lastNack"); !nack.is_null())
      notes += printable("Last NACK of " + id + " for " + type + ": "
                         + text_at(nack, "message"))
               + "\n";
  }
}

std::string status_as_text(const boost::json::value& status) {
  text_table clients{{"id", "address", "agent", "mode", "node", "CDS", "EDS",
                      "LDS", "RDS", "MCP"},
                     {}};
  std::string notes;
  std::int64_t count = 0;
  for (const auto& node : list_of(member(status, "nodes"))) {
    count += conflux::number_at(node, "clientCount");
    for (const auto& client : list_of(member(node, "clients")))
      add_client(client, text_at(node, "address"), clients, notes);
  }
  if (std::cmp_greater(count, clients.rows.size()))
    notes += "Only " + std::to_string(clients.rows.size())
             + " clients are shown; select others with --id.\n";
  for (const auto& node : list_of(member(status, "silentNodes")))
    notes += "The node " + printable(conflux::text_of(node))
             + " did not report its clients.\n";
  for (const auto& one : list_of(member(status, "problems")))
    notes += printable("Problem in " + text_at(one, "source") + ": "
                       + text_at(one, "message"))
             + "\n";
  return "Services: " + text_at(status, "services")
         + ". Clients: " + std::to_string(count)
         + ". Problems: " + text_at(status, "problemCount") + ".\n"
         + (clients.rows.empty() ? "" : "\n" + as_table(clients))
         + (notes.empty() ? "" : "\n" + notes);
}

result<std::string> print_status(const xds_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  if (!node)
    return std::unexpected(node.error());
  const auto response = node->send(
      {.path = "/muster/v1/xds/status", .query = {{"id", wanted.id_part}}});
  if (!response)
    return std::unexpected(response.error());
  if (response->status == 404)
    return fail(errc::failed_precondition,
                "xDS is not enabled on " + node->name()
                    + "; start the node with --xds.enabled=true");
  if (response->status != 200)
    return std::unexpected(node->failure(*response));
  const auto status = object_in(response->body);
  if (!status)
    return std::unexpected(status.error());
  return wanted.format == "table"
             ? status_as_text(*status)
             : conflux::shown_as(wanted.format, *status, {});
}

void add_bootstrap_options(CLI::App& command, xds_request& wanted) {
  wanted.file.id = "client";
  wanted.file.admin_port = 15000;
  command.add_option("client", wanted.client, "envoy or grpc")
      ->required()
      ->check(CLI::IsMember({"envoy", "grpc"}));
  command.add_option("--id", wanted.file.id, "The client's name in the status");
  command.add_option("--xds-port", wanted.port, "The nodes' xds.port")
      ->check(CLI::Range(1, 65535));
  command.add_option("--namespace", wanted.file.space,
                     "Use only the services of this namespace");
  command.add_option("--user", wanted.user,
                     "Include this user's password, read from standard input");
  command.add_flag("--delta", wanted.file.is_delta,
                   "Envoy: use the incremental protocol");
  command.add_option("--listen", wanted.listen,
                     "Envoy: the IP:PORT that accepts requests for services");
  command.add_option("--admin-port", wanted.file.admin_port,
                     "Envoy: the port of its admin API, on 127.0.0.1");
}

} // namespace xds_commands
} // namespace

void add_xds(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<xds_commands::xds_request>();
  auto* group = app.add_subcommand("xds", "Connect Envoy and gRPC clients");
  group->require_subcommand(1);
  add_node_options(*group, wanted->at);

  auto* bootstrap = group->add_subcommand(
      "bootstrap", "Print a bootstrap file for Envoy or for gRPC");
  xds_commands::add_bootstrap_options(*bootstrap, *wanted);
  bootstrap->callback([wanted, &chosen] {
    chosen = [wanted] { return xds_commands::print_bootstrap(*wanted); };
  });

  auto* status = group->add_subcommand(
      "status", "Show the connected clients, and rules that are not in force");
  status->add_option("--id", wanted->id_part,
                     "Show only clients whose ID contains this text");
  add_output_option(*status, wanted->format);
  status->callback([wanted, &chosen] {
    chosen = [wanted] { return xds_commands::print_status(*wanted); };
  });
}

} // namespace muster::ctl
