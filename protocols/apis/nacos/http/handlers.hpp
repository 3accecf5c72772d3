#pragma once

#include "protocols/apis/nacos/http/calls.hpp"

/// Every handler of Nacos' HTTP APIs; routes.cpp says which path is whose.
/// Each decodes, asks, encodes.
namespace muster::nacos {

using http::response;

// -- config -------------------------------------------------------------------
awaitable<response> config_get_v1(context& c);
awaitable<response> config_publish_v1(context& c);
awaitable<response> config_remove_v1(context& c);
awaitable<response> config_listen_v1(context& c);
awaitable<response> config_get_v2(context& c);
awaitable<response> config_publish_v2(context& c);
awaitable<response> config_remove_v2(context& c);
awaitable<response> config_get_v3_client(context& c);

// -- instances ----------------------------------------------------------------
awaitable<response> instance_register_v1(context& c);
awaitable<response> instance_remove_v1(context& c);
awaitable<response> instance_update_v1(context& c);
awaitable<response> instance_patch_v1(context& c);
awaitable<response> instance_get_v1(context& c);
awaitable<response> instance_list_v1(context& c);
awaitable<response> instance_beat_v1(context& c);
awaitable<response> instance_register_v2(context& c);
awaitable<response> instance_remove_v2(context& c);
awaitable<response> instance_update_v2(context& c);
awaitable<response> instance_patch_v2(context& c);
awaitable<response> instance_get_v2(context& c);
awaitable<response> instance_list_v2(context& c);
awaitable<response> instance_beat_v2(context& c);
awaitable<response> instance_register_v3(context& c);
awaitable<response> instance_remove_v3(context& c);
awaitable<response> instance_list_v3(context& c);
awaitable<response> instance_metadata_put_v1(context& c);
awaitable<response> instance_metadata_remove_v1(context& c);
awaitable<response> instance_metadata_put_v2(context& c);
awaitable<response> instance_metadata_remove_v2(context& c);

// -- services -----------------------------------------------------------------
awaitable<response> service_create_v1(context& c);
awaitable<response> service_update_v1(context& c);
awaitable<response> service_remove_v1(context& c);
awaitable<response> service_get_v1(context& c);
awaitable<response> service_list_v1(context& c);
awaitable<response> service_create_v2(context& c);
awaitable<response> service_update_v2(context& c);
awaitable<response> service_remove_v2(context& c);
awaitable<response> service_get_v2(context& c);
awaitable<response> service_list_v2(context& c);
awaitable<response> naming_metrics_v1(context& c);
awaitable<response> naming_metrics_v2(context& c);
awaitable<response> naming_health_v1(context& c);

// -- namespaces ---------------------------------------------------------------
awaitable<response> namespace_get_v1(context& c);
awaitable<response> namespace_create_v1(context& c);
awaitable<response> namespace_update_v1(context& c);
awaitable<response> namespace_remove_v1(context& c);
awaitable<response> namespace_list_v2(context& c);
awaitable<response> namespace_get_v2(context& c);
awaitable<response> namespace_create_v2(context& c);
awaitable<response> namespace_update_v2(context& c);
awaitable<response> namespace_remove_v2(context& c);

// -- state and health ---------------------------------------------------------
awaitable<response> state_plain(context& c);
awaitable<response> state_console(context& c);
awaitable<response> state_admin(context& c);
awaitable<response> liveness_v1(context& c);
awaitable<response> readiness_v1(context& c);
awaitable<response> liveness_envelope(context& c);
awaitable<response> readiness_v2(context& c);
awaitable<response> readiness_admin(context& c);
awaitable<response> liveness_console(context& c);
awaitable<response> readiness_console(context& c);
awaitable<response> log_level_admin(context& c);

// -- accounts -----------------------------------------------------------------
awaitable<response> login(context& c);
awaitable<response> first_admin(context& c);
awaitable<response> user_create(context& c);
awaitable<response> user_update(context& c);
awaitable<response> user_remove(context& c);
awaitable<response> user_list(context& c);
awaitable<response> user_search(context& c);
awaitable<response> role_add(context& c);
awaitable<response> role_remove(context& c);
awaitable<response> role_list(context& c);
awaitable<response> role_search(context& c);
awaitable<response> permission_add(context& c);
awaitable<response> permission_remove(context& c);
awaitable<response> permission_list(context& c);
awaitable<response> permission_exists(context& c);
awaitable<response> permission_get_v1(context& c);

// -- members of the cluster ---------------------------------------------------
awaitable<response> member_self_v1(context& c);
awaitable<response> member_list_v1(context& c);
awaitable<response> member_addresses_v1(context& c);
awaitable<response> member_health_v1(context& c);
awaitable<response> member_self(context& c);
awaitable<response> member_health(context& c);
awaitable<response> member_list(context& c);
awaitable<response> member_list_console(context& c);

/// All metrics of the process.
awaitable<response> prometheus_text(context& c);

/// The framework's 404 for what is below a known path but not in this build.
response no_endpoint(const http::request& request);

} // namespace muster::nacos
