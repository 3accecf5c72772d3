#include "protocols/apis/nacos/http/configs/routes.hpp"

#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
#include "protocols/apis/nacos/http/routes.hpp"

namespace muster::nacos::configs {

namespace {

using common::action;
using common::permission;
using common::resource;
using common::scope;

struct permissions {
  scope where;
  permission read{where, action::read, resource::config};
  permission write{where, action::write, resource::config};
  permission read_all{where, action::read, resource::config_list};
  /// The handler checks the permission for each config.
  permission by_ids{.where = where,
                    .what = action::write,
                    .of = resource::identity,
                    .fixed_name = "configs",
                    .subject = common::audit_subject::config};
  /// The handler leaves out what the caller may not read.
  permission somebody{where, action::read, resource::identity, "configs"};
};
constexpr permissions in_open{scope::open};
constexpr permissions in_admin{scope::admin};
constexpr permissions in_console{scope::console};
constexpr auto capacity_read = admin_reads("/v3/admin/cs/capacity");
constexpr auto capacity_write = admin_writes("/v3/admin/cs/capacity");
constexpr auto operating = admin_writes("/v3/admin/cs/ops");

constexpr std::string_view audited_params[] = {
    "ids",     "tenant",       "namespaceId", "group",   "groupName", "quota",
    "maxSize", "maxAggrCount", "maxAggrSize", "logName", "logLevel"};

constexpr common::route rows[] = {
    on_get("/v1/cs/configs/catalog", in_open.read, &serve<get_catalog>),
    legacy_console(on_get("/v1/cs/history", in_open.read, &serve<get_history>)),
    legacy_console(
        on_get("/v1/cs/history/previous", in_open.read, &serve<get_previous>)),
    legacy_console(on_get("/v1/cs/history/configs", in_open.read_all,
                          &serve<list_namespace>)),
    on_get("/v1/cs/datum", in_open.read, &serve<get_parts>),
    on_post("/v1/cs/datum", in_open.write, &serve<change_part>,
            points::config_publish)
        .with(common::route_trait::io_thread),
    on_delete("/v1/cs/datum", in_open.write, &serve<change_part>,
              points::config_publish)
        .with(common::route_trait::io_thread),
    on_get("/v1/cs/health", common::always_public, &serve<get_health>)
        .with(common::route_trait::probe),

    legacy_console(on_get("/v2/cs/config/searchDetail", in_open.read,
                          &serve<search_configs>)),
    on_get("/v2/cs/history", in_open.read, &serve<get_history>),
    on_get("/v2/cs/history/list", in_open.read, &serve<list_history>),
    on_get("/v2/cs/history/previous", in_open.read, &serve<get_previous>),
    on_get("/v2/cs/history/configs", in_open.read_all, &serve<list_namespace>),
    on_get("/v2/cs/history/detail", in_open.read, &serve<compare_history>),

    on_get("/v3/admin/cs/config", in_admin.read, &serve<get_detail>,
           points::config_query),
    on_post("/v3/admin/cs/config", in_admin.write, &config_publish_v2,
            points::config_publish, any_size),
    on_delete("/v3/admin/cs/config", in_admin.write, &config_remove_v2,
              points::config_remove),
    on_delete("/v3/admin/cs/config/batch", in_admin.by_ids,
              &serve<remove_by_ids>),
    on_delete("/v3/admin/cs/config/batchDelete", in_admin.by_ids,
              &serve<remove_by_ids>),
    on_get("/v3/admin/cs/config/list", in_admin.read, &serve<search_configs>),
    on_get("/v3/admin/cs/config/groups", in_admin.somebody,
           &serve<list_groups>),
    on_put("/v3/admin/cs/config/metadata", in_admin.write,
           &serve<put_metadata>),
    on_get("/v3/admin/cs/config/beta", in_admin.read, &serve<get_gray>),
    on_delete("/v3/admin/cs/config/beta", in_admin.write, &serve<stop_gray>),
    on_post("/v3/admin/cs/config/gray", in_admin.write, &serve<put_gray>,
            points::config_publish, any_size),
    on_get("/v3/admin/cs/config/gray", in_admin.read, &serve<get_gray>),
    on_delete("/v3/admin/cs/config/gray", in_admin.write, &serve<stop_gray>),
    on_get("/v3/admin/cs/config/gray/info", in_admin.read, &serve<get_gray>),
    on_get("/v3/admin/cs/config/gray/list", in_admin.read, &serve<list_grays>),
    on_get("/v3/admin/cs/history", in_admin.read, &serve<get_history>),
    on_get("/v3/admin/cs/history/list", in_admin.read, &serve<list_history>),
    on_get("/v3/admin/cs/history/previous", in_admin.read,
           &serve<get_previous>),
    on_get("/v3/admin/cs/history/configs", in_admin.read_all,
           &serve<list_namespace>),
    on_get("/v3/admin/cs/history/deleted", in_admin.somebody,
           &serve<list_deleted>),
    on_post("/v3/admin/cs/history/rollback", in_admin.write, &serve<roll_back>,
            points::config_publish),

    on_get("/v3/console/cs/config", in_console.read, &serve<get_detail>,
           points::config_query),
    on_post("/v3/console/cs/config", in_console.write, &config_publish_v2,
            points::config_publish, any_size),
    on_delete("/v3/console/cs/config", in_console.write, &config_remove_v2,
              points::config_remove),
    on_delete("/v3/console/cs/config/batchDelete", in_console.by_ids,
              &serve<remove_by_ids>),
    on_get("/v3/console/cs/config/list", in_console.read,
           &serve<search_configs>),
    on_get("/v3/console/cs/config/searchDetail", in_console.read,
           &serve<search_configs>),
    on_get("/v3/console/search", in_console.somebody,
           &serve<search_everywhere>),
    on_get("/v3/console/cs/config/groups", in_console.somebody,
           &serve<list_groups>),
    on_put("/v3/console/cs/config/metadata", in_console.write,
           &serve<put_metadata>),
    on_get("/v3/console/cs/config/beta", in_console.read, &serve<get_gray>),
    on_delete("/v3/console/cs/config/beta", in_console.write,
              &serve<stop_gray>),
    on_post("/v3/console/cs/config/gray", in_console.write, &serve<put_gray>,
            points::config_publish, any_size),
    on_get("/v3/console/cs/config/gray", in_console.read, &serve<get_gray>),
    on_delete("/v3/console/cs/config/gray", in_console.write,
              &serve<stop_gray>),
    on_get("/v3/console/cs/config/gray/list", in_console.read,
           &serve<list_grays>),
    on_get("/v3/console/cs/history", in_console.read, &serve<get_history>),
    on_get("/v3/console/cs/history/list", in_console.read,
           &serve<list_history>),
    on_get("/v3/console/cs/history/previous", in_console.read,
           &serve<get_previous>),
    on_get("/v3/console/cs/history/configs", in_console.read_all,
           &serve<list_namespace>),
    on_get("/v3/console/cs/history/deleted", in_console.somebody,
           &serve<list_deleted>),
    on_post("/v3/console/cs/history/rollback", in_console.write,
            &serve<roll_back>, points::config_publish),

    on_get("/v1/cs/capacity", capacity_read, &serve<get_capacity>),
    on_post("/v1/cs/capacity", capacity_write, &serve<put_capacity>),
    on_post("/v1/cs/ops/localCache", operating, &serve<catch_up>),
    on_put("/v1/cs/ops/log", operating, &serve<put_log_level>),
    on_get("/v1/cs/ops/derby", operating, &serve<refuse_derby>),
    on_post("/v1/cs/ops/data/removal", operating, &serve<refuse_derby>),

    on_get("/v3/admin/cs/capacity", capacity_read, &serve<get_capacity>),
    on_post("/v3/admin/cs/capacity", capacity_write, &serve<put_capacity>),
    on_post("/v3/admin/cs/ops/localCache", operating, &serve<catch_up>),
    on_put("/v3/admin/cs/ops/log", operating, &serve<put_log_level>),
    on_get("/v3/admin/cs/ops/derby", operating, &serve<refuse_derby>),
    on_post("/v3/admin/cs/ops/derby/import", operating, &serve<refuse_derby>),
};

/// A star in a search is matched only by a star in a permission, so a caller
/// that can read the pattern can read all of its results.
std::vector<std::string> name_resources(const common::route& row,
                                        const http::request& request) {
  const auto names = names_of(request);
  const auto& params = request.params();
  const auto space = params.get(names.space);
  if (row.needs.of == resource::config_list)
    return namespace_wildcards(config_type, {space});
  if (row.needs.of != resource::config)
    return {};
  return {resource_name(
      config_type, {space, params.get(names.group), params.get("dataId")})};
}

} // namespace

common::product admin_product(std::shared_ptr<const http_parts> deps,
                              std::string context_path) {
  auto out = product_beside(rows, std::move(deps), std::move(context_path));
  out.name_resources = &name_resources;
  out.audit.params = audited_params;
  return out;
}

} // namespace muster::nacos::configs
