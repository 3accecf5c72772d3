// musterctl change
#include <array>
#include <string>
#include <utility>

#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/command_group.hpp"
#include "tools/musterctl/policy/change_requests.hpp"

namespace muster::ctl {

namespace {
namespace change_commands {

using change_requests::change_options;
using change_group = command_group<change_options>;

/// Fills in the defaults, which depend on the API.
void complete_target(change_options& wanted) {
  if (wanted.api.empty()) {
    const bool fits_nacos =
        wanted.action == "DELETE"
        || (wanted.action == "PUBLISH" && !wanted.file.empty());
    if (!fits_nacos || wanted.name.contains('/'))
      throw CLI::ValidationError(
          "a Nacos config needs a data ID and --file or --delete; for other "
          "configs, pass --apollo or --tenant");
    wanted.api = "nacos";
    wanted.scope = "public";
  }
  check_rollout_options(wanted.rollout);
  if (wanted.api == "conflux" && !wanted.group.empty())
    throw CLI::ValidationError("name a Conflux config as APP/ENV/NAME, without "
                               "--group or --cluster");
  if (wanted.api != "conflux" && wanted.group.empty())
    wanted.group = wanted.api == "nacos" ? "DEFAULT_GROUP" : "default";
  if (wanted.api != "apollo" && wanted.action == "PUBLISH"
      && wanted.file.empty())
    throw CLI::RequiredError("--file or --delete");
}

/// Without these, a command would purge more than was meant.
void check_purge(change_options& wanted) {
  if (wanted.id.empty() && !wanted.older_than_days)
    throw CLI::RequiredError("an ID or --older-than");
  if (!wanted.id.empty() && !wanted.api.empty())
    throw CLI::ValidationError("pass either an ID or " + wanted.scope_flag);
}

void add_note(CLI::App& command, change_options& wanted) {
  command.add_option("--note", wanted.note, "A note for the others")
      ->option_text("TEXT")
      ->check(check_text);
  add_output_option(command, wanted.format);
}

void add_emergency(CLI::App& command, change_options& wanted) {
  command
      .add_option("--emergency", wanted.emergency,
                  "Skip the approval and the stages, if you have that "
                  "permission; this is audited and announced")
      ->option_text("REASON")
      ->check(check_text);
}

CLI::Option* add_timeout(CLI::App& command, change_options& wanted) {
  return command
      .add_option("--timeout", wanted.timeout_s,
                  "Stop waiting after this time (default: no limit)")
      ->option_text("SECONDS")
      ->check(CLI::PositiveNumber);
}

/// For the commands that make a new change.
void add_request_options(CLI::App& command, change_options& wanted) {
  add_note(command, wanted);
  add_emergency(command, wanted);
  auto* dry_run = command.add_flag("--dry-run", wanted.is_dry_run,
                                   "Only validate, and show the diff");
  auto* waits = command
                    .add_flag("--wait", wanted.waits,
                              "Wait until the change ends, and fail unless it "
                              "was completed")
                    ->excludes(dry_run);
  add_timeout(command, wanted)->needs(waits);
}

void add_actions(CLI::App& command, change_options& wanted) {
  const auto add_file = [&](const char* flag, const char* about) {
    return command.add_option(flag, wanted.file, about)
        ->option_text("FILE")
        ->check(check_text);
  };
  const auto add_action = [&](const char* flag, const char* action,
                              const char* about) {
    return command.add_flag_callback(
        flag, [&wanted, action] { wanted.action = action; }, about);
  };
  const std::array actions{
      add_file("-f,--file", "The new content; - is standard input. Apollo "
                            "releases its current items instead"),
      add_action("--delete", "DELETE",
                 "Delete the config, or its gray version"),
      add_action("--rollback", "ROLL_BACK", "Roll back the Apollo release"),
      add_action("--merge", "MERGE", "Merge Apollo's gray branch"),
      add_file("--schema", "Replace a Conflux config's own schema; an empty "
                           "file removes it")
          ->each(
              [&wanted](const std::string&) { wanted.action = "SET_SCHEMA"; })};
  for (auto* one : actions)
    for (auto* other : actions)
      if (one != other)
        one->excludes(other);
}

void declare_create(const change_group& commands) {
  auto& wanted = commands.options();
  auto& command = *commands.add("create", "Request a change of one config",
                                &change_requests::create, &complete_target);
  command
      .add_option("name", wanted.name,
                  "The data ID, the Apollo namespace, or Conflux's "
                  "APP/ENV/NAME")
      ->required();
  add_scope_options(command, wanted);
  command.get_option("--namespace")
      ->description("A Nacos namespace (default: public)");
  command
      .add_option("-g,--group,--cluster", wanted.group,
                  "The Nacos group or the Apollo cluster (default: "
                  "DEFAULT_GROUP or default)")
      ->option_text("NAME")
      ->check(check_text);
  add_actions(command, wanted);
  command
      .add_option("--type", wanted.type,
                  "The content's type (default: the stored one, or by the "
                  "name's extension)")
      ->option_text("TYPE")
      ->check(check_text);
  command
      .add_option("--if-md5", wanted.if_md5,
                  "Only if the Nacos config's current content has this MD5")
      ->option_text("MD5")
      ->check(check_text);
  command.add_flag("--gray", wanted.is_gray,
                   "Change the Nacos beta version or Apollo's gray branch");
  const auto add_clients = [&command](const char* flag, auto& into,
                                      const char* value, const char* about) {
    command.add_option(flag, into, about)
        ->option_text(value)
        ->delimiter(',')
        ->allow_extra_args(false)
        ->check(check_text);
  };
  add_clients("--gray-ips", wanted.gray_ips, "IP,...",
              "Only for these clients; for Apollo, the branch's new rule");
  add_clients("--gray-labels", wanted.gray_labels, "LABEL,...",
              "The same by a Nacos tag or by Apollo labels");
  add_rollout_options(command, wanted.rollout);
  add_request_options(command, wanted);
}

void declare_list(const change_group& commands) {
  auto& wanted = commands.options();
  auto& command =
      *commands.add("list", "List the open changes", &change_requests::list);
  add_scope_options(command, wanted);
  command.add_flag("--all", wanted.with_ended,
                   "Also list those that have ended");
  command
      .add_option("--limit", wanted.limit,
                  "The most changes to list, the newest first (default: 100)")
      ->option_text("COUNT")
      ->check(CLI::PositiveNumber);
  add_output_option(command, wanted.format);
}

void declare_purge(const change_group& commands) {
  auto& wanted = commands.options();
  auto& command = *commands.add(
      "purge", "Delete changes that have ended, with their stored contents",
      &change_requests::purge, &check_purge);
  auto* id = command.add_option("id", wanted.id, "The ID of one change")
                 ->check(check_text);
  command
      .add_option("--older-than", wanted.older_than_days,
                  "Instead, all that ended at least this many days ago")
      ->option_text("DAYS")
      ->check(check_text)
      ->excludes(id);
  add_scope_options(command, wanted);
  add_output_option(command, wanted.format);
}

CLI::App& with_id(CLI::App* command, change_options& wanted) {
  command->add_option("id", wanted.id, "The change's ID")->required();
  return *command;
}

CLI::App& declare_verb(const change_group& commands, const char* verb,
                       const char* about) {
  const auto send = [verb](const node_client& node,
                           const change_options& wanted) {
    return change_requests::act(node, wanted, verb);
  };
  return with_id(commands.add(verb, about, send), commands.options());
}

} // namespace change_commands
} // namespace

void add_change(CLI::App& app, action& chosen) {
  using namespace change_commands;
  const change_group commands(
      app, chosen, "change",
      "Request, review, roll out and revert config changes");
  auto& wanted = commands.options();
  declare_create(commands);
  declare_list(commands);
  declare_purge(commands);
  auto& show =
      with_id(commands.add("show", "Show a change's history, stages and diff",
                           &change_requests::show),
              wanted);
  add_output_option(show, wanted.format);
  show.add_flag("--reveal", wanted.reveals,
                "Show masked values too; this is audited");
  auto& approve = declare_verb(
      commands, "approve", "Approve a change; the last approval publishes it");
  add_note(approve, wanted);
  add_emergency(approve, wanted);
  add_note(declare_verb(commands, "reject", "Reject a change"), wanted);
  add_note(declare_verb(commands, "cancel", "Withdraw your own change"),
           wanted);
  for (const auto& [verb, about] :
       {std::pair{"pause", "Keep a rollout in its stage; its checks go on"},
        {"resume", "Repeat the stage of a paused rollout, and go on"},
        {"promote", "End the bake time of a rollout's current stage"},
        {"abort", "Roll back a running or paused change"}})
    add_note(declare_verb(commands, verb, about), wanted);
  add_request_options(
      declare_verb(commands, "revert",
                   "Undo a config's last change; within 24 hours, this needs "
                   "no approval"),
      wanted);
  add_timeout(with_id(commands.add("wait",
                                   "Wait until a change ends, and fail unless "
                                   "it was completed",
                                   &change_requests::wait),
                      wanted),
              wanted);
}

} // namespace muster::ctl
