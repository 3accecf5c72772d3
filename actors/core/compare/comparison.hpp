#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"
#include "actors/core/compare/tables_checksum.hpp"

/// Decides whose tables are correct when the members of a Raft group differ. A
/// member that has not responded never counts as equal.
namespace muster::compare {

/// The members at the time the comparison was requested.
struct members {
  std::vector<node_id> voters;
  std::vector<node_id> learners;
};

using answers = std::map<node_id, tables_checksum>;

struct verdict {
  /// The checksum that a majority of the voters has.
  std::optional<tables_checksum> agreed{};
  std::vector<node_id> equal{};     ///< equal to `agreed`
  std::vector<node_id> differing{}; ///< different from `agreed`
  std::vector<node_id> silent{};
  /// The responses differ without a majority, so the correct one is unknown.
  bool undecided = false;
};

/// Ignores responses from members that are not in `asked`.
verdict judge(const members& asked, const answers& responses);

/// Tracks one group's comparisons on one member. All members send each other
/// their checksums, so each detects its own divergence regardless of who leads.
/// Not thread-safe.
class comparisons {
public:
  /// The most comparisons that stay open. Starting another one ends the oldest.
  static constexpr std::size_t open_max = 4;

  /// Records another member's response, which may arrive before our own.
  void on_response(node_id from, const tables_checksum& sum);
  /// Records our own checksum. The others have until `until` to respond.
  void on_checksum_computed(node_id self, const tables_checksum& sum,
                            members asked, steady_time until);

  /// The results of one comparison that have not been reported yet.
  struct findings {
    log_index at;
    verdict now;
    std::vector<node_id> differing; ///< each is reported once
    /// All members have responded or the time is up. Reported once.
    bool is_over = false;
  };
  std::vector<findings> take_findings(steady_time now);

  /// Discards all comparisons, because the tables are about to be replaced.
  void forget() { open_.clear(); }

private:
  struct comparison {
    answers responses;
    /// Unset until our own checksum is known. Nothing is judged before that.
    std::optional<members> asked;
    steady_time until;
    std::set<node_id> reported;
    bool is_over = false;
  };

  static std::optional<findings> conclude(log_index at, comparison& c,
                                          bool ends);

  std::map<log_index, comparison> open_;
};

} // namespace muster::compare
