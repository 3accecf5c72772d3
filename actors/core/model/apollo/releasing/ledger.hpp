#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/publishing.hpp"
#include "muster/apollo_releases.pb.h"

/// Writes and finds the releases of Apollo namespaces and their history.
namespace muster::model::apollo::releasing {

namespace rp = pb::apollo::releasing;
using rule_list = google::protobuf::RepeatedPtrField<ap::GrayRule>;
using key_list = google::protobuf::RepeatedPtrField<std::string>;

/// These format one `"name":value` field of a history context. The caller joins
/// fields with commas.
std::string json_member(std::string_view name, const rule_list& rules);
std::string json_member(std::string_view name, std::string_view text);

struct release_action {
  ap::History::Operation operation;
  std::string context = {}; ///< without its braces
};

/// Adds an entry about `of` to the history of `main`, and applies the retention
/// setting. `of` is `main` or its branch, and holds the release being recorded.
void record(work& on, const ap::Namespace& main, const ap::Namespace& of,
            std::uint64_t previous_release, const release_action& action);

/// Like `publish`, but with a custom history entry.
result<ap::Release> release_main(work& on, ap::Namespace& main,
                                 value_list values, const rp::Note& note,
                                 release_action action);

/// Releases the branch: the values of `main`, overridden by `own`, without
/// `deleted`.
result<ap::Release> release_branch(work& on, const ap::Namespace& main,
                                   ap::Namespace& branch, const value_list& own,
                                   const key_list& deleted,
                                   const rp::Note& note);

/// Updates a released branch with any changes in the release of `main`.
result<void> rebase(work& on, const ap::Namespace& main, const rp::Note& note,
                    ap::History::Operation operation);

/// Returns the current items, without comments and blank lines.
value_list values_to_release(const state_reader& state,
                             const ap::Namespace& of);

/// Whether both have the same keys and values, in any order.
bool are_alike(const value_list& one, const value_list& other);

/// Visits the stored releases of `of` that are not abandoned, newest first,
/// while `visit` returns true.
void each_active(
    const state_reader& state, const ap::Namespace& of,
    const std::function<bool(std::uint64_t id, std::string_view raw)>& visit);

std::optional<ap::Namespace> branch_of(const state_reader& state,
                                       const ap::Namespace& main);
/// Returns the namespace's place, or its parent's for a branch.
ap::Place main_place(const ap::Namespace& row);

/// Returns Apollo's error text for a namespace that lacks the branch `name`.
std::string no_branch(const ap::Place& place, const std::string& name);

} // namespace muster::model::apollo::releasing
