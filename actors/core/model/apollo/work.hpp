#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apollo/tables.hpp"
#include "actors/core/model/apply_step.hpp"

/// What the changes of all of Apollo's domains are made of.
namespace muster::model::apollo {

/// One change on its way. `state` is a draft that is thrown away if the change
/// is refused, so a part may write before it knows.
struct work {
  state_writer& state;
  std::uint64_t time_ms;
  const ap::Author& by;

  /// Above all that were drawn of this kind before, and at least `floor`.
  std::uint64_t draw(std::string_view kind, std::uint64_t floor = 1);
  /// `20240101120000-0123456789abcdef`: a release's key, a branch's name.
  std::string draw_name();
  /// The author changes the row now; and makes it, if nobody has.
  void stamp(ap::Stamps& stamps) const;
};

/// Does all of `change` or nothing. `out`, which it fills, is the outcome's
/// data.
applied apply_whole(const apply_step& step, const ap::Author& by,
                    const google::protobuf::MessageLite& out,
                    const std::function<result<void>(work&)>& change);

/// `invalid_argument`: most of what Apollo refuses is a bad request.
inline std::unexpected<error> refuse(std::string message) {
  return fail(errc::invalid_argument, std::move(message));
}

/// A main one or a branch. `not_found` in Apollo's words.
result<ap::Namespace> namespace_at(const state_reader& state,
                                   const ap::Place& place);
/// The same for a change of items or releases: refuses one that is linked.
result<ap::Namespace> editable_at(const state_reader& state,
                                  const ap::Place& place);
void put(work& on, const ap::Namespace& row);

/// By their lines.
std::vector<ap::Item> items_of(const state_reader& state,
                               std::uint64_t namespace_id);

/// Tells the clients of that namespace, or of the one whose branch it is, to
/// read again. The notice's id is at least the time in milliseconds: so it is
/// above those that clients have from before a restore, or from another server.
void announce(work& on, const ap::Namespace& changed);

/// Erases it with its branch, items, commits, releases and history, and
/// announces that.
void erase_namespace(work& on, const ap::Namespace& row);

} // namespace muster::model::apollo
