#pragma once

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

/// Secrets that the environment names as files: NAME_FILE instead of NAME.
namespace muster::source {

/// Reads a file with one line, and trims it. The error quotes neither the
/// content nor a `path` that may itself be the secret.
result<std::string> read_secret(const std::string& path);

/// The values of the variables that name the file of a secret.
std::vector<std::string>
secret_file_paths(const process_environment& variables);

struct environment_with_secrets {
  /// All variables except those that name the file of a secret.
  process_environment variables;
  /// NAME and the file's content, for each NAME_FILE.
  process_environment secrets;
};

/// Reads the files. The error has one line for each file that is unreadable,
/// empty or longer than one line, and for each secret that is given in both
/// forms. It never contains a secret.
result<environment_with_secrets>
read_secret_files(const process_environment& variables);

} // namespace muster::source
