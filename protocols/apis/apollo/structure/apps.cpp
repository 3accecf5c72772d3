#include <algorithm>
#include <array>

#include "actors/support/accounts/random.hpp"
#include "protocols/apis/apollo/access/secrets.hpp"
#include "protocols/apis/apollo/lists.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/apis/apollo/structure/query_helpers.hpp"
#include "protocols/apis/apollo/structure/routes.hpp"

namespace muster::apollo::structure {

namespace {

using model::apollo::place_of;

std::string new_secret() {
  return accounts::random_letters("0123456789abcdef", 32);
}

json::object app_view(const ap::App& row) {
  json::object out{{"name", row.name()},
                   {"appId", row.app()},
                   {"orgId", row.org_id()},
                   {"orgName", row.org_name()},
                   {"ownerName", row.owner_name()},
                   {"ownerEmail", row.owner_email()}};
  add_stamps(out, row.stamps());
  return out;
}

json::object cluster_view(const ap::Cluster& row) {
  json::object out{{"name", row.place().cluster()},
                   {"appId", row.place().app()}};
  if (!row.comment().empty())
    out["comment"] = row.comment();
  add_stamps(out, row.stamps());
  if (row.stamps().modified_by().empty())
    out.erase("dataChangeLastModifiedBy");
  return out;
}

json::object key_view(const ap::AccessKey& row) {
  json::object out{{"id", row.id()},
                   {"secret", row.secret()},
                   {"appId", row.place().app()},
                   {"mode", row.only_observes() ? 1 : 0},
                   {"enabled", row.is_enabled()}};
  add_stamps(out, row.stamps());
  return out;
}

bool may_read(const call& in, const std::string& app) {
  return in.who.may(right::read, place_of({}, app));
}

ap::App app_in(call& in, const json_value& from) {
  ap::App out;
  out.set_app(in.trimmed(from, "appId"));
  out.set_name(in.trimmed(from, "name"));
  out.set_org_id(in.trimmed(from, "orgId"));
  out.set_org_name(in.trimmed(from, "orgName"));
  out.set_owner_name(in.trimmed(from, "ownerName"));
  out.set_owner_email(in.trimmed(from, "ownerEmail"));
  return out;
}

st::Change new_app(call& in, const json_value& from,
                   std::span<const std::string> envs) {
  in.require(from.is(common::json_kind::object), "App is null");
  const auto app = app_in(in, from);
  in.require(!app.app().empty(), "AppId is null or blank");
  in.need(right::create_app, place_of({}, app.app()));
  const bool is_owner_known = is_user(in.node, app.owner_name());
  auto named = in.trimmed(from, "dataChangeCreatedBy");
  if (named.empty() && is_owner_known) // older clients name only the owner
    named = app.owner_name();
  in.require(in.can_name_author(named), "Application's owner not exist.");
  auto asked = change_by(in, named);
  auto& wanted = *asked.mutable_create_app();
  *wanted.mutable_app() = app;
  wanted.set_is_owner_known(is_owner_known);
  wanted.add_masters(app.owner_name());
  if (!in.is_by_consumer())
    wanted.add_masters(in.who.name);
  for (const auto& env : envs) {
    asked.add_envs(env);
    wanted.add_secrets(new_secret());
  }
  return asked;
}

step create_app(call& in) {
  const json_value none{};
  const auto* from = in.body().find("app");
  auto asked = new_app(in, from != nullptr ? *from : none, in.shared.envs);
  auto& wanted = *asked.mutable_create_app();
  for (const auto& admin : in.texts(in.body(), "admins")) {
    in.require(is_user(in.node, admin),
               "user not exists for userName:" + admin);
    wanted.add_masters(admin);
  }
  if (in.flag(in.body(), "assignAppRoleToSelf") && in.is_by_consumer())
    wanted.set_consumer(in.who.name);
  return propose<domain>(asked);
}

step create_app_in_env(call& in) {
  auto asked = new_app(in, in.body(), {&in.place.env(), 1});
  asked.mutable_create_app()->set_may_exist(true);
  return propose<domain>(asked);
}

step update_app(call& in) {
  const auto app = app_in(in, in.body());
  in.require(common::same_letters(app.app(), in.place.app()),
             "The App Id of path variable and request body is different");
  auto asked = change_by(in, in.text(in.body(), "dataChangeLastModifiedBy"));
  in.require(is_user(in.node, app.owner_name()),
             "App's owner not exists. owner = " + app.owner_name());
  *asked.mutable_update_app() = app;
  return propose<domain>(asked);
}

step tell_apps(call& in, const st::Found& found) {
  json::array out;
  for (const auto& row : found.apps())
    if (may_read(in, row.app()))
      out.push_back(app_view(row));
  return ok(out);
}

step list_apps(call& in, std::span<const std::string> names) {
  if (names.empty())
    return ok(json::array{});
  auto what = question(in, st::Read::APPS);
  what.mutable_names()->Add(names.begin(), names.end());
  return lookup<domain>(what, &tell_apps);
}

step find_apps(call& in) {
  const auto list = in.query("appIds");
  if (common::blank(list))
    return lookup<domain>(question(in, st::Read::APPS), &tell_apps);
  const auto names = split_comma_list(list);
  for (const auto& app : names)
    in.need(right::read, place_of({}, app));
  return list_apps(in, names);
}

step get_app(call& in) {
  auto what = question(in, st::Read::APPS);
  what.add_names(in.place.app());
  return lookup<domain>(what, [](call& by, const st::Found& found) -> step {
    if (found.apps().empty())
      return fail(errc::invalid_argument, "App not found: " + by.place.app());
    return ok(app_view(found.apps(0)));
  });
}

step find_authorized(call& in) {
  return list_apps(in, in.who.own_apps());
}

step find_by_self(call& in) {
  const auto [page, size] = in.paging(20);
  const auto own = in.who.own_apps();
  const auto from = std::min(std::size_t{page} * size, own.size());
  return list_apps(in,
                   std::span(own).subspan(
                       from, std::min<std::size_t>(size, own.size() - from)));
}

/// Apollo's portal builds a link to the namespace from these fields.
json::object hit_view(const ap::Place& place, const std::string& key) {
  const auto joined = [&](const char* by) {
    return place.env() + by + place.cluster() + by + place.name();
  };
  return {{"appId", place.app()},
          {"name", joined(" / ")},
          {"orgId", joined("+")},
          {"orgName", "SearchByItem+" + key}};
}

step search_apps(call& in) {
  auto what = question(in, st::Read::SEARCH);
  what.set_text(std::string(common::trim(in.query("query"))));
  set_window(what, in.paging(20));
  return lookup<domain>(what, [what](call& by, const st::Found& found) {
    json::array content;
    for (const auto& row : found.apps())
      if (may_read(by, row.app()))
        content.push_back(app_view(row));
    for (const auto& hit : found.shown())
      if (by.who.may(right::read, hit.row().place()))
        content.push_back(hit_view(hit.row().place(), what.text()));
    return ok(json::object{{"total", found.total()},
                           {"content", std::move(content)},
                           {"page", what.page()},
                           {"size", what.size()}});
  });
}

using env_writer = void (*)(json::array& to, const std::string& env,
                            const std::vector<ap::Cluster>& clusters);

step list_by_env(call& in, env_writer write) {
  return lookup<domain>(question(in, st::Read::CLUSTERS),
                        [write](call& by, const st::Found& found) {
                          json::array out;
                          for (const auto& env : by.shared.envs) {
                            std::vector<ap::Cluster> there;
                            for (const auto& row : found.clusters())
                              if (row.place().env() == env)
                                there.push_back(row);
                            write(out, env, there);
                          }
                          return ok(out);
                        });
}

step env_clusters(call& in) {
  return list_by_env(in, [](json::array& to, const std::string& env,
                            const std::vector<ap::Cluster>& clusters) {
    json::array names;
    for (const auto& row : clusters)
      names.emplace_back(row.place().cluster());
    to.push_back(json::object{{"env", env}, {"clusters", std::move(names)}});
  });
}

step env_cluster_info(call& in) {
  return list_by_env(in, [](json::array& to, const std::string& env,
                            const std::vector<ap::Cluster>& clusters) {
    json::array views;
    for (const auto& row : clusters) {
      auto view = cluster_view(row);
      view["id"] = row.id();
      view["parentClusterId"] = 0;
      views.push_back(std::move(view));
    }
    to.push_back(json::object{{"code", 200},
                              {"message", "OK"},
                              {"env", env},
                              {"clusters", std::move(views)}});
  });
}

step miss_envs(call& in) {
  return list_by_env(in, [](json::array& to, const std::string& env,
                            const std::vector<ap::Cluster>& clusters) {
    if (clusters.empty())
      to.push_back(json::object{{"code", 200}, {"message", env}});
  });
}

step get_cluster(call& in) {
  return lookup<domain>(question(in, st::Read::CLUSTERS),
                        [](call&, const st::Found& found) {
                          return ok(cluster_view(found.clusters(0)));
                        });
}

step create_cluster(call& in) {
  auto place = in.place;
  place.set_cluster(in.trimmed(in.body(), "name"));
  in.need(right::create_cluster, place);
  require_same_app(in);
  const auto named = in.trimmed(in.body(), "dataChangeCreatedBy");
  in.require(!place.cluster().empty() && in.can_name_author(named),
             "name and dataChangeCreatedBy should not be null or empty");
  auto asked = change_by(in, named);
  *asked.mutable_create_cluster()->mutable_place() = place;
  asked.mutable_create_cluster()->set_comment(in.text(in.body(), "comment"));
  return propose<domain>(asked, [](call&, const st::Changed& done) {
    return ok(cluster_view(done.cluster()));
  });
}

void need_to_delete_cluster(call& in) {
  in.need(in.is_by_consumer() ? right::app_admin : right::super_admin);
}

step create_key(call& in) {
  auto asked = change_by(in);
  *asked.mutable_create_key()->mutable_place() = in.place;
  asked.mutable_create_key()->set_secret(new_secret());
  return propose<domain>(asked, [](call&, const st::Changed& done) {
    return ok(key_view(done.key()));
  });
}

template <auto View>
step list_keys(call& in) {
  return lookup<domain>(question(in, st::Read::KEYS),
                        [](call&, const st::Found& found) {
                          return ok(views_of(found.keys(), View));
                        });
}

ap::AccessKey key_in_path(call& in) {
  ap::AccessKey out;
  *out.mutable_place() = in.place;
  out.set_id(in.id("accessKeyId"));
  return out;
}

step enable_key(call& in) {
  auto key = key_in_path(in);
  const auto mode = in.number("mode", 0);
  in.require(mode == 0 || mode == 1, "mode must be 0 (filter) or 1 (observe)");
  key.set_is_enabled(true);
  key.set_only_observes(mode == 1);
  auto asked = change_by(in);
  *asked.mutable_switch_key() = std::move(key);
  return propose<domain>(asked);
}

step disable_key(call& in) {
  auto key = key_in_path(in);
  auto asked = change_by(in);
  *asked.mutable_switch_key() = std::move(key);
  return propose<domain>(asked);
}

step delete_key(call& in) {
  auto key = key_in_path(in);
  auto asked = change_by(in);
  *asked.mutable_delete_key() = std::move(key);
  return propose<domain>(asked);
}

// Batata's routes for access keys name no environment, so they need the
// permission for all environments of the application.

json::object batata_key_view(const ap::AccessKey& row) {
  return {{"id", std::to_string(row.id())},
          {"appId", row.place().app()},
          {"env", row.place().env()},
          {"enabled", row.is_enabled()},
          {"createTime", row.stamps().created_ms()}};
}

/// Enables or disables the key, and continues with `then(call&, key)`.
template <class Then>
step set_key_enabled(call& in, ap::AccessKey key, bool is_enabled, Then then) {
  key.set_is_enabled(is_enabled);
  key.set_only_observes(false);
  auto asked = change_by(in);
  auto& wanted = *asked.mutable_switch_key() = key;
  wanted.clear_secret();
  return propose<domain>(
      asked, [key, go_on = std::move(then)](call& same, const st::Changed&) {
        return go_on(same, key);
      });
}

/// Continues with `then(call&, key)`, or responds with 404.
template <class Then>
step with_app_key(call& in, Then then) {
  const auto id = in.id("accessKeyId");
  return lookup<domain>(
      question(in, st::Read::KEYS),
      [id, go_on = std::move(then)](call& same, const st::Found& all) -> step {
        const auto key = std::ranges::find(all.keys(), id, &ap::AccessKey::id);
        if (key == all.keys().end())
          return fail(errc::not_found, "application " + same.place.app()
                                           + " has no access key "
                                           + std::to_string(id));
        return go_on(same, *key);
      });
}

http::response new_key_response(call& /*in*/, const ap::AccessKey& key) {
  auto view = batata_key_view(key);
  view["secret"] = key.secret();
  auto out = ok(view);
  out.status = 201;
  return out;
}

step create_app_key(call& in) {
  const auto env = in.query("env");
  auto asked = change_by(in);
  auto& key = *asked.mutable_create_key();
  *key.mutable_place() = place_of(
      env.empty() ? in.shared.envs.front() : in.env(env), in.place.app());
  key.set_secret(new_secret());
  // Only a separate change to enable the key updates the Nacos mirror.
  return propose<domain>(asked, [](call& same, const st::Changed& done) {
    return set_key_enabled(same, done.key(), true, &new_key_response);
  });
}

http::response key_response(call& /*in*/, const ap::AccessKey& key) {
  return ok(batata_key_view(key));
}

step get_app_key(call& in) {
  return with_app_key(in, &key_response);
}

step enable_app_key(call& in) {
  return with_app_key(in, [](call& same, const ap::AccessKey& key) {
    // A misspelled name must not disable the key.
    same.require(!same.text(same.body(), "enabled").empty(),
                 "enabled is required: true or false");
    return set_key_enabled(same, key, same.flag(same.body(), "enabled", false),
                           &key_response);
  });
}

step delete_disabled_key(call& in, const ap::AccessKey& key) {
  auto asked = change_by(in);
  *asked.mutable_delete_key()->mutable_place() = key.place();
  asked.mutable_delete_key()->set_id(key.id());
  return propose<domain>(asked, [](call&, const st::Changed&) {
    return ok(json::object{{"success", true}});
  });
}

step delete_app_key(call& in) {
  return with_app_key(in, [](call& same, const ap::AccessKey& key) {
    return set_key_enabled(same, key, false, &delete_disabled_key);
  });
}

using enum http::method;

#define APOLLO_KEYS APOLLO_APP "/envs/{env}/accesskeys"

constexpr std::array app_rows{
    row<create_app, right::create_app>(post, APOLLO_V1 "/apps"),
    row<find_apps, any_caller>(get, APOLLO_V1 "/apps"),
    row<find_authorized, any_caller>(get, APOLLO_V1 "/apps/authorized"),
    row<find_by_self, any_caller>(get, APOLLO_V1 "/apps/by-self"),
    row<search_apps, any_caller, audience::people>(
        get, APOLLO_V1 "/apps/search/by-appid-or-name"),
    row<get_app, right::read>(get, APOLLO_APP),
    row<update_app, right::app_admin>(put, APOLLO_APP),
    row<change_at_path<&st::Change::mutable_delete_app>, right::super_admin>(
        del, APOLLO_APP),
    row<env_clusters, right::read>(get, APOLLO_APP "/envclusters"),
    row<env_cluster_info, right::read>(get, APOLLO_APP "/env-cluster-info"),
    row<miss_envs, right::read>(get, APOLLO_APP "/miss-envs"),
    row<create_app_in_env, right::create_app>(post,
                                              APOLLO_V1 "/apps/envs/{env}"),
    row<create_cluster, in_operation>(post, APOLLO_V1
                                      "/envs/{env}/apps/{appId}/clusters"),
    row<get_cluster, right::read>(get, APOLLO_CLUSTER),
    row<change_at_path<&st::Change::mutable_delete_cluster>,
        need_to_delete_cluster>(del, APOLLO_CLUSTER),
    row<create_key, right::app_admin>(post, APOLLO_KEYS),
    row<list_keys<key_view>, right::app_admin>(get, APOLLO_KEYS),
    row<delete_key, right::app_admin>(del, APOLLO_KEYS "/{accessKeyId}"),
    row<enable_key, right::app_admin>(put,
                                      APOLLO_KEYS "/{accessKeyId}/activation"),
    row<disable_key, right::app_admin>(put, APOLLO_KEYS
                                       "/{accessKeyId}/deactivation"),
    row<create_app_key, right::app_admin>(post, APOLLO_APP "/accesskeys"),
    row<list_keys<batata_key_view>, right::app_admin>(get,
                                                      APOLLO_APP "/accesskeys"),
    row<get_app_key, right::app_admin>(get,
                                       APOLLO_APP "/accesskeys/{accessKeyId}"),
    row<delete_app_key, right::app_admin>(del, APOLLO_APP
                                          "/accesskeys/{accessKeyId}"),
    row<enable_app_key, right::app_admin>(put, APOLLO_APP
                                          "/accesskeys/{accessKeyId}/enable")};

} // namespace

} // namespace muster::apollo::structure

std::span<const muster::common::route> muster::apollo::app_routes() {
  return structure::app_rows;
}
