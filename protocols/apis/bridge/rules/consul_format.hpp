#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "muster/catalog.pb.h"
#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"
#include "protocols/base/text/json.hpp"

/// Reads Consul's responses and writes its requests. A response of another
/// shape is an error, never an empty list. These functions are pure.
namespace muster::bridge::consul_format {

using common::json_value;

/// Reads `/v1/health/service/NAME`. It leaves out proxies and gateways.
result<void> read_instances(const json_value& response, std::string_view name,
                            instance_list& into);

/// The requests that remove the checks of copies that an agent has replaced by
/// its own services. The agent's token usually cannot remove them.
std::vector<std::string> leftover_check_removals(const json_value& response);

/// Maps each service that has checks to a number that changes with their states
/// and those of its nodes' checks. The empty name covers all nodes' checks.
using health_digests = std::map<std::string, std::uint64_t, std::less<>>;
result<void> read_health(const json_value& response, health_digests& into);

struct listed_node {
  std::string name, address;
  bool is_own = false; ///< the bridge has created it
};
/// By their names in lower case.
using node_map = std::map<std::string, listed_node>;
result<void> read_nodes(const json_value& response, std::string_view bridge_id,
                        node_map& into);
/// Released versions put all copies on this node.
std::string own_node_name(std::string_view bridge_id);

inline constexpr std::string_view export_check_name = "State in Muster";
/// `wanted` is the `catalog_form` of the copy.
std::string registration(const pb::Registration& wanted, const instance& copy,
                         std::string_view bridge_id);
/// Without a service, it removes the node.
std::string deregistration(std::string_view node,
                           std::string_view service_id = {});

result<void> read_keys(const json_value& response, entry_listing& into);
result<void> read_key(const json_value& item, wire::Value& into);

/// Adds a key of either side. An empty digest means that a session holds it.
void add_key(entry_listing& listing, std::string key, std::string digest);

} // namespace muster::bridge::consul_format
