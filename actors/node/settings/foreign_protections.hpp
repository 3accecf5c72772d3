#pragma once

#include <span>
#include <string>
#include <vector>

#include "actors/node/settings/settings.hpp"
#include "actors/node/settings/source.hpp"

namespace muster {

struct missing_protection {
  source::entry asked_by;
  std::string message;
};

/// Finds the settings of replaced products that ask for a protection which the
/// node would not have. It must not start with them. `all` is weakest first.
std::vector<missing_protection>
find_missing_protections(std::span<const source::entry> all,
                         const settings& loaded);

} // namespace muster
