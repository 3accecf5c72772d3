#pragma once

#include <chrono>
#include <cstddef>
#include <list>
#include <optional>
#include <string>
#include <string_view>

#include <boost/asio/awaitable.hpp>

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
  explicit request_call(worker& home) : home_(home) {}
  ~request_call() { next(); }
  request_call(const request_call&) = delete;

  /// False: refused at once. That there is no row is said only once the body
  /// has been read.
  bool find(request& asked);
  /// How large a body may be, by what was found.
  std::size_t body_bytes_max() const;
  /// Accounts for a body of that size, in all. False: refused, there are too
  /// many.
  bool hold_body(std::size_t bytes);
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
  io_time started_{};
};

} // namespace muster::http
