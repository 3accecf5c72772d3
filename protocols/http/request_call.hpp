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

#include "protocols/common/limits/receive_shares.hpp"
#include "protocols/common/requests/http_types.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/http/request_dispatcher.hpp"
#include "protocols/http/worker.hpp"

/// The way of a request from its head to its answer, which is the same for all
/// versions of HTTP.
namespace muster::http {

/// Fills path and query from the target as it was sent. `decoded` holds the
/// path where it had to be decoded. False: bad target.
bool set_path(request& asked, std::string_view target, std::string& decoded);

/// Values are stored and shown again: what is no UTF-8 becomes U+FFFD. `mended`
/// holds such values.
void mend_headers(request& asked, std::list<std::string>& mended);

/// The next size of a full buffer. It grows with what has arrived, not with
/// what the head has announced.
constexpr std::size_t next_body_capacity(std::size_t received,
                                         std::size_t announced) noexcept {
  constexpr std::size_t first = std::size_t{64} << 10U;
  return std::min(announced, std::max(first, 8 * received));
}

/// Whoever sent a request, as its handler's answer needs it.
class requester : public client_link {
public:
  /// Sends an answer that is made while it is sent.
  virtual asio::awaitable<void> send_live(const response& r) = 0;
};

/// Finds the row for a request, accounts for its body, calls its handler or
/// refuses it, and counts what became of it. Belongs to one connection or one
/// stream, and to its thread.
class request_call {
public:
  explicit request_call(worker& home)
      : home_(home), body_share_(home.core().body_shares) {}
  ~request_call() { next(); }
  request_call(const request_call&) = delete;

  /// False: refused at once. That there is no row is said only once the body
  /// has been read.
  bool find(request& asked);
  /// Whether a form in the body holds parameters, by what was found.
  bool reads_forms() const noexcept { return reads_forms_; }
  /// How large a body may be, by what was found.
  std::size_t body_bytes_max() const;
  /// Whether a body of the announced size would fit now. Reserves nothing.
  /// False: refused.
  bool expect_body(std::size_t bytes);
  /// Accounts for the bytes of the body that have arrived so far. False:
  /// refused, there are too many. `head` gives the request with valid views; it
  /// is called only if the caller's share is used up.
  bool hold_body(std::size_t bytes,
                 const std::function<const request&()>& head);
  /// Gives false.
  bool refuse(common::refusal_kind why, std::string detail);

  /// The request is complete: what stands against calling the handler?
  void check(request& asked);
  /// Whether a handler is to be called that may wait for long.
  bool will_hold() const noexcept { return !refusal_ && is_held(); }
  bool is_held() const noexcept {
    return route_ != nullptr && route_->row->long_poll;
  }
  /// After `check`: the handler's answer, or the refusal.
  asio::awaitable<response> answer(request& asked, requester& by);
  /// The refusal, for a request that was not read to its end.
  response reject(const request& asked);
  /// After `answer`: whether it is a refusal that goes out late.
  bool is_delayed() const noexcept { return is_delayed_; }
  /// Waits until it may, or its client is gone.
  asio::awaitable<void> delay(requester& by);

  /// Ready for the next request.
  void next() noexcept;

private:
  asio::awaitable<response> call(request& asked, requester& by);
  asio::awaitable<response> handle(request& asked, requester& by);
  asio::awaitable<void> check_in_worker(request& asked);
  asio::awaitable<void> audit_in_worker(const request& asked,
                                        const response& r);
  void take(admission found);
  bool take_place();
  response say_no(const request& asked);
  void record(const request& asked, const response& r,
              std::chrono::nanoseconds took);
  void audit(const request& asked, const response& r);
  void take_id(const request& asked);
  void add_ids(const request& asked, response& to) const;

  worker& home_;
  const common::bound_route* route_ = nullptr;
  const common::product* owner_ = nullptr;
  std::optional<common::refusal> refusal_;
  bool reads_forms_ = false;
  /// Whether the request was whole and well-formed.
  bool is_checked_ = false;
  /// Whose password has to be looked at before the handler is called.
  bool needs_log_in_ = false;
  common::admitted who_;
  bool is_delayed_ = false;
  bool is_traced_ = false;
  std::string id_; ///< empty: the client gave none, and no log needs one
  /// Among the clients that stay, if it waits.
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
