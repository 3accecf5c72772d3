#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/base/secret.hpp"

/// AWS's access keys. Pure; any thread. Errors never quote a value.
namespace muster::aws {

struct credentials {
  std::string access_key_id;
  secret secret_access_key;
  secret session_token = {}; ///< only for temporary credentials
};

/// Refuses missing values, and those that AWS cannot have issued.
result<void> validate(const credentials& checked);

/// Reads one profile from the text of a shared credentials file.
result<credentials> parse_credentials(std::string_view text,
                                      std::string_view profile);

} // namespace muster::aws
