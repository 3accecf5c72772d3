#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/outbound/message.hpp"
#include "protocols/transport/net/tls_context.hpp"
#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/notifier.hpp"

namespace muster::agent {

struct http_request {
  std::string method;
  std::string path, query; ///< as they were sent, with their escapes
  outbound::header_list headers;
  std::string body;
  /// Triggered when the client has closed the connection.
  std::stop_token client_gone;

  std::string_view header(std::string_view name) const {
    const auto* value = outbound::find_header(headers, name);
    return value != nullptr ? *value : std::string_view();
  }
};

/// Returns the token in `?token=`, `X-Consul-Token` or `Authorization`, or "".
std::string_view secret_of(const http_request& request,
                           const common::params& query);

using http_handler = std::function<awaitable<consul::v1::reply>(http_request&)>;

/// Serves HTTP/1.1 to the programs on the host. It must live as long as the
/// executor runs.
class http_server {
public:
  http_server(asio::any_io_executor executor, http_handler handler);
  ~http_server();
  http_server(const http_server&) = delete;
  http_server& operator=(const http_server&) = delete;

  /// `tls` is null for plain HTTP.
  result<void> listen(const listen_address& address, std::uint32_t socket_mode,
                      std::shared_ptr<const net::tls_context> tls);
  /// Removes the files of its Unix sockets.
  void close_sockets();

private:
  class implementation;
  const std::unique_ptr<implementation> implementation_;
};

} // namespace muster::agent
