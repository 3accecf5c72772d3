#pragma once

#include <string>

#include "actors/core/config/type_of_name.hpp"
#include "muster/change.pb.h"

namespace muster::model::changes {

/// Returns the format that the config's name implies, or else `stored_type`.
inline std::string format_of(const pb::changes::Target& target,
                             const std::string& stored_type) {
  if (auto named = muster::config::type_of_name(target.name()); named != "text")
    return named;
  return target.api() == pb::changes::Target::APOLLO
                 && !target.name().ends_with(".txt")
             ? "properties"
             : stored_type;
}

} // namespace muster::model::changes
