#include "actors/node/settings/secret_files.hpp"

#include <algorithm>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/source.hpp"
#include "actors/node/settings/text_file.hpp"

namespace muster::source {
namespace {

constexpr std::string_view secret_file_suffix = "_FILE";

bool is_secret_variable(const std::string& variable) {
  const auto name = key_of_variable(variable);
  const auto* key = keys::find(name);
  if (key == nullptr || !key->hidden)
    return false;
  // These rows are hidden as a whole, although few of their values are secret.
  if (key->names.starts_with("otel."))
    return keys::flatten(name).ends_with("headers");
  return !keys::is_in_family(name) || keys::flatten(name).ends_with("password");
}

/// Returns NAME if `variable` is NAME_FILE for a secret, or else "".
std::string secret_named_by(const std::string& variable) {
  const bool is_setting =
      keys::find(variable) != nullptr && !keys::is_in_family(variable);
  if (is_setting || !variable.ends_with(secret_file_suffix))
    return {};
  auto name = variable.substr(0, variable.size() - secret_file_suffix.size());
  return is_secret_variable(name) ? name : std::string();
}

result<std::string> read_unless_set(const std::string& name,
                                    const std::string& path,
                                    const process_environment& variables) {
  if (std::ranges::any_of(variables, [&](const auto& each) {
        return each.first == name && !each.second.empty();
      }))
    return fail(errc::invalid_argument,
                name + " is also set; remove one of the two variables");
  return read_secret(path);
}

} // namespace

result<std::string> read_secret(const std::string& path) {
  // The value may be the secret itself, put there by mistake.
  if (std::error_code failed; !path.starts_with('/') && !path.starts_with("./")
                              && !std::filesystem::exists(path, failed))
    return fail(errc::invalid_argument,
                "there is no such file; the value must be the path of a file "
                "that contains the secret");
  const auto text = read_text(path);
  MUSTER_TRY(text);
  const auto content = ascii::trim_space(*text);
  if (content.empty())
    return fail(errc::invalid_argument, path + ": the file is empty");
  if (content.contains('\n'))
    return fail(errc::invalid_argument,
                path + ": the file must contain only the secret, on one line");
  return std::string(content);
}

std::vector<std::string>
secret_file_paths(const process_environment& variables) {
  std::vector<std::string> paths;
  for (const auto& [variable, value] : variables)
    if (!value.empty() && !secret_named_by(variable).empty())
      paths.push_back(value);
  return paths;
}

result<environment_with_secrets>
read_secret_files(const process_environment& variables) {
  environment_with_secrets out;
  std::string errors;
  for (const auto& [variable, value] : variables) {
    auto name = value.empty() ? std::string() : secret_named_by(variable);
    if (name.empty()) {
      out.variables.emplace_back(variable, value);
    } else if (auto content = read_unless_set(name, value, variables)) {
      out.secrets.emplace_back(std::move(name), std::move(*content));
    } else {
      errors += errors.empty() ? "environment " : "\nenvironment ";
      errors += variable;
      errors += ": ";
      errors += content.error().message;
    }
  }
  if (!errors.empty())
    return fail(errc::invalid_argument, std::move(errors));
  return out;
}

} // namespace muster::source
