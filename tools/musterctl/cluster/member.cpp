// musterctl member …, which uses a node's cluster API (protocols/apis/admin).
#include <chrono>
#include <cstdio>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <unistd.h>

#include "actors/core/base/host_port.hpp"
#include "actors/core/cluster/members.hpp"
#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/client/login_files.hpp"
#include "tools/musterctl/cluster/cluster_client.hpp"
#include "tools/musterctl/cluster/member_text.hpp"
#include "tools/musterctl/cluster/sick_members.hpp"
#include "tools/musterctl/io/diagnostics.hpp"

namespace muster::ctl {

namespace {

constexpr milliseconds poll_interval{500};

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
  desired_member_state wish;
  const char* process; ///< as in "removal started"
};

/// Writes to standard error, because standard output is for results.
void tell(const std::string& text) {
  std::fprintf(stderr, "%s\n", text.c_str());
}

/// Normalizes an address to the form that nodes use.
std::string plain(const std::string& address) {
  const auto at = parse_host_port(address);
  return at ? cluster::address_text(at->host, at->port) : address;
}

result<std::string> list_members(const node_client& node,
                                 const member_request& options) {
  auto serving = node;
  auto members = cluster_client(node).members();
  if (!members && members.error().code == errc::unavailable) {
    serving = serving_member(node);
    if (serving.name() != node.name())
      members = cluster_client(serving).members();
  }
  MUSTER_TRY(members);
  add_fitness(serving, *members);
  if (const auto trouble = trouble_text(*members, serving.name());
      !trouble.empty())
    std::fprintf(stderr, "%s", trouble.c_str());
  if (options.format == "table")
    return isatty(STDOUT_FILENO) != 0 ? titled_table_text(*members)
                                      : table_text(*members);
  return shown(typed_table(*members), options.format);
}

/// Waits for the desired state and prints the progress whenever it changes.
result<void> wait_for(desired_member_state what, const member_request& wanted,
                      cluster_client& cluster) {
  const auto address = plain(wanted.address);
  const auto latest =
      system_clock().steady() + std::chrono::seconds(wanted.timeout_s);
  std::string told;
  for (;;) {
    const auto now = cluster.confirmed_members();
    const auto state =
        now ? state_of(what, address, *now)
            : membership_progress{false,
                                  "cannot be checked: " + now.error().message};
    if (state.done)
      return {};
    if (std::exchange(told, state.text) != state.text)
      tell(wanted.address + " " + state.text);
    if (system_clock().steady() >= latest)
      return fail(errc::deadline_exceeded,
                  "timed out after " + std::to_string(wanted.timeout_s)
                      + " s: " + wanted.address + " " + state.text
                      + "; the change continues in the background");
    std::this_thread::sleep_for(poll_interval);
  }
}

/// A member cannot be added again until its removal is complete. The removal
/// may have completed since `refused` was returned.
result<bool> add_once_gone(const member_request& wanted, const command& what,
                           cluster_client& cluster, result<bool> refused) {
  const auto now = cluster.confirmed_members();
  const auto* row = now ? now->find(plain(wanted.address)) : nullptr;
  if (!now || (row != nullptr && row->wish != "leaving"))
    return refused;
  if (row != nullptr)
    tell(wanted.address + " is being removed; waiting to add it again");
  MUSTER_TRY(wait_for(desired_member_state::removed, wanted, cluster));
  return cluster.change(what.change, wanted.address);
}

/// A repeated removal is refused if the first one completes in between.
bool has_left_since(const member_table& before, const std::string& address,
                    cluster_client& cluster) {
  if (before.find(address) == nullptr)
    return false;
  const auto now = cluster.confirmed_members();
  return now && now->find(address) == nullptr;
}

/// The address may be given to another host.
void stop_sending_logins_to(const std::string& address) {
  const auto files = login_files::of_user();
  const auto node = address_in(address);
  if (files && node)
    if (const auto done = files->forget_member(*node); !done)
      warn(done.error().message);
}

result<std::string> change_member(const node_client& node,
                                  const member_request& options,
                                  const command& what) {
  // An operator drains a sick node from its own host.
  const auto serving =
      what.wish == desired_member_state::drained ? serving_member(node) : node;
  cluster_client cluster(serving);
  // This also finds other members to poll, in case that node is removed.
  const auto before = cluster.confirmed_members();
  auto changed = cluster.change(what.change, options.address);
  if (!changed && what.wish == desired_member_state::added)
    changed = add_once_gone(options, what, cluster, std::move(changed));
  const auto address = plain(options.address);
  if (!changed && before && what.wish == desired_member_state::removed
      && has_left_since(*before, address, cluster)) {
    stop_sending_logins_to(address);
    return options.address + ": done\n";
  }
  MUSTER_TRY(changed);
  if (before && what.wish != desired_member_state::added) {
    if (before->find(address) == nullptr)
      warn(address + " is not a member");
    else if (const auto risk = quorum_warning(*before, address); !risk.empty())
      warn(risk);
    // With --wait, the progress says the same.
    if (const auto* row = before->find(address);
        row != nullptr && !options.wait)
      if (const auto needed = needed_data_text(*before, *row); !needed.empty())
        warn(address + " " + needed);
  }
  if (what.wish == desired_member_state::removed)
    stop_sending_logins_to(address);
  if (!*changed && before && state_of(what.wish, address, *before).done)
    return options.address + ": no change needed\n";
  if (!options.wait) {
    // Once a removal has ended, its repetition looks like a mistyped address.
    tell(std::string("This continues in the background. Follow it with "
                     "'musterctl member list', ")
         + (what.wish == desired_member_state::removed
                ? "until the member is no longer listed."
                : "or repeat the command with --wait."));
    return options.address + ": " + what.process
           + (*changed ? " started\n" : " in progress\n");
  }
  MUSTER_TRY(wait_for(what.wish, options, cluster));
  return options.address + ": done\n";
}

} // namespace

void add_member(CLI::App& app, action& chosen) {
  const command_group<member_request> commands(
      app, chosen, "member", "List, add, drain and remove cluster members");
  auto& options = commands.options();
  auto* all = commands.add(
      "list",
      "List members with the number of partitions they hold, vote in and lead",
      &list_members);
  add_output_option(*all, options.format);
  const std::vector<command> changes{
      {"add",
       "Add a node, or reactivate a drained member",
       {"POST", ""},
       desired_member_state::added,
       "join"},
      {"drain",
       "Move a member's votes and leaderships to the others",
       {"POST", "/drain"},
       desired_member_state::drained,
       "drain"},
      {"remove",
       "Move a member's partitions to the others and remove it",
       {"DELETE", ""},
       desired_member_state::removed,
       "removal"}};
  for (const auto& each : changes) {
    auto* command = commands.add(
        each.name, each.about,
        [each](const node_client& node, const member_request& parsed) {
          return change_member(node, parsed, each);
        });
    command->add_option("address", options.address, "HOST:PORT of the member")
        ->required();
    command->add_flag(
        "--wait", options.wait,
        "Wait until the change is complete, and show its progress");
    command->add_option("--timeout", options.timeout_s,
                        "Time limit for --wait (default: 300)");
  }
}

} // namespace muster::ctl
