#pragma once

#include <memory>
#include <stop_token>
#include <string>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/http_url.hpp"
#include "actors/core/rollout/observation.hpp"
#include "actors/support/external/remote_system.hpp"
#include "protocols/outbound/trust_store.hpp"

namespace muster::changes {

struct prometheus_server {
  std::string url, ca_file;
  /// Either the token or the other two can be set.
  std::string token, user, password;
};

/// Runs the queries of rollouts. Immutable; any thread with an event loop.
class prometheus_client {
public:
  explicit prometheus_client(const prometheus_server& server);

  /// Returns null if the URL is empty.
  static result<std::shared_ptr<const prometheus_client>>
  read(const prometheus_server& server);

  /// Replaces `$selected` with the roster's addresses, and returns the greatest
  /// value. The arguments must outlive the call.
  boost::asio::awaitable<rollout::check_result>
  query(const std::string& text, const pb::rollouts::Roster& roster,
        std::stop_token stop) const;

private:
  http_url url_;
  std::string user_;
  external::remote_system remote_;
  outbound::trust_store_ptr trusted_;
};

} // namespace muster::changes
