#include "actors/runtime/watch/row_hub.hpp"

#include <functional>
#include <limits>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <variant>

#include <caf/actor_cast.hpp>
#include <caf/actor_system.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/send.hpp>

#include "actors/core/model/table.hpp"
#include "actors/core/watch/hub.hpp"
#include "actors/runtime/node/context.hpp"

namespace muster::runtime {

struct add_row_watches {
  api::row_subscriber_ptr who;
  std::vector<api::row_selector> all;
};
struct remove_row_watch {
  api::row_subscriber_ptr who;
  api::row_selector rows;
};
struct partition_rows_unknown {
  partition_id partition;
};

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::add_row_watches)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::remove_row_watch)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::partition_rows_unknown)

namespace muster::runtime {

namespace {

using row_event_kind = api::row_event::kind;

/// Nothing reports that a partition has a new reader. That is rare.
constexpr milliseconds reader_check_interval{500};

std::string row_watch_name(const api::row_selector& rows) {
  auto name = key_codec::encode(std::uint64_t{rows.partition.value});
  name.push_back(static_cast<char>(rows.table));
  name.push_back(rows.is_prefix ? 'p' : 'k');
  return name.append(rows.key);
}

void send_row_event(api::row_event event) {
  const auto bridge = event.to->bridge;
  caf::anon_send(bridge, std::move(event));
}

/// Knows which event loops watch which rows.
class row_watch_actor final : public caf::event_based_actor {
public:
  row_watch_actor(caf::actor_config& config, const row_hub* hub,
                  const node_context* node, std::uint64_t partitions)
      : caf::event_based_actor(config), hub_(hub), node_(node) {
    for (std::uint64_t at = 0; at <= partitions; ++at)
      readers_.push_back(node_->tables(partition_id{at}).address());
  }

  caf::behavior make_behavior() override {
    set_down_handler([this](const caf::down_msg&) { check_readers(); });
    // An address does not keep its actor alive, so only handles are monitored.
    for (const auto& address : readers_)
      if (const auto reader = caf::actor_cast<caf::actor>(address))
        monitor(reader);
    send(this, caf::tick_atom::value);
    return {[this](const model::event& e) {
              if (const auto* row = std::get_if<model::row_changed>(&e.what))
                on_row(e.partition, *row);
            },
            [this](const add_row_watches& m) { on_add(m); },
            [this](const remove_row_watch& m) {
              const auto name = row_watch_name(m.rows);
              watches_.unwatch({m.who, 0}, std::span(&name, 1));
            },
            [this](const partition_rows_unknown& m) {
              report_unknown(row_event_kind::partition_unknown, m.partition);
            },
            [this](caf::tick_atom /*tick*/) {
              check_readers();
              delayed_send(this, reader_check_interval, caf::tick_atom::value);
            }};
  }

private:
  void on_add(const add_row_watches& m) {
    std::vector<std::string> watch_names;
    watch_names.reserve(m.all.size());
    for (const auto& rows : m.all) {
      watch_names.push_back(row_watch_name(rows));
      if (rows.is_prefix)
        prefix_sizes_.emplace(rows.table, rows.key.size());
    }
    (void)watches_.watch({m.who, 0}, watch_names);
  }

  void on_row(partition_id partition, const model::row_changed& row) {
    if (row.key.empty())
      return report_unknown(row_event_kind::table_unknown, partition,
                            row.table);
    fire(api::row_selector::one_key(partition, row.table, row.key), row);
    for (auto at = prefix_sizes_.lower_bound({row.table, 0});
         at != prefix_sizes_.end() && at->first == row.table
         && at->second <= row.key.size();
         ++at)
      fire(api::row_selector::prefix(partition, row.table,
                                     row.key.substr(0, at->second)),
           row);
  }

  void fire(const api::row_selector& rows, const model::row_changed& row) {
    for (const auto& each : watches_.fire(row_watch_name(rows))) {
      auto& to = *each.target;
      if (to.backlog < api::row_subscriber::backlog_max) {
        ++to.backlog;
        send_row_event({each.target, row_event_kind::changed, rows, row});
      } else if (!to.has_overflowed.exchange(true)) {
        send_row_event({each.target, row_event_kind::overflowed});
      }
    }
  }

