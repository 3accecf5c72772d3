#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include <caf/actor_addr.hpp>
#include <caf/system_messages.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"
#include "actors/core/base/backoff.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/node/context.hpp"
#include "muster/query.pb.h"

namespace muster::runtime {

/// A message to self: publish the pending rows if `shows` is set, or else
/// reload everything. It is ignored if a newer attempt has started.
struct follower_tick {
  std::uint64_t attempt = 0;
  bool shows = false;
};

/// Keeps an in-memory copy of some replicated tables of partition 0, such as
/// the accounts. An actor owns it and forwards its messages to it.
///
/// It first reads all rows, one page at a time. Events carry the rows that
/// commands write. The state worker sends them before its response to any read
/// or write, so pages and events, applied in arrival order, give a consistent
/// snapshot. A command's rows are published together.
///
/// `Kept` defines what is kept:
///
///     struct kept_notes {
///       using domain = model::note_domain;
///       using table_snapshot = note_set; // `with(rows)` returns the next
///       static constexpr const char* what = "notes";
///       static pb::RowsRead& question(pb::Query&);
///       static const pb::Rows& rows(const pb::Answer&);
///       /// `changed` is null after a full reload.
///       void show(node_context&, const note_set&, const pb::Rows* changed);
///     };
template <class Kept, class Self>
class row_follower {
public:
  row_follower(Self self, node_context& node, Kept kept = {})
      : self_(self), node_(node), kept_(std::move(kept)) {
    for (const auto table : Kept::domain::watched_tables)
      node_.owners.add_row_subscriber(table,
                                      caf::actor_cast<caf::actor>(self_));
    begin();
  }
  ~row_follower() {
    for (const auto table : Kept::domain::watched_tables)
      node_.owners.drop_row_subscriber(table,
                                       caf::actor_cast<caf::actor>(self_));
  }
  row_follower(const row_follower&) = delete;

  void on_event(const model::event& e);
  void on_down(const caf::down_msg& m);
  void on_follower_tick(const follower_tick& m);

  /// Proposes the command, and responds once the rows that it wrote are
  /// published. `delay` then gets the function that responds, if it is set.
  using response_delay = std::function<void(std::function<void()>)>;
  caf::result<model::outcome>
  change(const api::request_meta& meta,
         const std::shared_ptr<const pb::Command>& command,
         response_delay delay = {});
  /// Calls `on_published` once all rows received so far are published.
  void when_published(std::function<void()> on_published);

private:
  enum class phase : std::uint8_t { waiting, reading, following };
  static constexpr std::uint32_t page_rows = 1'000;

  void begin();
  void again(const error& e);
  void read_page(const pb::RowKey& from);
  void take_page(const pb::Rows& rows);
  bool take(const pb::Rows& rows);
  void publish(const pb::Rows* changed);

