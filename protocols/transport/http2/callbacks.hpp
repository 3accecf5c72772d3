#pragma once

#include <nghttp2/nghttp2.h>

#include "protocols/transport/http2/session.hpp"

namespace muster::http2 {

/// libnghttp2's callbacks into a session. They can submit frames, but must not
/// feed libnghttp2 input or make it send.
struct callbacks {
  static nghttp2_session* make_session(session& of);

  static int on_begin_headers(nghttp2_session* h2, const nghttp2_frame* frame,
                              void* to);
  static int on_header(nghttp2_session* h2, const nghttp2_frame* frame,
                       const std::uint8_t* name, std::size_t name_size,
                       const std::uint8_t* value, std::size_t value_size,
                       std::uint8_t flags, void* to);
  static int on_data(nghttp2_session* h2, std::uint8_t flags, std::int32_t id,
                     const std::uint8_t* bytes, std::size_t size, void* to);
  static int on_frame(nghttp2_session* h2, const nghttp2_frame* frame,
                      void* to);
  static int on_request(stream& target, const nghttp2_frame* frame);
  static int on_stream_close(nghttp2_session* h2, std::int32_t id,
                             std::uint32_t error, void* to);

  static ssize_t read_body(nghttp2_session* h2, std::int32_t id,
                           std::uint8_t* into, std::size_t size,
                           std::uint32_t* flags, nghttp2_data_source* source,
                           void* to);
  static int send_body(nghttp2_session* h2, nghttp2_frame* frame,
                       const std::uint8_t* head, std::size_t size,
                       nghttp2_data_source* source, void* to);
  static int on_frame_send(nghttp2_session* h2, const nghttp2_frame* frame,
                           void* to);
  static int on_frame_not_send(nghttp2_session* h2, const nghttp2_frame* frame,
                               int error, void* to);
};

} // namespace muster::http2
