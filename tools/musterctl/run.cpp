#include <cstdio>

#include <CLI/CLI.hpp>

#include "actors/node/settings/command_list.hpp"
#include "actors/node/version/version.hpp"
#include "tools/musterctl/commands.hpp"
#include "tools/musterctl/conflux/command_line.hpp"

namespace muster::ctl {

namespace {

constexpr int not_done = 1;
constexpr int wrong_command_line = 2;

} // namespace

int run(int argc, const char* const* argv) {
  CLI::App app("Muster's command line: makes what a cluster needs.",
               "musterctl");
  app.require_subcommand(1);
  app.set_version_flag("--version",
                       "musterctl " + std::string(build_text()));
  action chosen;
  add_tls(app, chosen);
  add_member(app, chosen);
  add_migrate(app, chosen);
  add_backup(app, chosen);
  add_config(app, chosen);
  add_naming(app, chosen);
  add_namespace(app, chosen);
  add_api(app, chosen);
  add_login(app, chosen);
  add_user(app, chosen);
  add_role(app, chosen);
  add_permission(app, chosen);
  conflux::add_commands(app, chosen);
  app.add_flag_callback(
      "--list-interfaces",
      [&app] {
        std::printf("%s", list_commands(app, "musterctl").c_str());
        throw CLI::Success();
      },
      "List all commands and flags, then end");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& problem) {
    return app.exit(problem) == 0 ? 0 : wrong_command_line;
  }
  const auto done = chosen();
  if (!done) {
    std::fprintf(stderr, "musterctl: %s\n", done.error().message.c_str());
    return not_done;
  }
  if (std::fwrite(done->data(), 1, done->size(), stdout) != done->size()
      || std::fflush(stdout) != 0) {
    std::perror("musterctl: standard output");
    return not_done;
  }
  return 0;
}

} // namespace muster::ctl
