#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/import/records.hpp"

namespace muster::mirror {

/// What a mirror lacks that has one partition up to some index. The log says
/// only where to look; what is written comes from the tables, so that refused
/// and repeated commands need no thought. Pure; reading throws `state_error`.
class backlog {
public:
  using visitor = std::function<void(const imports::record&)>;

  /// It remembers `keys_max` keys at most.
  backlog(partition_id partition, log_index after,
          std::size_t keys_max = 50'000)
      : partition_(partition), after_(after), keys_max_(keys_max) {}

  /// Each command behind `after`. -> whether it concerns a mirror
  bool note(const pb::Command& command, log_index index);
  /// The log does not tell: the whole partition is looked at.
  void widen();

  partition_id partition() const { return partition_; }
  bool is_empty() const {
    return !trims() && history_.empty() && pruned_.empty();
  }
  /// Whether old history may have gone.
  bool trims() const { return trims_ || is_whole_; }

  /// Records that came or changed; then new history, in the order of the log.
  void visit_written(const state_reader& state, const visitor& visit) const;
  /// Keys of records that are known to have gone.
  void visit_removed(const state_reader& state, const visitor& visit) const;
  /// Keys of configs whose history was cut, and how many rows each keeps.
  void visit_pruned(const std::function<void(const imports::record&,
                                             std::uint32_t)>& visit) const;
  /// Kinds of which any record may have gone: ask `is_gone` about each.
  std::vector<imports::record_kind> kinds_to_sweep() const;
  /// False for another partition's record, and for one that no table can hold.
  bool is_gone(const state_reader& state, const imports::record& mirrored,
               std::uint64_t partitions) const;

private:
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

/// The tables have no history from before this time, which is `at_most_ms` or
/// earlier.
std::uint64_t history_begin_ms(const state_reader& state,
                               std::uint64_t at_most_ms);

} // namespace muster::mirror
