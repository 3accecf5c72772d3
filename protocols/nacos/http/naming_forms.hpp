#pragma once

#include <set>
#include <string>
#include <string_view>

#include "protocols/nacos/http/calls.hpp"

/// What the files on instances and services have for the administration of
/// naming, whose routes are in ../naming.
namespace muster::nacos {

awaitable<http::response> instance_register_admin(context& c);
awaitable<http::response> instance_remove_admin(context& c);
awaitable<http::response> instance_get_admin(context& c);
awaitable<http::response> instance_update_admin(context& c);
awaitable<http::response> instance_patch_admin(context& c);
awaitable<http::response> instance_metadata_put_admin(context& c);
awaitable<http::response> instance_metadata_remove_admin(context& c);
awaitable<http::response> service_create_admin(context& c);
awaitable<http::response> service_update_admin(context& c);
awaitable<http::response> service_update_console(context& c);
awaitable<http::response> service_remove_admin(context& c);
awaitable<http::response> service_get_admin(context& c);

/// 400 for what only Consul's API can do to an instance.
api_error belongs_to_consul(const naming::hosted_instance& host);

/// Clusters that the definition names or where instances are, sorted.
std::set<std::string_view> cluster_names(const naming::service_view& view);

/// A cluster's settings, or the default ones. The checker's password and
/// headers are only for who may change them.
naming::service_definition::cluster
shown_cluster(const context& c, const naming::service_view& view,
              std::string_view name);

/// As JSON.
std::string_view selector_of(const naming::service_definition& definition);

/// Nacos' ServiceDetailInfo.
std::string service_detail_v3(const context& c,
                              const naming::service_view& view);

} // namespace muster::nacos
