// musterctl service …, musterctl instance …

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/io/diagnostics.hpp"
#include "tools/musterctl/io/progress.hpp"
#include "tools/musterctl/nacos/explain.hpp"
#include "tools/musterctl/nacos/namespace_check.hpp"

namespace muster::ctl {

namespace {

struct naming_request {
  node_options at;
  std::string space = "public";
  std::string group;
  std::string service;
  std::string format;
  std::string address; ///< of an instance
  std::string cluster;
  /// An empty value leaves the field unchanged.
  std::string weight;
  std::string enabled;
  std::string metadata;
  std::string keep_seconds;
};

result<text_table> services(const node_client& node,
                            const naming_request& wanted) {
  const list_kind kind{"/v3/admin/ns/service",
                       {"groupName", "name", "ipCount", "healthyInstanceCount"},
                       {"ipCount", "healthyInstanceCount"}};
  auto all =
      list(node, kind,
           {{"namespaceId", wanted.space}, {"groupNameParam", wanted.group}});
  // The API matches group names by substring.
  if (all && !wanted.group.empty())
    std::erase_if(all->rows,
                  [&](const auto& row) { return row[0] != wanted.group; });
  return all;
}

result<text_table> instances(const node_client& node,
                             const naming_request& wanted) {
  constexpr std::size_t list_bytes_max = 256U << 20U;
  const list_kind kind{
      "/v3/admin/ns/instance",
      {"ip", "port", "clusterName", "weight", "healthy", "enabled", "ephemeral",
       "metadata"},
      {"port", "weight", "healthy", "enabled", "ephemeral", "metadata"}};
  const auto items = ask_data(node, {.path = std::string{kind.path} + "/list",
                                     .query = {{"namespaceId", wanted.space},
                                               {"groupName", wanted.group},
                                               {"serviceName", wanted.service}},
                                     .response_bytes_max = list_bytes_max});
  MUSTER_TRY(items);
  return rows_in(*items, kind);
}

CLI::App& add_list(const command_group<naming_request>& commands,
                   decltype(&services) rows_of) {
  auto& parent = commands.parent();
  parent.add_option("-n,--namespace", commands.options().space,
                    "Namespace ID (default: public)");
  auto* command = commands.add(
      "list", "List " + parent.get_name() + "s",
      [rows_of](const node_client& node,
                const naming_request& parsed) -> result<std::string> {
        warn_of_unknown_namespace(node, parsed.space);
        const auto all = with_progress([] { return "listing"; },
                                       [&] { return rows_of(node, parsed); });
        MUSTER_TRY(all);
        return shown(sorted(*all), parsed.format);
      });
  add_output_option(*command, commands.options().format);
  return *command;
}

struct instance_address {
  std::string ip, port;
};

/// Keeps the address as registered; parse_host_port would normalize it.
result<instance_address> split_address(const naming_request& wanted) {
  const auto colon = wanted.address.rfind(':');
  auto ip = wanted.address.substr(0, colon);
  if (colon == std::string::npos || ip.empty())
    return fail(errc::invalid_argument,
                "'" + printable(wanted.address) + "' is not IP:PORT");
  if (ip.starts_with('[') && ip.ends_with(']'))
    ip = ip.substr(1, ip.size() - 2);
  return instance_address{ip, wanted.address.substr(colon + 1)};
}

/// Returns null if the caller is only allowed to write, or the instance is
/// gone.
boost::json::value overview_of(const node_client& node,
                               const naming_request& wanted,
                               const instance_address& address) {
  const auto items = ask_data(
      node, {.path = "/v3/admin/ns/instance/list",
             .query = {{"namespaceId", wanted.space},
                       {"groupName", wanted.group},
                       {"serviceName", wanted.service},
                       {"clusterName",
                        wanted.cluster.empty() ? "DEFAULT" : wanted.cluster},
                       {"address", address.ip + ':' + address.port},
                       {"overview", "true"}}});
  return items && !items_at(*items).empty() ? items_at(*items).front()
                                            : boost::json::value();
}

/// Nacos' API reports success without saying what the change has achieved.
result<void> check_state(const boost::json::value& overview,
                         const naming_request& wanted) {
  if (wanted.enabled == "true" && flag_at(overview, "inMaintenance")
      && !flag_at(overview, "enabled"))
    warn("the instance has disabled itself or is in maintenance; clients get "
         "it only once it ends that");
  if (!wanted.keep_seconds.empty() && !overview.is_null()
      && value_at(overview, "keepSeconds").is_null())
    return fail(errc::unimplemented,
                "the instance is disabled, but the server has ignored "
                "--keep-seconds; upgrade the server");
  return {};
}

result<std::string> set_instance(const naming_request& wanted) {
  const auto address = split_address(wanted);
  MUSTER_TRY(address);
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  warn_of_unknown_namespace(*node, wanted.space);
  MUSTER_TRY(change(
      *node, "PUT", "/v3/admin/ns/instance/partial",
      {{"namespaceId", wanted.space},
       {"groupName", wanted.group},
       {"serviceName", wanted.service},
       {"clusterName", wanted.cluster.empty() ? "DEFAULT" : wanted.cluster},
       {"ip", address->ip},
       {"port", address->port},
       {"weight", wanted.weight},
       {"enabled", wanted.enabled},
       {"keepSeconds", wanted.keep_seconds},
       {"metadata", wanted.metadata}}));
  if (wanted.enabled == "true" || !wanted.keep_seconds.empty())
    MUSTER_TRY(check_state(overview_of(*node, wanted, *address), wanted));
  return printable(wanted.service + ' ' + wanted.address) + ": done\n";
}

result<std::string> remove_instance(const node_client& node,
                                    const naming_request& wanted) {
  const auto address = split_address(wanted);
  MUSTER_TRY(address);
  warn_of_unknown_namespace(node, wanted.space);
  // The API reports success for any address, so a typo would go unnoticed.
  auto found = instances(node, wanted);
  MUSTER_TRY(found);
  std::erase_if(found->rows, [&](const auto& row) {
    return row[0] != address->ip || row[1] != address->port
           || (!wanted.cluster.empty() && row[2] != wanted.cluster);
  });
  if (found->rows.empty())
    return fail(errc::not_found,
                printable("service " + wanted.service + " has no instance "
                          + wanted.address)
                    + "; check the group and the cluster");
  for (const auto& row : found->rows) {
    const auto& ephemeral = row[6];
    MUSTER_TRY(change(node, "DELETE", "/v3/admin/ns/instance",
                      {{"namespaceId", wanted.space},
                       {"groupName", wanted.group},
                       {"serviceName", wanted.service},
                       {"clusterName", row[2]},
                       {"ip", address->ip},
                       {"port", address->port},
                       {"ephemeral", ephemeral}}));
    if (ephemeral == "true")
      warn("if its client is still running, it registers the instance again");
  }
  return printable(wanted.service + ' ' + wanted.address) + ": done\n";
}

void add_instance_arguments(CLI::App& command, naming_request& options) {
  command.add_option("name", options.service, "Service name")->required();
  command.add_option("address", options.address, "IP:PORT of the instance")
      ->required();
  command.add_option("-g,--group", options.group,
                     "Group of the service (default: DEFAULT_GROUP)");
}

void add_removal(const command_group<naming_request>& commands,
                 const char* name, const char* about) {
  auto& command = *commands.add(name, about, &remove_instance);
  add_instance_arguments(command, commands.options());
  command.add_option("--cluster", commands.options().cluster,
                     "Only if the instance is in this cluster");
}

result<std::string> explain_address(const node_client& node,
                                    const naming_request& wanted) {
  const auto address = split_address(wanted);
  MUSTER_TRY(address);
  warn_of_unknown_namespace(node, wanted.space);
  return explain_instance(node,
                          {{"namespace", wanted.space},
                           {"group", wanted.group},
                           {"service", wanted.service},
                           {"ip", address->ip},
                           {"port", address->port},
                           {"clusters", wanted.cluster}},
                          wanted.format);
}

void add_explain(const command_group<naming_request>& commands) {
  auto& command =
      *commands.add("explain", "Show why consumers get an instance, or why not",
                    &explain_address);
  add_instance_arguments(command, commands.options());
  command.add_option("--clusters", commands.options().cluster,
                     "The clusters that the consumer asks for (default: all)");
  add_output_option(command, commands.options().format);
}

void add_set(const command_group<naming_request>& commands) {
  auto& options = commands.options();
  auto* command = commands.add(
      "set", "Change the weight, state or metadata of an instance",
      &set_instance, [](naming_request& parsed) {
        if ((parsed.weight + parsed.enabled + parsed.metadata).empty())
          throw CLI::RequiredError("--weight, --enabled or --metadata");
        if (!parsed.keep_seconds.empty() && parsed.enabled != "false")
          throw CLI::RequiresError("--keep-seconds", "--enabled false");
      });
  add_instance_arguments(*command, options);
  command->add_option("--cluster", options.cluster,
                      "Cluster of the instance (default: DEFAULT)");
  command->add_option("--weight", options.weight,
                      "Relative share of the traffic");
  command
      ->add_option("--enabled", options.enabled,
                   "Whether clients can discover the instance")
      ->check(CLI::IsMember({"true", "false"}));
  command
      ->add_option("--keep-seconds", options.keep_seconds,
                   "With --enabled false: how long that lasts after the "
                   "instance has deregistered (default: 60, or as the server "
                   "is configured)")
      ->option_text("SECONDS");
  command->add_option("--metadata", options.metadata,
                      "JSON object that replaces the metadata set earlier");
}

} // namespace

void add_naming(CLI::App& app, action& chosen) {
  const command_group<naming_request> service(app, chosen, "service",
                                              "List services");
  add_list(service, &services)
      .add_option("-g,--group", service.options().group,
                  "Only services in this group");
  add_removal(service, "deregister", "Alias of 'instance remove'");
  const command_group<naming_request> commands(
      app, chosen, "instance",
      "List, change and remove the instances of a service");
  auto& options = commands.options();
  auto& of_one = add_list(commands, &instances);
  of_one.add_option("name", options.service, "Service name")->required();
  of_one.add_option("-g,--group", options.group,
                    "Group of the service (default: DEFAULT_GROUP)");
  add_explain(commands);
  add_set(commands);
  add_removal(commands, "remove", "Deregister an instance");
}

} // namespace muster::ctl
