// Declares `musterctl config watch`.
#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/client/contexts.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/watch/watch_file.hpp"

namespace muster::ctl {

namespace {

/// Takes the options that `config` declares for all its commands.
void complete_watch(const CLI::App& config, watch_request& wanted) {
  const auto value_of = [&config](const char* flag) {
    const auto& all = config.get_option(flag)->results();
    return all.empty() ? "" : all.back();
  };
  wanted.space = value_of("--namespace");
  wanted.at.ca = value_of("--ca");
  const auto server = value_of("--server");
  wanted.is_conflux =
      !(server + wanted.tenant + wanted.app + wanted.env).empty();
  if (wanted.is_conflux && !(wanted.space + wanted.group).empty())
    throw CLI::ValidationError(
        "options for Nacos configs (--namespace, --group) cannot be "
        "combined with those for Conflux (--tenant, --app, --env, --server)");
  auto node = server.empty() ? value_of("--node") : server;
  if (node.empty() && !wanted.is_conflux)
    node = default_nodes();
  if (!node.empty() || wanted.is_conflux)
    wanted.at.node = node;
}

} // namespace

void add_config_watch(CLI::App& app, action& chosen) {
  auto& config = *app.get_subcommand("config");
  const auto wanted = std::make_shared<watch_request>();
  auto& watch = *config.add_subcommand(
      "watch",
      "Write a config to a file and run a command when the config changes");
  watch.fallthrough();
  watch.add_option("data-id", wanted->name, "Name of the config")->required();
  watch.add_option("--to", wanted->file, "File to write")->required();
  watch.add_option("--exec", wanted->command,
                   "Shell command to run after the file has changed");
  watch.add_flag("--once", wanted->is_once, "Update the file once, and exit");
  watch.add_flag("--restore", wanted->restores,
                 "Undo local changes to the file and run the command, instead "
                 "of only warning");
  watch.add_option("-g,--group", wanted->group,
                   "Group of the config (default: DEFAULT_GROUP)");
  watch.add_option(
      "--tenant", wanted->tenant,
      "Conflux tenant (default: default_tenant in ~/.conflux/config.yaml)");
  watch.add_option("--app", wanted->app, "Conflux application");
  watch.add_option("--env", wanted->env, "Conflux environment");
  watch
      .add_option("--labels", wanted->labels,
                  "Get the version for a client with the labels NAME=VALUE,...")
      ->allow_extra_args(false);
  auto* user =
      watch.add_option("--user", wanted->user,
                       "Log in as this user, again whenever the token expires");
  user->needs(watch
                  .add_option("--password-file", wanted->password_file,
                              "File with that user's password")
                  ->needs(user));
  auto* snapshot = watch.add_option(
      "--snapshot", wanted->snapshot,
      "Keep an encrypted copy here, for a start while no node is available");
  snapshot->needs(
      watch
          .add_option("--snapshot-key-file", wanted->snapshot_key_file,
                      "File with the snapshot's key: 32 bytes in Base64")
          ->needs(snapshot));
  watch.callback([wanted, &config, &chosen] {
    complete_watch(config, *wanted);
    chosen = [wanted] { return watch_config(*wanted); };
  });
}

} // namespace muster::ctl
