#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/import/records.hpp"

namespace muster::pb::federation {
class ConfigCopy;
} // namespace muster::pb::federation

namespace muster::mirror {

/// Tracks what the mirror (the SQL database that Muster copies its data to) is
/// missing, given that it has one partition up to some index. The log only
/// indicates which rows to read. The data comes from the tables, so rejected
/// and repeated commands need no special handling. The class does no I/O of its
/// own; reading the tables throws `state_error`.
class backlog {
public:
  using visitor = std::function<void(const imports::record&)>;

  /// Remembers at most `keys_max` keys.
  backlog(partition_id partition, log_index after,
          std::size_t keys_max = 50'000)
      : partition_(partition), after_(after), keys_max_(keys_max) {}

  /// Call for each command after `after`. True if it affects the mirror.
  bool note(const pb::Command& command, log_index index);
  /// Marks the whole partition for scanning, if the log omits what changed.
  void widen();

  partition_id partition() const { return partition_; }
  bool is_empty() const {
    return !trims() && history_.empty() && pruned_.empty();
  }
  /// Whether old history may have been deleted.
  bool trims() const { return trims_ || is_whole_; }

  /// Visits new and changed records, and then new history in log order.
  void visit_written(const state_reader& state, const visitor& visit) const;
  /// Visits the records that may be new although they have no revision. These
  /// are the role bindings that Apollo creates.
  void visit_without_revision(const state_reader& state,
                              const visitor& visit) const;
  /// Visits the keys of records that are known to be deleted.
  void visit_removed(const state_reader& state, const visitor& visit) const;
  /// Visits the keys of configs whose history was pruned, with the number of
  /// rows that each keeps.
  void visit_pruned(const std::function<void(const imports::record&,
                                             std::uint32_t)>& visit) const;
  /// The kinds of which any record may be deleted. Check each record with
  /// `is_gone`.
  std::vector<imports::record_kind> kinds_to_sweep() const;
  /// False for another partition's record, and for one that no table can hold.
  bool is_gone(const state_reader& state, const imports::record& mirrored,
               std::uint64_t partitions) const;

private:
  bool note_packed(const pb::Command& command, log_index index);
  bool note_copy(const pb::federation::ConfigCopy& copy, log_index index);
  bool note_config_change(const pb::Command& command, log_index index);
  bool touch(const pb::ConfigKey& key, const std::string& gray,
             log_index index);
  /// Keys of history by nid.
  using history_keys = std::map<std::uint64_t, std::string>;
  history_keys history_behind(const state_reader& state,
                              std::uint64_t nid) const;

  partition_id partition_;
  log_index after_;
  std::size_t keys_max_;
  bool is_whole_ = false;
  bool trims_ = false;
  std::set<std::pair<imports::record_kind, std::string>> touched_;
  history_keys history_;
  std::map<std::string, std::uint32_t> pruned_;
};

/// Converts a table row. Without a value, the record has only its key.
imports::record record_of(imports::record_kind kind, std::string_view key,
                          std::string_view value);

/// The kinds of records in a partition, except history.
std::vector<imports::record_kind> mirrored_kinds(partition_id partition);

/// Returns a time, at most `at_most_ms`, before which there is no history.
std::uint64_t history_begin_ms(const state_reader& state,
                               std::uint64_t at_most_ms);

} // namespace muster::mirror
