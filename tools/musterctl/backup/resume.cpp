// musterctl resume
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/jobs/integration.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

namespace {
namespace resume_command {

struct resume_request {
  node_options at;
  std::vector<std::string> names;
};

std::string names_at(const boost::json::value& response, const char* field) {
  std::string out;
  for (const auto& each : items_at(response, field))
    out.append(out.empty() ? "" : ", ").append(stringify(each));
  return printable(out);
}

result<std::string> send_resume(const resume_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  MUSTER_TRY(node);
  std::string list;
  for (const auto& name : wanted.names)
    list.append(list.empty() ? "" : ",").append(name);
  const auto body = node->ask({.method = "POST",
                               .path = "/muster/v1/cluster/resume",
                               .query = {{"integrations", list}}});
  MUSTER_TRY(body);
  const auto parsed = object_in(*body);
  MUSTER_TRY(parsed);
  const boost::json::value response(*parsed);
  const auto resumed = names_at(response, "resumed");
  const auto suspended = names_at(response, "suspended");
  if (resumed.empty() && suspended.empty())
    warn("nothing is suspended in the cluster of " + node->name()
         + "; to resume another cluster, pass --node");
  return (resumed.empty() ? "no change needed\n" : "resumed: " + resumed + '\n')
         + (suspended.empty() ? "" : "still suspended: " + suspended + '\n');
}

} // namespace resume_command
} // namespace

void add_resume(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<resume_command::resume_request>();
  auto* command = app.add_subcommand(
      "resume",
      "Let a restored or recovered cluster write to other systems again");
  const std::vector<std::string> known(jobs::integration_names.begin(),
                                       jobs::integration_names.end());
  command
      ->add_option("integration", wanted->names,
                   "The integrations to resume (default: all)")
      ->delimiter(',')
      ->transform(CLI::IsMember(known, CLI::ignore_case));
  add_node_options(*command, wanted->at);
  command->callback([wanted, &chosen] {
    chosen = [wanted] { return resume_command::send_resume(*wanted); };
  });
}

} // namespace muster::ctl
