#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "actors/api/actor_handle.hpp"
#include "actors/api/row_watches.hpp"

/// Table row change events, sent by the watch actor to a front end's loop.
namespace muster::api {

struct row_event {
  enum class kind : std::uint8_t {
    /// `row` changed, and `rows` is the selector that it matched.
    changed,
    /// Unknown rows changed in the table, or the partition, of `rows`.
    table_unknown,
    partition_unknown,
    /// The subscriber fell behind, and events were dropped.
    overflowed,
    /// The actor is a new one and has no watches.
    restarted,
    interrupted,
  };

  row_subscriber_ptr to;
  kind what = kind::changed;
  row_selector rows = {};
  model::row_changed row = {};
};

/// One event loop. Shared by that loop and the watch actor.
struct row_subscriber {
  /// Beyond this many undelivered changes, one `overflowed` replaces the rest.
  static constexpr std::size_t backlog_max = 16'384;

  row_subscriber(any_actor loop, void (*handler)(const row_event&))
      : bridge(std::move(loop)), receive(handler) {}

  /// The loop's actor bridge, which calls `receive` on the loop's thread.
  const any_actor bridge;
  void (*const receive)(const row_event&);
  /// The actor counts each `changed` in, and the loop counts it out.
  std::atomic<std::size_t> backlog{0};
  /// Set by the actor; cleared by the loop before its watchers compare again.
  std::atomic<bool> has_overflowed{false};
};

} // namespace muster::api

MUSTER_LOCAL_MESSAGE(api::row_event)
