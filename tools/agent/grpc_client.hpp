#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

#include <boost/asio/any_io_executor.hpp>

#include "actors/core/base/result.hpp"
#include "tools/agent/notifier.hpp"

/// The gRPC library for coroutines. Its completions run on the executor that
/// the channel was made with, and all calls must come from there.
namespace muster::agent {

/// PEM texts. Without `is_on`, the channel uses plain text.
struct channel_security {
  bool is_on = false;
  std::string authorities, certificate, key;
  std::string server_name; ///< empty: the host
};

/// A bidirectional stream. Destroying it cancels the call.
class grpc_stream {
public:
  virtual ~grpc_stream() = default;
  virtual void write(std::string message) = 0;
};

struct stream_handlers {
  std::function<void(const std::string& message)> on_message;
  std::function<void(error status)> on_end;
};

/// One connection to the service `Agents` of a member.
class grpc_channel {
public:
  virtual ~grpc_channel() = default;

  virtual awaitable<result<std::string>> call(std::string method,
                                              std::string request,
                                              milliseconds timeout,
                                              std::stop_token stop) = 0;
  /// The handlers are not called once the stream has been destroyed.
  virtual std::unique_ptr<grpc_stream> open(std::string_view method,
                                            stream_handlers handlers) = 0;
};

/// Connects with the first call.
std::shared_ptr<grpc_channel> make_channel(asio::any_io_executor executor,
                                           const std::string& address,
                                           const channel_security& security);

} // namespace muster::agent
