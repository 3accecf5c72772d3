#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <utility> // Asio's awaitable.hpp needs it

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/clock.hpp"
#include "protocols/apis/k8s/client/api_request.hpp"
#include "protocols/apis/k8s/client/credentials.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::k8s {

/// Runs work that blocks or takes long. The job may use the caller's variables.
using offloader =
    std::function<boost::asio::awaitable<result<void>>(std::function<void()>)>;

/// Describes a response that is not a success, with the server's message.
std::string refusal_text(const outbound::response& response);

/// Sends requests to a Kubernetes API server. It reloads its credentials every
/// minute and after a 401, because they rotate. Used on one thread, and kept
/// alive by whoever awaits it. Pass named variables to its coroutines.
class api_client {
public:
  /// Without `offload`, all work is done on the caller's thread.
  api_client(credential_source source, const clock& time,
             offloader offload = {})
      : source_(std::move(source)), time_(time), offload_(std::move(offload)) {}

  /// Returns the response, whatever its status.
  boost::asio::awaitable<result<outbound::response>>
  send(api_request req, std::stop_token stop = {});

  /// For a caller that streams the response.
  struct prepared {
    outbound::request request;
    outbound::call_options options;
  };
  boost::asio::awaitable<result<prepared>> prepare(api_request req,
                                                   std::stop_token stop);
  void forget_credentials() { known_.reset(); }

  boost::asio::awaitable<result<void>> offload(std::function<void()> job) const;
  const clock& time() const noexcept { return time_; }
  /// `HOST:PORT`. Empty until the credentials have been read.
  const std::string& server() const noexcept { return server_; }

private:
  const credential_source source_;
  const clock& time_;
  const offloader offload_;
  std::optional<credentials> known_;
  steady_time read_at_{};
  std::string server_;
};

} // namespace muster::k8s
