#include "protocols/apis/nacos/naming/routes.hpp"

#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"

namespace muster::nacos {

namespace naming_admin {
namespace {

using common::action;
using common::compat_switch;
using common::permission;
using common::resource;
using common::route;
using common::scope;
using http::method;

constexpr permission nobody_asked = common::public_unless_strict;
constexpr permission reads(scope where) {
  return {where, action::read, resource::naming};
}
constexpr permission writes(scope where) {
  return {where, action::write, resource::naming};
}
/// Each caller sees only the services that it can read.
constexpr permission lists(scope where) {
  return {where, action::read, resource::identity, "naming/services"};
}
constexpr permission ops_read{scope::admin, action::read, resource::fixed,
                              "nacos/admin"};
constexpr permission switches_write{scope::admin, action::write,
                                    resource::fixed, "naming/switches"};
constexpr permission log_write{scope::admin, action::write, resource::fixed,
                               "core/ops/log"};

constexpr route row(method verb, std::string_view pattern, permission needs,
                    common::handler call, std::string_view point = {}) {
  return {.verb = verb,
          .pattern = pattern,
          .needs = needs,
          .call = call,
          .point = point};
}

constexpr route rows[] = {
    // v1 and v2
    {method::get, "/v1/ns/catalog/services", lists(scope::open),
     compat_switch::console, &service_page},
    {method::get, "/v1/ns/catalog/service", reads(scope::open),
     compat_switch::console, &catalog_service},
    {method::get, "/v1/ns/catalog/instances", reads(scope::open),
     compat_switch::console, &instance_page},
    {method::get, "/v2/ns/catalog/instances", reads(scope::open),
     compat_switch::console, &instance_page},
    {method::get, "/v1/ns/service/names", lists(scope::open),
     compat_switch::admin, &service_names_v1},
    {method::get, "/v1/ns/service/selector/types", nobody_asked,
     compat_switch::admin, &selector_types},
    {method::get, "/v1/ns/instance/statuses", reads(scope::open),
     compat_switch::admin, &instance_statuses},
    {method::get, "/v2/ns/instance/statuses/{key}", reads(scope::open),
     compat_switch::admin, &instance_statuses},
    {method::put, "/v1/ns/cluster", writes(scope::open), compat_switch::console,
     &cluster_update},
    {method::get, "/v1/ns/health/checkers", nobody_asked, compat_switch::admin,
     &checker_types},
    {method::put, "/v1/ns/health", writes(scope::open), compat_switch::admin,
     &health_update},
    {method::put, "/v1/ns/health/instance", writes(scope::open),
     compat_switch::admin, &health_update},
    {method::get, "/v1/ns/operator/switches", nobody_asked,
     compat_switch::admin, &switches_get},
    {method::put, "/v1/ns/operator/switches", switches_write,
     compat_switch::admin, &switch_update},
    {method::get, "/v1/ns/operator/push/state", nobody_asked,
     compat_switch::admin, &push_state_v1},
    {method::put, "/v1/ns/operator/log", log_write, compat_switch::admin,
     &log_update},
    {method::get, "/v1/ns/ops/switches", nobody_asked, compat_switch::admin,
     &switches_get},
    {method::put, "/v1/ns/ops/switches", switches_write, compat_switch::admin,
     &switch_update},
    {method::get, "/v1/ns/ops/push/state", nobody_asked, compat_switch::admin,
     &push_state_v1},
    {method::put, "/v1/ns/ops/log", log_write, compat_switch::admin,
     &log_update},
    {method::put, "/v2/ns/health", writes(scope::open), compat_switch::admin,
     &health_update},
    {method::put, "/v2/ns/health/instance", writes(scope::open),
     compat_switch::admin, &health_update},
    {method::get, "/v2/ns/operator/switches", nobody_asked,
     compat_switch::admin, &switches_get},
    {method::put, "/v2/ns/operator/switches", switches_write,
     compat_switch::admin, &switch_update},
    {method::get, "/v2/ns/ops/switches", nobody_asked, compat_switch::admin,
     &switches_get},
    {method::put, "/v2/ns/ops/switches", switches_write, compat_switch::admin,
     &switch_update},

    // v3 admin
    row(method::post, "/v3/admin/ns/service", writes(scope::admin),
        &service_create_admin, points::service_register),
    row(method::put, "/v3/admin/ns/service", writes(scope::admin),
        &service_update_admin, points::service_update),
    row(method::del, "/v3/admin/ns/service", writes(scope::admin),
        &service_remove_admin, points::service_remove),
    row(method::get, "/v3/admin/ns/service", reads(scope::admin),
        &service_get_admin, points::service_query),
    row(method::get, "/v3/admin/ns/service/list", lists(scope::admin),
        &service_page, points::service_list),
    row(method::get, "/v3/admin/ns/service/selector/types", lists(scope::admin),
        &selector_types),
    row(method::put, "/v3/admin/ns/cluster", writes(scope::admin),
        &cluster_update),
    row(method::put, "/v3/admin/ns/instance", writes(scope::admin),
        &instance_update_admin, points::instance_update),
    row(method::del, "/v3/admin/ns/instance", writes(scope::admin),
        &instance_remove_admin, points::instance_remove),
    row(method::get, "/v3/admin/ns/instance/list", reads(scope::admin),
        &instance_list_admin, points::service_subscribe),
    row(method::post, "/v3/admin/ns/instance", writes(scope::admin),
        &instance_register_admin, points::instance_register),
    row(method::get, "/v3/admin/ns/instance", reads(scope::admin),
        &instance_get_admin, points::instance_query),
    row(method::put, "/v3/admin/ns/instance/partial", writes(scope::admin),
        &instance_patch_admin, points::instance_update),
    row(method::put, "/v3/admin/ns/instance/metadata/batch",
        writes(scope::admin), &instance_metadata_put_admin,
        points::instance_metadata),
    row(method::del, "/v3/admin/ns/instance/metadata/batch",
        writes(scope::admin), &instance_metadata_remove_admin,
        points::instance_metadata),
    row(method::put, "/v3/admin/ns/health/instance", writes(scope::admin),
        &health_update),
    row(method::get, "/v3/admin/ns/health/checkers", lists(scope::admin),
        &checker_types),
    row(method::get, "/v3/admin/ns/ops/switches", ops_read, &switches_get),
    row(method::put, "/v3/admin/ns/ops/switches", switches_write,
        &switch_update),
    row(method::get, "/v3/admin/ns/ops/metrics", ops_read, &naming_metrics_v2),
    row(method::put, "/v3/admin/ns/ops/log", log_write, &log_update),

    // v3 console
    row(method::post, "/v3/console/ns/service", writes(scope::console),
        &service_create_admin, points::service_register),
    row(method::put, "/v3/console/ns/service", writes(scope::console),
        &service_update_console, points::service_update),
    row(method::del, "/v3/console/ns/service", writes(scope::console),
        &service_remove_admin, points::service_remove),
    row(method::get, "/v3/console/ns/service", reads(scope::console),
        &catalog_service, points::service_query),
    row(method::get, "/v3/console/ns/service/list", lists(scope::console),
        &service_page, points::service_list),
    row(method::get, "/v3/console/ns/service/selector/types",
        lists(scope::console), &selector_types),
    row(method::put, "/v3/console/ns/service/cluster", writes(scope::console),
        &cluster_update),
    row(method::put, "/v3/console/ns/instance", writes(scope::console),
        &instance_update_admin, points::instance_update),
    row(method::put, "/v3/console/ns/instance/partial", writes(scope::console),
        &instance_patch_admin, points::instance_update),
    row(method::del, "/v3/console/ns/instance", writes(scope::console),
        &instance_remove_admin, points::instance_remove),
    row(method::get, "/v3/console/ns/instance/list", reads(scope::console),
        &instance_page, points::service_subscribe),
};

constexpr std::string_view audited_params[] = {"entry", "value", "logName",
                                               "logLevel"};

std::vector<std::string> name_resources(const route& asked,
                                        const http::request& request) {
  if (asked.call == &instance_statuses)
    return {resource_name(naming_type, statuses_key(request))};
  return resources_of(asked, request);
}

} // namespace
} // namespace naming_admin

common::product naming_admin_product(std::shared_ptr<const http_parts> parts,
                                     std::string context_path) {
  auto out = product_beside(naming_admin::rows, std::move(parts),
                            std::move(context_path));
  out.name_resources = &naming_admin::name_resources;
  out.audit.params = naming_admin::audited_params;
  return out;
}

} // namespace muster::nacos
