#include "tools/agent/grpc_client.hpp"

#include <chrono>
#include <deque>
#include <thread>
#include <utility>

#include <boost/asio/post.hpp>
#include <grpc/support/log.h>
#include <grpcpp/create_channel.h>
#include <grpcpp/generic/generic_stub.h>
#include <spdlog/spdlog.h>

#include "protocols/base/async/wait_for.hpp"

namespace muster::agent {

namespace {

constexpr std::string_view method_prefix = "/muster.agents.wire.Agents/";

struct completion {
  asio::any_io_executor executor;
  std::function<void(bool is_ok)> handle;
};

/// The queue and its thread live as long as the process.
grpc::CompletionQueue& completions() {
  static auto* const queue = [] {
    gpr_set_log_function([](gpr_log_func_args* line) {
      spdlog::debug("gRPC: {}", line->message);
    });
    auto* created = new grpc::CompletionQueue; // NOLINT(*-owning-memory)
    std::thread([created] {
      void* tag = nullptr;
      for (bool is_ok = false; created->Next(&tag, &is_ok);) {
        const std::unique_ptr<completion> done(static_cast<completion*>(tag));
        asio::post(done->executor,
                   std::bind_front(std::move(done->handle), is_ok));
      }
    }).detach();
    return created;
  }();
  return *queue;
}

/// The queue's thread deletes the tag.
void* make_tag(const asio::any_io_executor& executor,
               std::function<void(bool is_ok)> handle) {
  return std::make_unique<completion>(executor, std::move(handle)).release();
}

grpc::ByteBuffer to_buffer(const std::string& bytes) {
  const grpc::Slice slice(bytes);
  return {&slice, 1};
}

std::string to_text(const grpc::ByteBuffer& buffer) {
  grpc::Slice slice;
  return buffer.DumpToSingleSlice(&slice).ok()
             ? std::string(slice.begin(), slice.end())
             : std::string();
}

/// Muster's error codes have gRPC's numbers.
error to_error(const grpc::Status& status) {
  if (status.ok())
    return {errc::unavailable, "the member ended the stream"};
  return {static_cast<errc>(status.error_code()), status.error_message()};
}

/// Kept alive by its pending operations.
class stream_state : public std::enable_shared_from_this<stream_state> {
public:
  stream_state(asio::any_io_executor executor, stream_handlers handlers)
      : executor_(std::move(executor)), handlers_(std::move(handlers)) {}

  void start(grpc::GenericStub& stub, const std::string& method) {
    call_ = stub.PrepareCall(&context_, method, &completions());
    call_->StartCall(then([this](bool is_ok) {
      if (!is_ok) {
        finish();
        return;
      }
      read_next();
      write_next();
    }));
  }

  void write(std::string message) {
    unsent_.push_back(std::move(message));
    if (!is_busy_)
      write_next();
  }

  void cancel() {
    is_cancelled_ = true;
    context_.TryCancel();
  }

private:
  void* then(std::function<void(bool)> handle) {
    return make_tag(executor_,
                    [self = shared_from_this(), handle = std::move(handle)](
                        bool is_ok) { handle(is_ok); });
  }

  void write_next() {
    is_busy_ = is_finished_ || !unsent_.empty();
    if (is_finished_ || unsent_.empty())
      return;
    call_->Write(to_buffer(unsent_.front()), then([this](bool is_ok) {
                   if (is_ok)
                     write_next();
                 }));
    unsent_.pop_front();
  }

  void read_next() {
    call_->Read(&received_, then([this](bool is_ok) {
      if (!is_ok) {
        finish();
        return;
      }
      if (!is_cancelled_)
        handlers_.on_message(to_text(received_));
      read_next();
    }));
  }

  void finish() {
    is_finished_ = true;
    call_->Finish(&status_, then([this](bool /*is_ok*/) {
      if (!is_cancelled_)
        handlers_.on_end(to_error(status_));
    }));
  }

  asio::any_io_executor executor_;
  stream_handlers handlers_;
  grpc::ClientContext context_;
  std::unique_ptr<grpc::GenericClientAsyncReaderWriter> call_;
  grpc::ByteBuffer received_;
  grpc::Status status_;
  std::deque<std::string> unsent_;
  bool is_busy_ = true; ///< starting, writing or over
  bool is_finished_ = false;
  bool is_cancelled_ = false;
};

class stream_handle final : public grpc_stream {
public:
  explicit stream_handle(std::shared_ptr<stream_state> state)
      : state_(std::move(state)) {}
  stream_handle(const stream_handle&) = delete;
  stream_handle& operator=(const stream_handle&) = delete;
  ~stream_handle() override { state_->cancel(); }

  void write(std::string message) override {
    state_->write(std::move(message));
  }

private:
  std::shared_ptr<stream_state> state_;
};

class library_channel final : public grpc_channel {
public:
  library_channel(asio::any_io_executor executor,
                  std::shared_ptr<grpc::Channel> channel)
      : executor_(std::move(executor)), stub_(std::move(channel)) {}

  awaitable<result<std::string>> call(std::string method, std::string request,
                                      milliseconds timeout,
                                      std::stop_token stop) override {
    grpc::ClientContext context;
    context.set_deadline(std::chrono::system_clock::now() + timeout);
    const std::stop_callback on_stop(stop, [&context] { context.TryCancel(); });
    method.insert(0, method_prefix);
    const auto pending = stub_.PrepareUnaryCall(
        &context, method, to_buffer(request), &completions());
    grpc::ByteBuffer response;
    grpc::Status status;
    const auto start = [&](auto done) {
      pending->StartCall();
      pending->Finish(&response, &status,
                      make_tag(executor_, [done](bool is_ok) { done(is_ok); }));
    };
    std::ignore = co_await common::wait_for<bool>(start);
    if (!status.ok())
      co_return std::unexpected(to_error(status));
    co_return to_text(response);
  }

  std::unique_ptr<grpc_stream> open(std::string_view method,
                                    stream_handlers handlers) override {
    auto state = std::make_shared<stream_state>(executor_, std::move(handlers));
    state->start(stub_, std::string(method_prefix).append(method));
    return std::make_unique<stream_handle>(std::move(state));
  }

private:
  asio::any_io_executor executor_;
  grpc::GenericStub stub_;
};

} // namespace

std::shared_ptr<grpc_channel> make_channel(asio::any_io_executor executor,
                                           const std::string& address,
                                           const channel_security& security) {
  completions();
  grpc::ChannelArguments arguments;
  arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
  // A new channel must not inherit the backoff of an earlier one.
  arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
  arguments.SetInt(GRPC_ARG_HTTP2_BDP_PROBE, 0);
  if (!security.server_name.empty())
    arguments.SetSslTargetNameOverride(security.server_name);
  const auto credentials =
      security.is_on ? grpc::SslCredentials(
          {security.authorities, security.key, security.certificate})
                     : grpc::InsecureChannelCredentials();
  return std::make_shared<library_channel>(
      std::move(executor),
      grpc::CreateCustomChannel("dns:///" + address, credentials, arguments));
}

} // namespace muster::agent
