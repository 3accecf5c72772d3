// musterctl conflux, and the same commands at the top level: auth, release,
// admin, apply, and Conflux's part of config.
#include "tools/musterctl/conflux/command_line.hpp"
#include "tools/musterctl/apply/report.hpp"

#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/apply/nacos_folder.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/conflux/command_options.hpp"

namespace muster::ctl::conflux {

namespace {

/// An unset shell variable must not select the default server or tenant.
std::string not_empty(const std::string& value) {
  return value.empty() ? "must not be empty" : "";
}

/// Declares commands that all fill the same `command_options` object.
struct declarer {
  action& chosen;
  std::shared_ptr<command_options> wanted = std::make_shared<command_options>();

  void choose(command& does) const {
    chosen = [&does, given = wanted] { return execute_command(does, *given); };
  }

  CLI::App& add(CLI::App& to, const char* name, const char* about,
                command& does) const {
    auto& made = *to.add_subcommand(name, about);
    made.callback([*this, &does] { choose(does); });
    add_output_option(made, wanted->output);
    return made;
  }

  void add_server(CLI::App& to) const {
    to.add_option("--server,--node", wanted->server,
                  "Address of the Conflux API (default: that of the context, "
                  "server_endpoint in "
                  "~/.conflux/config.yaml, or 127.0.0.1:8080)")
        ->check(not_empty)
        ->group(global_options);
    to.add_option("--ca", wanted->ca,
                  "Use TLS, and verify the node with the CA certificates in "
                  "this PEM file (default: $MUSTER_CACERT)")
        ->group(global_options);
  }

  void add_tenant(CLI::App& to) const {
    to.add_option(
          "--tenant", wanted->tenant,
          "Conflux tenant (default: default_tenant in ~/.conflux/config.yaml)")
        ->check(not_empty);
  }

  CLI::App& add_for_one(CLI::App& to, const char* name, const char* about,
                        command& does) const {
    auto& made = add(to, name, about, does);
    made.add_option("name", wanted->name, "Name of the config")->required();
    add_tenant(made);
    made.add_option("--app", wanted->app, "Conflux application")->required();
    made.add_option("--env", wanted->env, "Conflux environment")->required();
    return made;
  }

