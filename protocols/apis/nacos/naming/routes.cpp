#include "protocols/apis/nacos/naming/routes.hpp"

#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/apis/nacos/naming/handlers.hpp"

namespace muster::nacos {

namespace naming_admin {
namespace {

using common::permission;
using common::route;

constexpr permission nobody_asked = common::public_unless_strict;
constexpr auto switches_write = admin_writes("naming/switches");
constexpr auto log_write = admin_writes("core/ops/log");

constexpr route rows[] = {
    // v1 and v2
    legacy_console(
        on_get("/v1/ns/catalog/services", ns_open.list, &serve<service_page>)),
    legacy_console(on_get("/v1/ns/catalog/service", ns_open.read,
                          &serve<catalog_service>)),
    legacy_console(on_get("/v1/ns/catalog/instances", ns_open.read,
                          &serve<instance_page>)),
    legacy_console(on_get("/v2/ns/catalog/instances", ns_open.read,
                          &serve<instance_page>)),
    on_get("/v1/ns/service/names", ns_open.list, &serve<service_names_v1>),
    on_get("/v1/ns/service/selector/types", nobody_asked, &selector_types),
    on_get("/v1/ns/instance/statuses", ns_open.read, &serve<instance_statuses>),
    on_get("/v2/ns/instance/statuses/{key}", ns_open.read,
           &serve<instance_statuses>),
    legacy_console(
        on_put("/v1/ns/cluster", ns_open.write, &serve<cluster_update>)),
    on_get("/v1/ns/health/checkers", nobody_asked, &serve<checker_types>),
    on_put("/v1/ns/health", ns_open.write, &serve<health_update>),
    on_put("/v1/ns/health/instance", ns_open.write, &serve<health_update>),
    on_get("/v1/ns/operator/switches", nobody_asked, &serve<switches_get>),
    on_put("/v1/ns/operator/switches", switches_write, &serve<switch_update>),
    on_get("/v1/ns/operator/push/state", nobody_asked, &serve<push_state_v1>),
    on_put("/v1/ns/operator/log", log_write, &log_update),
    on_get("/v1/ns/ops/switches", nobody_asked, &serve<switches_get>),
    on_put("/v1/ns/ops/switches", switches_write, &serve<switch_update>),
    on_get("/v1/ns/ops/push/state", nobody_asked, &serve<push_state_v1>),
    on_put("/v1/ns/ops/log", log_write, &log_update),
    on_put("/v2/ns/health", ns_open.write, &serve<health_update>),
    on_put("/v2/ns/health/instance", ns_open.write, &serve<health_update>),
    on_get("/v2/ns/operator/switches", nobody_asked, &serve<switches_get>),
    on_put("/v2/ns/operator/switches", switches_write, &serve<switch_update>),
    on_get("/v2/ns/ops/switches", nobody_asked, &serve<switches_get>),
    on_put("/v2/ns/ops/switches", switches_write, &serve<switch_update>),

    // v3 admin
    on_post("/v3/admin/ns/service", ns_admin.write, &service_create_admin,
            points::service_register),
    on_put("/v3/admin/ns/service", ns_admin.write, &service_update_admin,
           points::service_update),
    on_delete("/v3/admin/ns/service", ns_admin.write, &service_remove_admin,
              points::service_remove),
    on_get("/v3/admin/ns/service", ns_admin.read, &service_get_admin,
           points::service_query),
    on_get("/v3/admin/ns/service/list", ns_admin.list, &serve<service_page>,
           points::service_list),
    on_get("/v3/admin/ns/service/selector/types", ns_admin.list,
           &selector_types),
    on_put("/v3/admin/ns/cluster", ns_admin.write, &serve<cluster_update>),
    on_put("/v3/admin/ns/instance", ns_admin.write, &instance_update_admin,
           points::instance_update),
    on_delete("/v3/admin/ns/instance", ns_admin.write, &instance_remove_admin,
              points::instance_remove),
    on_get("/v3/admin/ns/instance/list", ns_admin.read,
           &serve<instance_list_admin>, points::service_subscribe),
    on_post("/v3/admin/ns/instance", ns_admin.write, &instance_register_admin,
            points::instance_register),
    on_get("/v3/admin/ns/instance", ns_admin.read, &instance_get_admin,
           points::instance_query),
    on_put("/v3/admin/ns/instance/partial", ns_admin.write,
           &instance_patch_admin, points::instance_update),
    on_put("/v3/admin/ns/instance/metadata/batch", ns_admin.write,
           &instance_metadata_put_admin, points::instance_metadata),
    on_delete("/v3/admin/ns/instance/metadata/batch", ns_admin.write,
              &instance_metadata_remove_admin, points::instance_metadata),
    on_put("/v3/admin/ns/health/instance", ns_admin.write,
           &serve<health_update>),
    on_get("/v3/admin/ns/health/checkers", ns_admin.list,
           &serve<checker_types>),
    on_get("/v3/admin/ns/ops/switches", reads_server, &serve<switches_get>),
    on_put("/v3/admin/ns/ops/switches", switches_write, &serve<switch_update>),
    on_get("/v3/admin/ns/ops/metrics", reads_server, &naming_metrics_v2),
    on_put("/v3/admin/ns/ops/log", log_write, &log_update),

    // v3 console
    on_post("/v3/console/ns/service", ns_console.write, &service_create_admin,
            points::service_register),
    on_put("/v3/console/ns/service", ns_console.write, &service_update_console,
           points::service_update),
    on_delete("/v3/console/ns/service", ns_console.write, &service_remove_admin,
              points::service_remove),
    on_get("/v3/console/ns/service", ns_console.read, &serve<catalog_service>,
           points::service_query),
    on_get("/v3/console/ns/service/list", ns_console.list, &serve<service_page>,
           points::service_list),
    on_get("/v3/console/ns/service/selector/types", ns_console.list,
           &selector_types),
    on_put("/v3/console/ns/service/cluster", ns_console.write,
           &serve<cluster_update>),
    on_put("/v3/console/ns/instance", ns_console.write, &instance_update_admin,
           points::instance_update),
    on_put("/v3/console/ns/instance/partial", ns_console.write,
           &instance_patch_admin, points::instance_update),
    on_delete("/v3/console/ns/instance", ns_console.write,
              &instance_remove_admin, points::instance_remove),
    on_get("/v3/console/ns/instance/list", ns_console.read,
           &serve<instance_page>, points::service_subscribe),
};

constexpr std::string_view audited_params[] = {"entry", "value", "logName",
                                               "logLevel"};

std::vector<std::string> name_resources(const route& asked,
                                        const http::request& request) {
  constexpr common::handler statuses = &serve<instance_statuses>;
  if (asked.call == statuses)
    return {resource_name(naming_type, statuses_key(request))};
  return resources_of(asked, request);
}

} // namespace
} // namespace naming_admin

common::product naming_admin_product(std::shared_ptr<const http_parts> deps,
                                     std::string context_path) {
  auto out = product_beside(naming_admin::rows, std::move(deps),
                            std::move(context_path));
  out.name_resources = &naming_admin::name_resources;
  out.audit.params = naming_admin::audited_params;
  return out;
}

} // namespace muster::nacos
