// musterctl auth, release, admin, apply, and Conflux' part of config.
#include "tools/musterctl/conflux/command_line.hpp"

#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/conflux/wishes.hpp"

namespace muster::ctl::conflux {

namespace {

/// A variable that is not set must not mean the default server or tenant.
std::string not_empty(const std::string& value) {
  return value.empty() ? "it is empty" : "";
}

/// Declares commands that all fill the same wishes.
struct declarer {
  action& chosen;
  std::shared_ptr<wishes> wanted = std::make_shared<wishes>();

  void choose(command& does) const {
    chosen = [&does, given = wanted] { return carry_out(does, *given); };
  }

  CLI::App& add(CLI::App& to, const char* name, const char* about,
                command& does) const {
    auto& made = *to.add_subcommand(name, about);
    made.callback([*this, &does] { choose(does); });
    made.add_option("--output", wanted->output, "table, json or yaml")
        ->check(CLI::IsMember({"table", "json", "yaml"}));
    return made;
  }

  void add_server(CLI::App& to) const {
    to.add_option("--server,--node", wanted->server,
                  "Conflux' door: HOST:PORT or a URL (server_endpoint of "
                  "~/.conflux/config.yaml, else 127.0.0.1:8080)")
        ->check(not_empty);
    to.add_option("--ca", wanted->ca,
                  "With TLS, and a node that one of the CAs in this file "
                  "vouches for (PEM)");
  }

  void add_tenant(CLI::App& to) const {
    to.add_option("--tenant", wanted->tenant,
                  "Conflux' tenant (default_tenant)")
        ->check(not_empty);
  }

  CLI::App& add_for_one(CLI::App& to, const char* name, const char* about,
                        command& does) const {
    auto& made = add(to, name, about, does);
    made.add_option("name", wanted->name, "The config")->required();
    add_tenant(made);
    made.add_option("--app", wanted->app, "Its application")->required();
    made.add_option("--env", wanted->env, "Its environment")->required();
    return made;
  }

  CLI::App& add_named(CLI::App& to, const char* name, const char* about,
                      command& does, const char* named) const {
    auto& made = add(to, name, about, does);
    made.add_option(named, wanted->name, "Its name")->required();
    return made;
  }