  CLI::App& add_named(CLI::App& to, const char* name, const char* about,
                      command& does, const char* named) const {
    auto& made = add(to, name, about, does);
    made.add_option(named, wanted->name, "Name")->required();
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

/// `get`, `list` and `history` are Nacos commands unless a Conflux-only flag is
/// given. This runs after the Nacos command has been chosen.
void choose_api(const declarer& as, const CLI::App& config) {
  const auto& given = *config.get_subcommands().front();
  auto& wanted = *as.wanted;
  const auto& name = given.get_name();
  const bool is_shared = name == "get" || name == "list" || name == "history";
  if (!is_shared && name != "versions" && name != "create") {
    if (config.count("--server") > 0 && name != "watch")
      throw CLI::ValidationError(
          "--server",
          "config " + name + " works only with Nacos configs; use --node");
    return;
  }
  const auto has = [&](const char* flag) {
    const auto* option = given.get_option_no_throw(flag);
    return option != nullptr && option->count() > 0;
  };
  if (is_shared && !has("--tenant") && !has("--env") && !has("--labels")
      && config.count("--server") == 0 && !(name != "list" && has("--app")))
    return;
  if (config.count("--namespace") > 0 || has("--group") || has("--data-id")
      || has("--tags"))
    throw CLI::ValidationError(
        "options for Nacos configs (--namespace, --group, --data-id, --tags) "
        "cannot be combined with those for Conflux (--tenant, --env, --labels, "
        "--server)");
  if (has("--as-of"))
    throw CLI::ValidationError("--as-of", "use --version for a Conflux config");
  if (wanted.server.empty())
    wanted.server = given_to(config, "--node");
  wanted.ca = given_to(config, "--ca");
  if (!is_shared)
    return;
  wanted.app = given_to(given, "--app");
  wanted.output = given_to(given, "--output");
  if (name != "list")
    wanted.name = given_to(given, "data-id");
  if (name == "get") {
    wanted.version = given_to(given, "--version");
    // Scripts get the content, whatever default_output says.
    if (wanted.output.empty())
      wanted.output = "raw";
  }
  as.choose(name == "get"    ? get_config
            : name == "list" ? list_configs
                             : list_versions);
}

constexpr const char* labels_help = "Print the Conflux version that a client "
                                    "with the labels NAME=VALUE,... gets";

void add_create(const declarer& as, CLI::App& config) {
  auto& wanted = *as.wanted;
  auto& create = as.add_for_one(
      config, "create",
      "Create a Conflux config, or release a new version of it", create_config);
  auto* file =
      create.add_option("-f,--file", wanted.file, "File with the content");
  create.add_flag("--from-stdin")
      ->description("Read the content from standard input")
      ->excludes(file);
  create.add_option(
      "--format", wanted.format,
      "Format of the content (default: from the file extension of NAME)");
  create.add_option("--description", wanted.description,
                    "Description of the version");
  auto* schema = create.add_option("--schema", wanted.schema_file,
                                   "JSON Schema that the content must match");
  create.add_flag("--encrypt", wanted.encrypts, "Store the content encrypted");
  create
      .add_flag("--no-release", wanted.skips_release,
                "Add the version without releasing it; see 'release apply'")
      ->excludes(schema);
  create.callback([as, &create] {
    if (as.wanted->file.empty() && create.count("--from-stdin") == 0)
      throw CLI::RequiredError("--file or --from-stdin");
    as.choose(create_config);
  });
}

/// `conflux config`, which has none of the options for Nacos configs.
void add_own_config(const declarer& as, CLI::App& parent) {
  auto& wanted = *as.wanted;
  auto& config = add_group(parent, "config", "Read and create Conflux configs");
  as.add_server(config);
  auto& listing = as.add(config, "list", "List configs", list_configs);
  as.add_tenant(listing);
  listing.add_option("--app", wanted.app, "Only configs of this application");
  listing.add_option("--env", wanted.env, "Only configs in this environment");
  auto& get = as.add_for_one(config, "get", "Print the content of a config",
                             get_config);
  get.remove_option(get.get_option("--output"));
  add_raw_output_option(get, wanted.output);
  get.add_option("--version", wanted.version, "Print this version");
  as.add_labels(get, labels_help)->excludes("--version");
  get.callback([as] {
    if (as.wanted->output.empty())
      as.wanted->output = "raw";
    as.choose(get_config);
  });
  as.add_for_one(config, "history", "List the versions of a config",
                 list_versions)
      .alias("versions");
  add_create(as, config);
}

void extend_config(const declarer& as, CLI::App& config) {
  auto& wanted = *as.wanted;
  config
      .add_option("--server", wanted.server,
                  "Address of the Conflux API, for Conflux configs")
      ->check(not_empty)
      ->excludes("--node");
  auto& get = *config.get_subcommand("get");
  auto& history = *config.get_subcommand("history");
  for (auto* each : {&get, &history, config.get_subcommand("list")}) {
    as.add_tenant(*each);
    each->add_option("--env", wanted.env, "Conflux environment");
  }
  for (auto* each : {&get, &history})
    each->add_option("--app", wanted.app, "Conflux application");
  as.add_labels(get, labels_help)->excludes("--version");
  as.add_for_one(config, "versions",
                 "Alias of 'config history' for Conflux configs",
                 list_versions);
  add_create(as, config);
  config.callback([as, &config] { choose_api(as, config); });
}

void add_release(const declarer& as, CLI::App& app) {
  auto& wanted = *as.wanted;
  auto& release = add_group(
      app, "release", "Release and roll back versions of Conflux configs");
  as.add_server(release);
  auto& apply =
      as.add_for_one(release, "apply", "Release a version", apply_release);
  apply.add_option("--version", wanted.version, "Version number")->required();
  apply
      .add_option(
          "--strategy", wanted.strategy,
          "Release to all clients (stable) or to those with --labels (canary)")
      ->transform(CLI::IsMember({"stable", "canary"}, CLI::ignore_case));
  as.add_labels(apply, "Labels of the canary clients: NAME=VALUE,...");
  auto& back = as.add_for_one(release, "rollback",
                              "Make an earlier version the default", roll_back);
  back.add_option("--to-version,--version", wanted.version, "Version number")
      ->required();
  back.add_option(
          "--mode", wanted.mode,
          "emergency also removes all canary rules (default: stable_only)")
      ->check(CLI::IsMember({"stable_only", "emergency"}));
  for (auto* each : {&apply, &back})
    each->add_option("--comment", wanted.description, "Reason for the change");
  as.add_for_one(release, "status", "Show the release rules", release_status);
}

void add_admin(const declarer& as, CLI::App& app) {
  auto& wanted = *as.wanted;
  auto& admin =
      add_group(app, "admin", "Manage Conflux tenants and their users");
  as.add_server(admin);
  auto& tenant = add_group(admin, "tenant", "Manage tenants");
  as.add_named(tenant, "create", "Create a tenant", create_tenant, "name")
      .add_option("--quotas", wanted.quotas,
                  "Comma-separated: max_configs=N, max_config_size_bytes=N, "
                  "max_versions_per_config=N, max_api_requests_per_minute=N")
      ->allow_extra_args(false);
  as.add_named(tenant, "delete",
               "Delete a tenant that has no configs, with its roles",
               delete_tenant, "name");
  auto& user = as.add_named(
      add_group(admin, "user", "Manage the users of a tenant"), "create",
      "Create a user; prompts for the password", create_user, "name");
  user.add_option("--role", wanted.role,
                  "Role in the tenant (default: viewer)");
  auto& grant =
      as.add_named(add_group(admin, "role", "Assign tenant roles"), "grant",
                   "Assign a role to a user", grant_role, "role");
  grant.add_option("--user", wanted.user, "User name")->required();
  auto& allow = as.add_named(
      add_group(admin, "permission", "Grant permissions on Conflux resources"),
      "add", "Grant a permission to a role", add_permission, "role");
  allow
      .add_option("--resource", wanted.resource,
                  "Path such as /tenants/acme/apps/shop/*")
      ->required();
  allow
      .add_option("--action", wanted.action,
                  "read, write, delete, list, publish or admin")
      ->required();
  for (auto* each : {&user, &grant, &allow})
    as.add_tenant(*each);
  auto& cluster = add_group(
      admin, "cluster",
      "Aliases of 'status' and 'member add' that use the Conflux API");
  as.add(cluster, "status", "List the nodes; see 'musterctl status'",
         cluster_status);
  as.add(add_group(cluster, "node", "Add nodes"), "add",
         "Add a running node; see 'musterctl member add'", add_node)
      .add_option("address,--address", wanted.name,
                  "Main address of the node, as HOST:PORT")
      ->required();
}

void add_auth(const declarer& as, CLI::App& app) {
  auto& auth =
      add_group(app, "auth", "Show or change the login for the Conflux API");
  as.add_server(auth);
  as.add(auth, "login",
         "Alias of 'login --server' that prompts for the user name", log_in)
      .add_option("--user,--username", as.wanted->user, "User name");
  as.add(auth, "logout", "Alias of 'logout --server'", log_out);
  as.add(auth, "status", "Show the current user and when the token expires",
         login_status);
}

/// With --server, `login` and `logout` use the Conflux API.
void extend_login(const declarer& as, CLI::App& app) {
  auto& login = *app.get_subcommand("login");
  auto& logout = *app.get_subcommand("logout");
  for (auto* each : {&login, &logout})
    each->add_option("--server", as.wanted->server,
                     "Address of the Conflux API, for the Conflux commands")
        ->check(not_empty)
        ->excludes("--node");
  // Runs after the commands' own callbacks, and replaces their choice.
  app.callback([as, &login, &logout] {
    if (logout.count("--server") > 0)
      as.choose(log_out);
    if (login.count("--server") == 0)
      return;
    as.wanted->ca = given_to(login, "--ca");
    as.wanted->user =
        login.count("--user") > 0 ? given_to(login, "--user") : "nacos";
    as.choose(log_in);
  });
}

CLI::App& add_apply(const declarer& as, CLI::App& app) {
  auto& wanted = *as.wanted;
  auto& apply = as.add(app, "apply", "Make Conflux configs match a directory",
                       apply_folder);
  as.add_server(apply);
  apply
      .add_option("-f,--folder", wanted.file,
                  "Directory with the layout TENANT/APP/ENV/NAME")
      ->required();
  apply.add_flag("--dry-run", wanted.is_dry,
                 "Validate and show the differences, but change nothing");
  apply.add_flag("--check", wanted.fails_on_drift,
                 "Like --dry-run, but exit with 1 if there are differences");
  apply.add_flag(gitops::detailed_exit_flag, wanted.has_detailed_exit_code,
                 "Exit with 3 if --check or --dry-run finds differences, 4 for "
                 "invalid input, and 5 if the node is unavailable");
  apply.add_flag(
      "--prune", wanted.prunes,
      "Delete configs that have no file, in the applications or groups that "
      "the directory contains");
  apply.add_option(
      "-m,--message", wanted.description,
      "Description for new versions and proposals, such as a commit message");
  apply
      .add_option(
          "--policy-node", wanted.main_port,
          "For Conflux configs under a policy: the main port of a node, "
          "which masks the diffs and takes change requests")
      ->option_text("HOST:PORT");
  return apply;
}

void extend_apply_for_nacos(const declarer& as, CLI::App& apply) {
  apply.description("Make Conflux or Nacos configs match a directory");
  auto* nacos = apply.add_flag("--nacos")->description(
      "Apply Nacos configs, with the layout NAMESPACE/GROUP/DATA_ID. The "
      "node's default is then $MUSTER_ADDR, the current context, or "
      "127.0.0.1:8848");
  nacos->excludes("--policy-node");
  apply.callback([as, nacos] {
    as.choose(apply_folder);
    if (nacos->count() > 0)
      as.chosen = [given = as.wanted] {
        return gitops::apply_nacos_folder(*given);
      };
  });
}

} // namespace

void add_commands(CLI::App& app, action& chosen) {
  const declarer as{chosen};
  extend_config(as, *app.get_subcommand("config"));
  extend_login(as, app);
  extend_apply_for_nacos(as, add_apply(as, app));
  auto& own = *app.add_subcommand(
      "conflux", "Manage Conflux configs, releases, tenants and logins");
  own.require_subcommand(1);
  as.add_server(own);
  add_own_config(as, own);
  add_apply(as, own);
  for (auto* parent : {&app, &own}) {
    add_release(as, *parent);
    add_admin(as, *parent);
    add_auth(as, *parent);
    // Otherwise a stray --version would print the program's version and exit
    // with success, without running the command.
    for (const auto* name : {"config", "release", "admin", "auth"})
      parent->get_subcommand(name)->fallthrough(false);
  }
  for (const std::string name : {"release", "admin", "auth"})
    app.get_subcommand(name)->description("Alias of 'conflux " + name + "'");
}

} // namespace muster::ctl::conflux
