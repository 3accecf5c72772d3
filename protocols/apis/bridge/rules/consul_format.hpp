#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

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

/// Maps each service that has checks to a number that changes with their states
/// and those of its nodes' checks. The empty name covers all nodes' checks.
using health_digests = std::map<std::string, std::uint64_t, std::less<>>;
result<void> read_health(const json_value& response, health_digests& into);

std::string registration(std::string_view node, std::string_view service,
                         const instance& copy);
std::string deregistration(std::string_view node, std::string_view service,
                           const instance& copy);

result<void> read_keys(const json_value& response, entry_listing& into);
result<void> read_key(const json_value& item, wire::Value& into);

/// Adds a key of either side. An empty digest means that a session holds it.
void add_key(entry_listing& listing, std::string key, std::string digest);

} // namespace muster::bridge::consul_format
