#include "actors/core/accounts/table_snapshot.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "actors/core/model/accounts/tables.hpp"
#include "muster/query.pb.h"

namespace muster::accounts {

namespace {

/// Such a role can have an effect by its name alone, without permissions.
constexpr std::string_view built_in_front = "conflux/";

/// Changes to named lists: for each element, whether it is now in the list.
template <class T>
using list_changes = std::map<std::string, std::map<T, bool>>;

template <class T>
std::vector<T> merged(const std::vector<T>* old,
                      const std::map<T, bool>& what) {
  std::vector<T> out;
  if (old)
    std::ranges::copy_if(*old, std::back_inserter(out),
                         [&](const T& one) { return !what.contains(one); });
  for (const auto& [one, is_there] : what)
    if (is_there)
      out.push_back(one);
  std::ranges::sort(out);
  return out;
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

void table_snapshot::bind(const changes& what,
                          named_set<access::principal>::changes& touched) {
  named_set<user_roles>::changes bound;
  named_set<role_member>::changes members;
  for (const auto& [name, roles] : what.roles_of_users) {
    for (const auto& [role_name, is_there] : roles) {
      const auto key = key_codec::encode(role_name, name);
      members[key] =
          is_there ? std::make_shared<const role_member>(role_member{key, name})
                   : nullptr;
    }
    const auto old = bound_.find(name);
    auto now = merged(old ? &old->roles : nullptr, roles);
    auto& one = bound[name];
    if (!now.empty())
      one =
          std::make_shared<const user_roles>(user_roles{name, std::move(now)});
    touched[name];
  }
  bound_ = bound_.with(bound);
  members_ = members_.with(members);
}

/// Adds every user with one of the changed roles to `touched`.
void table_snapshot::permit(const changes& what,
                            named_set<access::principal>::changes& touched) {
  if (what.permissions.empty())
    return;
  named_set<role>::changes roles;
  for (const auto& [name, permissions] : what.permissions) {
    const auto old = roles_.find(name);
    auto now = merged(old ? &old->permissions : nullptr, permissions);
    auto& one = roles[name];
    if (!now.empty()) {
      auto rights = rights_of(name, now);
      one = std::make_shared<const role>(
          role{name, std::move(now), std::move(rights)});
    }
  }
  roles_ = roles_.with(roles);
  for (const auto& each : what.permissions) {
    const auto prefix = key_codec::encode(each.first);
    members_.visit(prefix, [&](const role_member& member) {
      if (!member.name.starts_with(prefix))
        return false;
      touched[member.user_name];
      return true;
    });
  }
}

table_snapshot table_snapshot::with(const pb::Rows& rows) const {
  const auto what = read(rows);
  auto out = *this;
  named_set<access::principal>::changes touched;
  for (const auto& [name, is] : what.users)
    if ((users_.find(name) == nullptr) != (is == nullptr))
      touched[name];
  out.users_ = users_.with(what.users);
  out.secrets_ = secrets_.with(what.secrets);
  out.bind(what, touched);
  out.permit(what, touched);
  if (touched.empty())
    return out;
  for (auto& [name, principal] : touched)
    principal = out.principal_of(name);
  out.directory_ = std::make_shared<const access::directory>(
      directory_->all().with(touched));
  return out;
}

access::principal_ptr
table_snapshot::principal_of(const std::string& name) const {
  if (!users_.find(name))
    return nullptr;
  access::principal out{
      .name = name, .unbounded = false, .roles = {}, .within = {}};
  if (const auto bound = bound_.find(name))
    for (const auto& each : bound->roles) {
      if (each == model::admin_role)
        out.unbounded = true;
      if (const auto found = roles_.find(each))
        out.roles.push_back(found->rights);
      else if (each.starts_with(built_in_front))
        out.roles.push_back(std::make_shared<const access::role>(
            each, std::vector<access::policy>{}));
    }
  return std::make_shared<const access::principal>(std::move(out));
}

} // namespace muster::accounts
