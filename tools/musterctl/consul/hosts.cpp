// musterctl agent, and musterctl host …
#include <cerrno>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <boost/json.hpp>

#include "actors/core/base/percent.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/consul/kv_client.hpp"

namespace muster::ctl {

namespace {
namespace hosts {

struct request : kv_request {
  std::vector<std::string> names;
  bool removes_held = false;
};

result<std::string> ask_consul(const node_client& consul,
                               const node_request& call) {
  auto response = consul.send(call);
  MUSTER_TRY(response);
  if (response->status == 200)
    return std::move(response->body);
  auto why = consul.failure(*response);
  if (why.code == errc::permission_denied)
    why.message += "; set CONSUL_HTTP_TOKEN to an ACL token that allows this";
  return std::unexpected(why);
}

constexpr std::size_t status_column = 2;

result<text_table> read_hosts(const node_client& consul) {
  constexpr std::int64_t serf_alive = 1;
  const auto body = ask_consul(consul, {.path = "/v1/agent/members"});
  MUSTER_TRY(body);
  const auto members = parse_or_null(*body);
  if (!members.is_array())
    return fail(errc::data_loss, "unexpected response: not a list of members");
  text_table out{
      {"name", "address", "status", "version", "refused"}, {}, {"refused"}};
  for (const auto& member : members.get_array()) {
    const auto& tags = object_at(member, "Tags");
    if (text_at(tags, "role") != "node")
      continue;
    out.rows.push_back(
        {string_at(member, "Name"), string_at(member, "Addr"),
         number_at(member, "Status") != serf_alive ? "failed"
         : tags.contains("held")                   ? "held"
                                                   : "alive",
         string_at(tags, "muster"),
         tags.contains("refused") ? string_at(tags, "refused") : "0"});
  }
  return out;
}

result<std::string> list(const request& wanted) {
  const auto consul = open_consul(wanted);
  MUSTER_TRY(consul);
  const auto table = read_hosts(*consul);
  MUSTER_TRY(table);
  return shown(*table, wanted.format);
}

result<std::string> remove(const request& wanted) {
  const auto consul = open_consul(wanted);
  MUSTER_TRY(consul);
  auto names = wanted.names;
  if (wanted.removes_held) {
    const auto table = read_hosts(*consul);
    MUSTER_TRY(table);
    for (const auto& row : table->rows)
      if (row[status_column] == "held")
        names.push_back(row.front());
  }
  for (std::size_t done = 0; done < names.size(); ++done)
    if (auto removed =
            ask_consul(*consul, {.method = "PUT",
                                 .path = "/v1/agent/force-leave/"
                                         + percent_encode(names[done])});
        !removed) {
      if (done != 0)
        removed.error().message +=
            " (hosts removed before that: " + std::to_string(done) + ')';
      return removed;
    }
  return names.size() == 1
             ? std::string("1 host was removed.\n")
             : std::to_string(names.size()) + " hosts were removed.\n";
}

void require_selection(request& parsed) {
  if (parsed.names.empty() && !parsed.removes_held)
    throw CLI::ValidationError("give the names of hosts, or --held");
}

} // namespace hosts
} // namespace

error run_agent(std::vector<std::string> arguments) {
  std::error_code unknown;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", unknown)
                           .replace_filename("muster-agent");
  arguments.insert(arguments.begin(), program.string());
  std::vector<char*> pointers;
  pointers.reserve(arguments.size() + 1);
  for (auto& argument : arguments)
    pointers.push_back(argument.data());
  pointers.push_back(nullptr);
  ::execv(program.c_str(), pointers.data());
  return {errc::failed_precondition,
          "cannot run " + program.string() + ": "
              + std::generic_category().message(errno)
              + ". It must be installed beside musterctl"};
}

void add_hosts(CLI::App& app, action& chosen) {
  // `run` passes the agent's own flags on before this parser sees them.
  app.add_subcommand("agent", "Run the host agent in place of `consul agent`")
      ->callback([] {
        throw CLI::ValidationError(
            "'agent' must be the first argument, followed by its own flags");
      });
  const command_group<hosts::request> commands(
      app, chosen, "host", "List and remove the hosts that run an agent");
  auto& options = commands.options();
  commands.parent().add_option(
      "--consul-port", options.consul_port,
      "Port of the node's Consul API (default: ask the node). "
      "The ACL token is read from CONSUL_HTTP_TOKEN");
  add_output_option(*commands.add("list", "List the hosts", &hosts::list),
                    options.format);
  auto* removal = commands.add(
      "remove",
      "Remove hosts with their services and sessions. A host whose agent is "
      "running registers again",
      &hosts::remove, &hosts::require_selection);
  removal->add_option("names", options.names, "Node names of the hosts");
  removal->add_flag("--held", options.removes_held,
                    "Remove all silent hosts that a mass failure keeps in "
                    "service");
}

} // namespace muster::ctl
