#pragma once

#include <memory>
#include <optional>

#include "protocols/outbound/options.hpp"
#include "protocols/transport/net/tls_context.hpp"
#include "tools/agent/config/agent_config.hpp"
#include "tools/agent/grpc_client.hpp"

namespace muster::agent {

/// The certificates that the configuration names, read into memory.
struct tls_settings {
  channel_security stream;
  /// Empty if the members are reached without TLS.
  std::optional<outbound::tls_options> forwarding;
  /// Null without an HTTPS listener.
  std::shared_ptr<net::tls_context> listener;
};

/// Reads the files, and fails with the setting whose file cannot be used.
result<tls_settings> load_tls(const agent_config& config);

} // namespace muster::agent
