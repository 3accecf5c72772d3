#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/raft/types.hpp"

/// The ports through which a node learns of damaged data and has it removed.
/// actors/runtime/raft/README.md describes the repair.
namespace muster::cluster {

using partition_set = std::set<partition_id>;
/// For each partition, how far its log can be compacted.
using compaction_limits = std::map<partition_id, raft::snapshot_meta>;

/// What the stores know about damage. The sets omit partitions that have no
/// replica on this node.
struct damage_state {
  /// How many times this process has found damage.
  std::uint64_t found = 0;
  /// The newest finding, which names the file or partition. Empty if none.
  std::string cause;
  /// Some rows of these partitions cannot be read.
  partition_set unreadable;
  /// These partitions cannot apply their logs.
  partition_set halted;
  /// These partitions have not yet got back everything that they had.
  partition_set incomplete;
  /// A damaged file is still in use.
  bool has_damaged_files = false;
  /// Whether the cluster has other members.
  bool has_peers = false;
  /// Why the last attempt to remove a damaged file failed, or empty.
  std::string obstacle;
  /// The folder with the originals of replaced databases, or empty.
  std::string kept_in;
  /// Set if the node must not go on.
  std::optional<error> fatal;
};

/// Receives the damage that only a replica can see. Any thread may call it.
class damage_sink {
public:
  virtual ~damage_sink() = default;

  /// The partition applies nothing more until its tables are dropped.
  virtual void report_halted(partition_id partition, const error& why) = 0;
  /// The node may have lost votes or acknowledged entries.
  virtual void report_fatal(const error& why) = 0;
};

/// Stores that can remove damaged files. Only one thread may call it.
class repairable_stores {
public:
  virtual ~repairable_stores() = default;

  /// `notify` is called on any thread when `inspect` has something new to
  /// report. It must not call the stores. Null removes the listener.
  virtual void when_damaged(std::function<void()> notify) = 0;
  /// If the log is damaged, makes the tables durable and returns the applied
  /// positions of the sound ones. Otherwise the result is empty.
  virtual std::map<partition_id, raft::log_position> prepare_log_repair() = 0;
  /// Finds out which partitions are affected, and removes the damaged files
  /// that need not wait for a rebuild. Unreadable entries within the limits are
  /// compacted away. It can block for a long time.
  virtual damage_state inspect(const compaction_limits& limits) = 0;
  /// Deletes `damage_state::kept_in`.
  virtual result<void> delete_kept_copies() = 0;
  /// Sets the text of the node's warning. An empty text ends the warning.
  virtual void set_damage_warning(std::string text) = 0;
};

/// For a node that exits because its data is damaged.
inline constexpr const char* damage_remedy =
    "check the disk. If other members have the data, move the data directory "
    "aside and start this node with an empty one; otherwise restore a backup";

} // namespace muster::cluster
