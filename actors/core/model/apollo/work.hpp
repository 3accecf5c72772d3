#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/apollo/tables.hpp"
#include "actors/core/model/apply_step.hpp"

/// Helpers that all of Apollo's domains use to apply changes.
namespace muster::model::apollo {

/// A change in progress. `state` is a draft that is discarded if the change is
/// rejected, so a step may write before all checks are done.
struct work {
  state_writer& state;
  std::uint64_t time_ms;
  const ap::Author& by;

  /// Returns an ID above all earlier ones of this kind, and at least `floor`.
  std::uint64_t allocate_id(std::string_view kind, std::uint64_t floor = 1);
  /// Generates a release key or branch name, such as
  /// `20240101120000-0123456789abcdef`.
  std::string generate_name();
  /// Records the author as the last modifier, and as the creator if none is
  /// set.
  void stamp(ap::Stamps& stamps) const;
};

/// Applies `change` atomically. `change` fills `out`, which becomes the
/// outcome's data.
applied apply_whole(const apply_step& step, const ap::Author& by,
                    const google::protobuf::MessageLite& out,
                    const std::function<result<void>(work&)>& change);

/// Returns `invalid_argument`, because most of Apollo's errors are bad
/// requests.
inline std::unexpected<error> refuse(std::string message) {
  return fail(errc::invalid_argument, std::move(message));
}

/// Finds a main namespace or a branch. Fails with `not_found` and Apollo's
/// error text.
result<ap::Namespace> namespace_at(const state_reader& state,
                                   const ap::Place& place);
/// The same for changing items or releases: it rejects a linked namespace.
result<ap::Namespace> editable_at(const state_reader& state,
                                  const ap::Place& place);
void put(work& on, const ap::Namespace& row);

/// Returns the items in line order.
std::vector<ap::Item> items_of(const state_reader& state,
                               std::uint64_t namespace_id);

/// Notifies the clients of the namespace, or of a branch's parent, to read
/// again. The notice's ID is at least the time in milliseconds, so it exceeds
/// the IDs that clients got before a restore or from another server.
void announce(work& on, const ap::Namespace& changed);

/// Records that a policy keeps a linked config from the namespace, or without
/// a `violation`, that it does not.
void set_held(work& on, const ap::Place& place,
              const std::optional<error>& violation);

/// Erases a namespace with its branch, items, commits, releases and history,
/// and notifies its clients.
void erase_namespace(work& on, const ap::Namespace& row);

} // namespace muster::model::apollo
