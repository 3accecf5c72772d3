// musterctl resume
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "actors/core/base/join.hpp"
#include "actors/core/jobs/integration.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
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

result<std::string> send_resume(const node_client& node,
                                const resume_request& options) {
  const auto body =
      node.ask({.method = "POST",
                .path = "/muster/v1/cluster/resume",
                .query = {{"integrations", join(options.names, ",")}}});
  MUSTER_TRY(body);
  const auto parsed = object_in(*body);
  MUSTER_TRY(parsed);
  const boost::json::value response(*parsed);
  const auto resumed = names_at(response, "resumed");
  const auto suspended = names_at(response, "suspended");
  if (resumed.empty() && suspended.empty())
    warn("nothing is suspended in the cluster of " + node.name()
         + "; to resume another cluster, pass --node");
  return (resumed.empty() ? "no change needed\n" : "resumed: " + resumed + '\n')
         + (suspended.empty() ? "" : "still suspended: " + suspended + '\n');
}

} // namespace resume_command
} // namespace

void add_resume(CLI::App& app, action& chosen) {
  const command_group<resume_command::resume_request> commands(app, chosen);
  auto& options = commands.options();
  auto* command = commands.add(
      "resume",
      "Let a restored or recovered cluster write to other systems again",
      &resume_command::send_resume);
  const std::vector<std::string> known(jobs::integration_names.begin(),
                                       jobs::integration_names.end());
  command
      ->add_option("integration", options.names,
                   "The integrations to resume (default: all)")
      ->delimiter(',')
      ->transform(CLI::IsMember(known, CLI::ignore_case));
  add_node_options(*command, options.at);
}

} // namespace muster::ctl
