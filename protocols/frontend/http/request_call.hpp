#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "protocols/base/http/http_types.hpp"
#include "protocols/base/limits/receive_shares.hpp"
#include "protocols/frontend/http/request_dispatcher.hpp"
#include "protocols/frontend/http/worker.hpp"
#include "protocols/frontend/routing/route.hpp"

/// The steps from a request's head to its response, for all HTTP versions.
namespace muster::http {

/// Sets path and query from the raw target. `decoded` holds the path if it
/// needed decoding. Returns false if the target is invalid.
bool set_path(request& request, std::string_view target, std::string& decoded);

/// Replaces invalid UTF-8 in header values with U+FFFD, because values are
/// stored and shown again. `repaired` holds the replaced values.
void repair_headers(request& request, std::list<std::string>& repaired);

/// The next size of a full buffer. It grows with what has arrived, not with
/// what the head has announced.
constexpr std::size_t next_body_capacity(std::size_t received,
                                         std::size_t announced) noexcept {
  constexpr std::size_t first = std::size_t{64} << 10U;
  return std::min(announced, std::max(first, 8 * received));
}

/// The sender of a request, as needed for responding to it.
class requester : public client_link {
public:
  /// Sends a streamed response.
  virtual asio::awaitable<void> send_live(const response& r) = 0;
  /// Like `gone`, but also for a connection that is not being watched.
  virtual bool has_closed() { return gone(); }
};

/// Finds a request's route, accounts for its body, calls its handler or rejects
/// it, and records the outcome. One connection or stream owns it and uses it on
/// its thread.
class request_call {
public:
  explicit request_call(worker& home)
      : home_(home), body_share_(home.core().body_shares) {}
  ~request_call() { next(); }
  request_call(const request_call&) = delete;

  /// Returns false if the request is rejected at once. A missing route is
  /// reported only after the body has been read.
  bool find(request& request);
  /// Whether the route that was found reads parameters from a form body.
  bool reads_forms() const noexcept { return reads_forms_; }
  /// The body size limit for the route that was found.
  std::size_t body_bytes_max() const;
  /// Whether a body of the announced size would fit now. It reserves nothing,
  /// and false means that the request is rejected.
  bool expect_body(std::size_t bytes);
  /// Accounts for the body bytes received so far. Returns false, and rejects
  /// the request, if there are too many. `head` returns the request with valid
  /// views; it is called only if the caller's share is used up.
  bool hold_body(std::size_t bytes,
                 const std::function<const request&()>& head);
  /// Ends a long wait for a turn if the client has closed its connection.
  /// Clients that reconnect would otherwise use up the port's connections.
  void drop_if_given_up(requester& by,
                        std::chrono::steady_clock::time_point now);
  /// Always returns false.
  bool refuse(common::refusal_kind why, std::string detail);

  /// Checks the complete request before its handler is called.
  void check(request& request);
  /// Whether a handler will be called that can wait for a long time.
  bool will_hold() const noexcept { return !refusal_ && is_held(); }
  bool is_held() const noexcept {
    return route_ != nullptr && route_->row->long_poll;
  }
  /// Call this after `check`. Returns the handler's response or the rejection.
  asio::awaitable<response> answer(request& request, requester& by);
  /// Returns the rejection for a request that was not read to its end.
  response reject(const request& request);
  /// After `answer`, whether the response is a rejection that must be delayed.
  bool is_delayed() const noexcept { return is_delayed_; }
  /// Waits until the delay is over or the client is gone.
  asio::awaitable<void> delay(requester& by);

  void next() noexcept;

private:
  asio::awaitable<response> call(request& request, requester& by);
  asio::awaitable<response> handle(request& request, requester& by);
  asio::awaitable<void> check_in_worker(request& request);
  asio::awaitable<void> audit_in_worker(const request& request,
                                        const response& r);
  bool needs_turn();
  asio::awaitable<void> wait_for_turn(requester& by);
  void refuse_for_overload();
  bool can_hold(const request& request) const;
  asio::awaitable<void> hold(request& request, requester& by);
  void take(admission found);
  bool acquire_client_slot();
  response render_refusal(const request& request);
  void record(const request& request, const response& r,
              std::chrono::nanoseconds took);
  void audit(const request& request, const response& r);
  void take_id(const request& request);
  void add_ids(const request& request, response& to) const;

  worker& home_;
  const common::bound_route* route_ = nullptr;
  const common::product* owner_ = nullptr;
  std::optional<common::refusal> refusal_;
  bool reads_forms_ = false;
  /// Whether the request was complete and well-formed.
  bool is_checked_ = false;
  /// Whether a password must be verified before the handler is called.
  bool needs_log_in_ = false;
  common::admitted who_;
  bool is_delayed_ = false;
  common::turn_exit turn_exit_;
  bool was_given_up_ = false; ///< by its client, while it waited for a turn
  bool was_held_ = false;     ///< by `hold`, so it needs no further delay
  bool is_traced_ = false;
  std::string id_; ///< empty if the client sent none and no log needs one
  /// A held request's slot among the long-lived clients.
  std::optional<common::traffic_control::place> place_;
  std::size_t body_permits_ = 0;
  std::string_view peer_ip_; ///< owned by the connection
  common::receive_shares::claim body_share_;
  /// The head has a valid token, so the body does not count against a share.
  bool is_authenticated_ = false;
  /// `check` has left its work to `answer`.
  bool has_large_body_ = false;
  io_time started_{};
};

} // namespace muster::http
