#pragma once

#include <memory>
#include <stop_token>
#include <string>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/http_url.hpp"
#include "actors/core/rollout/observation.hpp"
#include "protocols/outbound/trust_store.hpp"

namespace muster::changes {

/// Runs the queries of rollouts. Immutable; any thread with an event loop.
class prometheus_client {
public:
  /// Returns null if `base`, the server's URL, is empty.
  static result<std::shared_ptr<const prometheus_client>>
  read(std::string base, std::string token, const std::string& ca_file);

  /// Replaces `$selected` with the roster's addresses, and returns the greatest
  /// value. The arguments must outlive the call.
  boost::asio::awaitable<rollout::check_result>
  query(const std::string& text, const pb::rollouts::Roster& roster,
        std::stop_token stop) const;

private:
  http_url url_;
  std::string token_;
  outbound::trust_store_ptr trusted_;
};

} // namespace muster::changes
