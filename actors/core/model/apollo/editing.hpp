#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"

/// How the items of a namespace or a branch change.
///
/// A change writes one commit, which is its result. As in Apollo that tells of
/// keys and values only; if none changes there is none, and the id is 0. `in`
/// is stored if its lock changes, and is current afterwards. Of a wanted item
/// the key, value, type and comment count; of two with one key, the last.
namespace muster::model::apollo {

/// Of a namespace's keys, values and comments together, and of its lines: a
/// release has to fit into one command and one answer.
inline constexpr std::size_t namespace_bytes_max = std::size_t{4} << 20U;
inline constexpr std::size_t namespace_items_max = 20'000;
/// Whatever the settings allow.
inline constexpr std::size_t item_key_bytes_max = 4'096;

enum class edited_by : std::uint8_t {
  person,  ///< the limits of the settings hold; takes or drops the lock
  merging, ///< the limits hold; the lock is the caller's matter
  copying, ///< only the bounds above hold
};

/// Afterwards it has just these, line by line. Items that are there keep their
/// ids.
result<ap::Commit> set_items(work& on, ap::Namespace& in,
                             std::span<const ap::Item> wanted, edited_by whom);

/// New keys go to the end, as do comments and blank lines unless it has the
/// like; others stay in their lines. Keys to erase need not be there.
result<ap::Commit> change_items(work& on, ap::Namespace& in,
                                std::span<const ap::Item> wanted,
                                std::span<const std::string> erased,
                                edited_by whom);

/// What `change_items` would do.
ap::Commit difference_of(std::span<const ap::Item> present,
                         std::span<const ap::Item> wanted,
                         std::span<const std::string> erased = {});

/// As Java counts the length of a text.
std::size_t utf16_units(std::string_view text) noexcept;

} // namespace muster::model::apollo
