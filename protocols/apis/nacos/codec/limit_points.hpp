#pragma once

#include <string_view>

/// Nacos' control point names, by which rate limit rules refer to requests. As
/// in Nacos, HTTP and gRPC have separate points for instances and services.
namespace muster::nacos::points {

inline constexpr std::string_view config_publish = "ConfigPublish";
inline constexpr std::string_view config_query = "ConfigQuery";
inline constexpr std::string_view config_remove = "ConfigRemove";
inline constexpr std::string_view config_listen = "ConfigListen";
inline constexpr std::string_view config_fuzzy_watch = "ConfigFuzzyWatch";

// HTTP
inline constexpr std::string_view beat = "HttpHealthCheck";
inline constexpr std::string_view instance_register = "NamingInstanceRegister";
inline constexpr std::string_view instance_remove = "NamingInstanceDeregister";
inline constexpr std::string_view instance_update = "NamingInstanceUpdate";
inline constexpr std::string_view instance_query = "NamingInstanceQuery";
inline constexpr std::string_view instance_metadata =
    "NamingInstanceMetadataUpdate";
inline constexpr std::string_view service_register = "NamingServiceRegister";
inline constexpr std::string_view service_remove = "NamingServiceDeregister";
inline constexpr std::string_view service_update = "NamingServiceUpdate";
inline constexpr std::string_view service_query = "NamingServiceQuery";
inline constexpr std::string_view service_list = "NamingServiceListQuery";
inline constexpr std::string_view service_subscribe = "NamingServiceSubscribe";

// gRPC
inline constexpr std::string_view health_check = "HealthCheck";
inline constexpr std::string_view remote_instance =
    "RemoteNamingInstanceRegisterDeregister";
inline constexpr std::string_view remote_batch =
    "RemoteNamingInstanceBatchRegister";
inline constexpr std::string_view remote_query = "RemoteNamingServiceQuery";
inline constexpr std::string_view remote_list = "RemoteNamingServiceListQuery";
inline constexpr std::string_view remote_subscribe =
    "RemoteNamingServiceSubscribeUnSubscribe";

} // namespace muster::nacos::points
