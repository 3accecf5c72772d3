// musterctl bridge
#include <string>

#include <CLI/CLI.hpp>

#include "tools/musterctl/bridge/bridge_requests.hpp"
#include "tools/musterctl/cli/command_group.hpp"

namespace muster::ctl {

namespace {
namespace bridge_commands {

using bridge_requests::bridge_options;
using bridge_group = command_group<bridge_options>;
using handler = decltype(&bridge_requests::add);

/// An unset shell variable must not select everything or drop a credential.
std::string reject_empty(const std::string& text) {
  return text.empty() ? "must not be empty" : "";
}

void check_urls(bridge_options& wanted) {
  if (wanted.urls.empty())
    throw CLI::ValidationError(
        "name the remote side with --nacos, --consul or --apollo");
  if (wanted.urls.find_first_of("@?") != std::string::npos)
    throw CLI::ValidationError("a URL must not contain credentials or a query; "
                               "use --from-user and --from-secret-file");
}

void check_update(bridge_options& wanted) {
  if (!wanted.urls.empty())
    return check_urls(wanted);
  if (wanted.user.empty() && wanted.secret_file.empty()
      && wanted.ca_file.empty() && wanted.certificate_file.empty()
      && !wanted.is_new_system)
    throw CLI::ValidationError("give the URLs, a credential or --new-system");
}

void check_selection(bridge_options& wanted) {
  if (wanted.selects_all != wanted.conflict_id.empty())
    throw CLI::ValidationError("give either the ID of a conflict or --all");
}

/// Adds a command whose first argument is a bridge's name.
CLI::App& declare(const bridge_group& commands, const char* name,
                  const char* about, handler send,
                  void (*validate)(bridge_options&) = nullptr) {
  auto& command = *commands.add(name, about, send, validate);
  command.add_option("name", commands.options().name, "The bridge's name")
      ->required()
      ->check(reject_empty);
  return command;
}

void declare_credentials(CLI::App& command, bridge_options& wanted) {
  const auto file = [&](const char* flag, std::string& to, const char* about) {
    return command.add_option(flag, to, about)
        ->option_text("FILE")
        ->check(reject_empty);
  };
  command.add_option("--from-user", wanted.user,
                     "User on the remote side; prompts for the password "
                     "unless it is in a file");
  file("--from-secret-file", wanted.secret_file,
       "File with the password, or with the Consul or Apollo token; - is "
       "standard input");
  file("--from-ca", wanted.ca_file,
       "Verify the remote side with the CA certificates in this PEM file");
  auto* certificate = file("--from-cert", wanted.certificate_file,
                           "Present this PEM certificate to the remote side");
  auto* key = file("--from-key", wanted.key_file, "Key of that certificate");
  certificate->needs(key);
  key->needs(certificate);
}

void declare_add(const bridge_group& commands) {
  auto& wanted = commands.options();
  auto& command =
      declare(commands, "add", "Link this cluster to a running system",
              &bridge_requests::add, &check_urls);
  const auto remote = [&](const char* flag, const char* kind,
                          const char* about) {
    return command.add_option(flag, wanted.urls, about)
        ->option_text("URL,...")
        ->each([&wanted, kind](const std::string&) { wanted.system = kind; });
  };
  auto* of_nacos = remote("--nacos", "NACOS", "The servers of a Nacos cluster");
  auto* of_consul =
      remote("--consul", "CONSUL", "The servers of a Consul datacenter")
          ->excludes(of_nacos);
  auto* of_apollo =
      remote("--apollo", "APOLLO", "The servers of an Apollo portal")
          ->excludes(of_nacos, of_consul);
  declare_credentials(command, wanted);
  const auto scope = [&](const char* flag, const char* about) {
    return command.add_option(flag, wanted.scopes, about)->check(reject_empty);
  };
  scope("--namespace",
        "Only these Nacos namespaces (default: all, also new ones)")
      ->delimiter(',')
      ->needs(of_nacos);
  scope("--prefix", "Only the Consul keys with this prefix; can be repeated")
      ->needs(of_consul);
  scope("--env", "Only these Apollo environments")
      ->delimiter(',')
      ->needs(of_apollo);
  command.add_flag("--no-services", wanted.skips_services,
                   "Do not copy services");
  command
      .add_flag("--no-configs", wanted.skips_configs,
                "Do not copy configs or keys")
      ->excludes("--no-services");
  command
      .add_option("--shared-group", wanted.shared_groups,
                  "Config groups that both sides can write, or '' for none "
                  "(default: dubbo,mapping)")
      ->option_text("GROUP,...")
      ->delimiter(',')
      ->needs(of_nacos);
  command.add_flag("--dry-run", wanted.is_dry_run,
                   "Report what would be copied, but change nothing");
  add_output_option(command, wanted.format);
}

void declare_update(const bridge_group& commands) {
  auto& wanted = commands.options();
  auto& command =
      declare(commands, "update", "Change a bridge's URLs or credentials",
              &bridge_requests::update, &check_update);
  command
      .add_option(
          "urls", wanted.urls,
          "The remote servers. With them, all credentials are replaced; "
          "without them, only those that you give")
      ->option_text("URL,...")
      ->check(reject_empty);
  declare_credentials(command, wanted);
  command.add_flag("--new-system", wanted.is_new_system,
                   "Accept servers that belong to another system");
  command.add_flag("--dry-run", wanted.is_dry_run,
                   "Report what would be copied, but change nothing");
  add_output_option(command, wanted.format);
}

void declare_reports(const bridge_group& commands) {
  auto& wanted = commands.options();
  auto& command = *commands.add(
      "status", "Show the lag, problems and what is still on the remote side",
      &bridge_requests::status);
  command.add_option("name", wanted.name, "The bridge's name (default: all)");
  command.add_flag("--services", wanted.lists_services,
                   "List each service's providers and consumers");
  command.add_option("--filter", wanted.filter,
                     "List the services whose names contain this text");
  add_output_option(command, wanted.format);
  add_output_option(declare(commands, "verify",
                            "Compare both sides, and fail if they differ",
                            &bridge_requests::verify),
                    wanted.format);
}

void declare_cutover(const bridge_group& commands) {
  auto& wanted = commands.options();
  auto& command = declare(commands, "cutover",
                          "Make Muster the writable side for configs or keys",
                          &bridge_requests::cut_over);
  command
      .add_option(
          "scope", wanted.scopes,
          "Namespaces, environments, or any prefixes of the copied keys "
          "(default: all)")
      ->option_text("SCOPE...")
      ->check(reject_empty);
  command.add_flag("--undo", wanted.undoes,
                   "Make the remote side writable again");
  command.add_flag("--force", wanted.is_forced,
                   "Do not check that both sides are equal");
}

void declare_confirm(const bridge_group& commands) {
  declare(commands, "confirm", "Allow the changes that a bridge holds back",
          &bridge_requests::confirm)
      .add_option("subject", commands.options().subject,
                  "A service or entry as the status names it, or its parts up "
                  "to a slash (default: all)")
      ->check(reject_empty);
}

void declare_conflicts(const bridge_group& commands) {
  auto& wanted = commands.options();
  auto& listing = declare(commands, "conflicts",
                          "List what was written on the side that follows",
                          &bridge_requests::conflicts);
  listing.add_option("id", wanted.conflict_id, "Print this conflict's content");
  add_output_option(listing, wanted.format);
  const auto resolution = [&](const char* name, const char* about, handler send,
                              const char* about_all) {
    auto& command = declare(commands, name, about, send, &check_selection);
    command.add_option("id", wanted.conflict_id, "The conflict's ID");
    command.add_flag("--all", wanted.selects_all, about_all);
  };
  resolution("apply", "Write a conflict's version on the writable side",
             &bridge_requests::apply, "All conflicts");
  resolution("discard",
             "Delete a conflict; for an extra entry, delete the entry",
             &bridge_requests::discard, "All conflicts except extra entries");
}

void declare_remove(const bridge_group& commands) {
  auto& wanted = commands.options();
  auto& command =
      declare(commands, "remove", "Remove a bridge and its copies of instances",
              &bridge_requests::remove);
  command.add_flag("--consumers-moved", wanted.has_moved_consumers,
                   "Confirm that all consumers and listeners have moved, "
                   "whatever the remote side reports");
  command.add_flag("--force", wanted.is_forced,
                   "Remove it even if clients still depend on it");
  command.add_flag(
      "--abandon", wanted.abandons,
      "Do not contact the remote side, and leave the copies there");
  command.add_option("--timeout", wanted.timeout_s,
                     "How long to wait for the removal (default: 300)");
}

} // namespace bridge_commands
} // namespace

void add_bridge(CLI::App& app, action& chosen) {
  const bridge_commands::bridge_group commands(
      app, chosen, "bridge",
      "Move from a running Nacos, Consul or Apollo, one service at a time");
  bridge_commands::declare_add(commands);
  bridge_commands::declare_update(commands);
  bridge_commands::declare_reports(commands);
  bridge_commands::declare_cutover(commands);
  bridge_commands::declare_confirm(commands);
  bridge_commands::declare_conflicts(commands);
  bridge_commands::declare_remove(commands);
}

} // namespace muster::ctl