  void report_unknown(row_event_kind what, partition_id partition,
                      table_id table = {}) {
    for (const auto& to : hub_->subscribers())
      if (watches_.knows(to))
        send_row_event(
            {to, what, api::row_selector::whole_table(partition, table)});
  }

  /// A reader that ended may have applied more than it reported.
  void check_readers() {
    for (std::size_t at = 0; at < readers_.size(); ++at) {
      const partition_id partition{at};
      const auto now = node_->tables(partition);
      if (!now || now.address() == readers_[at])
        continue;
      monitor(now);
      readers_[at] = now.address();
      report_unknown(row_event_kind::partition_unknown, partition);
    }
  }

  const row_hub* hub_;
  const node_context* node_;
  /// Products limit their watchers, where they can refuse a client.
  watch::hub<api::row_subscriber_ptr> watches_{
      std::numeric_limits<std::size_t>::max()};
  /// Every prefix length that was ever watched: a row is looked up under each.
  std::set<std::pair<table_id, std::size_t>> prefix_sizes_;
  std::vector<caf::actor_addr> readers_; ///< by partition
};

} // namespace

row_hub::counter& row_hub::key_counter(table_id table, std::string_view key) {
  return keys_[(std::hash<std::string_view>{}(key) + std::to_underlying(table))
               % key_slots];
}

row_hub::counter& row_hub::counter_of(const api::row_selector& rows) {
  return rows.is_prefix ? prefixes_[std::to_underlying(rows.table)]
                        : key_counter(rows.table, rows.key);
}

void row_hub::attach(const api::row_subscriber_ptr& subscriber) {
  const std::lock_guard lock(mutex_);
  std::erase_if(subscribers_, [](const auto& one) { return one.expired(); });
  subscribers_.push_back(subscriber);
}

/// Needs no response: the event of any change that the caller's next read does
/// not see enters the actor's mailbox after this message.
void row_hub::add(const api::row_subscriber_ptr& subscriber,
                  const api::row_selector& rows) {
  ++counter_of(rows);
  ++in_table_[std::to_underlying(rows.table)];
  restore(subscriber, {rows});
}

void row_hub::remove(const api::row_subscriber_ptr& subscriber,
                     const api::row_selector& rows) {
  --in_table_[std::to_underlying(rows.table)];
  --counter_of(rows);
  if (const auto to = actor.load())
    caf::anon_send(to, remove_row_watch{subscriber, rows});
}

void row_hub::restore(const api::row_subscriber_ptr& subscriber,
                      std::vector<api::row_selector> all) {
  if (const auto to = actor.load())
    caf::anon_send(to, add_row_watches{subscriber, std::move(all)});
}

void row_hub::interrupt() {
  broadcast(row_event_kind::interrupted);
}

bool row_hub::is_watched(table_id table) {
  // Not a plain load: this orders the commit before an `add` that it misses.
  return in_table_[std::to_underlying(table)].fetch_add(0) != 0;
}

void row_hub::publish(const model::event& event,
                      const model::row_changed& row) {
  if (!is_watched(row.table))
    return;
  if (!row.key.empty() && prefixes_[std::to_underlying(row.table)] == 0
      && key_counter(row.table, row.key) == 0)
    return;
  if (const auto to = actor.load())
    caf::anon_send(to, event);
}

void row_hub::publish_unknown(partition_id partition) {
  if (const auto to = actor.load())
    caf::anon_send(to, partition_rows_unknown{partition});
}

caf::actor row_hub::spawn(caf::actor_system& system, node_context& node,
                          std::uint64_t partitions) {
  auto started = system.spawn<row_watch_actor>(this, &node, partitions);
  // In this order, so that a subscriber that missed the new handle registers.
  actor.store(started);
  broadcast(row_event_kind::restarted);
  return started;
}

std::vector<api::row_subscriber_ptr> row_hub::subscribers() const {
  std::vector<api::row_subscriber_ptr> alive;
  const std::lock_guard lock(mutex_);
  for (const auto& each : subscribers_)
    if (auto one = each.lock())
      alive.push_back(std::move(one));
  return alive;
}

void row_hub::broadcast(api::row_event::kind kind) const {
  for (const auto& to : subscribers())
    send_row_event({to, kind});
}

} // namespace muster::runtime
