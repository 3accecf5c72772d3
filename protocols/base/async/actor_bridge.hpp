#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include "actors/api/actor_handle.hpp"
#include "actors/api/actors.hpp"
#include "actors/api/catalog.hpp"
#include "actors/api/messages.hpp"
#include "protocols/base/http/http_types.hpp"

/// The bridge between one io_context thread and the actors.
namespace muster::common {

/// An open `ask`, as the actor bridge's table sees it. Exactly one of the
/// members is called, once, on the actor bridge's thread.
class pending_ask {
public:
  virtual ~pending_ask() = default;
  virtual void complete(caf::mailbox_element& answer) = 0;
  virtual void fail(error why) = 0;
};

/// One per io_context thread; found by `actor_bridge::here()`. It is an actor
/// that runs on no scheduler: what actors send to it is queued and handled on
/// the io_context's thread, one post per burst, so an answer costs no extra
/// hop. Owned by `io_pool`. Members are for that one thread, but for
/// `handle()`.
class actor_bridge {
public:
  struct settings {
    /// Open asks of this thread; more are refused as `resource_exhausted`.
    std::size_t asks_max = 50'000;
    /// How late an answer's deadline may be noticed, at most twice this.
    milliseconds sweep{20};
    /// For messages that carry no `request_meta`.
    milliseconds default_timeout{5000};
  };

  actor_bridge(boost::asio::io_context& io, caf::actor_system& system,
               const clock& time, settings s);
  actor_bridge(boost::asio::io_context& io, caf::actor_system& system,
               const clock& time);
  ~actor_bridge();
  actor_bridge(const actor_bridge&) = delete;
  actor_bridge& operator=(const actor_bridge&) = delete;

  /// The actor bridge of the calling thread; an invariant if there is none.
  static actor_bridge& here();
  /// Makes this the calling thread's actor bridge (`io_pool` does).
  void enter_thread();
  void leave_thread();

  boost::asio::io_context& io() noexcept;
  const clock& time() const noexcept;
  /// `now` + the default timeout.
  steady_time default_deadline() const;

  /// The sender of all asks, and the target of watches (`api::watcher`).
  const api::any_actor& handle() const noexcept;

  /// Asks that wait for their answer, and inboxes that are open.
  std::size_t open_asks() const noexcept;
  std::size_t open_inboxes() const noexcept;

  /// A place where notifications arrive; while it lives, `token()` is routed to
  /// it. Destroyed on this thread; it may outlive the actor bridge.
  class inbox;
  std::unique_ptr<inbox> open_inbox();

  /// Fails all open asks with `unavailable`, wakes all inboxes and refuses what
  /// is asked later. For the ordered stop.
  void close();

  // -- for ask.hpp ------------------------------------------------------------

  /// Enters an ask into the table. The request id to send, or nothing if the
  /// table is full or closed; then the ask fails soon with the reason.
  std::optional<std::uint64_t> enter(std::unique_ptr<pending_ask> ask,
                                     steady_time deadline);
  /// Fails an ask from the io_context, not from within the caller: a loop over
  /// failing asks must not nest.
  void fail_later(std::unique_ptr<pending_ask> ask, error why);

private:
  struct impl;
  class inbox_impl;
  std::shared_ptr<impl> impl_;
};

/// Notifications for one waiting coroutine (a long poll, a blocking query).
/// The watches made through it are undone when it is destroyed.
///
///     auto inbox = actor_bridge::here().open_inbox();
///     co_await inbox->watch(group, ids);   // register first, compare second
///     co_await inbox->wait(until, ctx.client);
class actor_bridge::inbox {
public:
  virtual ~inbox() = default;
  virtual std::uint64_t token() const noexcept = 0;

  /// Registers for changes of these configs and monitors the group's actor.
  virtual boost::asio::awaitable<result<api::done>>
  watch(api::config_group_actor group, std::vector<std::string> data_ids) = 0;
  /// Registers for changes of a service; gives its view as of then.
  virtual boost::asio::awaitable<result<naming::service_view_ptr>>
  watch(api::service_actor service) = 0;

  /// Registers for changes of the catalog (core/catalog/watched_rows.hpp). They
  /// end a wait, and say no more: whoever waits looks at what the node has.
  virtual boost::asio::awaitable<result<api::done>>
  watch(api::catalog_manager_actor table_actor,
        std::vector<std::string> names) = 0;

  /// Waits until a notification came, a watched actor died, `until` passed,
  /// the client closed, the actor bridge was closed or `wake()` was called.
  /// What came before the call and was not taken counts. One waiter at a time.
  virtual boost::asio::awaitable<void> wait(steady_time until,
                                            http::client_link& client) = 0;
  /// The same without a client to look at (streams).
  virtual boost::asio::awaitable<void> wait(steady_time until) = 0;
  /// Ends the current or the next wait.
  virtual void wake() = 0;

  /// What came since the last call, oldest first. At most `capacity` are kept;
  /// beyond that they are dropped and `take_overflow()` is true: compare
  /// everything anew.
  virtual std::vector<std::shared_ptr<const api::config_fired>>
  take_configs() = 0;
  virtual std::vector<std::shared_ptr<const api::service_fired>>
  take_services() = 0;
  virtual bool take_overflow() = 0;
  /// A watched actor died: take a new handle and watch anew.
  virtual bool take_lost() = 0;

  static constexpr std::size_t capacity = 256;
};

} // namespace muster::common
