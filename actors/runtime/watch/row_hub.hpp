#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string_view>
#include <vector>

#include <caf/actor.hpp>
#include <caf/fwd.hpp>

#include "actors/api/handle_cell.hpp"
#include "actors/api/row_events.hpp"
#include "actors/api/row_watches.hpp"

namespace muster::runtime {

struct node_context;

/// Forwards changes of table rows to the actor that notifies watchers, and
/// keeps what must survive its restart: the subscribers and which rows are
/// watched. Owned by the node, and outlives the actor system. Thread-safe.
class row_hub final : public api::row_watches {
public:
  void attach(const api::row_subscriber_ptr& subscriber) override;
  void add(const api::row_subscriber_ptr& subscriber,
           const api::row_selector& rows) override;
  void remove(const api::row_subscriber_ptr& subscriber,
              const api::row_selector& rows) override;
  void restore(const api::row_subscriber_ptr& subscriber,
               std::vector<api::row_selector> all) override;
  void interrupt() override;
  void report(const model::row_changed& row) override {
    publish({partition_id{0}, {}, row}, row);
  }

  /// For the write path, once the change is visible. An unwatched row costs no
  /// message, lock or allocation, unless its hash collides with a watched one.
  void publish(const model::event& event, const model::row_changed& row);
  /// The same for a row of `api::memory_rows`, which `make` is asked for only
  /// if its table is watched.
  template <class Make>
  void publish_if_watched(partition_id partition, table_id table,
                          const Make& make) {
    if (!is_watched(table))
      return;
    const model::row_changed row = make();
    publish({partition, {}, row}, row);
  }
  /// Unknown rows of the partition changed.
  void publish_unknown(partition_id partition);

  /// For the supervisor: starts the actor and has all subscribers re-register.
  caf::actor spawn(caf::actor_system& system, node_context& node,
                   std::uint64_t partitions);
  std::vector<api::row_subscriber_ptr> subscribers() const;

  /// Null while the actor is being restarted.
  api::handle_cell<caf::actor> actor;

private:
  using counter = std::atomic<std::uint32_t>;
  static constexpr std::size_t table_count = 256, key_slots = 16'384;

  bool is_watched(table_id table);
  counter& key_counter(table_id table, std::string_view key);
  counter& counter_of(const api::row_selector& rows);
  void broadcast(api::row_event::kind kind) const;

  /// Numbers of watches: all of a table, those on its prefixes, and those on
  /// single keys by hash.
  std::array<counter, table_count> in_table_{}, prefixes_{};
  std::array<counter, key_slots> keys_{};

  /// Taken once per event loop, and for events that concern all of them.
  mutable std::mutex mutex_;
  std::vector<std::weak_ptr<api::row_subscriber>> subscribers_;
};

} // namespace muster::runtime