  Self self_;
  node_context& node_;
  Kept kept_;
  /// The node does not serve before it knows its accounts.
  backoff delay_{milliseconds{500}};
  /// The state worker. If it ends, it may have written rows that it never
  /// reported.
  caf::actor_addr worker_;
  /// Numbers the full reloads. Responses to earlier ones are ignored.
  std::uint64_t attempt_ = 0;
  typename Kept::table_snapshot table_snapshot_;
  phase phase_ = phase::waiting;
  /// Rows that are not in the snapshot yet: those of complete commands, and
  /// those of the command being received.
  pb::Rows pending_rows_;
  std::vector<model::row_changed> incoming_rows_;
  std::vector<std::function<void()>> waiting_; ///< for the next snapshot
};

/// The tables are complete only once the log has been applied, which partition
/// 0's read barrier confirms.
template <class Kept, class Self>
void row_follower<Kept, Self>::begin() {
  ++attempt_;
  table_snapshot_ = {};
  phase_ = phase::waiting;
  pending_rows_.Clear();
  incoming_rows_.clear();
  delay_.started(node_.time.steady());
  const auto replica = node_.replica(meta_partition);
  if (!replica) {
    again({errc::unavailable, "partition 0 is restarting"});
    return;
  }
  self_->request(replica, node_.naming.request_timeout, api::read_barrier{})
      .then(
          [this, attempt = attempt_](log_index) {
            if (attempt == attempt_)
              read_page({});
          },
          [this, attempt = attempt_](const caf::error& e) {
            if (attempt == attempt_)
              again(api::from_caf(e));
          });
}

template <class Kept, class Self>
void row_follower<Kept, Self>::again(const error& e) {
  phase_ = phase::waiting;
  const auto wait = std::max(delay_.died(node_.time.steady()), backoff::first);
  spdlog::debug("{} cannot be read yet: {}", Kept::what, e.message);
  self_->delayed_send(self_, wait, follower_tick{++attempt_});
}

template <class Kept, class Self>
void row_follower<Kept, Self>::read_page(const pb::RowKey& from) {
  const auto tables = node_.tables(meta_partition);
  if (!tables) {
    again({errc::unavailable,
           "the partition is not available on this node; try again"});
    return;
  }
  if (worker_ != tables.address()) {
    if (worker_)
      self_->demonitor(worker_);
    worker_ = tables.address();
    self_->monitor(worker_);
  }
  phase_ = phase::reading;
  pb::Query what;
  *Kept::question(what).mutable_from() = from;
  Kept::question(what).set_limit(page_rows);
  self_
      ->request(tables, node_.naming.request_timeout,
                api::query{{}, meta_partition, std::move(what)})
      .then(
          [this, attempt = attempt_](const api::answer& found) {
            if (attempt == attempt_)
              take_page(Kept::rows(*found.what));
          },
          [this, attempt = attempt_](const caf::error& e) {
            if (attempt == attempt_)
              again(api::from_caf(e));
          });
}

template <class Kept, class Self>
bool row_follower<Kept, Self>::take(const pb::Rows& rows) {
  try {
    table_snapshot_ = table_snapshot_.with(rows);
    return true;
  } catch (const state_error& e) {
    spdlog::error("{}: {}", Kept::what, e.reason.message);
    again(e.reason);
    return false;
  }
}

template <class Kept, class Self>
void row_follower<Kept, Self>::take_page(const pb::Rows& rows) {
  if (!take(std::exchange(pending_rows_, {})) || !take(rows))
    return;
  if (rows.has_next()) {
    read_page(rows.next());
    return;
  }
  phase_ = phase::following;
  publish(nullptr);
}

template <class Kept, class Self>
void row_follower<Kept, Self>::publish(const pb::Rows* changed) {
  kept_.show(node_, table_snapshot_, changed);
  for (const auto& on_published : std::exchange(waiting_, {}))
    on_published();
}

template <class Kept, class Self>
void row_follower<Kept, Self>::on_event(const model::event& e) {
  const auto* row = std::get_if<model::row_changed>(&e.what);
  if (!row || e.partition != meta_partition || phase_ == phase::waiting)
    return;
  if (!row->record) {
    begin(); // a snapshot arrived, or the changes are unknown
    return;
  }
  incoming_rows_.push_back(*row);
  if (row->has_more)
    return;
  // Queue behind the mailbox's messages, so that one snapshot covers them all.
  if (phase_ == phase::following && pending_rows_.rows().empty())
    self_->send(self_, follower_tick{attempt_, true});
  for (auto& each : incoming_rows_) {
    auto& pending = *pending_rows_.add_rows();
    pending.mutable_key()->set_table(static_cast<std::uint32_t>(each.table));
    pending.mutable_key()->set_key(std::move(each.key));
    if (!each.removed)
      pending.set_record(*each.record);
  }
  incoming_rows_.clear();
}

template <class Kept, class Self>
void row_follower<Kept, Self>::on_follower_tick(const follower_tick& m) {
  if (m.attempt != attempt_)
    return;
  if (!m.shows)
    begin();
  else if (const auto rows = std::exchange(pending_rows_, {}); take(rows))
    publish(&rows);
}

template <class Kept, class Self>
void row_follower<Kept, Self>::on_down(const caf::down_msg& m) {
  if (m.source != worker_)
    return;
  worker_ = {};
  again({errc::unavailable, "the storage worker is restarting; try again"});
}

template <class Kept, class Self>
caf::result<model::outcome> row_follower<Kept, Self>::change(
    const api::request_meta& meta,
    const std::shared_ptr<const pb::Command>& command, response_delay delay) {
  const auto replica = node_.replica(meta_partition);
  if (!replica)
    return api::to_caf({errc::unavailable, "partition 0 is restarting"});
  const auto to = share(reply{self_});
  self_
      ->request(replica, node_.naming.request_timeout,
                api::propose{meta, command})
      .then(
          [this, to, delay = std::move(delay)](const model::outcome& outcome) {
            const auto respond = [to, outcome] { to->deliver(outcome); };
            if (delay)
              when_published([delay, respond] { delay(respond); });
            else
              when_published(respond);
          },
          [to](const caf::error& e) { to->fail(api::write_error(e)); });
  return caf::delegated<model::outcome>{};
}

template <class Kept, class Self>
void row_follower<Kept, Self>::when_published(
    std::function<void()> on_published) {
  if (phase_ == phase::following && pending_rows_.rows().empty())
    on_published();
  else
    waiting_.push_back(std::move(on_published));
}

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::follower_tick)
