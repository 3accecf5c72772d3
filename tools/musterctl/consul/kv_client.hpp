#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "tools/musterctl/client/node_client.hpp"

/// Implements `musterctl kv` with the Consul API. Commands return their output.
namespace muster::ctl {

struct kv_request {
  node_options at;
  std::uint16_t consul_port = 0; ///< 0: ask the node
  std::string key;               ///< or a prefix
  std::optional<std::string> value;
  std::string file;
  std::optional<std::uint64_t> cas;
  std::optional<std::uint64_t> flags;
  bool recurses = false;
  std::string format;
};

using kv_command = result<std::string>(const node_client& consul,
                                       const kv_request& wanted);

kv_command get_key;
kv_command put_key;
kv_command list_keys;
kv_command remove_key;

/// The node's Consul port, with CONSUL_HTTP_TOKEN instead of the login.
result<node_client> open_consul(const kv_request& request);

} // namespace muster::ctl
