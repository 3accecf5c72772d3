#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/base/clock.hpp"
#include "actors/core/cluster/damage.hpp"
#include "actors/core/raft/ports.hpp"

namespace muster::cluster {

struct log_gap {
  /// Unset if the log continues the tables.
  std::optional<error> why;
  bool is_fatal = false;
};

/// Compares the applied position with the log before a replica starts. A repair
/// can leave a gap, which a rebuild closes. If the floor does not explain the
/// gap, the log may have lost votes too.
inline log_gap find_gap(partition_id partition,
                        const raft::log_position& applied,
                        const raft::stored_group& log) {
  if (applied.index < log.snapshot.last.index)
    return {error{errc::data_loss, "the tables have been lost"}};
  if (applied.index <= log.last)
    return {};
  if (applied <= log.floor)
    return {error{errc::data_loss, "log entries have been lost"}};
  return {error{errc::data_loss, "the end of the Raft log of partition "
                                     + std::to_string(partition.value)
                                     + " is missing"},
          true};
}

/// Decides what a node does about damaged data, and what it tells the operator.
class damage_tracker {
public:
  /// The warning outlasts the repair, because the disk still needs a check.
  static constexpr milliseconds warn_after_repair = std::chrono::minutes(10);
  static constexpr milliseconds poll_interval{500};
  /// A failed attempt to remove a file may have copied a whole database.
  static constexpr milliseconds retry_interval{5'000};

  struct replica_facts {
    partition_set rebuilding;
    /// The partitions whose only voter is this node.
    partition_set sole_voter;
  };
  struct output {
    /// Repeated until the stores no longer list the partition.
    partition_set rebuild;
    std::string warning;
    /// Each is set once per finding, for the log.
    bool is_new = false;
    bool is_repaired = false;
    std::optional<error> fatal;
    /// When to call `update` again, unless the stores report something sooner.
    std::optional<milliseconds> next_poll;
  };

  output update(const damage_state& stores, const replica_facts& replicas,
                steady_time now) {
    output out;
    if (stores.cause.empty())
      return out;
    out.is_new = std::exchange(found_, stores.found) != stores.found;
    out.fatal = fatal_error(stores, replicas);
    if (out.fatal)
      return out;
    // An only copy keeps serving the rows that are readable.
    partition_set only_copies;
    out.rebuild = stores.halted;
    for (const auto partition : stores.unreadable)
      if (stores.has_peers && !replicas.sole_voter.contains(partition))
        out.rebuild.insert(partition);
      else if (!stores.halted.contains(partition))
        only_copies.insert(partition);
    std::erase_if(restoring_, [&](partition_id partition) {
      return !replicas.rebuilding.contains(partition);
    });
    restoring_.insert(out.rebuild.begin(), out.rebuild.end());
    restoring_.insert(stores.incomplete.begin(), stores.incomplete.end());
    if (!restoring_.empty() || !only_copies.empty()
        || stores.has_damaged_files) {
      repaired_at_.reset();
      out.warning = stores.cause + ". " + progress(stores, only_copies);
      out.next_poll = stores.obstacle.empty() ? poll_interval : retry_interval;
      return out;
    }
    out.is_repaired = out.is_new || !repaired_at_;
    if (out.is_repaired)
      repaired_at_ = now;
    if (const auto left = *repaired_at_ + warn_after_repair - now;
        left > milliseconds{0}) {
      out.warning = stores.cause
                    + ". The damage has been repaired. Check the disk, and "
                      "replace it if this happens again";
      out.next_poll = left;
    }
    return out;
  }

private:
  static std::string name_of(const partition_set& partitions) {
    std::string numbers;
    for (const auto partition : partitions)
      numbers.append(numbers.empty() ? "" : ", ")
          .append(std::to_string(partition.value));
    return (partitions.size() == 1 ? "partition " : "partitions ") + numbers;
  }

  static std::optional<error> fatal_error(const damage_state& stores,
                                          const replica_facts& replicas) {
    auto only_copies = stores.halted;
    std::erase_if(only_copies, [&](partition_id partition) {
      return stores.has_peers && !replicas.sole_voter.contains(partition);
    });
    if (stores.fatal || only_copies.empty())
      return stores.fatal;
    return error{errc::data_loss,
                 "cannot apply the log of " + name_of(only_copies)
                     + ", and no other member has a copy: " + stores.cause};
  }

  std::string progress(const damage_state& stores,
                       const partition_set& only_copies) const {
    std::string text;
    if (!restoring_.empty())
      text += "The node is restoring " + name_of(restoring_)
              + " from the other replicas, which needs a healthy majority. ";
    if (!only_copies.empty())
      text += "The node keeps the only copy of " + name_of(only_copies)
              + ", in which some data is unreadable; export the rest and "
                "restore a backup. ";
    if (!stores.obstacle.empty())
      text +=
          "The damaged file cannot be replaced yet: " + stores.obstacle + ". ";
    if (!stores.kept_in.empty())
      text += "The original files stay in " + stores.kept_in
              + " until the repair is complete. ";
    return text + "Check the disk";
  }

  std::optional<std::uint64_t> found_;
  partition_set restoring_;
  std::optional<steady_time> repaired_at_;
};

} // namespace muster::cluster
