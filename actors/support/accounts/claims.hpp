#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/ids.hpp"

/// Encodes and parses the claims of a JWT access token. Pure and thread-safe.
namespace muster::accounts {

struct claims {
  std::string user;             ///< `sub`; never empty
  std::chrono::sys_seconds end; ///< `exp`: the last valid second
  /// `cred`: the log index at which the user's password was set. Tokens from
  /// Nacos lack it, and Nacos ignores it in ours.
  std::optional<log_index> credentials;

  bool operator==(const claims&) const = default;
};

std::string to_json(const claims& all);

/// Returns nullopt unless the text is one flat object without duplicate names
/// in which those three claims are valid. Other claims are ignored.
std::optional<claims> read_claims(std::string_view json);

} // namespace muster::accounts
