#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/migrate/apollo/source.hpp"
#include "tools/musterctl/migrate/migration.hpp"

namespace muster::ctl {

namespace {

void add_apollo_options(CLI::App& command, apollo_options& wanted) {
  auto* env = command
                  .add_option("--env", wanted.env,
                              "Migrate an ApolloConfigDB into this "
                              "environment, which must be in apollo.envs")
                  ->check([](const std::string& name) {
                    return name.empty() ? "must not be empty" : "";
                  });
  auto* portal = command
                     .add_option("--portal", wanted.portal,
                                 "Also migrate consumers, roles and settings "
                                 "from mysql://HOST/ApolloPortalDB")
                     ->needs(env);
  command
      .add_option("--portal-user", wanted.portal_user,
                  "User for the portal database (default: --from-user)")
      ->needs(portal);
  command
      .add_option("--apollo-port", wanted.port,
                  "Port of the node's Apollo API (default: 8080)")
      ->needs(env);
  auto* file =
      command
          .add_option("--token-file", wanted.token_file,
                      "File with apollo.admin-token, to use instead of a login")
          ->needs(env);
  command
      .add_option("--token", wanted.token,
                  "The token itself. Other users of this host can see it, so "
                  "prefer --token-file")
      ->needs(env)
      ->excludes(file);
}

} // namespace

void add_migrate(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<migration_options>();
  auto& command = *app.add_subcommand(
      "migrate", "Copy configs and accounts from Nacos or Apollo");
  add_node_options(command, wanted->to);
  command
      .add_option("--from", wanted->from,
                  "postgresql://HOST/DATABASE, mysql://HOST/DATABASE or "
                  "http[s]://HOST:PORT/nacos")
      ->required();
  command.add_option("--from-user", wanted->user,
                     "User for the source; prompts for the password");
  command.add_option(
      "--from-ca", wanted->ca,
      "Verify the source with the CA certificates in this PEM file");
  command.add_option(
      "--time-zone", wanted->time_zone,
      "Time zone of the database's timestamps (default: this host's)");
  command.add_flag("--dry-run", wanted->dry_run,
                   "Report the differences, but change nothing");
  command.add_flag("--overwrite", wanted->overwrite,
                   "Also replace records that were changed in Muster");
  add_apollo_options(command, wanted->apollo);
  command.callback([wanted, &chosen] {
    chosen = [wanted] {
      return wanted->apollo.env.empty() ? migrate(*wanted)
                                        : apollo::migrate(*wanted);
    };
  });
}

} // namespace muster::ctl
