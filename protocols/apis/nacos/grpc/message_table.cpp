#include "protocols/apis/nacos/grpc/message_table.hpp"

#include <algorithm>
#include <array>

#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/grpc/ai_handlers.hpp"
#include "protocols/apis/nacos/grpc/handlers.hpp"

namespace muster::nacos::remote {

namespace {

using common::action;
using common::permission;
using common::resource;
using common::scope;

constexpr permission free_for_all = common::always_public;
constexpr permission use_locks{scope::open, action::write, resource::fixed,
                               "grpc/lock", common::audited::nothing};
constexpr permission read_config{scope::open, action::read, resource::config};
constexpr permission write_config{scope::open, action::write, resource::config};
constexpr permission read_configs{scope::open, action::read,
                                  resource::config_list};
constexpr permission match_configs{scope::open, action::read,
                                   resource::config_pattern};
constexpr permission read_naming{scope::open, action::read, resource::naming};
constexpr permission write_naming{scope::open, action::write, resource::naming};
constexpr permission read_group{scope::open, action::read,
                                resource::naming_group};
constexpr permission match_services{scope::open, action::read,
                                    resource::naming_pattern};

constexpr std::string_view no_config = R"("lastModified":0,"beta":false)";
constexpr std::string_view no_changes = R"("changedConfigs":[])";
constexpr std::string_view no_services = R"("count":0,"serviceNames":[])";
constexpr std::string_view no_info
  = R"("serviceInfo":{"name":"","groupName":"","clusters":"",)"
    R"("cacheMillis":10000,"hosts":[],"lastRefTime":0,"checksum":"",)"
    R"("allIps":false,"allIPs":false,"reachProtectionThreshold":false,)"
    R"("valid":true})";

/// Types that only servers send each other; this port refuses them.
constexpr message_type between_servers(std::string_view name,
                                       std::string_view answer) {
  return {name, answer, source::cluster, free_for_all};
}

/// Sorted by name. `ServerCheckRequest` is not here: it is answered before
/// anything is looked at.
constexpr std::array table{
  message_type{"AgentEndpointRequest", "AgentEndpointResponse",
               source::any, write_ai, nullptr, change_agent_endpoint},
  message_type{"BatchAgentEndpointRequest", "AgentEndpointResponse",
               source::any, write_ai, nullptr, register_agent_endpoints},
  message_type{"BatchInstanceRequest", "BatchInstanceResponse", source::any,
               write_naming, nullptr, register_batch, {},
               points::remote_batch},
  message_type{"ConfigBatchListenRequest", "ConfigChangeBatchListenResponse",
               source::any, read_configs, nullptr, listen_configs, no_changes,
               points::config_listen},
  between_servers("ConfigChangeClusterSyncRequest",
                  "ConfigChangeClusterSyncResponse"),
  message_type{"ConfigFuzzyWatchRequest", "ConfigFuzzyWatchResponse",
               source::any, match_configs, nullptr, watch_config_names, {},
               points::config_fuzzy_watch},
  message_type{"ConfigPublishRequest", "ConfigPublishResponse", source::any,
               write_config, nullptr, publish_config, {},
               points::config_publish},
  message_type{"ConfigQueryRequest", "ConfigQueryResponse", source::any,
               read_config, query_config_quickly, query_config, no_config,
               points::config_query},
  message_type{"ConfigRemoveRequest", "ConfigRemoveResponse", source::any,
               write_config, nullptr, remove_config, {},
               points::config_remove},
  between_servers("DistroDataRequest", "DistroDataResponse"),
  message_type{"HealthCheckRequest", "HealthCheckResponse", source::any,
               free_for_all, check_health, nullptr, {},
               points::health_check},
  message_type{"InstanceRequest", "InstanceResponse", source::any, write_naming,
               nullptr, change_instance, {},
               points::remote_instance},
  message_type{"LockOperationRequest", "LockOperationResponse", source::any,
               use_locks, nullptr, operate_lock, R"("result":false)"},
  message_type{"McpServerEndpointRequest", "McpServerEndpointResponse",
               source::any, write_ai, nullptr, change_mcp_endpoint},
  between_servers("MemberReportRequest", "MemberReportResponse"),
  message_type{"NamingFuzzyWatchRequest", "NamingFuzzyWatchResponse",
               source::any, match_services, nullptr, watch_service_names},
  message_type{"PersistentInstanceRequest", "InstanceResponse", source::any,
               write_naming, nullptr, change_persistent_instance, {},
               points::remote_instance},
  message_type{"QueryAgentCardRequest", "QueryAgentCardResponse",
               source::any, read_ai, nullptr, query_agent_card},
  message_type{"QueryMcpServerRequest", "QueryMcpServerResponse",
               source::any, read_ai, nullptr, query_mcp_server},
  message_type{"QueryPromptRequest", "QueryPromptResponse",
               source::any, read_ai, nullptr, query_prompt},
  message_type{"ReleaseAgentCardRequest", "ReleaseAgentCardResponse",
               source::any, write_ai, nullptr, release_agent_card},
  message_type{"ReleaseMcpServerRequest", "ReleaseMcpServerResponse",
               source::any, write_ai, nullptr, release_mcp_server},
  between_servers("ServerLoaderInfoRequest", "ServerLoaderInfoResponse"),
  between_servers("ServerReloadRequest", "ServerReloadResponse"),
  message_type{"ServiceListRequest", "ServiceListResponse", source::any,
               read_group, nullptr, list_service_names, no_services,
               points::remote_list},
  message_type{"ServiceQueryRequest", "QueryServiceResponse", source::any,
               read_naming, query_service, query_large_service, no_info,
               points::remote_query},
  message_type{"SubscribeServiceRequest", "SubscribeServiceResponse",
               source::any, read_naming, nullptr, subscribe_service, no_info,
               points::remote_subscribe},
};

static_assert(std::ranges::is_sorted(table, {}, &message_type::name));

} // namespace

std::span<const message_type> message_types() noexcept {
  return table;
}

const message_type* find_message_type(std::string_view name) noexcept {
  const auto it = std::ranges::lower_bound(table, name, {}, &message_type::name);
  return it != table.end() && it->name == name ? &*it : nullptr;
}

reply bad(const request& r, const error& e) {
  const auto what = to_code(e.code);
  // A write that timed out may have taken effect, and a quota does not pass.
  const bool is_temporary =
      e.code == errc::unavailable
      || (r.type.needs.what == action::read
          && (what == code::server || what == code::busy));
  // Java would repeat a listen request every 50 ms.
  return is_temporary && r.type.point != points::config_listen
             ? refusal(what, e.message)
             : bad(r, what, e.message);
}

} // namespace muster::nacos::remote
