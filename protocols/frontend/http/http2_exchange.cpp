#include "protocols/frontend/http/http2_exchange.hpp"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <exception>
#include <utility>

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/utf8.hpp"
#include "actors/support/trace/propagation.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/http/params_check.hpp"
#include "protocols/frontend/http/request_log.hpp"
#include "protocols/transport/http/http2_response.hpp"

namespace muster::http {

using common::refusal_kind;
using std::chrono::steady_clock;

namespace {

/// Concurrent streams per client. Browsers open at most 100; proxies open more.
constexpr std::uint32_t streams_max = 256;
/// How much of a response is generated before the client has consumed it.
constexpr std::size_t ahead_max = 64 << 10;

} // namespace

http2::session_settings http2_settings(const server_settings& server) {
  const auto& of = server.limits;
  http2::session_settings s;
  s.send_budget = server.send_budget;
  s.streams_max = streams_max;
  s.head_bytes_max = of.head_bytes_max;
  s.truncates_long_headers = true;
  s.out_bytes_max = of.out_bytes_max;
  s.start_timeout = s.head_timeout = of.head_timeout;
  s.write_timeout = of.write_timeout;
  s.idle_timeout = s.ping_every = of.idle_timeout;
  // Input is never dropped unread, because it can hold heartbeats. Each request
  // is judged in its own turn.
  s.overload.after = std::chrono::years{100};
  return s;
}

http2_exchange::http2_exchange(std::shared_ptr<worker> home, http2::stream& to)
    : home_(std::move(home)), to_(&to), peer_(to.client()),
      head_(to.take_head()), call_(*home_) {}

// -- reading ------------------------------------------------------------------

void http2_exchange::begin() {
  if (!read_head() || !take_head())
    reject();
  else if (!to_->is_complete())
    wait_for_body();
}

/// Builds the request's views. Returns false if the request is rejected.
bool http2_exchange::read_head() {
  auto& r = request_;
  r.peer_ip = *peer_;
  r.version = "2";
  r.headers.reserve(head_.count());
  head_.each([this](const http2::field& one) { return read_field(one); });
  if (!cookies_.empty())
    r.headers.emplace_back("cookie", cookies_);
  if (!is_ascii_)
    repair_headers(r, repaired_headers_);
  const auto& limits = home_->core().settings.limits;
  if (to_->is_cut())
    return r.target.empty() ? call_.refuse(refusal_kind::target_too_long,
                                           "request line is too long")
                            : call_.refuse(refusal_kind::head_too_large,
                                           "headers are too long");
  if (r.headers.size() > limits.headers_max)
    return call_.refuse(refusal_kind::head_too_large, "too many headers");
  if (!knows_method_)
    return call_.refuse(refusal_kind::unsupported, "method is not supported");
  return set_path(r, r.target, path_)
         || call_.refuse(refusal_kind::malformed,
                         "request target is malformed");
}

bool http2_exchange::read_field(const http2::field& field) {
  auto& r = request_;
  is_ascii_ = is_ascii_ && is_ascii(field.value);
  if (field.name == ":method") {
    const auto known = parse_method(field.value);
    knows_method_ = known.has_value();
    r.verb = known.value_or(method::get);
  } else if (field.name == ":path") {
    r.target = field.value;
  } else if (field.name == ":scheme") {
    r.is_tls = field.value == "https";
  } else if (field.name == ":authority") {
    r.headers.emplace_back("host", field.value);
  } else if (field.name == "cookie") {
    // Clients may send them one by one (RFC 9113, 8.2.3).
    cookies_.append(cookies_.empty() ? "" : "; ").append(field.value);
  } else if (!field.name.starts_with(':')
             && !(field.name == "host" && r.has_header("host"))) {
    r.headers.emplace_back(field.name, field.value);
  }
  if (field.name == "traceparent")
    r.meta.trace =
        trace::parse_traceparent(field.value).value_or(trace_context{});
  return true;
}

/// Finds the route and checks the declared length. Returns false on rejection.
bool http2_exchange::take_head() {
  if (!call_.find(request_))
    return false;
  body_max_ = call_.body_bytes_max();
  // libnghttp2 verifies that it is a number and that the body matches it.
  std::size_t length = 0;
  const auto stated = request_.header("content-length");
  std::from_chars(stated.data(), stated.data() + stated.size(), length);
  if (length > body_max_)
    return call_.refuse(refusal_kind::body_too_large, "body is too large");
  announced_ = length;
  return call_.expect_body(length);
}

void http2_exchange::wait_for_body() {
  const auto& limits = home_->core().settings.limits;
  body_until_ = steady_clock::now() + limits.body_total_timeout;
  to_->expire_after(limits.body_timeout);
  if (equal_ignoring_case(request_.header("expect"), "100-continue"))
    to_->send_100_continue();
}

void http2_exchange::on_data(std::string_view bytes) {
  if (to_ == nullptr)
    return;
  to_->release(bytes.size());
  if (phase_ != phase::reading)
    return;
  const auto size = body_.size() + bytes.size();
  if (size > body_max_) {
    call_.refuse(refusal_kind::body_too_large, "body is too large");
    return reject();
  }
  if (!call_.hold_body(size, [this]() -> const request& { return request_; }))
    return reject();
  if (size > body_.capacity() && size <= announced_)
    body_.reserve(next_body_capacity(size, announced_));
  body_ += bytes;
  const auto left =
      std::chrono::ceil<milliseconds>(body_until_ - steady_clock::now());
  to_->expire_after(std::min(left, home_->core().settings.limits.body_timeout));
}

void http2_exchange::on_end() {
  if (phase_ != phase::reading)
    return;
  request_.body = body_;
  if (const auto fine = check_params(request_, call_.reads_forms()); !fine) {
    call_.refuse(refusal_kind::malformed, fine.error().message);
    return reject();
  }
  phase_ = phase::handling;
  to_->expire_never();
  common::io_pool::spawn_here(
      [me = shared_from_this()] { return me->answer(); });
}

// -- responding --------------------------------------------------------------

/// Sends the rejection. The rest of the request is read and discarded.
void http2_exchange::reject() {
  send(call_.reject(request_));
  forget_request();
}

asio::awaitable<void> http2_exchange::answer() {
  home_->core().settings.cors.trust_listed_origin(request_);
  call_.check(request_);
  if (home_->draining())
    on_drain();
  auto r = co_await call_.answer(request_, *this);
  if (call_.is_delayed())
    co_await call_.delay(*this);
  if (!is_live_)
    send(std::move(r));
  forget_request();
}

/// Frees the request early, because sending the response may take a long time.
void http2_exchange::forget_request() {
  call_.next();
  request_.reset();
  std::string().swap(body_); // assignment would keep the memory
}

void http2_exchange::send(response r) {
  phase_ = phase::sending;
  if (to_ == nullptr)
    return;
  send_http2_response(*to_, std::move(r), home_->date(steady_clock::now()),
                      request_.verb == method::head);
  watch_progress();
}

/// Queues parts for the stream.
class http2_exchange::parts_writer final : public body_writer {
public:
  explicit parts_writer(http2_exchange& to) : to_(to) {}

