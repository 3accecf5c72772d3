#pragma once

#include <set>
#include <string>
#include <string_view>

#include "protocols/apis/nacos/http/calls.hpp"

/// Nacos' admin handlers for services and instances, and their response
/// helpers. The routes are in ../naming.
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

/// Returns the 400 error for a change that only the instance's source can make.
api_error belongs_to_other_api(const naming::hosted_instance& host);

/// Returns the clusters that are in the definition or have instances.
std::set<std::string_view> cluster_names(const naming::service_view& view);

/// Returns a cluster's settings or the defaults. The checker's password and
/// headers are shown only to callers who are allowed to change them.
naming::service_definition::cluster
shown_cluster(const context& c, const naming::service_view& view,
              std::string_view name);

/// Returns the selector as JSON.
std::string_view selector_of(const naming::service_definition& definition);

/// Returns Nacos' ServiceDetailInfo.
std::string service_detail_v3(const context& c,
                              const naming::service_view& view);

} // namespace muster::nacos
