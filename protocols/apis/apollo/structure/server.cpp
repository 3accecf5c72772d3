#include <algorithm>
#include <array>
#include <map>

#include "actors/core/model/apollo/clients.hpp"
#include "actors/core/model/apollo/settings.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/apis/apollo/structure/known_settings.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"
#include "protocols/apis/apollo/structure/routes.hpp"

namespace muster::apollo::structure {

namespace {

using clients = model::apollo_clients_domain;

step list_envs(call& in) {
  return ok(json::array(in.shared.envs.begin(), in.shared.envs.end()));
}

step list_organizations(call& in) {
  return lookup<domain>(
      question(in, st::Read::SETTINGS),
      [](call& by, const st::Found& portal) -> step {
        const auto text =
            model::apollo::text_in(portal.settings(), "organizations", "[]");
        const auto listed = common::parse_json(text);
        if (!listed) // possible if it was migrated from Apollo
          return fail(
              errc::invalid_argument,
              "the setting organizations is not valid JSON; set it again");
        json::array out;
        for (const auto& one : (*listed)->items())
          out.push_back(json::object{{"orgId", by.text(one, "orgId")},
                                     {"orgName", by.text(one, "orgName")}});
        return ok(out);
      });
}

// The paths of the portal's settings have no environment.

json::object setting_view(const call& in, const std::string& name,
                          const ap::Settings::One& row) {
  json::object out{
      {"key", name}, {"value", row.value()}, {"comment", row.comment()}};
  if (!in.place.env().empty())
    out["cluster"] = model::apollo::default_cluster;
  add_stamps(out, row.stamps());
  return out;
}

void require_default(call& in, std::string_view cluster) {
  in.require(common::blank(cluster)
                 || common::same_letters(common::trim(cluster),
                                         model::apollo::default_cluster),
             "cluster must be default, because settings apply to all members");
}

step put_setting(call& in) {
  const auto name = in.trimmed(in.body(), "key");
  const auto written = in.text(in.body(), "value");
  in.require(!name.empty(), "ServerConfig.Key cannot be blank");
  in.require(!common::blank(written), "ServerConfig.Value cannot be blank");
  require_default(in, in.text(in.body(), "cluster"));
  const auto value = checked_setting(in.place.env().empty(), name, written);
  MUSTER_TRY(value);
  auto asked = change_by(in);
  auto& wanted = *asked.mutable_put_setting();
  wanted.set_env(in.place.env());
  wanted.set_name(name);
  wanted.set_value(*value);
  wanted.set_comment(in.text(in.body(), "comment"));
  return propose<domain>(asked, [name](call& by, const st::Changed& done) {
    return ok(setting_view(by, name, done.setting()));
  });
}

step delete_setting(call& in) {
  require_default(in, in.query("cluster"));
  auto asked = change_by(in);
  asked.mutable_delete_setting()->set_env(in.place.env());
  asked.mutable_delete_setting()->set_name(in.required("key"));
  return propose<domain>(asked);
}

step find_settings(call& in) {
  return lookup<domain>(question(in, st::Read::SETTINGS),
                        [](call& by, const st::Found& found) {
                          const auto& all = found.settings().by_name();
                          const std::map<std::string, ap::Settings::One> sorted(
                              all.begin(), all.end());
                          json::array out;
                          for (const auto& [name, row] : sorted)
                            out.push_back(setting_view(by, name, row));
                          return ok(out);
                        });
}

/// Includes members that are down. A member that never served this API has no
/// `homepageUrl`.
json::array members_as(const char* service, const call& in,
                       const clients::found& found, const std::string& below) {
  const std::string front = in.request.is_tls ? "https://" : "http://";
  const auto members = in.node.members();
  json::array out;
  for (const auto& member : members->all) {
    json::object view{{"appName", service}, {"instanceId", member.address()}};
    for (const auto& one : found.doors())
      if (one.member() == member.address())
        view["homepageUrl"] = front + one.address() + below;
    if (member.id == members->self)
      view["homepageUrl"] = front + in.shared.own_address + below;
    out.push_back(std::move(view));
  }
  return out;
}

step tell_system(call& in, const clients::found& found) {
  const auto& urls = in.shared.service_urls;
  const auto meta = !urls.empty() ? urls.front()
                                  : (in.request.is_tls ? "https://" : "http://")
                                        + in.shared.own_address + "/";
  json::array envs;
  for (const auto& env : in.shared.envs) {
    const auto below = "envs/" + env;
    envs.push_back(json::object{
        {"env", env},
        {"active", true},
        {"metaServerAddress", meta + below},
        {"configServices",
         members_as("apollo-configservice", in, found, "/" + below + "/")},
        {"adminServices", members_as("apollo-adminservice", in, found, "/")}});
  }
  return ok(json::object{{"version", "muster-" + in.node.facts().version},
                         {"environments", std::move(envs)}});
}

step system_info(call& /*in*/) {
  clients::read what;
  what.set_doors(true);
  return ask<clients>(what, &tell_system);
}

step shorten_notification_ids(call& /*in*/) {
  clients::change what;
  what.set_shorten_ids(true);
  return propose<clients>(what);
}

const char* health_of(api::member_state state) {
  switch (state) {
  case api::member_state::up:
    return "UP";
  case api::member_state::down:
    return "DOWN";
  case api::member_state::suspicious:
    return "UNKNOWN";
  default:
    return "OUT_OF_SERVICE";
  }
}

/// Uses the known member states and calls no other node.
step health(call& in) {
  const auto id = in.required("instanceId");
  const auto members = in.node.members();
  const auto at = std::ranges::find(members->all, id, &api::member::address);
  if (at == members->all.end())
    return fail(errc::invalid_argument,
                "No such instance of instanceId: " + id);
  return ok(json::object{{"status", health_of(at->state)}});
}

using enum http::method;
constexpr auto people = audience::people;

#define APOLLO_PORTAL_DB APOLLO_V1 "/server/portal-db/config"
#define APOLLO_CONFIG_DB APOLLO_V1 "/server/envs/{env}/config-db/config"

constexpr std::array server_rows{
    row<list_envs, any_caller>(get, APOLLO_V1 "/envs"),
    row<list_organizations, any_caller>(get, APOLLO_V1 "/organizations"),
    // Apollo's Java library builds the path with a double slash.
    row<list_organizations, any_caller>(get, APOLLO_V1 "//organizations"),
    row<put_setting, right::super_admin, people>(post, APOLLO_PORTAL_DB),
    row<put_setting, right::super_admin, people>(post, APOLLO_CONFIG_DB),
    row<delete_setting, right::super_admin, people>(del, APOLLO_PORTAL_DB),
    row<delete_setting, right::super_admin, people>(del, APOLLO_CONFIG_DB),
    row<find_settings, right::super_admin, people>(get, APOLLO_PORTAL_DB
                                                   "/find-all-config"),
    row<find_settings, right::super_admin, people>(get, APOLLO_CONFIG_DB
                                                   "/find-all-config"),
    row<shorten_notification_ids, right::super_admin, people>(
        post, APOLLO_V1 "/server/notification-ids/shorten"),
    row<system_info, right::super_admin, people>(get, APOLLO_V1 "/system-info"),
    row<health, right::super_admin, people>(get,
                                            APOLLO_V1 "/system-info/health")
        .with(common::route_trait::check_target)};

} // namespace

} // namespace muster::apollo::structure

std::span<const muster::common::route> muster::apollo::server_routes() {
  return structure::server_rows;
}
