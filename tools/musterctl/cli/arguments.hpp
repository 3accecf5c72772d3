#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"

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
  /// The last value of each option, by its first long flag. `--node` has all.
  std::map<std::string, std::string> values;
  /// The option at the end of the line, if it lacks its value.
  std::string unfinished_flag;
  std::size_t argument_count = 0;

  std::string value_of(const std::string& flag,
                       const std::string& fallback = {}) const {
    const auto found = values.find(flag);
    return found != values.end() ? found->second : fallback;
  }
};

/// Also applies MUSTER_OUTPUT, and turns `help COMMAND` into `COMMAND --help`.
/// A global option that the command has no use for is dropped.
scanned_arguments scan_arguments(const CLI::App& root,
                                 std::vector<std::string> words);

/// Selects the context and the client certificate. Their options apply to all
/// commands, so none of them declares them.
result<void> prepare_connections(const scanned_arguments& given);

/// Such as `musterctl member list`.
std::string full_name(const CLI::App& command);

std::vector<const CLI::App*> subcommands_of(const CLI::App& command);

} // namespace muster::ctl
