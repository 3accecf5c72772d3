#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/work.hpp"

/// Edits the items (key-value pairs) of an Apollo namespace or its gray branch.
///
/// Each change writes one commit and returns it. As in Apollo, a commit records
/// only keys and values; if none of them changes, no commit is written and the
/// ID is 0. `in` is stored if its lock changes, and is up to date afterwards.
/// Only the key, value, type and comment of a `desired` item are used. If two
/// have the same key, the last one wins.
namespace muster::model::apollo {

/// Limits on a namespace's total size (keys, values and comments) and number of
/// lines. A release must fit into one command and one response.
inline constexpr std::size_t namespace_bytes_max = std::size_t{4} << 20U;
inline constexpr std::size_t namespace_items_max = 20'000;
/// This limit applies regardless of the settings.
inline constexpr std::size_t item_key_bytes_max = 4'096;

enum class edited_by : std::uint8_t {
  person,  ///< configured limits apply; takes or releases the lock
  merging, ///< configured limits apply; the caller handles the lock
  copying, ///< only the fixed limits above apply
};

/// Replaces all items with `desired`, in order. Existing items keep their IDs.
result<ap::Commit> set_items(work& on, ap::Namespace& in,
                             std::span<const ap::Item> desired,
                             edited_by editor);

/// Appends new keys, and comments and blank lines unless an equal one exists.
/// Other items keep their lines. Keys in `erased` need not exist.
result<ap::Commit> change_items(work& on, ap::Namespace& in,
                                std::span<const ap::Item> desired,
                                std::span<const std::string> erased,
                                edited_by editor);

/// Returns the commit that `change_items` would produce.
ap::Commit difference_of(std::span<const ap::Item> present,
                         std::span<const ap::Item> desired,
                         std::span<const std::string> erased = {});

/// The length of a string as Java counts it.
std::size_t utf16_units(std::string_view text) noexcept;

} // namespace muster::model::apollo
