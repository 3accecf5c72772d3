#include "actors/core/accounts/table_snapshot.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/model/accounts/tables.hpp"
#include "muster/query.pb.h"

namespace muster::accounts {

namespace {

/// Such a role can have an effect by its name alone, without permissions.
constexpr std::string_view built_in_front = "conflux/";

/// Changes to named lists: for each element, whether it is now in the list.
template <class T>
using list_changes = std::map<std::string, std::map<T, bool>>;

/// Adds to or removes from a sorted list. Returns whether that changed it.
template <class T>
bool set_member(shared_list<T>& in, const T& one, bool is_there) {
  const auto at = in.partition_point([&](const T& each) { return each < one; });
  if ((at != in.end() && *at == one) == is_there)
    return false;
  if (is_there)
    in.insert(at.index(), one);
  else
    in.erase(at.index());
  return true;
}

named_set<user>::pointer to_user(std::string name, const pb::UserRecord& r) {
  return std::make_shared<const user>(
      user{.name = std::move(name),
           .password_hash = r.password_hash(),
           .source = r.source(),
           .credentials = log_index{r.credentials()},
           .create_time_ms = r.create_time_ms(),
           .modify_time_ms = r.modify_time_ms()});
}

} // namespace

struct table_snapshot::changes {
  named_set<user>::changes users;
  list_changes<std::string> roles_of_users;
  list_changes<permission> permissions;
  named_set<secret>::changes secrets;
};

table_snapshot::table_snapshot()
    : directory_(std::make_shared<const access::directory>(
        named_set<access::principal>{})) {}

table_snapshot::changes table_snapshot::read(const pb::Rows& rows) {
  changes out;
  for (const auto& row : rows.rows()) {
    const auto& key = row.key().key();
    const bool is_there = row.has_record();
    switch (static_cast<table_id>(row.key().table())) {
    case table_id::user: {
      auto name = model::parse_name_key(key);
      auto& one = out.users[name];
      one = nullptr; // of two rows for one name, the later one wins
      if (is_there)
        one = to_user(std::move(name), model::user_table::parse(row.record()));
      break;
    }
    case table_id::role_binding: {
      auto [role, user] = model::parse_role_binding_key(key);
      out.roles_of_users[user][role] = is_there;
      break;
    }
    case table_id::permission: {
      auto [role, resource, action] = model::parse_permission_key(key);
      out.permissions[role][{std::move(resource), std::move(action)}] =
          is_there;
      break;
    }
    case table_id::secret: {
      auto name = model::parse_name_key(key);
      auto& one = out.secrets[name];
      one = nullptr;
      if (is_there)
        one = std::make_shared<const secret>(secret{
            std::move(name), model::secret_table::parse(row.record()).value()});
      break;
    }
    default: // a table of a later version
      break;
    }
  }
  return out;
}

void table_snapshot::bind(const changes& updates, touched_users& touched) {
  named_set<user_roles>::changes bound;
  named_set<role_member>::changes members;
  for (const auto& [name, roles] : updates.roles_of_users) {
    const auto old = bound_.find(name);
    auto now = old ? *old : user_roles{name, {}};
    for (const auto& [role_name, is_there] : roles) {
      const auto key = key_codec::encode(role_name, name);
      members[key] =
          is_there ? std::make_shared<const role_member>(role_member{key, name})
                   : nullptr;
      set_member(now.roles, role_name, is_there);
      touched[name].insert(role_name);
    }
    auto& one = bound[name];
    if (!now.roles.empty())
      one = std::make_shared<const user_roles>(std::move(now));
  }
  bound_ = bound_.with(bound);
  members_ = members_.with(members);
}

/// Adds every user with one of the changed roles to `touched`.
void table_snapshot::permit(const changes& updates, touched_users& touched) {
  if (updates.permissions.empty())
    return;
  named_set<role>::changes roles;
  for (const auto& [name, permissions] : updates.permissions) {
    const auto old = roles_.find(name);
    auto now = old ? *old : role{name, {}, build_access_role(name, {})};
    auto granted_role = std::make_shared<access::role>(*now.granted_role);
    for (const auto& [granted, is_there] : permissions) {
      auto policy = policy_of(granted);
      if (!set_member(now.permissions, granted, is_there) || !policy)
        continue;
      if (is_there)
        granted_role->add(std::move(*policy));
      else
        granted_role->remove(*policy);
    }
    now.granted_role = std::move(granted_role);
    auto& one = roles[name];
    if (!now.permissions.empty())
      one = std::make_shared<const role>(std::move(now));
  }
  roles_ = roles_.with(roles);
  for (const auto& each : updates.permissions) {
    const auto prefix = key_codec::encode(each.first);
    members_.visit(prefix, [&](const role_member& member) {
      if (!member.name.starts_with(prefix))
        return false;
      touched[member.user_name].insert(each.first);
      return true;
    });
  }
}

table_snapshot table_snapshot::with(const pb::Rows& rows) const {
  const auto what = read(rows);
  auto out = *this;
  touched_users touched;
  for (const auto& [name, is] : what.users)
    if ((users_.find(name) == nullptr) != (is == nullptr))
      touched[name];
  out.users_ = users_.with(what.users);
  out.secrets_ = secrets_.with(what.secrets);
  out.bind(what, touched);
  out.permit(what, touched);
  if (touched.empty())
    return out;
  named_set<access::principal>::changes principals;
  for (const auto& [name, roles] : touched)
    principals[name] = out.principal_of(name, roles);
  out.directory_ = std::make_shared<const access::directory>(
      directory_->all().with(principals));
  return out;
}

/// `directory_` must still be that of the previous snapshot.
access::principal_ptr
table_snapshot::principal_of(const std::string& name,
                             const std::set<std::string>& changed_roles) const {
  if (!users_.find(name))
    return nullptr;
  access::principal out{
      .name = name, .unbounded = false, .roles = {}, .within = {}};
  if (const auto old = directory_->find(name)) {
    out = *old;
    for (const auto& each : changed_roles)
      update_role(out, each);
  } else if (const auto bound = bound_.find(name)) {
    for (const auto& each : bound->roles)
      update_role(out, each);
  }
  return std::make_shared<const access::principal>(std::move(out));
}

/// Keeps the principal's roles sorted by name.
void table_snapshot::update_role(access::principal& of,
                                 const std::string& name) const {
  const bool is_bound =
      members_.find(key_codec::encode(name, of.name)) != nullptr;
  if (name == model::admin_role)
    of.unbounded = is_bound;
  const auto at = of.roles.partition_point(
      [&](const auto& each) { return each->name() < name; });
  const auto index = at.index();
  if (at != of.roles.end() && (*at)->name() == name)
    of.roles.erase(index);
  if (!is_bound)
    return;
  if (const auto found = roles_.find(name))
    of.roles.insert(index, found->granted_role);
  else if (name.starts_with(built_in_front))
    of.roles.insert(index, std::make_shared<const access::role>(
                               name, std::vector<access::policy>{}));
}

} // namespace muster::accounts
