#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

/// Declares what each table stores, and how its rows end. The `lint` suite
/// fails for a table that is missing here.
namespace muster::model {

enum class ending : std::uint8_t {
  with_owner, ///< `how` names the kind of data that owns the rows
  retention,  ///< `how` is the setting or the fixed limit
  command,    ///< `how` is the command or the route
  bounded,    ///< the number of rows is small and fixed
};

/// One kind of data, as operators know it.
struct stored_kind {
  std::string_view name;
  /// The numbers of its tables and their indexes. The rest is 0.
  std::array<std::uint8_t, 16> tables;
  ending ends;
  std::string_view how;
};

std::span<const stored_kind> stored_kinds();

} // namespace muster::model
