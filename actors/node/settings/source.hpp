#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

/// The places settings come from, each turned into the same list of entries.
namespace muster::source {

/// One key with its value, as somebody wrote it.
struct entry {
  std::string key;
  std::string value;
  /// Where: "conf/application.yml:12", "environment", "command line".
  std::string place;
  /// Why the value is unusable (a YAML tag, a placeholder); else empty.
  std::string problem{};
  /// A secret from a file, in which `${` starts no placeholder.
  bool is_literal = false;
};

using entries = std::vector<entry>;

/// Nested and dotted keys alike; a list of scalars becomes one value with
/// commas. `name` is for `place` and errors. Errors: malformed YAML with its
/// line, more than one document, more than 20,000 entries or 64 levels (aliases
/// can make a small file large). A value that YAML reads as syntax, such as
/// `!secret`, becomes the entry's `problem`.
result<entries> parse_yaml(std::string_view text, const std::string& name);

/// Java's format: # and ! comments, '=', ':' or a blank as separator, \ at the
/// end of a line continues it, escapes with \uXXXX.
result<entries> parse_properties(std::string_view text,
                                 const std::string& name);

/// Reads `path` (text_file.hpp); .properties by its name, else YAML.
result<entries> read_file(const std::string& path);

/// Settings in the environment, weakest first: Spring-style names, names of
/// Nacos' Docker image, NACOS_*, BATATA_*, MUSTER_*. `warnings` gets a line for
/// a name of another product that would mislead. For `secrets`, see
/// secret_files.hpp.
entries from_environment(const process_environment& variables,
                         std::vector<std::string>& warnings,
                         const process_environment& secrets = {});

/// The key that a variable sets; empty if the variable is not meant for Muster.
std::string key_of_variable(const std::string& variable);

/// Replaces ${NAME} and ${NAME:default} in all values: from the environment,
/// then from other entries (the last of a name counts). A name that is nowhere,
/// one that needs itself or an open brace becomes the entry's `problem`: files
/// for containers hold such values for databases that are not used. In
/// `server.port=${SERVER_PORT:8848}` the name does not mean the key itself.
void expand_placeholders(entries& all, const process_environment& variables);

} // namespace muster::source
