// musterctl xds
#include <filesystem>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/base64.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/contents.hpp"
#include "tools/musterctl/io/password_input.hpp"
#include "tools/musterctl/io/shown_text.hpp"
#include "tools/musterctl/xds/bootstrap.hpp"
#include "tools/musterctl/xds/rules.hpp"

namespace muster::ctl {

namespace {
namespace xds_commands {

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

  std::string rule_file, data_id;
  explained_request explained;
};

/// Contacts no node, so that it also works while the cluster is down.
result<std::string> print_bootstrap(const xds_request& wanted) {
  auto file = wanted.file;
  const auto* context = active_context();
  const auto ca = wanted.at.ca.empty() && context != nullptr
                          && !wanted.at.node.starts_with("http://")
                      ? context->ca
                      : wanted.at.ca;
  for (const auto& node : addresses_in(wanted.at.node)) {
    auto address = address_in(node);
    MUSTER_TRY(address);
    if (node.starts_with("https://") && ca.empty())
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
  if (!ca.empty())
    file.ca_file = std::filesystem::absolute(ca).string();
  if (!wanted.user.empty()) {
    const auto password = read_password("Password of " + wanted.user + ": ");
    MUSTER_TRY(password);
    file.authorization =
        "Basic " + encode(base64::plain, wanted.user + ":" + *password);
  }
  return wanted.client == "envoy" ? envoy_bootstrap(file)
                                  : grpc_bootstrap(file);
}

/// Adds the client's row, and a line to `notes` for each of its last NACKs.
void add_client(const boost::json::value& client, const std::string& node,
                text_table& to, std::string& notes) {
  const auto id = stringify(client, "id");
  auto& row = to.rows.emplace_back(
      std::vector{id, stringify(client, "address"), stringify(client, "agent"),
                  stringify(client, "mode"), node});
  const auto first_type = row.size();
  row.resize(to.names.size(), "-");
  for (const auto& one : items_at(client, "types")) {
    const auto type = stringify(one, "type");
    auto version = stringify(one, "sentVersion").substr(0, 8);
    // That is the version of a response without resources.
    if (version == "00000000")
      version.clear();
    for (auto at = first_type; at < row.size(); ++at)
      if (to.names[at] == type)
        row[at] = stringify(one, "state") + " " + version;
    if (const auto& nack = value_at(one, "lastNack"); !nack.is_null())
      notes += printable("Last NACK of " + id + " for " + type + ": "
                         + stringify(nack, "message"))
               + "\n";
  }
}

std::string status_as_text(const boost::json::value& status) {
  text_table clients{{"id", "address", "agent", "mode", "node", "CDS", "EDS",
                      "LDS", "RDS", "MCP"},
                     {}};
  std::string notes;
  std::int64_t count = 0;
  for (const auto& node : items_at(status, "nodes")) {
    count += conflux::integer_at(node, "clientCount");
    for (const auto& client : items_at(node, "clients"))
      add_client(client, stringify(node, "address"), clients, notes);
  }
  if (std::cmp_greater(count, clients.rows.size()))
    notes += "Only " + std::to_string(clients.rows.size())
             + " clients are shown; select others with --id.\n";
  for (const auto& node : items_at(status, "silentNodes"))
    notes += "The node " + printable(stringify(node))
             + " did not report its clients.\n";
  for (const auto& [list, title] :
       {std::pair{"problems", "Problem in "}, {"notes", "Note on "}})
    for (const auto& one : items_at(status, list))
      notes += printable(title + stringify(one, "source") + ": "
                         + stringify(one, "message"))
               + "\n";
  return "Services: " + stringify(status, "services")
         + ". Clients: " + std::to_string(count)
         + ". Problems: " + stringify(status, "problemCount") + ".\n"
         + (clients.rows.empty() ? "" : "\n" + as_table(clients))
         + (notes.empty() ? "" : "\n" + notes);
}

result<std::string> print_status(const node_client& node,
                                 const xds_request& options) {
  const auto status = call_xds(node, {.path = "/muster/v1/xds/status",
                                      .query = {{"id", options.id_part}}});
  MUSTER_TRY(status);
  return options.format == "table"
             ? status_as_text(*status)
             : conflux::shown_as(options.format, *status, {});
}

result<std::string> print_check(const xds_request& wanted) {
  const auto content = read_file(wanted.rule_file);
  MUSTER_TRY(content);
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  const auto name = std::filesystem::path(wanted.rule_file).filename().string();
  const auto found =
      check_rule(*node, wanted.file.space,
                 wanted.data_id.empty() ? name : wanted.data_id, *content);
  MUSTER_TRY(found);
  show_remarks(*found);
  if (!found->error.empty())
    return fail(errc::invalid_argument, found->error);
  return printable(name + " is valid. It has rules for: " + found->services)
         + "\n";
}

result<std::string> print_explanation(const node_client& node,
                                      const xds_request& options) {
  const auto found =
      explain(node, options.explained, options.file.space, options.file.labels);
  MUSTER_TRY(found);
  return options.format == "table"
             ? explanation_as_text(*found)
             : conflux::shown_as(options.format, *found, {});
}

void add_label_option(CLI::App& command, xds_request& wanted) {
  command
      .add_option("--label", wanted.file.labels,
                  "A KEY=VALUE label of the client, for rules with "
                  "sourceLabels; can be repeated")
      ->allow_extra_args(false)
      ->check([](const std::string& text) {
        return text.contains('=') && !text.starts_with('=')
                   ? ""
                   : "expected KEY=VALUE";
      });
}

void add_rule_commands(const command_group<xds_request>& commands) {
  auto& options = commands.options();
  auto* check = commands.add(
      "check", "Check a routing rule against the node, without publishing it",
      &print_check);
  check->add_option("file", options.rule_file, "The rule; - is standard input")
      ->required();
  check->add_option("-n,--namespace", options.file.space,
                    "Namespace ID (default: public)");
  check->add_option(
      "--data-id", options.data_id,
      "The config that it would replace (default: the file name)");

  auto& request = options.explained;
  auto* explain = commands.add(
      "explain", "Show where a request would go, and why", &print_explanation);
  explain
      ->add_option("url", request.url,
                   "http://HOST/PATH for Envoy, or xds:///TARGET for gRPC")
      ->required();
  explain->add_option("-X,--method", request.method,
                      "The HTTP method (default: GET), or gRPC's "
                      "/SERVICE/METHOD");
  explain
      ->add_option("-H,--header", request.headers,
                   "A header as 'NAME: VALUE'; can be repeated")
      ->allow_extra_args(false);
  explain->add_option("-n,--namespace", options.file.space,
                      "The client's namespace");
  add_label_option(*explain, options);
  add_output_option(*explain, options.format);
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
  add_label_option(command, wanted);
  command.add_option("--locality", wanted.file.locality,
                     "The client's REGION/ZONE/SUBZONE, for rules with "
                     "localityLbSetting");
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
  const command_group<xds_commands::xds_request> commands(
      app, chosen, "xds",
      "Connect Envoy and gRPC clients, and check routing rules");
  auto& options = commands.options();

  auto* bootstrap =
      commands.add("bootstrap", "Print a bootstrap file for Envoy or for gRPC",
                   &xds_commands::print_bootstrap);
  xds_commands::add_bootstrap_options(*bootstrap, options);

  auto* status = commands.add(
      "status", "Show the connected clients, and rules that are not in force",
      &xds_commands::print_status);
  status->add_option("--id", options.id_part,
                     "Show only clients whose ID contains this text");
  add_output_option(*status, options.format);
  xds_commands::add_rule_commands(commands);
}

} // namespace muster::ctl
