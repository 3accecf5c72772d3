#include "protocols/apis/nacos/http/routes.hpp"

#include <array>
#include <limits>

#include "protocols/apis/nacos/codec/limit_points.hpp"
#include "protocols/apis/nacos/http/audit_words.hpp"
#include "protocols/apis/nacos/http/credentials.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/resources.hpp"

/// The routes table of Nacos' HTTP APIs.
namespace muster::nacos {

namespace {

using common::action;
using common::compat_switch;
using common::permission;
using common::resource;
using common::route;
using common::scope;
using common::route_trait::check_target;
using common::route_trait::io_thread;
using common::route_trait::probe;
using common::route_trait::urgent;
using http::method;

/// What a caller needs, as in Nacos.
using common::always_public;
constexpr permission nobody_asked = common::public_unless_strict;
constexpr permission logging_in = common::public_login("console/users");
/// In strict mode a login is not enough: LDAP and OIDC users can log in before
/// there is an administrator.
constexpr permission first_in{.where = scope::always,
                              .what = action::none,
                              .fixed_name = "console/users",
                              .recorded = common::audited::change,
                              .strict = common::strict_rule::administrator};
constexpr permission config_read{scope::open, action::read, resource::config};
constexpr permission config_write{scope::open, action::write, resource::config};
constexpr permission configs_read{scope::open, action::read,
                                  resource::config_list};
constexpr permission naming_read{scope::open, action::read, resource::naming};
constexpr permission naming_write{scope::open, action::write, resource::naming};
constexpr permission beat_write{.where = scope::open,
                          .what = action::write,
                          .of = resource::naming,
                          .recorded = common::audited::nothing};
constexpr permission group_read{scope::open, action::read,
                                resource::naming_group};
constexpr permission server_write{scope::open, action::write, resource::fixed,
                                  "core/ops/log"};
constexpr permission members_read{scope::admin, action::read, resource::fixed,
                                  "nacos/admin"};
constexpr permission spaces_read{scope::console, action::read, resource::fixed,
                                 "console/namespaces"};
constexpr permission spaces_write{scope::console, action::write,
                                  resource::fixed, "console/namespaces"};
constexpr permission on_accounts(action what, std::string_view which) {
  return {scope::accounts, what, resource::fixed, which};
}
constexpr auto users_read = on_accounts(action::read, "console/users");
constexpr auto users_write = on_accounts(action::write, "console/users");
constexpr auto roles_read = on_accounts(action::read, "console/roles");
constexpr auto roles_write = on_accounts(action::write, "console/roles");
constexpr auto rights_read = on_accounts(action::read, "console/permissions");
constexpr auto rights_write = on_accounts(action::write, "console/permissions");
/// Their own password everybody may change: the handler looks whose it is.
constexpr permission somebody{scope::accounts, action::write,
                              resource::identity, "console/users"};
constexpr permission metrics_read{scope::metrics, action::read, resource::fixed,
                                  "nacos/metrics"};

/// Contents: what the listener takes at all. Encoding makes them three times as
/// long, and they have companions.
constexpr std::size_t publish_bytes_max =
    std::numeric_limits<std::size_t>::max();
/// 10,000 items with long names, encoded twice.
constexpr std::size_t listen_bytes_max = 16U << 20;

constexpr route route_table[] = {
    // config, v1
    {method::get, "/v1/cs/configs", config_read, compat_switch::client,
     &config_get_v1},
    {method::post, "/v1/cs/configs", config_write, compat_switch::client,
     &config_publish_v1, publish_bytes_max},
    {method::del, "/v1/cs/configs", config_write, compat_switch::client,
     &config_remove_v1},
    {method::post, "/v1/cs/configs/listener", configs_read,
     compat_switch::client, &config_listen_v1, listen_bytes_max, true},
    // config, v2 and v3 client
    {method::get, "/v2/cs/config", config_read, compat_switch::admin,
     &config_get_v2},
    {method::post, "/v2/cs/config", config_write, compat_switch::admin,
     &config_publish_v2, publish_bytes_max},
    {method::del, "/v2/cs/config", config_write, compat_switch::admin,
     &config_remove_v2},
    {method::get, "/v3/client/cs/config", config_read, compat_switch::none,
     &config_get_v3_client},

    // instances, v1
    {method::post, "/v1/ns/instance", naming_write, compat_switch::client,
     &instance_register_v1},
    {method::del, "/v1/ns/instance", naming_write, compat_switch::client,
     &instance_remove_v1},
    {method::put, "/v1/ns/instance", naming_write, compat_switch::admin,
     &instance_update_v1},
    {method::patch, "/v1/ns/instance", naming_write, compat_switch::admin,
     &instance_patch_v1},
    {method::get, "/v1/ns/instance", naming_read, compat_switch::admin,
     &instance_get_v1},
    {method::get, "/v1/ns/instance/list", naming_read, compat_switch::client,
     &instance_list_v1},
    {method::put, "/v1/ns/instance/beat", beat_write, compat_switch::client,
     &instance_beat_v1},
    {method::put, "/v1/ns/instance/metadata/batch", naming_write,
     compat_switch::admin, &instance_metadata_put_v1},
    {method::del, "/v1/ns/instance/metadata/batch", naming_write,
     compat_switch::admin, &instance_metadata_remove_v1},
    // instances, v2
    {method::post, "/v2/ns/instance", naming_write, compat_switch::admin,
     &instance_register_v2},
    {method::put, "/v2/ns/instance", naming_write, compat_switch::admin,
     &instance_update_v2},
    {method::patch, "/v2/ns/instance", naming_write, compat_switch::admin,
     &instance_patch_v2},
    {method::del, "/v2/ns/instance", naming_write, compat_switch::admin,
     &instance_remove_v2},
    {method::get, "/v2/ns/instance", naming_read, compat_switch::admin,
     &instance_get_v2},
    {method::get, "/v2/ns/instance/list", naming_read, compat_switch::admin,
     &instance_list_v2},
    {method::put, "/v2/ns/instance/beat", beat_write, compat_switch::admin,
     &instance_beat_v2},
    {method::put, "/v2/ns/instance/metadata/batch", naming_write,
     compat_switch::admin, &instance_metadata_put_v2},
    {method::del, "/v2/ns/instance/metadata/batch", naming_write,
     compat_switch::admin, &instance_metadata_remove_v2},
    // instances, v3 client
    {method::post, "/v3/client/ns/instance", naming_write, compat_switch::none,
     &instance_register_v3},
    {method::del, "/v3/client/ns/instance", naming_write, compat_switch::none,
     &instance_remove_v3},
    {method::get, "/v3/client/ns/instance/list", naming_read,
     compat_switch::none, &instance_list_v3},

    // services
    {method::post, "/v1/ns/service", naming_write, compat_switch::admin,
     &service_create_v1},
    {method::put, "/v1/ns/service", naming_write, compat_switch::admin,
     &service_update_v1},
    {method::del, "/v1/ns/service", naming_write, compat_switch::admin,
     &service_remove_v1},
    {method::get, "/v1/ns/service", naming_read, compat_switch::admin,
     &service_get_v1},
    {method::get, "/v1/ns/service/list", group_read, compat_switch::client,
     &service_list_v1},
    {method::post, "/v2/ns/service", naming_write, compat_switch::admin,
     &service_create_v2},
    {method::put, "/v2/ns/service", naming_write, compat_switch::admin,
     &service_update_v2},
    {method::del, "/v2/ns/service", naming_write, compat_switch::admin,
     &service_remove_v2},
    {method::get, "/v2/ns/service", naming_read, compat_switch::admin,
     &service_get_v2},
    {method::get, "/v2/ns/service/list", group_read, compat_switch::admin,
     &service_list_v2},
    route{method::get, "/v1/ns/operator/metrics", nobody_asked,
          compat_switch::client, &naming_metrics_v1}
        .with(check_target),
    {method::get, "/v1/ns/ops/metrics", nobody_asked, compat_switch::client,
     &naming_metrics_v1},
    route{method::get, "/v2/ns/operator/metrics", nobody_asked,
          compat_switch::admin, &naming_metrics_v2}
        .with(check_target),
    {method::get, "/v2/ns/ops/metrics", nobody_asked, compat_switch::admin,
     &naming_metrics_v2},
    route{method::get, "/v1/ns/health/server", nobody_asked,
          compat_switch::admin, &naming_health_v1}
        .with(check_target),

    // namespaces
    {method::get, "/v1/console/namespaces", nobody_asked,
     compat_switch::console, &namespace_get_v1},
    {method::post, "/v1/console/namespaces", spaces_write,
     compat_switch::console, &namespace_create_v1},
    {method::put, "/v1/console/namespaces", spaces_write,
     compat_switch::console, &namespace_update_v1},
    {method::del, "/v1/console/namespaces", spaces_write,
     compat_switch::console, &namespace_remove_v1},
    {method::get, "/v2/console/namespace/list", nobody_asked,
     compat_switch::console, &namespace_list_v2},
    {method::get, "/v2/console/namespace", spaces_read, compat_switch::console,
     &namespace_get_v2},
    {method::post, "/v2/console/namespace", spaces_write,
     compat_switch::console, &namespace_create_v2},
    {method::put, "/v2/console/namespace", spaces_write, compat_switch::console,
     &namespace_update_v2},
    {method::del, "/v2/console/namespace", spaces_write, compat_switch::console,
     &namespace_remove_v2},

    // members
    {method::get, "/v1/core/cluster/self", members_read, compat_switch::admin,
     &member_self_v1},
    {method::get, "/v1/core/cluster/nodes", members_read,
     compat_switch::console, &member_list_v1},
    {method::get, "/v1/core/cluster/simple/nodes", members_read,
     compat_switch::admin, &member_addresses_v1},
    route{method::get, "/v1/core/cluster/health", members_read,
          compat_switch::admin, &member_health_v1}
        .with(probe),
    {method::get, "/v2/core/cluster/node/self", members_read,
     compat_switch::admin, &member_self},
    route{method::get, "/v2/core/cluster/node/self/health", members_read,
          compat_switch::admin, &member_health}
        .with(probe),
    {method::get, "/v2/core/cluster/node/list", members_read,
     compat_switch::admin, &member_list},
    {method::get, "/v3/admin/core/cluster/node/self", members_read,
     compat_switch::none, &member_self},
    {method::get, "/v3/admin/core/cluster/node/list", members_read,
     compat_switch::none, &member_list},
    {method::get, "/v3/console/core/cluster/nodes", members_read,
     compat_switch::none, &member_list_console},

    // state and health
    route{method::get, "/v1/console/server/state", always_public,
          compat_switch::console, &state_plain}
        .with(check_target),
    route{method::get, "/v3/console/server/state", always_public,
          compat_switch::none, &state_console}
        .with(check_target),
    route{method::get, "/v3/admin/core/state", nobody_asked,
          compat_switch::none, &state_admin}
        .with(check_target),
    route{method::get, "/v1/console/health/liveness", always_public,
          compat_switch::console, &liveness_v1}
        .with(probe),
    route{method::get, "/v1/console/health/readiness", always_public,
          compat_switch::console, &readiness_v1}
        .with(probe),
    route{method::get, "/v2/console/health/liveness", always_public,
          compat_switch::console, &liveness_envelope}
        .with(probe),
    route{method::get, "/v2/console/health/readiness", always_public,
          compat_switch::console, &readiness_v2}
        .with(probe),
    route{method::get, "/v3/console/health/liveness", always_public,
          compat_switch::none, &liveness_console}
        .with(probe),
    route{method::get, "/v3/console/health/readiness", always_public,
          compat_switch::none, &readiness_console}
        .with(probe),
    route{method::get, "/v3/admin/core/state/liveness", always_public,
          compat_switch::none, &liveness_envelope}
        .with(probe),
    route{method::get, "/v3/admin/core/state/readiness", always_public,
          compat_switch::none, &readiness_admin}
        .with(probe),
    // The maintainer client asks these.
    route{method::get, "/v3/admin/core/ops/liveness", always_public,
          compat_switch::none, &liveness_envelope}
        .with(probe),
    route{method::get, "/v3/admin/core/ops/readiness", always_public,
          compat_switch::none, &readiness_admin}
        .with(probe),
    {method::put, "/v3/admin/core/ops/log", server_write, compat_switch::none,
     &log_level_admin},

    // accounts
    {method::post, "/v1/auth/login", logging_in, compat_switch::client, &login},
    {method::post, "/v1/auth/users/login", logging_in, compat_switch::client,
     &login},
    {method::post, "/v3/auth/user/login", logging_in, compat_switch::none,
     &login},
    {method::post, "/v1/auth/users/admin", first_in, compat_switch::console,
     &first_admin},
    {method::post, "/v3/auth/user/admin", first_in, compat_switch::none,
     &first_admin},
    {method::post, "/v1/auth/users", users_write, compat_switch::console,
     &user_create},
    {method::put, "/v1/auth/users", somebody, compat_switch::console,
     &user_update},
    {method::del, "/v1/auth/users", users_write, compat_switch::console,
     &user_remove},
    {method::get, "/v1/auth/users", users_read, compat_switch::console,
     &user_list},
    {method::get, "/v1/auth/users/search", users_read, compat_switch::console,
     &user_search},
    {method::post, "/v1/auth/roles", roles_write, compat_switch::console,
     &role_add},
    {method::del, "/v1/auth/roles", roles_write, compat_switch::console,
     &role_remove},
    {method::get, "/v1/auth/roles", roles_read, compat_switch::console,
     &role_list},
    {method::get, "/v1/auth/roles/search", roles_read, compat_switch::console,
     &role_search},
    {method::post, "/v1/auth/permissions", rights_write, compat_switch::console,
     &permission_add},
    {method::del, "/v1/auth/permissions", rights_write, compat_switch::console,
     &permission_remove},
    {method::get, "/v1/auth/permissions", rights_read, compat_switch::console,
     &permission_get_v1},
    {method::post, "/v3/auth/user", users_write, compat_switch::none,
     &user_create},
    {method::put, "/v3/auth/user", somebody, compat_switch::none, &user_update},
    {method::del, "/v3/auth/user", users_write, compat_switch::none,
     &user_remove},
    {method::get, "/v3/auth/user/list", users_read, compat_switch::none,
     &user_list},
    {method::get, "/v3/auth/user/search", users_read, compat_switch::none,
     &user_search},
    {method::post, "/v3/auth/role", roles_write, compat_switch::none,
     &role_add},
    {method::del, "/v3/auth/role", roles_write, compat_switch::none,
     &role_remove},
    {method::get, "/v3/auth/role/list", roles_read, compat_switch::none,
     &role_list},
    {method::get, "/v3/auth/role/search", roles_read, compat_switch::none,
     &role_search},
    {method::post, "/v3/auth/permission", rights_write, compat_switch::none,
     &permission_add},
    {method::del, "/v3/auth/permission", rights_write, compat_switch::none,
     &permission_remove},
    {method::get, "/v3/auth/permission/list", rights_read, compat_switch::none,
     &permission_list},
    {method::get, "/v3/auth/permission", rights_read, compat_switch::none,
     &permission_exists},

    // metrics
    {method::get, "/actuator/prometheus", metrics_read, compat_switch::none,
     &prometheus_text},
};

/// What rules of limits call the requests of a handler.
struct counted {
  common::handler call;
  std::string_view point;
  /// Handlers of one config or instance offload a large content or a long list
  /// themselves.
  unsigned traits = 0;
};
constexpr counted counted_calls[] = {
    {&config_get_v1, points::config_query, io_thread},
    {&config_get_v2, points::config_query, io_thread},
    {&config_get_v3_client, points::config_query, io_thread},
    {&config_publish_v1, points::config_publish, io_thread},
    {&config_publish_v2, points::config_publish, io_thread},
    {&config_remove_v1, points::config_remove, io_thread},
    {&config_remove_v2, points::config_remove, io_thread},
    {&config_listen_v1, points::config_listen},
    {&instance_register_v1, points::instance_register, io_thread},
    {&instance_register_v2, points::instance_register, io_thread},
    // The third version has no separate route for heartbeats.
    {&instance_register_v3, points::instance_register, io_thread | urgent},
    {&instance_remove_v1, points::instance_remove, io_thread},
    {&instance_remove_v2, points::instance_remove, io_thread},
    {&instance_remove_v3, points::instance_remove, io_thread},
    {&instance_update_v1, points::instance_update, io_thread},
    {&instance_update_v2, points::instance_update, io_thread},
    {&instance_patch_v1, points::instance_update, io_thread},
    {&instance_patch_v2, points::instance_update, io_thread},
    {&instance_get_v1, points::instance_query, io_thread},
    {&instance_get_v2, points::instance_query, io_thread},
    {&instance_list_v1, points::service_subscribe, io_thread},
    {&instance_list_v2, points::service_subscribe, io_thread},
    {&instance_list_v3, points::service_subscribe, io_thread},
    {&instance_beat_v1, points::beat, io_thread | urgent},
    {&instance_beat_v2, points::beat, io_thread | urgent},
    {&instance_metadata_put_v1, points::instance_metadata},
    {&instance_metadata_put_v2, points::instance_metadata},
    {&instance_metadata_remove_v1, points::instance_metadata},
    {&instance_metadata_remove_v2, points::instance_metadata},
    {&service_create_v1, points::service_register},
    {&service_create_v2, points::service_register},
    {&service_update_v1, points::service_update},
    {&service_update_v2, points::service_update},
    {&service_remove_v1, points::service_remove},
    {&service_remove_v2, points::service_remove},
    {&service_get_v1, points::service_query},
    {&service_get_v2, points::service_query},
    {&service_list_v1, points::service_list},
    {&service_list_v2, points::service_list},
};

/// These turn the v1 route of one config into an administrative operation.
constexpr std::string_view v1_bulk_params[] = {
    "search", "export", "exportV2", "import", "clone", "delType", "show"};

/// The rows, each with its point.
constexpr auto table = [] {
  auto all = std::to_array(route_table);
  for (auto& row : all) {
    for (const auto& one : counted_calls)
      if (one.call == row.call) {
        row.point = one.point;
        row.traits |= one.traits;
      }
    // Every SDK logs in, and password hashes are computed on other threads.
    if (row.call == &login)
      row.traits |= io_thread;
    if (row.pattern == "/v1/cs/configs")
      row.bulk_params = v1_bulk_params;
  }
  return all;
}();

/// Paths of v1 naming whose methods or existence we do not know.
bool below_v1_naming(const http::request& request) noexcept {
  return request.path_below_context().starts_with("/v1/ns/");
}

/// With a slash at the end a known path is unknown, but not to the filter that
/// answers 501.
bool known_but_for_slash(const http::request& request) noexcept {
  auto path = request.path_below_context();
  while (path.ends_with('/'))
    path.remove_suffix(1);
  for (const auto& row : table)
    if (row.pattern == path)
      return true;
  return false;
}

http::response no_such_api(const http::request& request) {
  return spring_error(request, 501,
                      "no such api:" + std::string{to_string(request.verb)}
                          + ':' + std::string{request.path});
}

/// OPTIONS: which methods there are; cross-origin use is not offered.
http::response options_reply(const http::request& request,
                             const std::string& allowed) {
  if (request.has_header("Origin")
      && request.has_header("Access-Control-Request-Method"))
    return text_reply(403, "Invalid CORS request");
  auto answer = text_reply(200, {});
  answer.headers.emplace_back("Allow", allowed + ", OPTIONS");
  return answer;
}

/// Nacos names HEAD to OPTIONS only.
std::string without_head(std::string_view allowed) {
  constexpr std::string_view head = ", HEAD";
  std::string out{allowed};
  if (const auto at = out.find(head); at != std::string::npos)
    out.erase(at, head.size());
  return out;
}

http::response wrong_method(const common::refusal& why,
                            const http::request& request) {
  if (request.verb == method::options)
    return options_reply(request, why.allow);
  if (below_v1_naming(request))
    return no_such_api(request);
  auto answer = spring_error(request, 405,
                             "Method '" + std::string{to_string(request.verb)}
                                 + "' is not supported.");
  answer.headers.emplace_back("Allow", without_head(why.allow));
  return answer;
}

/// The message of a closed gate is a text that holds an envelope.
http::response switched_off(const common::refusal& why,
                            const http::request& request) {
  std::string message = R"({"code":40000,"message":")";
  message += "Current API will be deprecated, please use the v3 API(s) instead"
             " or switch it on: ";
  message += why.detail;
  message += R"(","data":null})";
  return spring_error(request, 410, message);
}

