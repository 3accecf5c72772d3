#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"
#include "protocols/apis/bridge/rules/servers.hpp"
#include "protocols/base/text/json.hpp"

/// Reads the responses of Nacos 1.x to 3.x. A response of another shape is an
/// error, never an empty list. These functions are pure.
namespace muster::bridge::nacos_format {

using common::json_value;

/// The application and agent with which the bridge subscribes to services.
inline constexpr std::string_view client_name = "muster-bridge";

/// Removes the envelope, if the response has one.
const json_value& data_of(const json_value& response);

result<void> read_namespaces(const json_value& response,
                             std::vector<std::string>& into);
/// Reads the names of all services, and adds the namespaces that have any.
result<void> add_used_namespaces(const json_value& response,
                                 std::vector<std::string>& into);
/// Reads the array of a push.
result<void> read_hosts(const json_value& hosts, instance_list& into);
/// Reads all instances of one cluster of a service.
result<void> read_cluster(const json_value& response, instance_list& into);
struct service_details {
  std::vector<std::string> clusters;
  /// Each subscriber gets only some of its instances.
  bool has_selector = false;
};
result<void> read_service(const json_value& response, service_details& into);
result<void> read_members(const json_value& response, server_report& into);
result<void> read_protection_threshold(const json_value& response,
                                       double& threshold);
result<void> read_catalog(const json_value& response, const std::string& space,
                          service_listing& into);

/// Maps each service to a text that changes with its numbers of instances.
using service_counts = std::map<service_key, std::string>;
result<void> read_counts(const json_value& response, const std::string& space,
                         service_counts& into);
result<void> add_service_total(const common::json_value& response,
                               std::size_t& total);
/// The text for a service that has these instances.
std::string counts_of(const instance_list& instances);
/// It does not count bridges.
result<void> read_subscribers(const json_value& response, std::uint32_t& count);

/// Adds a page of configs, with keys of the form `GROUP/DATA_ID`. `total` is
/// the number of configs on all pages.
result<void> read_config_page(const json_value& response, digest_map& into,
                              std::size_t& total);
result<void> read_config(const json_value& response, wire::Value& into);
/// The digest stays empty if the config has no beta release.
result<void> read_beta(const json_value& response, std::string& digest);
result<void> read_listeners(const json_value& response, std::uint32_t& count);

/// Adds a config of either side. An empty digest means that another API of
/// Muster manages it.
void add_config(entry_listing& listing, std::string key, std::string digest);

/// The metadata of a copy as JSON. An ephemeral copy gets timeouts that let it
/// survive an outage of the bridge.
std::string metadata_json(const instance& copy, bool is_ephemeral);
/// The size of that metadata, as Nacos counts it for its limit.
std::size_t metadata_size(const instance& copy);
bool is_ephemeral_copy(const instance& listed);

} // namespace muster::bridge::nacos_format
