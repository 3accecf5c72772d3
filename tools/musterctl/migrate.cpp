#include <memory>

#include <CLI/CLI.hpp>

#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/migration.hpp"
#include "tools/musterctl/options.hpp"

namespace muster::ctl {

void add_migrate(CLI::App& app, action& chosen) {
  const auto wanted = std::make_shared<migration_options>();
  auto& command = *app.add_subcommand(
      "migrate", "Brings in the configs and accounts of a Nacos");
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
  command.callback(
      [wanted, &chosen] { chosen = [wanted] { return migrate(*wanted); }; });
}

} // namespace muster::ctl