/// Only strict mode asks for credentials to create the first administrator, and
/// nobody can have any yet.
std::string unauthenticated_text(const common::refusal& why) {
  if (why.where == nullptr || why.where->call != &first_admin)
    return why.detail;
  return "anonymous callers cannot create the first administrator with "
         "security.mode=strict; set security.initial-admin-password and "
         "restart the node, or log in if an administrator already exists";
}

} // namespace

response no_endpoint(const http::request& request) {
  return spring_error(request, 404,
                      "No endpoint " + std::string{to_string(request.verb)}
                          + ' ' + std::string{request.path} + '.');
}

http::response refuse_request(const common::refusal& why,
                              const http::request& request) {
  switch (why.kind) {
  case common::refusal_kind::not_found:
    return below_v1_naming(request) && !known_but_for_slash(request)
               ? no_such_api(request)
               : no_endpoint(request);
  case common::refusal_kind::wrong_method:
    return wrong_method(why, request);
  case common::refusal_kind::switched_off:
    return switched_off(why, request);
  case common::refusal_kind::unauthenticated:
    return spring_error(request, 403,
                        "Code: 401, Message: " + unauthenticated_text(why)
                            + '.');
  case common::refusal_kind::forbidden:
    return spring_error(request, 403,
                        "Code: 403, Message: " + why.detail + '.');
  case common::refusal_kind::over_limit:
    return error_reply(
        family::envelope, request,
        {503, wire_code::server_error, why.detail, api_error::form::refusal});
  default:
    return spring_error(request, common::status_of(why.kind), why.detail);
  }
}

std::span<const common::route> http_routes() noexcept {
  return table;
}

common::product
product_beside(std::span<const common::route> those,
               std::shared_ptr<const common::product_parts> parts,
               std::string context_path) {
  return {.name = "nacos",
          .context_path = std::move(context_path),
          .routes = those,
          .refuse = &refuse_request,
          .parts = std::move(parts),
          .read_credentials = &read_credentials,
          .audit = audit_words()};
}

common::product http_product(std::shared_ptr<const http_parts> parts,
                             std::string context_path) {
  auto out =
      product_beside(http_routes(), std::move(parts), std::move(context_path));
  out.name_resources = &resources_of;
  // After an error, the 1.x SDKs return no config or an empty instance list.
  out.hides_errors = [](const common::route& row, const http::request& asked) {
    return (row.point == points::config_query
            || row.point == points::service_subscribe)
           && (asked.has_header("Client-Version")
               || asked.header("User-Agent").starts_with("Nacos-"));
  };
  return out;
}

} // namespace muster::nacos
