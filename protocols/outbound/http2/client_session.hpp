#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "protocols/outbound/message.hpp"

struct nghttp2_session;

namespace muster::outbound {

/// The prefix of an uncompressed gRPC message of that size.
std::string grpc_prefix(std::size_t size);

/// The client's side of an HTTP/2 connection for gRPC calls. It does no I/O:
/// its owner writes what `unsent` returns, and passes what it reads to
/// `receive`. One thread uses it.
class http2_client_session {
public:
  using stream_id = std::int32_t;

  http2_client_session();
  http2_client_session(const http2_client_session&) = delete;
  http2_client_session& operator=(const http2_client_session&) = delete;
  virtual ~http2_client_session();

  std::string unsent();
  /// Calls the handlers below. Returns false if the connection cannot go on.
  bool receive(std::string_view bytes);

protected:
  stream_id start_grpc_call(bool uses_tls, std::string_view authority,
                            std::string_view path,
                            const header_list& headers = {});
  void send_grpc_message(stream_id stream, std::string_view message,
                         bool is_last);
  void send_ping();

  virtual void on_ping_response() {}
  virtual void on_header(stream_id /*stream*/, std::string_view /*name*/,
                         std::string_view /*value*/) {}
  virtual void on_data(stream_id /*stream*/, std::string_view /*bytes*/) {}
  virtual void on_stream_end(stream_id /*stream*/) {}

private:
  struct callbacks;
  struct request_body {
    std::string unsent;
    bool is_complete = false;
  };

  nghttp2_session* session_ = nullptr;
  std::map<stream_id, request_body> bodies_;
};

} // namespace muster::outbound
