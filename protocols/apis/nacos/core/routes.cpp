#include "protocols/apis/nacos/core/routes.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/nacos/core/handlers.hpp"
#include "protocols/apis/nacos/http/answers.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos {

namespace {

using common::action;
using common::compat_switch;
using common::permission;
using common::resource;
using common::scope;
using http::method;

constexpr permission as_admin(action what, std::string_view name) {
  return {scope::admin, what, resource::fixed, name};
}

constexpr permission in_console(permission like) {
  like.where = scope::console;
  return like;
}

constexpr permission nobody_asked = common::always_public;
constexpr permission somebody{scope::open, action::read, resource::identity};
constexpr auto spaces_read = as_admin(action::read, "console/namespaces");
constexpr auto spaces_write = as_admin(action::write, "console/namespaces");
constexpr auto server_read = as_admin(action::read, "nacos/admin");
constexpr auto server_write = as_admin(action::write, "nacos/admin");
/// The permission that Muster's own API requires for the same changes.
constexpr auto members_write = as_admin(action::write, "muster/cluster");
/// Locks are named like services, by `lock_resource`.
constexpr permission lock_read{.where = scope::open,
                               .what = action::read,
                               .of = resource::naming,
                               .subject = common::audit_subject::other};
constexpr permission lock_write{.where = scope::open,
                                .what = action::write,
                                .of = resource::naming,
                                .recorded = common::audited::nothing,
                                .subject = common::audit_subject::other};

constexpr std::size_t lock_bytes_max = 16'384;

/// As in Batata, the cluster is healthy while most members are up.
awaitable<response> cluster_health(context& c) {
  using state = api::member_state;
  const auto members = c.node.members();
  const auto count = [&members](state wanted) {
    return static_cast<std::size_t>(
        std::ranges::count(members->all, wanted, &api::member::state));
  };
  std::string data;
  common::json_out out(data);
  out.object().member("isHealthy", count(state::up) > members->all.size() / 2);
  out.key("summary")
      .object()
      .member("total", members->all.size())
      .member("up", count(state::up))
      .member("down", count(state::down))
      .member("suspicious", count(state::suspicious))
      .member("starting", count(state::starting))
      .member("isolation", count(state::draining))
      .end();
  out.member("standalone", c.node.facts().standalone).end();
  co_return envelope(data);
}

constexpr common::route table[] = {
    // namespaces
    {method::get, "/v3/admin/core/namespace/list", spaces_read,
     compat_switch::none, &namespace_list_v2},
    {method::get, "/v3/admin/core/namespace", spaces_read, compat_switch::none,
     &namespace_get_v2},
    {method::post, "/v3/admin/core/namespace", spaces_write,
     compat_switch::none, &namespace_create_admin},
    {method::put, "/v3/admin/core/namespace", spaces_write, compat_switch::none,
     &namespace_update_v2},
    {method::del, "/v3/admin/core/namespace", spaces_write, compat_switch::none,
     &namespace_remove_v2},
    {method::get, "/v3/admin/core/namespace/check", spaces_read,
     compat_switch::none, &namespace_count_admin},
    {method::get, "/v3/admin/core/namespace/exist", spaces_read,
     compat_switch::none, &namespace_exists_admin},
    {method::get, "/v3/console/core/namespace/list", in_console(somebody),
     compat_switch::none, &namespace_list_v2},
    {method::get, "/v3/console/core/namespace", in_console(spaces_read),
     compat_switch::none, &namespace_get_v2},
    {method::post, "/v3/console/core/namespace", in_console(spaces_write),
     compat_switch::none, &namespace_create_console},
    {method::put, "/v3/console/core/namespace", in_console(spaces_write),
     compat_switch::none, &namespace_update_v2},
    {method::del, "/v3/console/core/namespace", in_console(spaces_write),
     compat_switch::none, &namespace_remove_v2},
    {method::get, "/v3/console/core/namespace/exist", in_console(somebody),
     compat_switch::none, &namespace_exists_console},
    // Batata's additions
    {method::get, "/v3/console/namespace/list", in_console(somebody),
     compat_switch::none, &namespace_list_v2},
    {method::post, "/v3/console/namespace", in_console(spaces_write),
     compat_switch::none, &namespace_create_console},
    common::route{method::get, "/v3/console/core/cluster/health", server_read,
                  compat_switch::none, &cluster_health}
        .with(common::route_trait::probe),
    // the cluster
    {method::post, "/v1/core/cluster/server/leave", server_write,
     compat_switch::admin, &member_leave},
    {method::del, "/v2/core/cluster/nodes", server_write, compat_switch::admin,
     &member_leave},
    {method::post, "/v3/console/core/cluster/server/leave",
     in_console(server_write), compat_switch::none, &member_leave},
    {method::put, "/v2/core/cluster/node/list", server_write,
     compat_switch::admin, &member_update},
    {method::put, "/v3/admin/core/cluster/node/list", server_write,
     compat_switch::none, &member_update},
    {method::get, "/serverlist", somebody, compat_switch::none, &member_lines},
    {method::post, "/v1/core/ops/raft", members_write, compat_switch::admin,
     &raft_operate},
    {method::post, "/v2/core/ops/raft", members_write, compat_switch::admin,
     &raft_operate},
    {method::post, "/v3/admin/core/ops/raft", members_write,
     compat_switch::none, &raft_operate},
    {method::get, "/v1/core/ops/idInfo", server_read, compat_switch::admin,
     &id_map_v1},
    {method::get, "/v2/core/ops/ids", server_read, compat_switch::admin,
     &id_list},
    {method::get, "/v3/admin/core/ops/ids", server_read, compat_switch::none,
     &id_list},
    {method::put, "/v1/core/ops/log", server_write, compat_switch::admin,
     &log_level_core},
    {method::put, "/v2/core/ops/log", server_write, compat_switch::admin,
     &log_level_core},
    // what a console shows before login
    {method::get, "/v1/console/server/announcement", nobody_asked,
     compat_switch::console, &server_announcement},
    {method::get, "/v3/console/server/announcement", nobody_asked,
     compat_switch::none, &server_announcement},
    {method::get, "/v1/console/server/guide", nobody_asked,
     compat_switch::console, &server_guide},
    {method::get, "/v3/console/server/guide", nobody_asked, compat_switch::none,
     &server_guide},
    // plugins
    {method::get, "/v3/admin/core/plugin/list", server_read,
     compat_switch::none, &plugin_list},
    {method::get, "/v3/admin/core/plugin/detail", server_read,
     compat_switch::none, &plugin_detail},
    {method::get, "/v3/admin/core/plugin/availability", server_read,
     compat_switch::none, &plugin_availability},
    {method::put, "/v3/admin/core/plugin/status", server_write,
     compat_switch::none, &plugin_change},
    {method::put, "/v3/admin/core/plugin/config", server_write,
     compat_switch::none, &plugin_change},
    {method::get, "/v3/console/plugin/list", in_console(server_read),
     compat_switch::none, &plugin_list},
    {method::get, "/v3/console/plugin", in_console(server_read),
     compat_switch::none, &plugin_detail},
    {method::get, "/v3/console/plugin/availability", in_console(server_read),
     compat_switch::none, &plugin_availability},
    {method::put, "/v3/console/plugin/status", in_console(server_write),
     compat_switch::none, &plugin_change},
    {method::put, "/v3/console/plugin/config", in_console(server_write),
     compat_switch::none, &plugin_change},
    // locks
    {method::post, "/v3/client/lock", lock_write, compat_switch::none,
     &lock_acquire, lock_bytes_max, true},
    common::route{method::put, "/v3/client/lock", lock_write,
                  compat_switch::none, &lock_renew, lock_bytes_max}
        .with(common::route_trait::io_thread),
    common::route{method::del, "/v3/client/lock", lock_write,
                  compat_switch::none, &lock_release, lock_bytes_max}
        .with(common::route_trait::io_thread),
    common::route{method::get, "/v3/client/lock", lock_read,
                  compat_switch::none, &lock_get, lock_bytes_max}
        .with(common::route_trait::io_thread),
    {method::get, "/v3/admin/core/lock/list", server_read, compat_switch::none,
     &lock_list},
};

awaitable<response> to_front_page(context& /*c*/) {
  auto answer = http::reply(302, {}, {});
  answer.headers.emplace_back("Location", "/nacos/");
  co_return answer;
}

awaitable<response> front_page(context& /*c*/) {
  co_return text_reply(200, "Muster serves the APIs of Nacos here.");
}

/// Many container health checks request these paths.
constexpr common::route front_rows[] = {
    {method::get, "/nacos", nobody_asked, compat_switch::none, &to_front_page},
    {method::get, "/nacos/", nobody_asked, compat_switch::none, &front_page},
};

/// Only the lock routes name a resource. The others have a fixed one.
std::vector<std::string> core_resources(const common::route& row,
                                        const http::request& request) {
  if (row.needs.of != resource::naming)
    return {};
  return lock_resource(row, request);
}

} // namespace

void add_core(std::vector<common::product>& to,
              std::shared_ptr<const http_parts> parts,
              const std::string& context_path) {
  to.push_back(product_beside(table, std::move(parts), context_path));
  to.back().name_resources = &core_resources;
  if (context_path == "/nacos")
    to.push_back(product_beside(front_rows, nullptr, {}));
}

} // namespace muster::nacos
