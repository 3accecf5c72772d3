// musterctl member …: asks a node's own HTTP API (protocols/muster).
#include <chrono>
#include <cstdio>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "actors/core/base/host_port.hpp"
#include "actors/core/cluster/members.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/cluster/cluster_client.hpp"
#include "tools/musterctl/cluster/member_text.hpp"
#include "tools/musterctl/commands.hpp"

namespace muster::ctl {

namespace {

constexpr milliseconds look_every{500};

struct member_request {
  node_options at;
  std::string address;
  std::string format = "table";
  bool wait = false;
  std::uint32_t timeout_s = 300;
};

struct command {
  const char* name;
  const char* about;
  member_change change;
  member_wish wish;
};

/// Standard output is for results.
void tell(const std::string& text) {
  std::fprintf(stderr, "%s\n", text.c_str());
}

/// As nodes write it.
std::string plain(const std::string& address) {
  const auto at = parse_host_port(address);
  return at ? cluster::address_text(at->host, at->port) : address;
}

result<std::string> list_members(const member_request& wanted) {
  const auto node = node_client::of_user(wanted.at);
  if (!node)
    return std::unexpected(node.error());
  const auto members = cluster_client(*node).members();
  if (!members)
    return std::unexpected(members.error());
  if (const auto trouble = trouble_text(*members, wanted.at.node);
      !trouble.empty())
    std::fprintf(stderr, "%s", trouble.c_str());
  if (wanted.format == "table")
    return table_text(*members);
  text_table all{
      {"address", "wish", "state", "held", "votes", "leads", "drained"}, {}};
  for (const auto& row : members->rows)
    all.rows.push_back({row.address, row.wish, row.state, row.held, row.votes,
                        row.leads, row.drained});
  return shown(all, wanted.format);
}

/// Until it is so; says what is missing each time that changes.
result<void> wait_for(member_wish what, const member_request& wanted,
                      cluster_client& cluster) {
  const auto address = plain(wanted.address);
  const auto latest =
      system_clock().steady() + std::chrono::seconds(wanted.timeout_s);
  std::string told;
  for (;;) {
    const auto now = cluster.confirmed_members();
    const auto state = now ? state_of(what, address, *now)
                           : wish_state{false, "waits: " + now.error().message};
    if (state.done)
      return {};
    if (std::exchange(told, state.text) != state.text)
      tell(wanted.address + " " + state.text);
    if (system_clock().steady() >= latest)
      return fail(errc::deadline_exceeded,
                  "not done within " + std::to_string(wanted.timeout_s)
                      + " s: " + wanted.address + " " + state.text
                      + "; the cluster goes on with it");
    std::this_thread::sleep_for(look_every);
  }
}

/// Whoever is being removed cannot be added before that is over. It may have
/// ended since `refused` was said.
result<bool> add_once_gone(const member_request& wanted, const command& what,
                           cluster_client& cluster, result<bool> refused) {
  const auto now = cluster.confirmed_members();
  const auto* row = now ? now->find(plain(wanted.address)) : nullptr;
  if (!now || (row != nullptr && row->wish != "leaving"))
    return refused;
  if (row != nullptr)
    tell(wanted.address + " is being removed; it is added once that is over");
  if (const auto gone = wait_for(member_wish::removed, wanted, cluster); !gone)
    return std::unexpected(gone.error());
  return cluster.change(what.change, wanted.address);
}

result<std::string> change_member(const member_request& wanted,
                                  const command& what) {
  const auto node = node_client::of_user(wanted.at);
  if (!node)
    return std::unexpected(node.error());
  cluster_client cluster(*node);
  // Whom else to ask, should that node be the one that goes.
  if (wanted.wait)
    (void)cluster.confirmed_members();
  auto changed = cluster.change(what.change, wanted.address);
  if (!changed && what.wish == member_wish::added)
    changed = add_once_gone(wanted, what, cluster, std::move(changed));
  if (!changed)
    return std::unexpected(changed.error());
  if (wanted.wait)
    if (const auto done = wait_for(what.wish, wanted, cluster); !done)
      return std::unexpected(done.error());
  return wanted.address + (*changed ? ": done\n" : ": was so already\n");
}

} // namespace

void add_member(CLI::App& app, action& chosen) {
  auto* member = app.add_subcommand("member", "Who is in the cluster");
  member->require_subcommand(1);
  const auto wanted = std::make_shared<member_request>();
  add_node_options(*member, wanted->at);
  auto* all = member->add_subcommand(
      "list", "Shows the members, and the groups they hold, vote in and lead");
  add_output_option(*all, wanted->format);
  all->callback([wanted, &chosen] {
    chosen = [wanted] { return list_members(*wanted); };
  });
  const std::vector<command> changes{
      {"add",
       "Takes a node in, or back that was draining",
       {"POST", ""},
       member_wish::added},
      {"drain",
       "The member gives its votes and leaderships away",
       {"POST", "/drain"},
       member_wish::drained},
      {"remove",
       "The member leaves all groups and is forgotten",
       {"DELETE", ""},
       member_wish::removed}};
  for (const auto& each : changes) {
    auto* command = member->add_subcommand(each.name, each.about);
    command->add_option("address", wanted->address, "HOST:PORT of the member")
        ->required();
    command->add_flag("--wait", wanted->wait,
                      "Ends once it is done, and says how far it is");
    command->add_option("--timeout", wanted->timeout_s,
                        "Seconds to wait at most (300)");
    command->callback([wanted, each, &chosen] {
      chosen = [wanted, each] { return change_member(*wanted, each); };
    });
  }
}

} // namespace muster::ctl
