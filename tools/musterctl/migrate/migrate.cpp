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
                              "The source is an ApolloConfigDB, and goes into "
                              "this one of apollo.envs")
                  ->check([](const std::string& name) {
                    return name.empty() ? "names no environment" : "";
                  });
  auto* portal =
      command
          .add_option("--portal", wanted.portal,
                      "mysql://HOST/ApolloPortalDB: consumers, roles "
                      "and the portal's settings, too")
          ->needs(env);
  command
      .add_option("--portal-user", wanted.portal_user,
                  "Who reads there, if not --from-user")
      ->needs(portal);
  command
      .add_option("--apollo-port", wanted.port,
                  "The node's shared.http-port (8080)")
      ->needs(env);
  auto* file = command
                   .add_option("--token-file", wanted.token_file,
                               "Has apollo.admin-token, in place of a log-in")
                   ->needs(env);
  command
      .add_option("--token", wanted.token,
                  "The same on the command line, where others can read it")
      ->needs(env)
      ->excludes(file);
}

} // namespace

void add_migrate(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<migration_options>();
  auto& command = *app.add_subcommand(
      "migrate", "Brings in the configs and accounts of a Nacos or an Apollo");
  add_node_options(command, wanted->to);
  command
      .add_option("--from", wanted->from,
                  "postgresql://HOST/DATABASE, mysql://HOST/DATABASE or "
                  "http[s]://HOST:PORT/nacos")
      ->required();
  command.add_option("--from-user", wanted->user,
                     "Who reads there; the password is asked for");
  command.add_option("--from-ca", wanted->ca,
                     "With TLS: the CAs that vouch for the source (PEM)");
  command.add_option("--time-zone", wanted->time_zone,
                     "Of the times in the database (that of this host)");
  command.add_flag("--dry-run", wanted->dry_run,
                   "Report what differs, and change nothing");
  command.add_flag("--overwrite", wanted->overwrite,
                   "Also replace what was changed in Muster");
  add_apollo_options(command, wanted->apollo);
  command.callback([wanted, &chosen] {
    chosen = [wanted] {
      return wanted->apollo.env.empty() ? migrate(*wanted)
                                        : apollo::migrate(*wanted);
    };
  });
}

} // namespace muster::ctl
