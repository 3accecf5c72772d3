#include "protocols/apis/nacos/core/routes.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/nacos/core/handlers.hpp"
#include "protocols/apis/nacos/http/answers.hpp"
#include "protocols/apis/nacos/http/route_builders.hpp"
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

constexpr permission in_console(permission like) {
  like.where = scope::console;
  return like;
}

constexpr permission nobody_asked = common::always_public;
constexpr permission somebody{scope::open, action::read, resource::identity};
constexpr auto spaces_read = admin_reads("console/namespaces");
constexpr auto spaces_write = admin_writes("console/namespaces");
constexpr auto server_write = admin_writes("nacos/admin");
/// The permission that Muster's own API requires for the same changes.
constexpr auto members_write = admin_writes("muster/cluster");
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

constexpr common::route core_rows[] = {
    // namespaces
    on_get("/v3/admin/core/namespace/list", spaces_read, &namespace_list_v2),
    on_get("/v3/admin/core/namespace", spaces_read, &namespace_get_v2),
    on_post("/v3/admin/core/namespace", spaces_write, &namespace_create_admin),
    on_put("/v3/admin/core/namespace", spaces_write, &namespace_update_v2),
    on_delete("/v3/admin/core/namespace", spaces_write, &namespace_remove_v2),
    on_get("/v3/admin/core/namespace/check", spaces_read,
           &namespace_count_admin),
    on_get("/v3/admin/core/namespace/exist", spaces_read,
           &namespace_exists_admin),
    on_get("/v3/console/core/namespace/list", in_console(somebody),
           &namespace_list_v2),
    on_get("/v3/console/core/namespace", in_console(spaces_read),
           &namespace_get_v2),
    on_post("/v3/console/core/namespace", in_console(spaces_write),
            &namespace_create_console),
    on_put("/v3/console/core/namespace", in_console(spaces_write),
           &namespace_update_v2),
    on_delete("/v3/console/core/namespace", in_console(spaces_write),
              &namespace_remove_v2),
    on_get("/v3/console/core/namespace/exist", in_console(somebody),
           &namespace_exists_console),
    // Batata's additions
    on_get("/v3/console/namespace/list", in_console(somebody),
           &namespace_list_v2),
    on_post("/v3/console/namespace", in_console(spaces_write),
            &namespace_create_console),
    on_get("/v3/console/core/cluster/health", reads_server, &cluster_health)
        .with(common::route_trait::probe),
    // the cluster
    on_post("/v1/core/cluster/server/leave", server_write, &member_leave),
    on_delete("/v2/core/cluster/nodes", server_write, &member_leave),
    on_post("/v3/console/core/cluster/server/leave", in_console(server_write),
            &member_leave),
    on_put("/v2/core/cluster/node/list", server_write, &serve<member_update>),
    on_put("/v3/admin/core/cluster/node/list", server_write,
           &serve<member_update>),
    on_get("/serverlist", somebody, &member_lines),
    on_post("/v1/core/ops/raft", members_write, &serve<raft_operate>),
    on_post("/v2/core/ops/raft", members_write, &serve<raft_operate>),
    on_post("/v3/admin/core/ops/raft", members_write, &serve<raft_operate>),
    on_get("/v1/core/ops/idInfo", reads_server, &id_map_v1),
    on_get("/v2/core/ops/ids", reads_server, &id_list),
    on_get("/v3/admin/core/ops/ids", reads_server, &id_list),
    on_put("/v1/core/ops/log", server_write, &log_level_core),
    on_put("/v2/core/ops/log", server_write, &log_level_core),
    // what a console shows before login
    legacy_console(on_get("/v1/console/server/announcement", nobody_asked,
                          &server_announcement)),
    on_get("/v3/console/server/announcement", nobody_asked,
           &server_announcement),
    legacy_console(
        on_get("/v1/console/server/guide", nobody_asked, &server_guide)),
    on_get("/v3/console/server/guide", nobody_asked, &server_guide),
    // plugins
    on_get("/v3/admin/core/plugin/list", reads_server, &plugin_list),
    on_get("/v3/admin/core/plugin/detail", reads_server, &plugin_detail),
    on_get("/v3/admin/core/plugin/availability", reads_server,
           &plugin_availability),
    on_put("/v3/admin/core/plugin/status", server_write, &plugin_change),
    on_put("/v3/admin/core/plugin/config", server_write, &plugin_change),
    on_get("/v3/console/plugin/list", in_console(reads_server), &plugin_list),
    on_get("/v3/console/plugin", in_console(reads_server), &plugin_detail),
    on_get("/v3/console/plugin/availability", in_console(reads_server),
           &plugin_availability),
    on_put("/v3/console/plugin/status", in_console(server_write),
           &plugin_change),
    on_put("/v3/console/plugin/config", in_console(server_write),
           &plugin_change),
    // locks
    {method::post, "/v3/client/lock", lock_write, compat_switch::none,
     &serve<lock_acquire>, lock_bytes_max, true},
    on_put("/v3/client/lock", lock_write, &serve<lock_renew>, {},
           lock_bytes_max)
        .with(common::route_trait::io_thread | common::route_trait::urgent),
    on_delete("/v3/client/lock", lock_write, &serve<lock_release>, {},
              lock_bytes_max)
        .with(common::route_trait::io_thread),
    on_get("/v3/client/lock", lock_read, &serve<lock_get>, {}, lock_bytes_max)
        .with(common::route_trait::io_thread),
    on_get("/v3/admin/core/lock/list", reads_server, &serve<lock_list>),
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
    on_get("/nacos", nobody_asked, &to_front_page),
    on_get("/nacos/", nobody_asked, &front_page),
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
              std::shared_ptr<const http_parts> deps,
              const std::string& context_path) {
  to.push_back(product_beside(core_rows, std::move(deps), context_path));
  to.back().name_resources = &core_resources;
  if (context_path == "/nacos")
    to.push_back(product_beside(front_rows, nullptr, {}));
}

} // namespace muster::nacos
