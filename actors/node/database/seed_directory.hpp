#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/core/model/import/records.hpp"
#include "actors/node/settings/settings.hpp"

namespace muster {

/// The namespaces and configs in `config.seed-dir`, without their times. Empty
/// if that is not set or does not exist. `invalid_argument` names the first
/// file that is invalid or unreadable. `warn` receives the ignored files.
result<std::vector<imports::record>>
read_seed_directory(const settings& s,
                    const std::function<void(const std::string&)>& warn);

} // namespace muster