  CLI::Option* add_labels(CLI::App& to, const char* about) const {
    return to.add_option("--labels", wanted->labels, about)
        ->allow_extra_args(false);
  }
};

CLI::App& add_group(CLI::App& to, const char* name, const char* about) {
  return *to.add_subcommand(name, about)->require_subcommand(1)->fallthrough();
}

std::string given_to(const CLI::App& command, const char* name) {
  const auto& all = command.get_option(name)->results();
  return all.empty() ? "" : all.back();
}

/// `get` and `list` are Nacos' commands unless a flag that only Conflux has
/// says otherwise. Runs when the command has been chosen as one of Nacos.
void choose_door(const declarer& as, const CLI::App& config) {
  const auto& given = *config.get_subcommands().front();
  auto& wanted = *as.wanted;
  const auto& name = given.get_name();
  const bool is_shared = name == "get" || name == "list";
  if (!is_shared && name != "versions" && name != "create") {
    if (config.count("--server") > 0)
      throw CLI::ValidationError(
          "--server", "config " + name + " is for Nacos' configs: use --node");
    return;
  }
  const auto has = [&](const char* flag) {
    const auto* option = given.get_option_no_throw(flag);
    return option != nullptr && option->count() > 0;
  };
  if (is_shared && !has("--tenant") && !has("--env") && !has("--labels")
      && config.count("--server") == 0 && !(name == "get" && has("--app")))
    return;
  if (config.count("--namespace") > 0 || has("--group") || has("--data-id")
      || has("--tags"))
    throw CLI::ValidationError(
        "--namespace, --group, --data-id and --tags are for Nacos' configs, "
        "--tenant, --env, --labels and --server for Conflux'");
  if (wanted.server.empty())
    wanted.server = given_to(config, "--node");
  wanted.ca = given_to(config, "--ca");
  if (!is_shared)
    return;
  wanted.app = given_to(given, "--app");
  wanted.output = given_to(given, "--output");
  if (name == "get") {
    wanted.name = given_to(given, "data-id");
    wanted.version = given_to(given, "--version");
    // Scripts get the content, whatever default_output says.
    if (wanted.output.empty())
      wanted.output = "raw";
  }
  as.choose(name == "get" ? get_config : list_configs);
}

void extend_config(const declarer& as, CLI::App& config) {
  auto& wanted = *as.wanted;
  config.add_option("--server", wanted.server, "Conflux' door, as a URL")
      ->check(not_empty)
      ->excludes("--node");
  auto& get = *config.get_subcommand("get");
  for (auto* each : {&get, config.get_subcommand("list")}) {
    as.add_tenant(*each);
    each->add_option("--env", wanted.env, "Conflux' environment");
  }
  get.add_option("--app", wanted.app, "Conflux' application");
  as.add_labels(get, "As a client with NAME=VALUE,… gets it")
      ->excludes("--version");
  as.add_for_one(config, "versions", "Shows the versions of Conflux' config",
                 list_versions);
  auto& create = as.add_for_one(
      config, "create", "Makes Conflux' config, or releases a new version",
      create_config);
  auto* file = create.add_option("-f,--file", wanted.file, "The content");
  create.add_flag("--from-stdin")
      ->description("The content is standard input")
      ->excludes(file);
  create.add_option("--format", wanted.format,
                    "Else its name's ending says it");
  create.add_option("--description", wanted.description, "Of the version");
  auto* schema = create.add_option("--schema", wanted.schema_file,
                                   "A file of JSON Schema");
  create.add_flag("--encrypt", wanted.encrypts, "Stores it encrypted");
  create
      .add_flag("--no-release", wanted.holds_back,
                "Only adds a version, for `release apply`")
      ->excludes(schema);
  config.callback([as, &config, &create] {
    if (create.parsed() && as.wanted->file.empty()
        && create.count("--from-stdin") == 0)
      throw CLI::RequiredError("--file or --from-stdin");
    choose_door(as, config);
  });
}

void add_release(const declarer& as, CLI::App& app) {
  auto& wanted = *as.wanted;
  auto& release = add_group(app, "release", "Who gets which version (Conflux)");
  as.add_server(release);
  auto& apply =
      as.add_for_one(release, "apply", "Releases a version", apply_release);
  apply.add_option("--version", wanted.version, "Which")->required();
  apply.add_option("--strategy", wanted.strategy, "To all, or to some")
      ->transform(CLI::IsMember({"stable", "canary"}, CLI::ignore_case));
  as.add_labels(apply, "Of a canary's clients: NAME=VALUE,…");
  auto& back = as.add_for_one(
      release, "rollback", "Makes an earlier version the default", roll_back);
  back.add_option("--to-version,--version", wanted.version, "Which")
      ->required();
  back.add_option("--mode", wanted.mode,
                  "emergency drops all rules with labels (stable_only)")
      ->check(CLI::IsMember({"stable_only", "emergency"}));
  for (auto* each : {&apply, &back})
    each->add_option("--comment", wanted.description, "Why");
  as.add_for_one(release, "status", "Shows the rules", release_status);
}

void add_admin(const declarer& as, CLI::App& app) {
  auto& wanted = *as.wanted;
  auto& admin =
      add_group(app, "admin", "Tenants, their users, the cluster (Conflux)");
  as.add_server(admin);
  as.add_named(add_group(admin, "tenant", "Tenants"), "create",
               "Makes a tenant", create_tenant, "name")
      .add_option("--quotas", wanted.quotas,
                  "max_configs=N,max_config_size_bytes=N,"
                  "max_versions_per_config=N,max_api_requests_per_minute=N")
      ->allow_extra_args(false);
  auto& user = as.add_named(add_group(admin, "user", "Users"), "create",
                            "Makes a user, with a password that is asked for",
                            create_user, "name");
  user.add_option("--role", wanted.role, "In that tenant (viewer)");
  auto& grant = as.add_named(add_group(admin, "role", "Roles"), "grant",
                             "Gives a user a role", grant_role, "role");
  grant.add_option("--user", wanted.user, "To whom")->required();
  auto& allow =
      as.add_named(add_group(admin, "permission", "What roles may do"), "add",
                   "Allows a role something", add_permission, "role");
  allow.add_option("--resource", wanted.resource, "/tenants/T/apps/A/*")
      ->required();
  allow
      .add_option("--action", wanted.action,
                  "read, write, delete, list, publish or admin")
      ->required();
  for (auto* each : {&user, &grant, &allow})
    as.add_tenant(*each);
  auto& cluster = add_group(admin, "cluster", "The cluster");
  as.add(cluster, "status", "Shows its nodes", cluster_status);
  as.add(add_group(cluster, "node", "Its nodes"), "add",
         "Makes a running node a member", add_node)
      .add_option("address,--address", wanted.name,
                  "HOST:PORT, as the list of members has it")
      ->required();
}

void add_auth(const declarer& as, CLI::App& app) {
  auto& auth = add_group(app, "auth", "The log-in at Conflux' door");
  as.add_server(auth);
  as.add(auth, "login", "Asks for name and password, and keeps the token",
         log_in)
      .add_option("--user,--username", as.wanted->user, "Who logs in");
  as.add(auth, "logout", "Forgets that token", log_out);
  as.add(auth, "status", "Shows who is logged in, and until when",
         login_status);
}

void add_apply(const declarer& as, CLI::App& app) {
  auto& wanted = *as.wanted;
  auto& apply =
      as.add(app, "apply", "Makes Conflux' configs and rules those of a folder",
             apply_folder);
  as.add_server(apply);
  apply.add_option("-f,--folder", wanted.file, "It has TENANT/APP/ENV/NAME")
      ->required();
  apply.add_flag("--dry-run", wanted.is_dry,
                 "Checks all and shows the differences; changes nothing");
  apply.add_flag("--check", wanted.fails_on_drift,
                 "As --dry-run, and fails if there are differences");
  apply.add_flag("--prune", wanted.prunes,
                 "Deletes the configs of the folder's applications that have "
                 "no file");
  apply.add_option("-m,--message", wanted.description,
                   "Describes new versions and proposals, such as by a commit");
}

} // namespace

void add_commands(CLI::App& app, action& chosen) {
  const declarer as{chosen};
  extend_config(as, *app.get_subcommand("config"));
  add_release(as, app);
  add_admin(as, app);
  add_auth(as, app);
  add_apply(as, app);
  // Else a stray --version is the program's: nothing is done, and all is well.
  for (const auto* name : {"config", "release", "admin", "auth"})
    app.get_subcommand(name)->fallthrough(false);
}

} // namespace muster::ctl::conflux
