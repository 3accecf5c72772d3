#include <array>
#include <cstring>
#include <new>

#include <google/protobuf/unknown_field_set.h>
#include <nghttp2/nghttp2.h>

#include "actors/core/base/text.hpp"
#include "protocols/consul/checks/dialogue.hpp"

namespace muster::consul::checks {

namespace {

using octet = std::uint8_t;
using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

std::string_view as_text(const octet* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// A client's side of a connection.
class http2_dialogue : public dialogue {
public:
  http2_dialogue() {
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
  ~http2_dialogue() override { nghttp2_session_del(session_); }

  std::string say() override {
    std::string out;
    const octet* bytes = nullptr;
    for (ssize_t n = 0; (n = nghttp2_session_mem_send(session_, &bytes)) > 0;)
      out += as_text(bytes, static_cast<std::size_t>(n));
    return out;
  }

  std::optional<finding> hear(std::string_view bytes) override {
    const auto read = nghttp2_session_mem_recv(
        session_, reinterpret_cast<const octet*>(bytes.data()), bytes.size());
    if (!found_ && (read < 0 || nghttp2_session_want_read(session_) == 0))
      return broken("the target does not go on with HTTP/2");
    return found_;
  }

protected:
  virtual void on_frame(const nghttp2_frame_hd&) {}
  virtual void on_header(std::string_view, std::string_view) {}
  virtual void on_data(std::string_view) {}
  virtual void on_stream_end() {}

  nghttp2_session* session_ = nullptr;
  std::optional<finding> found_;

private:
  static http2_dialogue& of(void* self) {
    return *static_cast<http2_dialogue*>(self);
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

class ping final : public http2_dialogue {
public:
  ping() { nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr); }

  finding broken(const std::string& why) override {
    return {critical, "HTTP2 ping failed: " + why};
  }

private:
  void on_frame(const nghttp2_frame_hd& head) override {
    if (head.type == NGHTTP2_PING && (head.flags & NGHTTP2_FLAG_ACK) != 0)
      found_ = {passing, "HTTP2 ping was successful"};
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

/// What stands before a gRPC message: not compressed, and that long.
std::string prefix_of(std::size_t size) {
  std::string out(1, '\0');
  for (const unsigned shift : {24U, 16U, 8U, 0U})
    out += static_cast<char>(size >> shift);
  return out;
}

/// None: that is no HealthCheckResponse.
std::optional<std::string> serving_status(const std::string& answer) {
  constexpr std::size_t prefix_size = 5;
  constexpr std::array names{"UNKNOWN", "SERVING", "NOT_SERVING",
                             "SERVICE_UNKNOWN"};
  UnknownFieldSet fields;
  if (answer.size() < prefix_size
      || !answer.starts_with(prefix_of(answer.size() - prefix_size))
      || !fields.ParseFromString(answer.substr(prefix_size)))
    return std::nullopt;
  std::uint64_t status = 0;
  for (int n = 0; n < fields.field_count(); ++n)
    if (const auto& one = fields.field(n);
        one.number() == 1 && one.type() == UnknownField::TYPE_VARINT)
      status = one.varint();
  return status < names.size() ? names[status] : std::to_string(status);
}

/// As Go spells them.
constexpr std::array code_names{"OK",
                                "Canceled",
                                "Unknown",
                                "InvalidArgument",
                                "DeadlineExceeded",
                                "NotFound",
                                "AlreadyExists",
                                "PermissionDenied",
                                "ResourceExhausted",
                                "FailedPrecondition",
                                "Aborted",
                                "OutOfRange",
                                "Unimplemented",
                                "Internal",
                                "Unavailable",
                                "DataLoss",
                                "Unauthenticated"};

class health_call final : public http2_dialogue {
public:
  health_call(const pb::Probe& probe, const std::string& authority,
              const std::string& service)
      : target_(probe.target()) {
    UnknownFieldSet request;
    if (!service.empty())
      request.AddLengthDelimited(1, service);
    std::string message;
    request.SerializeToString(&message);
    unsent_ = prefix_of(message.size()) + message;
    std::vector headers{header(":method", "POST"),
                        header(":scheme", probe.uses_tls() ? "https" : "http"),
                        header(":authority", authority),
                        header(":path", "/grpc.health.v1.Health/Check"),
                        header("content-type", "application/grpc"),
                        header("te", "trailers"),
                        header("user-agent", user_agent)};
    for (const auto& each : probe.headers())
      if (each.name() == "traceparent")
        headers.push_back(header(each.name(), each.value()));
    const nghttp2_data_provider body{{.ptr = &unsent_}, give};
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
      code_ = parse_number<std::size_t>(value);
    else if (name == "grpc-message")
      message_ = value;
  }
  void on_data(std::string_view bytes) override { answer_ += bytes; }
  void on_stream_end() override { found_ = verdict(); }

  finding verdict() const {
    if (code_ && *code_ != 0 && *code_ < code_names.size())
      return {critical, std::string("rpc error: code = ") + code_names[*code_]
                            + " desc = " + message_};
    const auto status = serving_status(answer_);
    if (code_ != 0U || !status)
      return {critical, "gRPC check " + target_ + ": no valid answer"};
    if (*status != "SERVING")
      return {critical, "gRPC " + target_ + " serving status: " + *status};
    return {passing, "gRPC check " + target_ + ": success"};
  }

  std::string target_;
  std::string unsent_;
  std::string answer_;
  std::optional<std::size_t> code_;
  std::string message_;
};

} // namespace

std::unique_ptr<dialogue> ping_dialogue() {
  return std::make_unique<ping>();
}

std::unique_ptr<dialogue> grpc_dialogue(const pb::Probe& probe,
                                        const std::string& authority,
                                        const std::string& service) {
  return std::make_unique<health_call>(probe, authority, service);
}

} // namespace muster::consul::checks
