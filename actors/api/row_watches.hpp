#pragma once

#include <memory>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/model/apply.hpp"

/// Watches on table rows. Front ends use them via protocols/frontend/watch.
namespace muster::api {

/// Rows of one partition. The table must be among a domain's `watched_tables`.
struct row_selector {
  partition_id partition;
  table_id table{};
  std::string key;
  bool is_prefix = false;

  static row_selector one_key(partition_id in, table_id of, std::string row) {
    return {in, of, std::move(row), false};
  }
  static row_selector prefix(partition_id in, table_id of, std::string start) {
    return {in, of, std::move(start), true};
  }
  static row_selector whole_table(partition_id in, table_id of) {
    return {in, of, {}, true};
  }

  bool is_whole_table() const noexcept { return is_prefix && key.empty(); }
  bool operator==(const row_selector&) const = default;
  bool operator<(const row_selector& other) const {
    return std::tie(partition.value, table, is_prefix, key) < std::tie(
               other.partition.value, other.table, other.is_prefix, other.key);
  }
};

struct row_subscriber; // row_events.hpp
using row_subscriber_ptr = std::shared_ptr<row_subscriber>;

/// The node's watch actor, across its restarts. Owned by the node; any thread.
/// No call waits for the actor.
class row_watches {
public:
  virtual ~row_watches() = default;

  /// Once per subscriber, before its first `add`. It stays attached while it
  /// lives.
  virtual void attach(const row_subscriber_ptr& subscriber) = 0;
  /// A read that starts after this call either sees a change of these rows, or
  /// the subscriber gets an event afterwards. A subscriber adds a selector at
  /// most once until it removes it.
  virtual void add(const row_subscriber_ptr& subscriber,
                   const row_selector& rows) = 0;
  virtual void remove(const row_subscriber_ptr& subscriber,
                      const row_selector& rows) = 0;
  /// Gives a restarted actor everything that the subscriber has added.
  virtual void restore(const row_subscriber_ptr& subscriber,
                       std::vector<row_selector> all) = 0;
  /// Sends `interrupted` to every subscriber, even while the actor is down.
  virtual void interrupt() = 0;
  /// Reports a row of `memory_rows` that a module holds, in partition 0.
  virtual void report(const model::row_changed& row) = 0;
};

} // namespace muster::api
