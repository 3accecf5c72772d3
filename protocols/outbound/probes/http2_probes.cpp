#include <algorithm>
#include <array>
#include <cstring>
#include <new>
#include <string>
#include <vector>

#include <google/protobuf/unknown_field_set.h>
#include <nghttp2/nghttp2.h>

#include "actors/core/base/text.hpp"
#include "protocols/outbound/probes/protocols.hpp"

namespace muster::outbound::probes {

namespace {

using octet = std::uint8_t;
using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

constexpr std::size_t http2_bytes_max = 256U << 10U;

std::string_view as_text(const octet* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// The client's side of an HTTP/2 connection that makes one exchange.
class http2_exchange {
public:
  http2_exchange() {
    nghttp2_session_callbacks* calls = nullptr;
    if (nghttp2_session_callbacks_new(&calls) != 0)
      throw std::bad_alloc();
    listen(calls);
    const int failed = nghttp2_session_client_new(&session_, calls, this);
    nghttp2_session_callbacks_del(calls);
    if (failed != 0)
      throw std::bad_alloc();
    const nghttp2_settings_entry no_push{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &no_push, 1);
  }
  http2_exchange(const http2_exchange&) = delete;
  http2_exchange& operator=(const http2_exchange&) = delete;
  virtual ~http2_exchange() { nghttp2_session_del(session_); }

  boost::asio::awaitable<report> run(connection& link) {
    std::string bytes;
    std::size_t received = 0;
    outcome<void> done;
    while (done && !found_) {
      bytes = unsent();
      done = co_await link.write(bytes);
      if (!done)
        break;
      bytes.clear();
      const auto size = co_await link.read(bytes);
      received += bytes.size();
      if (!size)
        done = std::unexpected(size.error());
      else if (*size == 0)
        done = link.failed(failure::kind::closed, "end of stream");
      else if (received > http2_bytes_max)
        done = link.failed(failure::kind::too_large,
                           "the response is larger than "
                               + std::to_string(http2_bytes_max) + " bytes");
      else if (!receive(bytes))
        done = link.failed(failure::kind::malformed,
                           "the response is not valid HTTP/2");
    }
    if (!found_)
      found_.emplace().error = done.error();
    co_return std::move(*found_);
  }

protected:
  virtual void on_frame(const nghttp2_frame_hd&) {}
  virtual void on_header(std::string_view, std::string_view) {}
  virtual void on_data(std::string_view) {}
  virtual void on_stream_end() {}

  nghttp2_session* session_ = nullptr;
  std::optional<report> found_;

private:
  std::string unsent() {
    std::string out;
    const octet* bytes = nullptr;
    for (ssize_t n = 0; (n = nghttp2_session_mem_send(session_, &bytes)) > 0;)
      out += as_text(bytes, static_cast<std::size_t>(n));
    return out;
  }

  /// False if the connection cannot go on.
  bool receive(const std::string& bytes) {
    const auto read = nghttp2_session_mem_recv(
        session_, reinterpret_cast<const octet*>(bytes.data()), bytes.size());
    return read >= 0 && nghttp2_session_want_read(session_) != 0;
  }

  static http2_exchange& of(void* self) {
    return *static_cast<http2_exchange*>(self);
  }

  static void listen(nghttp2_session_callbacks* calls) {
    nghttp2_session_callbacks_set_on_frame_recv_callback(
        calls, [](nghttp2_session*, const nghttp2_frame* frame, void* self) {
          of(self).on_frame(frame->hd);
          return 0;
        });
    nghttp2_session_callbacks_set_on_header_callback(
        calls, [](nghttp2_session*, const nghttp2_frame*, const octet* name,
                  std::size_t name_size, const octet* value,
                  std::size_t value_size, octet, void* self) {
          of(self).on_header(as_text(name, name_size),
                             as_text(value, value_size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        calls, [](nghttp2_session*, octet, std::int32_t, const octet* data,
                  std::size_t size, void* self) {
          of(self).on_data(as_text(data, size));
          return 0;
        });
    nghttp2_session_callbacks_set_on_stream_close_callback(
        calls, [](nghttp2_session*, std::int32_t, std::uint32_t, void* self) {
          of(self).on_stream_end();
          return 0;
        });
  }
};

class ping_exchange final : public http2_exchange {
public:
  ping_exchange() { nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr); }

private:
  void on_frame(const nghttp2_frame_hd& head) override {
    if (head.type == NGHTTP2_PING && (head.flags & NGHTTP2_FLAG_ACK) != 0)
      found_.emplace();
  }
};

/// nghttp2 copies both texts, and changes neither.
nghttp2_nv header(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<octet*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(),
          NGHTTP2_NV_FLAG_NONE};
}

/// The prefix of an uncompressed gRPC message of that size.
std::string prefix_of(std::size_t size) {
  std::string out(1, '\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    out += static_cast<char>(size >> shift);
  return out;
}

/// Nothing if the bytes are not a HealthCheckResponse.
std::optional<std::string> serving_status(const std::string& response) {
  constexpr std::size_t prefix_size = 5;
  constexpr std::array names{"UNKNOWN", "SERVING", "NOT_SERVING",
                             "SERVICE_UNKNOWN"};
  UnknownFieldSet fields;
  if (response.size() < prefix_size
      || !response.starts_with(prefix_of(response.size() - prefix_size))
      || !fields.ParseFromString(response.substr(prefix_size)))
    return std::nullopt;
  std::uint64_t status = 0;
  for (int n = 0; n < fields.field_count(); ++n)
    if (const auto& one = fields.field(n);
        one.number() == 1 && one.type() == UnknownField::TYPE_VARINT)
      status = one.varint();
  return status < names.size() ? names[status] : std::to_string(status);
}

class health_call final : public http2_exchange {
public:
  health_call(const grpc& what, bool uses_tls) {
    UnknownFieldSet request;
    if (!what.service.empty())
      request.AddLengthDelimited(1, what.service);
    std::string message;
    request.SerializeToString(&message);
    request_ = prefix_of(message.size()) + message;
    std::vector headers{header(":method", "POST"),
                        header(":scheme", uses_tls ? "https" : "http"),
                        header(":authority", what.authority),
                        header(":path", "/grpc.health.v1.Health/Check"),
                        header("content-type", "application/grpc"),
                        header("te", "trailers")};
    for (const auto& [name, value] : what.headers)
      headers.push_back(header(name, value));
    const nghttp2_data_provider body{{.ptr = &request_}, give};
    nghttp2_submit_request(session_, nullptr, headers.data(), headers.size(),
                           &body, nullptr);
  }

private:
  static ssize_t give(nghttp2_session*, std::int32_t, octet* into,
                      std::size_t room, std::uint32_t* flags,
                      nghttp2_data_source* source, void*) {
    auto& rest = *static_cast<std::string*>(source->ptr);
    const auto size = std::min(room, rest.size());
    std::memcpy(into, rest.data(), size);
    if (rest.erase(0, size).empty())
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  void on_header(std::string_view name, std::string_view value) override {
    if (name == "grpc-status")
      code_ = parse_number<unsigned>(value);
    else if (name == "grpc-message")
      message_ = value;
  }
  void on_data(std::string_view bytes) override { response_ += bytes; }
  void on_stream_end() override {
    auto& out = found_.emplace();
    out.status = code_.value_or(0);
    out.reason = message_;
    if (code_ == 0U)
      out.body = serving_status(response_).value_or("");
  }

  std::string request_;
  std::string response_;
  std::optional<unsigned> code_;
  std::string message_;
};

} // namespace

boost::asio::awaitable<report> ping(connection& link) {
  ping_exchange exchange;
  co_return co_await exchange.run(link);
}

boost::asio::awaitable<report> call_health(connection& link,
                                           const grpc& request, bool uses_tls) {
  health_call exchange(request, uses_tls);
  co_return co_await exchange.run(link);
}

} // namespace muster::outbound::probes
