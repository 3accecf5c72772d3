#pragma once

#include "actors/core/model/changes/config_api.hpp"

namespace muster::model {

/// Describes Nacos' configs to policies and change requests.
const changes::config_api& nacos_adapter();

} // namespace muster::model
