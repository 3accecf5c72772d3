#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "protocols/base/http/params.hpp"

namespace muster::pipeline {

struct peer_address {
  std::string ip;
  std::string port;
};

/// Reads gRPC's form of a peer: `ipv4:1.2.3.4:80` or `ipv6:%5B::1%5D:80`.
inline peer_address parse_peer(std::string_view peer) {
  const auto scheme = peer.find(':');
  const auto port = peer.rfind(':');
  if (scheme == std::string_view::npos || port == scheme)
    return {std::string{peer}, "0"};
  auto ip = common::path_decode(peer.substr(scheme + 1, port - scheme - 1));
  if (ip.starts_with('[') && ip.ends_with(']'))
    ip = ip.substr(1, ip.size() - 2);
  return {std::move(ip), std::string{peer.substr(port + 1)}};
}

} // namespace muster::pipeline
