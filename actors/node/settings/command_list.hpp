#pragma once

#include <string>

#include <CLI/App.hpp>

/// Lists a program's command line interface from its own definitions.
namespace muster {

/// Returns one `command NAME …`, `flag NAME --…` or `argument NAME …` line for
/// each element of a program or command and of all its subcommands.
inline std::string list_commands(const CLI::App& app, const std::string& name) {
  std::string out;
  const auto add = [&](const char* kind, const std::string& what) {
    out += std::string(kind) + ' ' + name + ' ' + what + '\n';
  };
  for (const auto* option : app.get_options()) {
    for (const auto& each : option->get_lnames())
      add("flag", "--" + each);
    for (const auto& each : option->get_snames())
      add("flag", "-" + each);
    if (option->get_positional())
      add("argument", option->get_name(true));
  }
  for (const auto* command :
       app.get_subcommands([](const CLI::App*) { return true; })) {
    add("command", command->get_name());
    out += list_commands(*command, name + ' ' + command->get_name());
  }
  return out;
}

} // namespace muster
