#pragma once

#include <string>
#include <vector>

#include "actors/node/settings/settings.hpp"

namespace muster {

/// A setting that contradicts `security.mode`.
struct mode_conflict {
  std::string key;
  std::string message;
};

/// In strict mode, turns on the authentication of every API in `loaded.values`.
/// Returns the settings that ask for the opposite: a node must not start with
/// those, because the operator cannot have meant both.
std::vector<mode_conflict> apply_security_mode(loaded_settings& loaded);

} // namespace muster
