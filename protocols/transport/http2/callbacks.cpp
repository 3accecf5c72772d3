#include "protocols/transport/http2/callbacks.hpp"

#include <algorithm>
#include <array>
#include <exception>
#include <limits>
#include <new>
#include <string_view>

#include "protocols/transport/http2/submit.hpp"

namespace muster::http2 {

namespace {

/// The payload of the ping that follows the first GOAWAY.
constexpr std::array<std::uint8_t, 8> notice_mark{'g', 'o', 'i', 'n', 'g'};
constexpr std::int32_t any_stream = std::numeric_limits<std::int32_t>::max();
constexpr std::size_t frame_head_size = 9;
/// The limit for queued acknowledgments of pings and settings.
constexpr std::size_t confirmations_max = 10'000;

session& session_of(void* to) {
  return *static_cast<session*>(to);
}

stream* stream_of(nghttp2_session* h2, std::int32_t id) {
  return static_cast<stream*>(nghttp2_session_get_stream_user_data(h2, id));
}

std::string_view view_of(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// Trims spaces and tabs, as HTTP/1.1 does for header values.
std::string_view field_value(const std::uint8_t* bytes, std::size_t size) {
  const auto is_space = [](char c) { return c == ' ' || c == '\t'; };
  auto value = view_of(bytes, size);
  while (!value.empty() && is_space(value.front()))
    value.remove_prefix(1);
  while (!value.empty() && is_space(value.back()))
    value.remove_suffix(1);
  return value;
}

bool ends_stream(const nghttp2_frame* frame) {
  return (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
}

/// Exceptions must not pass through libnghttp2, so they end the connection.
template <class F>
int guarded(F f) {
  try {
    return f();
  } catch (const std::exception&) {
    return NGHTTP2_ERR_CALLBACK_FAILURE;
  }
}

/// The callbacks and the options are created once and shared by all sessions.
const nghttp2_session_callbacks* shared_callbacks() {
  static const auto* const made = [] {
    using own = callbacks;
    nghttp2_session_callbacks* c = nullptr;
    if (nghttp2_session_callbacks_new(&c) != 0)
      throw std::bad_alloc();
    nghttp2_session_callbacks_set_on_begin_headers_callback(
        c, own::on_begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(c, own::on_header);
    // Without a callback for invalid headers, libnghttp2 resets the stream. A
    // request must not run without a header that may have restricted it.
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(c, own::on_data);
    nghttp2_session_callbacks_set_on_frame_recv_callback(c, own::on_frame);
    nghttp2_session_callbacks_set_on_stream_close_callback(
        c, own::on_stream_close);
    nghttp2_session_callbacks_set_send_data_callback(c, own::send_body);
    nghttp2_session_callbacks_set_on_frame_send_callback(c, own::on_frame_send);
    nghttp2_session_callbacks_set_on_frame_not_send_callback(
        c, own::on_frame_not_send);
    return c;
  }();
  return made;
}

const nghttp2_option* shared_options() {
  static const auto* const made = [] {
    nghttp2_option* o = nullptr;
    if (nghttp2_option_new(&o) != 0)
      throw std::bad_alloc();
    // The window is updated only when received data has been consumed.
    nghttp2_option_set_no_auto_window_update(o, 1);
    // Closed streams are only needed for the obsolete RFC 7540 priorities.
    nghttp2_option_set_no_closed_streams(o, 1);
    // Clients pass on values with whitespace around them; on_header trims it.
    nghttp2_option_set_no_rfc9113_leading_and_trailing_ws_validation(o, 1);
    nghttp2_option_set_max_outbound_ack(o, confirmations_max);
    // The session limits resets itself, using its own clock.
    nghttp2_option_set_stream_reset_rate_limit(
        o, std::numeric_limits<std::uint32_t>::max(),
        std::numeric_limits<std::uint32_t>::max());
    return o;
  }();
  return made;
}

} // namespace

nghttp2_session* callbacks::make_session(session& of) {
  nghttp2_session* h2 = nullptr;
  if (nghttp2_session_server_new2(&h2, shared_callbacks(), &of,
                                  shared_options())
      != 0)
    throw std::bad_alloc();
  const auto& s = of.home_->settings;
  const std::array<nghttp2_settings_entry, 4> entries{{
      {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, s.streams_max},
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, s.stream_window},
      {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE,
       static_cast<std::uint32_t>(s.head_bytes_max)},
      {NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1},
  }};
  nghttp2_submit_settings(h2, NGHTTP2_FLAG_NONE, entries.data(),
                          entries.size());
  nghttp2_session_set_local_window_size(
      h2, NGHTTP2_FLAG_NONE, 0, static_cast<std::int32_t>(s.connection_window));
  return h2;
}

// -- input -------------------------------------------------------------------

int callbacks::on_begin_headers(nghttp2_session* h2, const nghttp2_frame* frame,
                                void* to) {
  if (frame->headers.cat != NGHTTP2_HCAT_REQUEST)
    return 0;
  return guarded([&] {
    const auto id = frame->hd.stream_id;
    auto& me = session_of(to);
    if (me.drops_requests_) {
      me.drop_request(id);
      return int{NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE}; // skips its headers
    }
    auto& opened = me.open_stream(id);
    opened.head_.expect_many();
    opened.expires_ = me.now_ + me.home_->settings.head_timeout;
    me.wake_at(opened.expires_);
    return nghttp2_session_set_stream_user_data(h2, id, &opened);
  });
}

/// Request trailers are ignored.
int callbacks::on_header(nghttp2_session* h2, const nghttp2_frame* frame,
                         const std::uint8_t* name, std::size_t name_size,
                         const std::uint8_t* value, std::size_t value_size,
                         std::uint8_t, void* to) {
  auto* one = stream_of(h2, frame->hd.stream_id);
  if (one == nullptr || frame->headers.cat != NGHTTP2_HCAT_REQUEST)
    return 0;
  const auto& bounds = session_of(to).home_->settings;
  return guarded([&] {
    const http2::field next{view_of(name, name_size),
                            field_value(value, value_size)};
    one->cut_ =
        one->cut_ || one->head_.weight_with(next) > bounds.head_bytes_max;
    if (!one->cut_)
      one->head_.add(next.name, next.value);
    return !one->cut_ || bounds.truncates_long_headers
               ? 0
               : int{NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE}; // resets it
  });
}

int callbacks::on_data(nghttp2_session* h2, std::uint8_t, std::int32_t id,
                       const std::uint8_t* bytes, std::size_t size, void*) {
  auto* one = stream_of(h2, id);
  if (one == nullptr) {
    nghttp2_session_consume(h2, id, size);
    return 0;
  }
  one->unreleased_ += size;
  return guarded([&] {
    if (one->owner_)
      one->owner_->on_data(view_of(bytes, size));
    else
      one->release(size);
    return 0;
  });
}

/// Handles a request's headers, its end, or both.
int callbacks::on_request(stream& target, const nghttp2_frame* frame) {
  return guarded([&] {
    target.complete_ = ends_stream(frame);
    if (frame->hd.type == NGHTTP2_HEADERS
        && frame->headers.cat == NGHTTP2_HCAT_REQUEST) {
      target.expire_never();
      target.owner_ = target.session_.home_->begin_(target);
    }
    if (target.complete_ && target.owner_)
      target.owner_->on_end();
    return 0;
  });
}

int callbacks::on_frame(nghttp2_session* h2, const nghttp2_frame* frame,
                        void* to) {
  auto& me = session_of(to);
  const auto is_ack = (frame->hd.flags & NGHTTP2_FLAG_ACK) != 0;
  switch (frame->hd.type) {
  case NGHTTP2_HEADERS:
  case NGHTTP2_DATA:
    if (auto* one = stream_of(h2, frame->hd.stream_id))
      return on_request(*one, frame);
    break;
  case NGHTTP2_RST_STREAM:
    me.count_reset();
    break;
  case NGHTTP2_SETTINGS:
    me.on_settings(is_ack);
    break;
  case NGHTTP2_PING:
    if (!is_ack)
      me.on_ping();
    else if (me.refuse_at_ != net::io_time::max()
             && std::ranges::equal(frame->ping.opaque_data, notice_mark))
      me.refuse_streams();
    break;
  default:
    break;
  }
  return 0;
}

int callbacks::on_stream_close(nghttp2_session* h2, std::int32_t id,
                               std::uint32_t error, void* to) {
  if (auto* one = stream_of(h2, id)) {
    // Bytes that are not released here are lost from the connection's window.
    nghttp2_session_consume_connection(h2, one->unreleased_);
    session_of(to).end_stream(*one, static_cast<reset_code>(error));
  }
  return 0;
}

// -- output ------------------------------------------------------------------

/// Returns the size of the next body frame; `send_body` writes the data.
ssize_t callbacks::read_body(nghttp2_session* h2, std::int32_t id,
                             std::uint8_t*, std::size_t size,
                             std::uint32_t* flags, nghttp2_data_source* source,
                             void*) {
  auto& one = *static_cast<stream*>(source->ptr);
  if (one.dropped_)
    return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
  const auto left = one.body_.size();
  if (left == 0 && !one.finished_) {
    one.waiting_ = true;
    return NGHTTP2_ERR_DEFERRED;
  }
  *flags |= NGHTTP2_DATA_FLAG_NO_COPY;
  if (one.finished_ && left <= size) {
    *flags |= NGHTTP2_DATA_FLAG_EOF;
    if (one.trailers_.count() > 0) {
      // Trailers submitted any earlier would overtake the body.
      *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
      const name_values trailers(one.trailers_);
      nghttp2_submit_trailer(h2, id, trailers.data(), trailers.size());
    }
  }
  return static_cast<ssize_t>(std::min(left, size));
}

int callbacks::send_body(nghttp2_session*, nghttp2_frame* frame,
                         const std::uint8_t* head, std::size_t size,
                         nghttp2_data_source* source, void* to) {
  auto& me = session_of(to);
  if (me.out_.size() >= me.home_->settings.out_bytes_max)
    return NGHTTP2_ERR_WOULDBLOCK;
  auto& one = *static_cast<stream*>(source->ptr);
  if (one.dropped_)
    return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
  return guarded([&] {
    me.out_.add(view_of(head, frame_head_size));
    one.body_.move_to(me.out_, size);
    me.recount(one);
    if (one.notifying_ && one.body_.size() <= one.notify_below_) {
      one.notifying_ = false;
      me.sent_.push_back(frame->hd.stream_id);
    }
    return 0;
  });
}

int callbacks::on_frame_send(nghttp2_session* h2, const nghttp2_frame* frame,
                             void* to) {
  auto& me = session_of(to);
  const auto id = frame->hd.stream_id;
  switch (frame->hd.type) {
  case NGHTTP2_HEADERS:
  case NGHTTP2_DATA:
    me.on_response_sent();
    // The response ended before its request, so both sides can discard the
    // stream (RFC 9113, 8.1).
    if (ends_stream(frame)
        && nghttp2_session_get_stream_remote_close(h2, id) == 0)
      nghttp2_submit_rst_stream(h2, NGHTTP2_FLAG_NONE, id, NGHTTP2_NO_ERROR);
    break;
  case NGHTTP2_RST_STREAM:
    if (me.unsent_drops_ > 0) // these are not the client's fault
      --me.unsent_drops_;
    else if (frame->rst_stream.error_code != NGHTTP2_NO_ERROR)
      me.count_reset();
    break;
  case NGHTTP2_GOAWAY:
    // A ping submitted together with the GOAWAY would be sent before it.
    if (me.draining_ && frame->goaway.last_stream_id == any_stream)
      nghttp2_submit_ping(h2, NGHTTP2_FLAG_NONE, notice_mark.data());
    break;
  default:
    break;
  }
  return 0;
}

/// A response whose headers are too long to send would leave its stream open.
int callbacks::on_frame_not_send(nghttp2_session* h2,
                                 const nghttp2_frame* frame, int, void*) {
  const auto id = frame->hd.stream_id;
  if (frame->hd.type == NGHTTP2_HEADERS && stream_of(h2, id) != nullptr)
    nghttp2_submit_rst_stream(h2, NGHTTP2_FLAG_NONE, id,
                              NGHTTP2_INTERNAL_ERROR);
  return 0;
}

} // namespace muster::http2
