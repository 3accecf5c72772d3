#pragma once

#include <cstdint>
#include <string_view>

#include "actors/core/model/apollo/publishing.hpp"

/// Applies the settings that limit a namespace's release history and commits.
/// Pure, any thread.
///
/// Both tables are ordered newest first, so an index finds their oldest rows.
/// A namespace gets that index once a limit applies to it, in batches, and
/// loses no rows until the index is complete.
namespace muster::model::apollo::retention {

/// Older versions lack the index, so it is written only where this set is
/// active.
inline constexpr std::uint32_t index_command_set = 10;
/// All its keys begin with the ID of a namespace, and its rows end with that
/// namespace.
inline constexpr table_id index_table{176};
/// Only for erasing: the values are numbers, not messages.
using index_rows = table<index_table, ap::Stamps>;

inline constexpr std::string_view history_setting =
    "apollo.release-history.retention.size";
inline constexpr std::string_view commit_setting =
    "apollo.commit-history.retention.size";

/// Call this after storing `entry`, which is about `affected`, in the history
/// of `main`. A release is deleted with the last entry that refers to it.
void history_added(work& on, const ap::Namespace& main,
                   const ap::Namespace& affected, const ap::History& entry);

/// Call this after storing a commit of a main namespace or a branch.
void commit_added(work& on, const ap::Namespace& affected,
                  std::uint64_t commit_id);

/// Call this when `values` are released as the items of `affected`. Only
/// released commits are deleted, because the others name the editors, who are
/// not allowed to approve the next release.
void items_released(work& on, const ap::Namespace& affected,
                    const value_list& values);

} // namespace muster::model::apollo::retention
