#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "test_service.pb.h"
#include "tests/apis/grpc_interop/messages.hpp"
#include "tests/apis/grpc_interop/services.hpp"

namespace muster::test {

namespace {

namespace wire = grpc::testing;

/// More than any test asks for.
constexpr std::int32_t response_bytes_max = 8 << 20;

std::string zeros(std::int32_t size) {
  return std::string(
      static_cast<std::size_t>(std::clamp(size, 0, response_bytes_max)), '\0');
}

error status_of(const wire::EchoStatus& wanted) {
  return {static_cast<errc>(wanted.code()), wanted.message()};
}

/// Some clients want metadata of theirs back.
template <class Call>
void echo_metadata(Call& call) {
  constexpr auto initial = "x-grpc-test-echo-initial";
  constexpr auto trailing = "x-grpc-test-echo-trailing-bin";
  if (const auto value = call.header(initial); !value.empty())
    call.add_header(initial, value);
  if (const auto value = call.header(trailing); !value.empty())
    call.add_trailer(trailing, value);
}

void empty_call(rpc::unary_call& call, counts& seen) {
  seen.answer(call.peer());
  call.finish({});
}

void unary_call(rpc::unary_call& call, counts& seen) {
  wire::SimpleRequest request;
  if (!parse(request, call.request()))
    return call.fail(malformed());
  echo_metadata(call);
  if (request.response_status().code() != 0)
    return call.fail(status_of(request.response_status()));
  wire::SimpleResponse response;
  response.mutable_payload()->set_body(zeros(request.response_size()));
  if (request.fill_server_id())
    response.set_server_id("muster");
  seen.answer(call.peer());
  call.finish({.text = response.SerializeAsString()});
}

/// Answers each message with as many as it asks for.
class talk final : public counted_stream {
public:
  using counted_stream::counted_stream;

  void on_message(std::string_view message) override {
    wire::StreamingOutputCallRequest request;
    if (!parse(request, message))
      return out->close(malformed());
    if (request.response_status().code() != 0)
      return out->close(status_of(request.response_status()));
    for (const auto& wanted : request.response_parameters()) {
      wire::StreamingOutputCallResponse response;
      response.mutable_payload()->set_body(zeros(wanted.size()));
      out->write({.text = response.SerializeAsString()});
    }
  }
};

/// Answers with the size of all messages, at their end.
class sum final : public counted_stream {
public:
  using counted_stream::counted_stream;

  void on_message(std::string_view message) override {
    wire::StreamingInputCallRequest request;
    if (!parse(request, message))
      return out->close(malformed());
    size_ += request.payload().body().size();
  }
  bool on_half_close() override {
    // Go's `cancel_after_begin` half-closes the stream after it has canceled
    // it, and fails if a response overtakes its own cancellation.
    if (size_ == 0)
      return true;
    wire::StreamingInputCallResponse response;
    response.set_aggregated_payload_size(static_cast<std::int32_t>(size_));
    out->write({.text = response.SerializeAsString()});
    return false;
  }

private:
  std::size_t size_ = 0;
};

template <class Events>
rpc::stream_handler opens(counts& seen) {
  return [&seen](std::shared_ptr<rpc::stream> stream) {
    echo_metadata(*stream);
    return std::make_shared<Events>(std::move(stream), seen);
  };
}

} // namespace

void add_test_service(rpc::method_table& to, counts& seen) {
  const std::string service = "/grpc.testing.TestService/";
  to[service + "EmptyCall"] = rpc::unary_handler(
      [&seen](rpc::unary_call& call) { empty_call(call, seen); });
  to[service + "UnaryCall"] = rpc::unary_handler(
      [&seen](rpc::unary_call& call) { unary_call(call, seen); });
  to[service + "FullDuplexCall"] = opens<talk>(seen);
  to[service + "StreamingOutputCall"] = opens<talk>(seen);
  to[service + "StreamingInputCall"] = opens<sum>(seen);
}

} // namespace muster::test
