#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

/// A first pass over the command line, for what CLI11 cannot do: options before
/// the command that declares them, and hints for typos.
namespace muster::ctl {

struct scanned_arguments {
  /// For CLI11: the global options follow the last command name.
  std::vector<std::string> words;
  /// The last command that was recognized. Never null.
  const CLI::App* command = nullptr;
  /// Names the first unknown command or option; empty if there is none.
  std::string mistake;
  bool has_unknown_command = false;
  /// These apply to all commands, so none of them declares them.
  std::string client_certificate, client_key;
};

/// Also applies MUSTER_OUTPUT, and turns `help COMMAND` into `COMMAND --help`.
/// A global option that the command has no use for is dropped.
scanned_arguments scan_arguments(const CLI::App& root,
                                 std::vector<std::string> words);

/// Such as `musterctl member list`.
std::string full_name(const CLI::App& command);

std::vector<const CLI::App*> subcommands_of(const CLI::App& command);

} // namespace muster::ctl
