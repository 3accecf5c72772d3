#include <cstdio>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "actors/core/base/redaction.hpp"
#include "actors/node/settings/command_list.hpp"
#include "actors/node/version/version.hpp"
#include "tools/musterctl/apply/report.hpp"
#include "tools/musterctl/cli/arguments.hpp"
#include "tools/musterctl/cli/completion.hpp"
#include "tools/musterctl/cli/help.hpp"
#include "tools/musterctl/cli/options.hpp"
#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/conflux/command_line.hpp"

namespace muster::ctl {

namespace {

constexpr int not_done = 1;
constexpr int wrong_command_line = 2;

/// CLI11 quotes arguments, and a misplaced one may be a password or a token.
std::string without_secrets(const CLI::ParseError& problem) {
  const std::string text = problem.what();
  if (dynamic_cast<const CLI::ExtrasError*>(&problem) != nullptr) {
    if (const auto at = text.find(" --"); at != std::string::npos)
      return "this command has no option '"
             + std::string(leading_name(std::string_view(text).substr(at + 1)))
             + "'";
    return "too many arguments (they are not shown, because they may be secrets)";
  }
  // As in `Could not convert: --password-stdin = VALUE`.
  const auto front = text.substr(0, text.find(" = "));
  const bool is_secret = problem.get_name() == "ConversionError"
                         && (front.contains("password") || front.contains("token"));
  return is_secret ? front : redact_credentials(text);
}

void report_usage_error(const scanned_arguments& given,
                        const CLI::ParseError& problem) {
  const auto& command = *given.command;
  if (given.mistake.empty() && problem.get_name() == "RequiredError"
      && !subcommands_of(command).empty()) {
    std::fputs(command.help().c_str(), stderr);
    return;
  }
  const auto text =
      printable(given.mistake.empty() ? without_secrets(problem) : given.mistake);
  std::fprintf(stderr, "musterctl: %s\nRun '%s --help' for usage.\n",
               text.c_str(), full_name(command).c_str());
}

/// Accepts the names that other tools use for these commands.
void add_aliases(CLI::App& parent) {
  for (auto* command : parent.get_subcommands([](CLI::App*) { return true; })) {
    if (command->get_name() == "list")
      command->alias("ls");
    if (command->get_name() == "remove" && !command->check_name("delete"))
      command->alias("delete");
    add_aliases(*command);
  }
}

void add_all_commands(CLI::App& app, action& chosen) {
  add_status(app, chosen);
  add_health(app, chosen);
  add_debug(app, chosen);
  add_tls(app, chosen);
  add_member(app, chosen);
  add_database(app, chosen);
  add_migrate(app, chosen);
  add_bridge(app, chosen);
  add_backup(app, chosen);
  add_resume(app, chosen);
  add_config(app, chosen);
  add_naming(app, chosen);
  add_namespace(app, chosen);
  add_policy(app, chosen);
  add_change(app, chosen);
  add_webhook(app, chosen);
  add_kv(app, chosen);
  add_hosts(app, chosen);
  add_xds(app, chosen);
  add_k8s(app, chosen);
  add_federation(app, chosen);
  add_operator(app, chosen);
  add_api(app, chosen);
  add_context(app, chosen);
  add_login(app, chosen);
  add_whoami(app, chosen);
  add_user(app, chosen);
  add_administrator(app, chosen);
  add_role(app, chosen);
  add_permission(app, chosen);
  conflux::add_commands(app, chosen);
  add_config_watch(app, chosen);
  add_aliases(app);
}

int exit_code_of(const error& why, const CLI::App& command) {
  const auto* flag = command.get_option_no_throw(gitops::detailed_exit_flag);
  return flag != nullptr && flag->count() > 0 && flag->as<bool>()
             ? gitops::detailed_exit_code(why)
             : not_done;
}

} // namespace

int run(int argc, const char* const* argv) {
  // The agent has the flags of `consul agent`, which CLI11 cannot parse.
  if (argc > 1 && std::string_view(argv[1]) == "agent") {
    std::fprintf(stderr, "musterctl: %s\n",
                 run_agent({argv + 2, argv + argc}).message.c_str());
    return not_done;
  }
  CLI::App app("Manage a Muster cluster: members, configs, services, users and "
               "backups.",
               "musterctl");
  set_help_layout(app);
  app.require_subcommand(1);
  app.set_version_flag("--version",
                       "musterctl " + std::string(build_text()),
                       "Print the version");
  add_global_options(app);
  action chosen;
  add_all_commands(app, chosen);
  app.add_flag_callback(
      "--list-interfaces",
      [&app] {
        std::printf("%s", list_commands(app, "musterctl").c_str());
        throw CLI::Success();
      },
      "List all commands and flags, one per line");
  if (argc > 1 && std::string_view(argv[1]) == completion_request) {
    std::fputs(complete_names(app, {argv + 2, argv + argc}).c_str(), stdout);
    return 0;
  }
  const auto given = scan_arguments(app, {argv + 1, argv + argc});
  // The parse needs the context, but `--help` must work with a broken one.
  const auto prepared = prepare_connections(given);
  try {
    // CLI11 takes a vector from its back.
    app.parse(std::vector(given.words.rbegin(), given.words.rend()));
  } catch (const CLI::ParseError& problem) {
    if (problem.get_exit_code() == 0 && !given.has_unknown_command)
      return app.exit(problem);
    report_usage_error(given, problem);
    return wrong_command_line;
  }
  const auto done = prepared ? chosen() : std::unexpected(prepared.error());
  if (!done) {
    std::fprintf(stderr, "musterctl: %s\n", redact_credentials(done.error().message).c_str());
    return exit_code_of(done.error(), *given.command);
  }
  if (std::fwrite(done->data(), 1, done->size(), stdout) != done->size()
      || std::fflush(stdout) != 0) {
    std::perror("musterctl: standard output");
    return not_done;
  }
  return 0;
}

} // namespace muster::ctl
