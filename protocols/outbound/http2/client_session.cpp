#include "protocols/outbound/http2/client_session.hpp"

#include <new>
#include <vector>

#include <nghttp2/nghttp2.h>

namespace muster::outbound {

namespace {

using octet = std::uint8_t;

std::string_view as_text(const octet* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// nghttp2 copies both texts, and changes neither.
nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<octet*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(),
          NGHTTP2_NV_FLAG_NONE};
}

} // namespace

std::string grpc_prefix(std::size_t size) {
  std::string out(1, '\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    out += static_cast<char>(size >> shift);
  return out;
}

struct http2_client_session::callbacks {
  static http2_client_session& of(void* self) {
    return *static_cast<http2_client_session*>(self);
  }

  static ssize_t read_body(nghttp2_session*, stream_id stream, octet* into,
                           std::size_t capacity, std::uint32_t* flags,
                           nghttp2_data_source*, void* self) {
    auto& body = of(self).bodies_[stream];
    const auto size = body.unsent.copy(reinterpret_cast<char*>(into), capacity);
    if (body.unsent.erase(0, size).empty() && body.is_complete)
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    else if (size == 0)
      return NGHTTP2_ERR_DEFERRED;
    return static_cast<ssize_t>(size);
  }

  static void install(nghttp2_session_callbacks* calls) {
    nghttp2_session_callbacks_set_on_frame_recv_callback(
        calls, [](nghttp2_session*, const nghttp2_frame* frame, void* self) {
          if (frame->hd.type == NGHTTP2_PING
              && (frame->hd.flags & NGHTTP2_FLAG_ACK) != 0)
            of(self).on_ping_response();
          return 0;
        });
    nghttp2_session_callbacks_set_on_header_callback(
        calls, [](nghttp2_session*, const nghttp2_frame* frame,
                  const octet* name, std::size_t name_size, const octet* value,
                  std::size_t value_size, octet, void* self) {
          of(self).on_header(frame->hd.stream_id, as_text(name, name_size),
                             as_text(value, value_size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        calls, [](nghttp2_session*, octet, stream_id stream, const octet* data,
                  std::size_t size, void* self) {
          of(self).on_data(stream, as_text(data, size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_stream_close_callback(
        calls,
        [](nghttp2_session*, stream_id stream, std::uint32_t, void* self) {
          of(self).bodies_.erase(stream);
          of(self).on_stream_end(stream);
          return 0;
        });
  }
};

http2_client_session::http2_client_session() {
  nghttp2_session_callbacks* calls = nullptr;
  if (nghttp2_session_callbacks_new(&calls) != 0)
    throw std::bad_alloc();
  callbacks::install(calls);
  const int failed = nghttp2_session_client_new(&session_, calls, this);
  nghttp2_session_callbacks_del(calls);
  if (failed != 0)
    throw std::bad_alloc();
  const nghttp2_settings_entry no_push{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &no_push, 1);
}

http2_client_session::~http2_client_session() {
  nghttp2_session_del(session_);
}

std::string http2_client_session::unsent() {
  std::string out;
  const octet* bytes = nullptr;
  for (ssize_t n = 0; (n = nghttp2_session_mem_send(session_, &bytes)) > 0;)
    out += as_text(bytes, static_cast<std::size_t>(n));
  return out;
}

bool http2_client_session::receive(std::string_view bytes) {
  const auto read = nghttp2_session_mem_recv(
      session_, reinterpret_cast<const octet*>(bytes.data()), bytes.size());
  return read >= 0 && nghttp2_session_want_read(session_) != 0;
}

http2_client_session::stream_id
http2_client_session::start_grpc_call(bool uses_tls, std::string_view authority,
                                      std::string_view path,
                                      const header_list& headers) {
  std::vector fields{header(":method", "POST"),
                     header(":scheme", uses_tls ? "https" : "http"),
                     header(":authority", authority),
                     header(":path", path),
                     header("content-type", "application/grpc"),
                     header("te", "trailers")};
  for (const auto& [name, value] : headers)
    fields.push_back(header(name, value));
  const nghttp2_data_provider body{{}, &callbacks::read_body};
  return nghttp2_submit_request(session_, nullptr, fields.data(), fields.size(),
                                &body, nullptr);
}

void http2_client_session::send_grpc_message(stream_id stream,
                                             std::string_view message,
                                             bool is_last) {
  auto& body = bodies_[stream];
  body.unsent.append(grpc_prefix(message.size())).append(message);
  body.is_complete = is_last;
  nghttp2_session_resume_data(session_, stream);
}

void http2_client_session::send_ping() {
  nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr);
}

} // namespace muster::outbound
