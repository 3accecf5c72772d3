#include <fstream>
#include <iterator>
#include <optional>

#include <grpc/support/log.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <spdlog/spdlog.h>

#include "actors/support/breakers/breaker.hpp"
#include "muster/otlp.pb.h"
#include "protocols/outbound/otlp/transport.hpp"

namespace muster::otlp {

namespace {

using enum delivery::verdict;

constexpr const char* method =
    "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
/// gRPC's default of two minutes would drop spans after the receiver is back.
constexpr int reconnect_ms_max = 2'000;

/// Returns an empty string if the file name is empty.
std::string content_of(const std::string& file) {
  std::ifstream in(file, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

std::shared_ptr<grpc::Channel> channel_to(const receiver& to) {
  // By default, gRPC would write to stderr in its own format on every attempt.
  gpr_set_log_function([](gpr_log_func_args* line) {
    spdlog::debug("gRPC: {}", line->message);
  });
  grpc::ChannelArguments how;
  how.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  how.SetInt(GRPC_ARG_MAX_RECONNECT_BACKOFF_MS, reconnect_ms_max);
  if (to.is_gzipped)
    how.SetCompressionAlgorithm(GRPC_COMPRESS_GZIP);
  return grpc::CreateCustomChannel(
      "dns:///" + to.authority(),
      to.uses_tls ? grpc::SslCredentials(
          {content_of(to.ca), content_of(to.key), content_of(to.certificate)})
                  : grpc::InsecureChannelCredentials(),
      how);
}

std::optional<milliseconds> wait_of(const grpc::Status& ended) {
  pb::otlp::RpcStatus status;
  pb::otlp::RetryInfo retry;
  if (status.ParseFromString(ended.error_details()))
    for (const auto& each : status.details())
      if (each.type_url().ends_with("/google.rpc.RetryInfo")
          && retry.ParseFromString(each.value()))
        return std::chrono::ceil<milliseconds>(
            std::chrono::seconds(retry.delay().seconds())
            + std::chrono::nanoseconds(retry.delay().nanos()));
  return std::nullopt;
}

delivery failure_of(const grpc::Status& ended) {
  const auto wait = wait_of(ended);
  const auto code = ended.error_code();
  const bool passes = code == grpc::CANCELLED || code == grpc::DEADLINE_EXCEEDED
                      || code == grpc::ABORTED || code == grpc::OUT_OF_RANGE
                      || code == grpc::UNAVAILABLE || code == grpc::DATA_LOSS
                      || (code == grpc::RESOURCE_EXHAUSTED && wait);
  return {passes ? try_again : refused,
          "gRPC status " + std::to_string(code) + ": " + ended.error_message(),
          wait.value_or(milliseconds{})};
}

class channel final : public transport {
public:
  explicit channel(const receiver& to)
      : headers_(to.headers), channel_(channel_to(to)), stub_(channel_) {}

  delivery send(const std::string& request, milliseconds at_most,
                const std::stop_token& stop) override {
    if (const auto admitted = breaker_.admit(); !admitted)
      return {try_again, admitted.error().message};
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() + at_most);
    for (const auto& [name, value] : headers_)
      context.AddMetadata(name, value);
    const std::stop_callback on_stop(stop, [&] { context.TryCancel(); });
    grpc::Slice bytes(request);
    const auto call =
        stub_.PrepareUnaryCall(&context, method, {&bytes, 1}, &finished_);
    grpc::ByteBuffer answer;
    grpc::Status ended;
    call->StartCall();
    call->Finish(&answer, &ended, this);
    void* tag = nullptr;
    bool is_ok = false;
    finished_.Next(&tag, &is_ok);
    report(ended);
    if (!ended.ok())
      return failure_of(ended);
    if (!answer.DumpToSingleSlice(&bytes).ok())
      return {taken};
    return {taken, {bytes.begin(), bytes.end()}};
  }

private:
  /// A collector that is overloaded responds with UNAVAILABLE too.
  void report(const grpc::Status& ended) {
    const auto code = ended.error_code();
    if (code == grpc::DEADLINE_EXCEEDED
        || (code == grpc::UNAVAILABLE
            && channel_->GetState(false) != GRPC_CHANNEL_READY))
      breaker_.unreachable({errc::unavailable, failure_of(ended).text});
    else if (code != grpc::CANCELLED)
      breaker_.reached();
  }

  const texts headers_;
  breakers::breaker breaker_{"collector"};
  const std::shared_ptr<grpc::Channel> channel_;
  grpc::CompletionQueue finished_;
  grpc::GenericStub stub_;
};

} // namespace

std::unique_ptr<transport> grpc_transport(const receiver& to) {
  return std::make_unique<channel>(to);
}

} // namespace muster::otlp
