#include "tools/musterctl/cluster/sick_members.hpp"

#include <string>
#include <vector>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/debug/debug_archive.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

namespace {
namespace sick_members {

constexpr milliseconds probe_timeout{5'000};

/// Such a node, which may have been removed, has its own error for the user.
bool is_starting(const node_client& node) {
  const auto body =
      node.ask({.path = "/v1/ns/operator/metrics", .at_most = probe_timeout});
  const auto state = parse_or_null(body.value_or(""));
  return text_at(state, "status") == "STARTING";
}

std::vector<std::string> peers_of(const node_client& node) {
  auto listed = other_members(node);
  if (listed)
    return std::move(*listed);
  // That list needs the credentials of a backup, which a drain does not.
  if (const auto files = login_files::of_user())
    if (const auto login =
            files->find_for_cluster(node.where()).value_or(std::nullopt);
        login && !login->members.empty())
      return login->members;
  warn("cannot find another member, so name one with --node: "
       + listed.error().message);
  return {};
}

} // namespace sick_members
} // namespace

node_client serving_member(const node_client& node) {
  const auto response =
      node.send({.path = members_path, .at_most = sick_members::probe_timeout});
  if (!response || response->status != 503 || sick_members::is_starting(node))
    return node;
  for (const auto& address : sick_members::peers_of(node))
    if (auto peer = node.at(address);
        peer
        && peer->ask(
            {.path = members_path, .at_most = sick_members::probe_timeout})) {
      warn(node.name() + " is not serving requests; continuing at " + address);
      return *peer;
    }
  return node;
}

void add_fitness(const node_client& node, member_table& members) {
  const auto body = node.ask({.path = "/muster/v1/cluster/status",
                              .at_most = sick_members::probe_timeout});
  const auto status = parse_or_null(body.value_or(""));
  for (const auto& report : items_at(status, "figures"))
    for (auto& row : members.rows) {
      if (row.address != connectable_address(string_at(report, "address")))
        continue;
      row.unfit_cause = string_at(report, {"fitness", "cause"});
      for (const auto& warning : items_at(report, "warnings"))
        if (text_at(warning, "code") == "member_unfit")
          row.unfit_message = string_at(warning, "message");
    }
}

} // namespace muster::ctl
