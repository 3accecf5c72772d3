#include "protocols/transport/http2/stream.hpp"

#include <algorithm>
#include <array>
#include <chrono>

#include "protocols/transport/http2/callbacks.hpp"
#include "protocols/transport/http2/submit.hpp"

namespace muster::http2 {

const std::shared_ptr<const std::string>& stream::client() const noexcept {
  return session_.name_;
}

std::shared_ptr<const std::vector<std::string>>
stream::certified_names() const {
  return session_.certified_names_;
}

net::executor stream::thread() const {
  return session_.to_.socket().get_executor();
}

std::shared_ptr<void>& stream::connection_state() noexcept {
  return session_.handler_state_;
}

net::io_time stream::turn_began() const noexcept {
  return session_.now_;
}

const common::turn_delay& stream::turn_delay() const noexcept {
  return session_.delay_;
}

void stream::note_call() noexcept {
  session_.has_calls_in_turn_ = true;
}

bool stream::has_calls_in_turn() const noexcept {
  return session_.has_calls_in_turn_;
}

void stream::send_100_continue() {
  if (closed_ || responded_)
    return;
  constexpr std::array<field, 1> head{{{":status", "100"}}};
  const name_values fields(head);
  nghttp2_submit_headers(session_.h2_, NGHTTP2_FLAG_NONE, id_, nullptr,
                         fields.data(), fields.size(), nullptr);
  session_.send_soon();
}

void stream::submit(const name_values& head, bool has_body) {
  if (closed_ || std::exchange(responded_, true))
    return;
  finished_ = finished_ || !has_body;
  nghttp2_data_provider body{};
  body.source.ptr = this;
  body.read_callback = callbacks::read_body;
  nghttp2_submit_response(session_.h2_, id_, head.data(), head.size(),
                          has_body ? &body : nullptr);
  session_.send_soon();
}

void stream::respond(std::span<const field> head) {
  submit(name_values(head), true);
}

void stream::respond(const field_list& head) {
  submit(name_values(head), true);
}

void stream::respond_only(std::span<const field> head) {
  submit(name_values(head), false);
}

void stream::respond_only(const field_list& head) {
  submit(name_values(head), false);
}

void stream::send() {
  if (closed_)
    return;
  session_.on_queued(*this);
  if (std::exchange(waiting_, false))
    nghttp2_session_resume_data(session_.h2_, id_);
  session_.send_soon();
}

void stream::notify_when_sent(std::size_t bytes) {
  notifying_ = true;
  notify_below_ = bytes;
}

void stream::finish(std::span<const field> trailers) {
  if (closed_ || std::exchange(finished_, true))
    return;
  for (const auto& one : trailers)
    trailers_.add(one.name, one.value);
  send();
}

void stream::reset(reset_code why) {
  if (closed_)
    return;
  nghttp2_submit_rst_stream(session_.h2_, NGHTTP2_FLAG_NONE, id_,
                            static_cast<std::uint32_t>(why));
  session_.send_soon();
}

void stream::release(std::size_t bytes) {
  if (closed_)
    return;
  bytes = std::min(bytes, unreleased_);
  unreleased_ -= bytes;
  nghttp2_session_consume(session_.h2_, id_, bytes);
  session_.send_soon();
}

void stream::expire_after(milliseconds time) {
  // Clients can send any timeout, which could overflow the nanosecond clock.
  constexpr std::chrono::hours longest{24 * 365};
  expires_ =
      std::chrono::steady_clock::now() + std::min<milliseconds>(time, longest);
  session_.wake_at(expires_);
}

} // namespace muster::http2
