#include "health.pb.h"
#include "tests/apis/grpc_interop/messages.hpp"
#include "tests/apis/grpc_interop/services.hpp"

namespace muster::test {

namespace {

namespace wire = grpc::health::v1;

wire::HealthCheckResponse::ServingStatus status_of(std::string_view service) {
  return service.empty() || service == "grpc.testing.TestService"
             ? wire::HealthCheckResponse::SERVING
             : wire::HealthCheckResponse::SERVICE_UNKNOWN;
}

void check(rpc::unary_call& call, counts& seen) {
  wire::HealthCheckRequest request;
  if (!parse(request, call.request()))
    return call.fail(malformed());
  wire::HealthCheckResponse response;
  response.set_status(status_of(request.service()));
  if (response.status() != wire::HealthCheckResponse::SERVING)
    return call.fail({errc::not_found, "no such service"});
  seen.answer(call.peer());
  call.finish({.text = response.SerializeAsString()});
}

/// Tells the state once, as it never changes, and stays open.
class watch final : public counted_stream {
public:
  using counted_stream::counted_stream;

  void on_message(std::string_view message) override {
    wire::HealthCheckRequest request;
    if (!parse(request, message))
      return out->close(malformed());
    wire::HealthCheckResponse response;
    response.set_status(status_of(request.service()));
    out->write({.text = response.SerializeAsString()});
  }
  bool on_half_close() override { return true; }
};

} // namespace

void add_health(rpc::method_table& to, counts& seen) {
  to["/grpc.health.v1.Health/Check"] =
      rpc::unary_handler([&seen](rpc::unary_call& call) { check(call, seen); });
  to["/grpc.health.v1.Health/Watch"] =
      rpc::stream_handler([&seen](std::shared_ptr<rpc::stream> stream) {
        return std::make_shared<watch>(std::move(stream), seen);
      });
}

} // namespace muster::test
