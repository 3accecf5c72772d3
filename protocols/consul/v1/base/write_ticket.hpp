#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/core/base/clock.hpp"
#include "actors/core/catalog/table_snapshot.hpp"

namespace muster::consul::v1 {

/// The kind of the documents that hold tickets. The name of one is the kind
/// that its request waits to write, a slash, and the request's arrival time.
inline constexpr std::string_view write_tickets = "write-ticket";

/// Whether another write can abort the change.
bool has_guards(const pb::CatalogChange& change);

/// Orders conflicting writes by their arrival, on all nodes.
///
/// Retrying alone is unfair: a new request, or one on the leader, can win every
/// time. So a request whose change was aborted stores a ticket for each kind of
/// document that it guards, and younger requests that guard such a kind wait
/// until the ticket is gone.
///
/// Tickets only decide who goes next. The guards keep the data correct, so a
/// ticket may be removed at any time, and older versions may ignore it.
///
/// One request owns it. It only builds changes, which the owner proposes.
class write_ticket {
public:
  explicit write_ticket(wall_time arrived);

  /// The key of an older ticket that `change` has to wait for, or "".
  std::string blocker(const catalog::table_snapshot& in,
                      const pb::CatalogChange& change) const;
  /// Stores the ticket after `aborted` failed. Nothing if it is stored already.
  std::optional<pb::CatalogChange> enqueue(const catalog::table_snapshot& in,
                                           const pb::CatalogChange& aborted);
  /// Makes a change with guards also remove the ticket, if it succeeds.
  void release_with(pb::CatalogChange& change) const;
  /// Removes the ticket. Nothing if it is not stored.
  std::optional<pb::CatalogChange>
  release(const catalog::table_snapshot& in) const;
  /// Removes the tickets that block `change`, for when their node has failed.
  pb::CatalogChange evict_older(const catalog::table_snapshot& in,
                                const pb::CatalogChange& change) const;

private:
  std::string id_; ///< sorts by arrival
  std::set<std::string> stored_names_;
};

} // namespace muster::consul::v1
