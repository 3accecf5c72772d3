#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/state_view.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model::memory {

/// The raw values of MemQuorum, the key-value and stream API, by user and key.
inline constexpr table_id value_table{130};

inline std::string value_row(std::string_view user, std::string_view key) {
  return key_codec::encode(user).append(key);
}

} // namespace muster::model::memory
