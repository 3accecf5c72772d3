#include <array>
#include <utility>

#include "protocols/apis/apollo/access/routes.hpp"
#include "protocols/apis/apollo/open_api/views.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::apollo {

namespace {
namespace permission_api {

using found = access_domain::found;
using roles::kind;

/// Any consumer and any user can view roles.
template <right Wanted>
void tokens_need(call& in) {
  if (in.who.is == api_caller::kind::user_token)
    in.need(Wanted);
}

bool is_of_cluster(const call& in) {
  return !in.place.cluster().empty();
}

// -- role holders ------------------------------------------------------------

json::array people_in(const found& answer, int role) {
  if (role >= answer.holders_size())
    return {};
  return views_of(answer.holders(role).all(), person_view);
}

access_domain::read holders_of(std::initializer_list<kind> kinds,
                               const ap::Place& place) {
  access_domain::read what;
  for (const auto one : kinds)
    what.mutable_holders()->add_roles(roles::name_of({one, place}));
  return what;
}

/// A name that contains a plus sign could spell a different role.
void check_names(call& in) {
  for (const auto* part :
       {&in.place.app(), &in.place.cluster(), &in.place.name()})
    if (!part->empty())
      valid_name(in, *part);
}

step list_masters(call& in) {
  check_names(in);
  return ask<access_domain>(
      holders_of({kind::master}, in.place), [](call& at, const found& answer) {
        return ok(json::object{{"appId", at.place.app()},
                               {"masterUsers", people_in(answer, 0)}});
      });
}

step list_editors(call& in) {
  check_names(in);
  const auto what =
      is_of_cluster(in)
          ? holders_of({kind::modify_cluster, kind::release_cluster}, in.place)
          : holders_of({kind::modify, kind::release}, in.place);
  return ask<access_domain>(what, [](call& at, const found& answer) {
    json::object out{{"appId", at.place.app()},
                     {"modifyRoleUsers", people_in(answer, 0)},
                     {"releaseRoleUsers", people_in(answer, 1)}};
    if (!at.place.env().empty())
      out["env"] = at.place.env();
    if (is_of_cluster(at))
      out["cluster"] = at.place.cluster();
    else
      out["namespaceName"] = at.place.name();
    return ok(out);
  });
}

step list_creators(call& /*in*/) {
  return ask<access_domain>(holders_of({kind::create_app}, {}),
                            [](call&, const found& answer) {
                              json::array names;
                              for (const auto& role : answer.holders())
                                for (const auto& one : role.all())
                                  names.emplace_back(one.name());
                              return ok(names);
                            });
}

// -- granting and revoking ---------------------------------------------------

enum class twice : std::uint8_t { is_refused, is_fine };

step change_role(call& in, kind is, std::vector<std::string> users,
                 twice again) {
  check_names(in);
  access_domain::change what;
  *what.mutable_by() = in.author();
  auto& roles_of = *what.mutable_user_roles();
  roles_of.set_role(roles::name_of({is, in.place}));
  roles_of.set_takes_away(in.request.verb == http::method::del);
  roles_of.set_may_repeat(again == twice::is_fine);
  for (auto& one : users)
    roles_of.add_users(std::move(one));
  return propose<access_domain>(what);
}

/// Returns the role type in the path, which must be `first` or `second`.
kind role_type(call& in, kind first, kind second) {
  const auto written = in.path("roleType");
  const auto is = roles::kind_named(written).value_or(kind::manage_users);
  in.require(is == first || is == second, "invalid roleType format:" + written);
  return is;
}

step change_editor(call& in) {
  const auto is =
      is_of_cluster(in)
          ? role_type(in, kind::modify_cluster, kind::release_cluster)
          : role_type(in, kind::modify, kind::release);
  return change_role(in, is, {name_in_query(in, "userId")}, twice::is_refused);
}

step change_master(call& in) {
  const auto is = role_type(in, kind::master, kind::master);
  return change_role(in, is, {name_in_query(in, "userId")}, twice::is_refused);
}

step change_master_manager(call& in) {
  return change_role(in, kind::manage_masters, {name_in_query(in, "userId")},
                     twice::is_fine);
}

step add_creators(call& in) {
  std::vector<std::string> users;
  for (const auto& one : in.body().items()) {
    in.require(one.is(common::json_kind::text), "userIds must be strings");
    users.emplace_back(common::trim(one.text()));
    if (users.size() <= 8)
      in.who.more->subject += "userId=" + users.back() + " ";
  }
  in.require(!users.empty(), "userIds should not be null or empty");
  return change_role(in, kind::create_app, std::move(users), twice::is_fine);
}

step remove_creator(call& in) {
  return change_role(in, kind::create_app, {name_in_query(in, "userId")},
                     twice::is_fine);
}

// -- user permissions --------------------------------------------------------

access_domain::read standing_of(const call& in, const std::string& user) {
  access_domain::read what;
  what.mutable_who()->set_user(user);
  *what.mutable_who()->mutable_about() = in.place;
  return what;
}

/// Roles are implicit: they exist as soon as their resource does.
step init_roles(call& in) {
  in.author();
  return ask<access_domain>(standing_of(in, {}), [](call& at,
                                                    const found& answer) {
    at.require(answer.place_exists(),
               (is_of_cluster(at) ? "cluster" : "namespace")
                   + (" not exist for " + model::apollo::in_words(at.place)));
    return ok();
  });
}

/// Reports whether the query's user has the permission at exactly this level.
/// Apollo queries roles for one environment and for all separately.
step answer_for_user(call& in, std::optional<right> wants, const char* member) {
  const auto user = name_in_query(in, "userId");
  const auto decide = [wants, member, user](call& at, const found& answer) {
    auto standing = answer.standing();
    if (!answer.has_standing() && user == model::apollo::built_in_user)
      standing.set_is_administrator(true);
    const bool is_somebody =
        answer.has_standing() || standing.is_administrator();
    const auto held = std::exchange(*standing.mutable_roles(), {});
    for (const auto& name : held)
      if (const auto one = roles::role_named(name);
          one && one->of.env() == at.place.env())
        standing.add_roles(name);
    const bool has =
        wants && is_somebody && answer.place_exists()
        && api_caller_of(std::move(standing)).may(*wants, at.place);
    return ok(json::object{{member, has}});
  };
  return ask<access_domain>(standing_of(in, user), decide);
}

step has_permission(call& in) {
  enum class level : std::uint8_t { app, name, cluster };
  struct permission {
    std::string_view type;
    level of;
    right is;
  };
  static constexpr auto all = std::to_array<permission>({
      {"CreateNamespace", level::app, right::create_namespace},
      {"CreateCluster", level::app, right::create_cluster},
      {"AssignRole", level::app, right::app_admin},
      {"ManageAppMaster", level::app, right::manage_masters},
      {"ModifyNamespace", level::name, right::modify},
      {"ReleaseNamespace", level::name, right::release},
      {"ModifyNamespacesInCluster", level::cluster, right::modify},
      {"ReleaseNamespacesInCluster", level::cluster, right::release},
  });
  const auto here = is_of_cluster(in)         ? level::cluster
                    : in.place.name().empty() ? level::app
                                              : level::name;
  std::optional<right> wants;
  for (const auto& one : all)
    if (one.of == here
        && common::same_letters(one.type, in.path("permissionType")))
      wants = one.is;
  return answer_for_user(in, wants, "hasPermission");
}

step has_root(call& in) {
  return answer_for_user(in, right::super_admin, "hasPermission");
}

step may_create_apps(call& in) {
  return answer_for_user(in, right::create_app,
                         "hasCreateApplicationPermission");
}

step masters_need_role(call& in) {
  return ask<access_domain>(
      standing_of(in, {}), [](call&, const found& answer) {
        return ok(json::object{{"isManageAppMasterPermissionEnabled",
                                answer.standing().masters_need_role()}});
      });
}

#define IN_ALL_ENVS APOLLO_APP "/namespaces/{namespaceName}"
#define IN_ONE_ENV APOLLO_APP "/envs/{env}/namespaces/{namespaceName}"
#define CREATORS APOLLO_V1 "/system/roles/create-application"

using enum audience;
/// Older portals send the user name as the body, which is not JSON.
constexpr auto unread = body_is::anything;

using enum http::method;

constexpr std::array rows{
    row<init_roles, right::app_admin>(post, IN_ALL_ENVS "/permission-init"),
    row<init_roles, right::app_admin>(post, APOLLO_APP_CLUSTER
                                      "/namespaces/permission-init"),
    row<has_permission, tokens_need<right::app_admin>>(
        get, APOLLO_APP "/permissions/{permissionType}"),
    row<has_permission, tokens_need<right::app_admin>>(
        get, IN_ALL_ENVS "/permissions/{permissionType}"),
    row<has_permission, tokens_need<right::app_admin>>(
        get, IN_ONE_ENV "/permissions/{permissionType}"),
    row<has_permission, tokens_need<right::app_admin>>(
        get, APOLLO_APP_CLUSTER "/namespaces/permissions/{permissionType}"),
    row<has_root, tokens_need<right::super_admin>>(get, APOLLO_V1
                                                   "/permissions/root"),
    row<list_masters, tokens_need<right::app_admin>>(get,
                                                     APOLLO_APP "/role-users"),
    row<list_editors, tokens_need<right::app_admin>>(get,
                                                     IN_ALL_ENVS "/role-users"),
    row<list_editors, tokens_need<right::app_admin>>(get,
                                                     IN_ONE_ENV "/role-users"),
    row<list_editors, tokens_need<right::app_admin>>(get, APOLLO_APP_CLUSTER
                                                     "/namespaces/role-users"),
    row<change_editor, right::app_admin, anybody, unread>(post, IN_ALL_ENVS
                                                          "/roles/{roleType}"),
    row<change_editor, right::app_admin>(del, IN_ALL_ENVS "/roles/{roleType}"),
    row<change_editor, right::app_admin, anybody, unread>(post, IN_ONE_ENV
                                                          "/roles/{roleType}"),
    row<change_editor, right::app_admin>(del, IN_ONE_ENV "/roles/{roleType}"),
    row<change_editor, right::app_admin, anybody, unread>(
        post, APOLLO_APP_CLUSTER "/roles/{roleType}"),
    row<change_editor, right::app_admin>(del, APOLLO_APP_CLUSTER
                                         "/roles/{roleType}"),
    // The lower-case `master` is a different role from `Master`.
    row<change_master_manager, right::super_admin, people>(post, APOLLO_APP
                                                           "/roles/master"),
    row<change_master_manager, right::super_admin, people>(del, APOLLO_APP
                                                           "/roles/master"),
    row<change_master, right::manage_masters, people, unread>(
        post, APOLLO_APP "/roles/{roleType}"),
    row<change_master, right::manage_masters, people>(del, APOLLO_APP
                                                      "/roles/{roleType}"),
    row<add_creators, right::super_admin, people>(post, CREATORS),
    row<remove_creator, right::super_admin, people>(del, CREATORS),
    row<may_create_apps, tokens_need<right::super_admin>>(get, CREATORS),
    row<list_creators, right::super_admin, people>(get, CREATORS "/role-users"),
    row<masters_need_role, tokens_need<right::super_admin>>(
        get, APOLLO_V1 "/system/role/manage-app-master"),
};

} // namespace permission_api
} // namespace

std::span<const common::route> permission_routes() {
  static constexpr auto all = on_accounts(permission_api::rows);
  return all;
}

} // namespace muster::apollo
