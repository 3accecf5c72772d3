#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apollo/publishing.hpp"
#include "muster/apollo_releases.pb.h"

/// How releases and their history are written and found.
namespace muster::model::apollo::releasing {

namespace rp = pb::apollo::releasing;
using rule_list = google::protobuf::RepeatedPtrField<ap::GrayRule>;
using key_list = google::protobuf::RepeatedPtrField<std::string>;

/// Members of a history's context: `"name":value`, with commas between.
std::string json_member(std::string_view name, const rule_list& rules);
std::string json_member(std::string_view name, std::string_view text);

struct deed {
  ap::History::Operation operation;
  std::string context = {}; ///< without its braces
};

/// Writes a line of `main`'s history about `of`, which is `main` or its branch
/// and has the release that the line is about. Applies the retention setting.
void record(work& on, const ap::Namespace& main, const ap::Namespace& of,
            std::uint64_t previous_release, const deed& what);

/// `publish`, with another line in the history.
result<ap::Release> release_main(work& on, ap::Namespace& main,
                                 value_list values, const rp::Note& note,
                                 deed what);

/// The branch's next release: `main`'s with `own` over it, less `deleted`.
result<ap::Release> release_branch(work& on, const ap::Namespace& main,
                                   ap::Namespace& branch, const value_list& own,
                                   const key_list& deleted,
                                   const rp::Note& note);

/// Gives a released branch what is new in `main`'s release, if anything is.
result<void> rebase(work& on, const ap::Namespace& main, const rp::Note& note,
                    ap::History::Operation operation);

/// The same keys with the same values, in any order.
bool are_alike(const value_list& one, const value_list& other);

/// Visits the stored releases of `of` that are not abandoned, newest first,
/// while `visit` returns true.
void each_active(
    const state_reader& state, const ap::Namespace& of,
    const std::function<bool(std::uint64_t id, std::string_view raw)>& visit);

std::optional<ap::Namespace> branch_of(const state_reader& state,
                                       const ap::Namespace& main);
/// Its own, unless it is a branch.
ap::Place main_place(const ap::Namespace& row);

/// Apollo's words for a namespace that lacks the branch `name`.
std::string no_branch(const ap::Place& place, const std::string& name);

} // namespace muster::model::apollo::releasing
