// musterctl status
#include <algorithm>
#include <cstdio>
#include <string>

#include <CLI/CLI.hpp>
#include <boost/json/value.hpp>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/admin_api.hpp"
#include "tools/musterctl/client/nacos_api.hpp"
#include "tools/musterctl/cluster/cluster_client.hpp"
#include "tools/musterctl/cluster/disk_text.hpp"
#include "tools/musterctl/cluster/status_report.hpp"
#include "tools/musterctl/conflux/documents.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

namespace {

struct status_request {
  node_options at;
  std::string format = "table";
  bool shows_disk = false;
};

/// A member with a hung disk cannot learn that it is drained, so only the
/// member list shows that.
void add_member_list(const node_client& node, boost::json::value& status) {
  if (std::ranges::all_of(items_at(status, "figures"), [](const auto& report) {
        return text_at(report, {"fitness", "cause"}).empty();
      }))
    return;
  if (const auto body =
          node.ask({.path = members_path, .at_most = milliseconds{5'000}}))
    status.as_object()["memberList"] = parse_or_null(*body);
}

result<std::string> show_disk(const node_client& node,
                              const std::string& format) {
  const auto report = call_admin_api(
      node, {.path = "/muster/v1/cluster/disk"},
      node.name()
          + " does not report its disk use; upgrade it, and use its main port");
  MUSTER_TRY(report);
  if (format != "table")
    return conflux::shown_as(format, *report, {});
  return "Node:           " + node.name() + '\n' + disk_text(*report);
}

result<std::string> show_status(const node_client& node,
                                const status_request& options) {
  if (options.shows_disk)
    return show_disk(node, options.format);
  // A node that is not ready gives the reason with status 503.
  const auto probe = node.send({.path = "/health/ready"});
  MUSTER_TRY(probe);
  const auto health = object_in(probe->body);
  if (!health || !health->contains("status"))
    return fail(errc::data_loss,
                node.name() + " is not the main port of a Muster node");
  // A refused probe, as without TLS, says nothing about the node's health.
  if (probe->status != 200 && probe->status != 503)
    return std::unexpected(node.failure(*probe));
  const auto status = ask_json(node, "/muster/v1/cluster/status");
  if (!status && probe->status == 200)
    return std::unexpected(status.error());
  status_sources from;
  from.node = node.name();
  from.health = *health;
  if (status) {
    from.status = *status;
    add_member_list(node, from.status);
    if (const auto exposure = ask_json(node, exposure_path))
      from.exposure = *exposure;
    else
      warn("cannot list the enabled APIs: " + exposure.error().message);
    if (const auto links = ask_json(node, "/muster/v1/federation/status"))
      from.federation = *links;
  } else {
    warn("cannot list the members: " + status.error().message);
  }
  const boost::json::value report(status_report(from));
  auto text = options.format == "table"
                  ? status_text(report)
                  : conflux::shown_as(options.format, report, {});
  if (probe->status == 200)
    return text;
  std::fputs(text.c_str(), stdout);
  std::fflush(stdout);
  return fail(errc::unavailable, node.name() + " is not ready");
}

} // namespace

void add_status(CLI::App& app, action& chosen) {
  const command_group<status_request> commands(app, chosen);
  auto& options = commands.options();
  auto* status =
      commands.add("status", "Show health, members, enabled APIs and warnings",
                   &show_status);
  add_node_options(*status, options.at);
  status->add_flag("--disk", options.shows_disk,
                   "Instead, show what uses the node's disk");
  add_output_option(*status, options.format);
}

} // namespace muster::ctl