  asio::awaitable<bool> write(std::string_view bytes) override {
    if (to_.gone())
      co_return false;
    to_.to_->body().add(bytes);
    to_.to_->send();
    co_return co_await to_.wait_for_space();
  }

private:
  http2_exchange& to_;
};

asio::awaitable<void> http2_exchange::send_live(const response& r) {
  is_live_ = true;
  if (to_ == nullptr)
    co_return;
  const bool head_only = request_.verb == method::head;
  send_live_head(*to_, r, home_->date(steady_clock::now()), head_only);
  if (head_only)
    co_return;
  room_.emplace(to_->thread());
  parts_writer parts(*this);
  bool whole = false;
  try {
    co_await r.live->body(parts);
    whole = true;
  } catch (const std::exception& e) {
    log_aborted_response(request_, e.what());
  }
  finish_live(whole);
}

void http2_exchange::finish_live(bool whole) {
  phase_ = phase::sending;
  if (to_ == nullptr)
    return;
  if (whole) {
    to_->finish();
    watch_progress();
  } else {
    // Otherwise the client would take the partial body for a complete one.
    to_->reset(http2::reset_code::internal_error);
  }
}

/// Returns false if the client has disconnected or stopped reading.
asio::awaitable<bool> http2_exchange::wait_for_space() {
  while (to_ != nullptr && to_->body().size() > ahead_max) {
    to_->notify_when_sent(ahead_max / 2);
    watch_progress();
    room_->expires_at(io_time::max());
    boost::system::error_code ignored;
    co_await room_->async_wait(
        asio::redirect_error(asio::use_awaitable, ignored));
  }
  if (to_ != nullptr)
    to_->expire_never();
  co_return to_ != nullptr;
}

/// Times out a client that stops reading its response.
void http2_exchange::watch_progress() {
  unsent_ = to_->body().size();
  to_->expire_after(home_->core().settings.limits.write_timeout);
}

void http2_exchange::on_sent() {
  room_->cancel();
}

void http2_exchange::on_expired() {
  if (phase_ == phase::reading) {
    call_.refuse(refusal_kind::timed_out, "timed out reading the request");
    reject();
  } else if (to_->body().size() < unsent_) {
    watch_progress();
  } else {
    to_->reset(http2::reset_code::cancel);
  }
}

/// Long polls end as if their client had disconnected, but get a response.
void http2_exchange::on_drain() {
  if (phase_ == phase::handling && call_.is_held())
    set_gone();
}

void http2_exchange::on_close(http2::reset_code) {
  to_ = nullptr;
  if (room_)
    room_->cancel();
  set_gone();
}

} // namespace muster::http
