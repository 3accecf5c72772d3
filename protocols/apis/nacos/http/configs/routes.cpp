#include "protocols/apis/nacos/http/configs/routes.hpp"

#include <limits>

#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/routes.hpp"

namespace muster::nacos::configs {

namespace {

using common::action;
using common::compat_switch;
using common::permission;
using common::resource;
using common::scope;
using http::method;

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
constexpr permission capacity_read{scope::admin, action::read, resource::fixed,
                                   "/v3/admin/cs/capacity"};
constexpr permission capacity_write{scope::admin, action::write,
                                    resource::fixed, "/v3/admin/cs/capacity"};
constexpr permission operating{scope::admin, action::write, resource::fixed,
                               "/v3/admin/cs/ops"};

/// Selects the listener's maximum body size.
constexpr auto any_size = std::numeric_limits<std::size_t>::max();

constexpr std::string_view audited_params[] = {
    "ids",     "tenant",       "namespaceId", "group",   "groupName", "quota",
    "maxSize", "maxAggrCount", "maxAggrSize", "logName", "logLevel"};

template <handled (*Handler)(context&)>
awaitable<response> serve(context& c) {
  return respond(c, Handler(c));
}

constexpr common::route rows[] = {
    {method::get, "/v1/cs/configs/catalog", in_open.read, compat_switch::admin,
     &serve<get_catalog>},
    {method::get, "/v1/cs/history", in_open.read, compat_switch::console,
     &serve<get_history>},
    {method::get, "/v1/cs/history/previous", in_open.read,
     compat_switch::console, &serve<get_previous>},
    {method::get, "/v1/cs/history/configs", in_open.read_all,
     compat_switch::console, &serve<list_namespace>},
    {method::get, "/v1/cs/datum", in_open.read, compat_switch::admin,
     &serve<get_parts>},
    common::route{method::post, "/v1/cs/datum", in_open.write,
                  compat_switch::admin, &serve<change_part>, 0, false,
                  points::config_publish}
        .with(common::route_trait::io_thread),
    common::route{method::del, "/v1/cs/datum", in_open.write,
                  compat_switch::admin, &serve<change_part>, 0, false,
                  points::config_publish}
        .with(common::route_trait::io_thread),
    common::route{method::get, "/v1/cs/health", common::always_public,
                  compat_switch::admin, &serve<get_health>}
        .with(common::route_trait::probe),

    {method::get, "/v2/cs/config/searchDetail", in_open.read,
     compat_switch::console, &serve<search_configs>},
    {method::get, "/v2/cs/history", in_open.read, compat_switch::admin,
     &serve<get_history>},
    {method::get, "/v2/cs/history/list", in_open.read, compat_switch::admin,
     &serve<list_history>},
    {method::get, "/v2/cs/history/previous", in_open.read, compat_switch::admin,
     &serve<get_previous>},
    {method::get, "/v2/cs/history/configs", in_open.read_all,
     compat_switch::admin, &serve<list_namespace>},
    {method::get, "/v2/cs/history/detail", in_open.read, compat_switch::admin,
     &serve<compare_history>},

    {method::get, "/v3/admin/cs/config", in_admin.read, compat_switch::none,
     &serve<get_detail>, 0, false, points::config_query},
    {method::post, "/v3/admin/cs/config", in_admin.write, compat_switch::none,
     &config_publish_v2, any_size, false, points::config_publish},
    {method::del, "/v3/admin/cs/config", in_admin.write, compat_switch::none,
     &config_remove_v2, 0, false, points::config_remove},
    {method::del, "/v3/admin/cs/config/batch", in_admin.by_ids,
     compat_switch::none, &serve<remove_by_ids>},
    {method::del, "/v3/admin/cs/config/batchDelete", in_admin.by_ids,
     compat_switch::none, &serve<remove_by_ids>},
    {method::get, "/v3/admin/cs/config/list", in_admin.read,
     compat_switch::none, &serve<search_configs>},
    {method::get, "/v3/admin/cs/config/groups", in_admin.somebody,
     compat_switch::none, &serve<list_groups>},
    {method::put, "/v3/admin/cs/config/metadata", in_admin.write,
     compat_switch::none, &serve<put_metadata>},
    {method::get, "/v3/admin/cs/config/beta", in_admin.read,
     compat_switch::none, &serve<get_gray>},
    {method::del, "/v3/admin/cs/config/beta", in_admin.write,
     compat_switch::none, &serve<stop_gray>},
    {method::post, "/v3/admin/cs/config/gray", in_admin.write,
     compat_switch::none, &serve<put_gray>, any_size, false,
     points::config_publish},
    {method::get, "/v3/admin/cs/config/gray", in_admin.read,
     compat_switch::none, &serve<get_gray>},
    {method::del, "/v3/admin/cs/config/gray", in_admin.write,
     compat_switch::none, &serve<stop_gray>},
    {method::get, "/v3/admin/cs/config/gray/info", in_admin.read,
     compat_switch::none, &serve<get_gray>},
    {method::get, "/v3/admin/cs/config/gray/list", in_admin.read,
     compat_switch::none, &serve<list_grays>},
    {method::get, "/v3/admin/cs/history", in_admin.read, compat_switch::none,
     &serve<get_history>},
    {method::get, "/v3/admin/cs/history/list", in_admin.read,
     compat_switch::none, &serve<list_history>},
    {method::get, "/v3/admin/cs/history/previous", in_admin.read,
     compat_switch::none, &serve<get_previous>},
    {method::get, "/v3/admin/cs/history/configs", in_admin.read_all,
     compat_switch::none, &serve<list_namespace>},
    {method::get, "/v3/admin/cs/history/deleted", in_admin.somebody,
     compat_switch::none, &serve<list_deleted>},
    {method::post, "/v3/admin/cs/history/rollback", in_admin.write,
     compat_switch::none, &serve<roll_back>, 0, false, points::config_publish},

    {method::get, "/v3/console/cs/config", in_console.read, compat_switch::none,
     &serve<get_detail>, 0, false, points::config_query},
    {method::post, "/v3/console/cs/config", in_console.write,
     compat_switch::none, &config_publish_v2, any_size, false,
     points::config_publish},
    {method::del, "/v3/console/cs/config", in_console.write,
     compat_switch::none, &config_remove_v2, 0, false, points::config_remove},
    {method::del, "/v3/console/cs/config/batchDelete", in_console.by_ids,
     compat_switch::none, &serve<remove_by_ids>},
    {method::get, "/v3/console/cs/config/list", in_console.read,
     compat_switch::none, &serve<search_configs>},
    {method::get, "/v3/console/cs/config/searchDetail", in_console.read,
     compat_switch::none, &serve<search_configs>},
    {method::get, "/v3/console/search", in_console.somebody,
     compat_switch::none, &serve<search_everywhere>},
    {method::get, "/v3/console/cs/config/groups", in_console.somebody,
     compat_switch::none, &serve<list_groups>},
    {method::put, "/v3/console/cs/config/metadata", in_console.write,
     compat_switch::none, &serve<put_metadata>},
    {method::get, "/v3/console/cs/config/beta", in_console.read,
     compat_switch::none, &serve<get_gray>},
    {method::del, "/v3/console/cs/config/beta", in_console.write,
     compat_switch::none, &serve<stop_gray>},
    {method::post, "/v3/console/cs/config/gray", in_console.write,
     compat_switch::none, &serve<put_gray>, any_size, false,
     points::config_publish},
    {method::get, "/v3/console/cs/config/gray", in_console.read,
     compat_switch::none, &serve<get_gray>},
    {method::del, "/v3/console/cs/config/gray", in_console.write,
     compat_switch::none, &serve<stop_gray>},
    {method::get, "/v3/console/cs/config/gray/list", in_console.read,
     compat_switch::none, &serve<list_grays>},
    {method::get, "/v3/console/cs/history", in_console.read,
     compat_switch::none, &serve<get_history>},
    {method::get, "/v3/console/cs/history/list", in_console.read,
     compat_switch::none, &serve<list_history>},
    {method::get, "/v3/console/cs/history/previous", in_console.read,
     compat_switch::none, &serve<get_previous>},
    {method::get, "/v3/console/cs/history/configs", in_console.read_all,
     compat_switch::none, &serve<list_namespace>},
    {method::get, "/v3/console/cs/history/deleted", in_console.somebody,
     compat_switch::none, &serve<list_deleted>},
    {method::post, "/v3/console/cs/history/rollback", in_console.write,
     compat_switch::none, &serve<roll_back>, 0, false, points::config_publish},

    {method::get, "/v1/cs/capacity", capacity_read, compat_switch::admin,
     &serve<get_capacity>},
    {method::post, "/v1/cs/capacity", capacity_write, compat_switch::admin,
     &serve<put_capacity>},
    {method::post, "/v1/cs/ops/localCache", operating, compat_switch::admin,
     &serve<catch_up>},
    {method::put, "/v1/cs/ops/log", operating, compat_switch::admin,
     &serve<put_log_level>},
    {method::get, "/v1/cs/ops/derby", operating, compat_switch::admin,
     &serve<refuse_derby>},
    {method::post, "/v1/cs/ops/data/removal", operating, compat_switch::admin,
     &serve<refuse_derby>},

    {method::get, "/v3/admin/cs/capacity", capacity_read, compat_switch::none,
     &serve<get_capacity>},
    {method::post, "/v3/admin/cs/capacity", capacity_write, compat_switch::none,
     &serve<put_capacity>},
    {method::post, "/v3/admin/cs/ops/localCache", operating,
     compat_switch::none, &serve<catch_up>},
    {method::put, "/v3/admin/cs/ops/log", operating, compat_switch::none,
     &serve<put_log_level>},
    {method::get, "/v3/admin/cs/ops/derby", operating, compat_switch::none,
     &serve<refuse_derby>},
    {method::post, "/v3/admin/cs/ops/derby/import", operating,
     compat_switch::none, &serve<refuse_derby>},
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

common::product admin_product(std::shared_ptr<const http_parts> parts,
                              std::string context_path) {
  auto out = product_beside(rows, std::move(parts), std::move(context_path));
  out.name_resources = &name_resources;
  out.audit.params = audited_params;
  return out;
}

} // namespace muster::nacos::configs
