#include <array>
#include <string>

#include <google/protobuf/unknown_field_set.h>

#include "actors/core/base/text.hpp"
#include "protocols/outbound/http2/client_session.hpp"
#include "protocols/outbound/probes/protocols.hpp"

namespace muster::outbound::probes {

namespace {

using google::protobuf::UnknownField;
using google::protobuf::UnknownFieldSet;

constexpr std::size_t http2_bytes_max = 256U << 10U;

/// The client's side of an HTTP/2 connection that makes one exchange.
class http2_exchange : public http2_client_session {
public:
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
  std::optional<report> found_;
};

class ping_exchange final : public http2_exchange {
public:
  ping_exchange() { send_ping(); }

private:
  void on_ping_response() override { found_.emplace(); }
};

/// Nothing if the bytes are not a HealthCheckResponse.
std::optional<std::string> serving_status(const std::string& response) {
  constexpr std::size_t prefix_size = 5;
  constexpr std::array names{"UNKNOWN", "SERVING", "NOT_SERVING",
                             "SERVICE_UNKNOWN"};
  UnknownFieldSet fields;
  if (response.size() < prefix_size
      || !response.starts_with(grpc_prefix(response.size() - prefix_size))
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
    const auto call = start_grpc_call(
        uses_tls, what.authority, "/grpc.health.v1.Health/Check", what.headers);
    send_grpc_message(call, message, true);
  }

private:
  void on_header(stream_id /*stream*/, std::string_view name,
                 std::string_view value) override {
    if (name == "grpc-status")
      code_ = parse_number<unsigned>(value);
    else if (name == "grpc-message")
      message_ = value;
  }
  void on_data(stream_id /*stream*/, std::string_view bytes) override {
    response_ += bytes;
  }
  void on_stream_end(stream_id /*stream*/) override {
    auto& out = found_.emplace();
    out.status = code_.value_or(0);
    out.reason = message_;
    if (code_ == 0U)
      out.body = serving_status(response_).value_or("");
  }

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
