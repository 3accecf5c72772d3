#pragma once

#include <memory>

#include "tools/agent/cluster_link.hpp"
#include "tools/agent/host_state.hpp"

namespace muster::agent {

/// Serves DNS over UDP and TCP to the programs on the host. The cluster answers
/// the names in Consul's domain and reverse lookups, and the recursors answer
/// all others. It must live as long as the executor runs.
class dns_server {
public:
  dns_server(asio::any_io_executor executor, const host_state& host,
             cluster_link& link);
  ~dns_server();
  dns_server(const dns_server&) = delete;
  dns_server& operator=(const dns_server&) = delete;

  result<void> listen(const listen_address& address);

private:
  class implementation;
  const std::unique_ptr<implementation> implementation_;
};

} // namespace muster::agent
