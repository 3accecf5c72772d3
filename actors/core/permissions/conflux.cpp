#include "actors/core/permissions/conflux.hpp"

#include <algorithm>
#include <ranges>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/model/conflux/rules.hpp"

namespace muster::conflux {

namespace {

constexpr std::string_view resource_prefix = "conflux/";
constexpr std::array<std::string_view, 6> acts{"read", "write",   "delete",
                                               "list", "publish", "admin"};
constexpr std::array<std::string_view, 5> cluster_acts{
    "view_metrics", "change_config", "add_node", "remove_node", "admin"};
constexpr std::array<std::string_view, 4> levels{"tenants", "apps", "envs",
                                                 "configs"};
constexpr std::size_t name_bytes_max = 255;
constexpr std::size_t rule_bytes_max = 400;
/// Represents `:name` in a stored permission. No valid name contains it.
constexpr std::string_view any_segment = ":";

using parts = std::array<std::string_view, levels.size()>;

parts parts_of(const pb::Name& what) {
  return {what.tenant(), what.app(), what.env(), what.name()};
}

std::string object_of(const parts& all) {
  std::string out;
  for (std::size_t n = 0; n < all.size(); ++n) {
    if (all[n].empty())
      return out + "/*";
    out.append("/").append(levels[n]).append("/").append(all[n]);
  }
  return out;
}

std::vector<std::string_view> segments_of(std::string_view path) {
  if (path.starts_with("/api/v1/"))
    path.remove_prefix(std::string_view("/api/v1").size());
  if (path.starts_with('/'))
    path.remove_prefix(1);
  std::vector<std::string_view> out;
  for (const auto one : std::views::split(path, '/'))
    out.emplace_back(one.begin(), one.end());
  return out;
}

bool only_looks(act one) {
  return one == act::read || one == act::list;
}

std::string resource_of(act does, std::string_view object) {
  return std::string(resource_prefix).append(name_of(does)).append(object);
}

/// Only permissions that spell out `conflux/` apply, so that those written for
/// other APIs, such as `*`, grant nothing here.
bool is_granted(const access::principal& one, access::action what,
                std::string_view resource) {
  access::finding found;
  for (const auto& role : one.roles)
    found = std::max(found, role->find(what, resource));
  return found.says == access::verdict::allowed
         && found.exactness > resource_prefix.size();
}

bool has_role(const access::principal& one, std::string_view tenant,
              std::string_view role) {
  const auto name = roles_prefix(tenant).append(role);
  return std::ranges::any_of(
      one.roles, [&](const auto& each) { return each->name() == name; });
}

bool is_built_in(const access::principal& one, act wants,
                 std::string_view tenant) {
  if (tenant.empty())
    return false;
  return (only_looks(wants) && has_role(one, tenant, "viewer"))
         || (wants != act::admin && wants != act::remove
             && has_role(one, tenant, "developer"))
         || has_role(one, tenant, "admin");
}

/// The engine's star crosses slashes, but `:name` must not. So it is stored as
/// a literal, and the object is tried with that literal in place of its names.
bool is_permitted(const access::principal& one, act wants, const parts& all) {
  const auto what =
      only_looks(wants) ? access::action::read : access::action::write;
  const auto named = static_cast<std::size_t>(
      std::ranges::find(all, std::string_view{}) - all.begin());
  for (std::size_t n = 0; n < named; ++n)
    if (!is_plain_name(all[n], name_bytes_max))
      return false;
  // Bit 0 would be the tenant, which is always named.
  for (unsigned which = 0; which < 1U << named; which += 2) {
    auto tried = all;
    for (std::size_t n = 1; n < named; ++n)
      if ((which >> n & 1U) != 0)
        tried[n] = any_segment;
    if (is_granted(one, what, resource_of(wants, object_of(tried))))
      return true;
  }
  return false;
}

/// A token's permissions are a subset of its user's, so both must allow it.
template <class Allows>
bool all_allow(const access::caller& who, const Allows& allows) {
  for (const auto* one = who.who.get(); one != nullptr; one = one->within.get())
    if (!one->unbounded && !allows(*one) && !has_role(*one, {}, "super_admin"))
      return false;
  return who.who != nullptr;
}

/// In keyMatch2, a star is a wildcard only after a slash.
result<std::string_view> stored_segment(std::string_view one) {
  if (one.starts_with(':') && is_plain_name(one.substr(1)))
    return any_segment;
  if (one == "*"
      || is_plain_name(one.substr(one.starts_with('*') ? 1 : 0),
                       name_bytes_max))
    return one;
  return fail(errc::invalid_argument,
              "resource: '" + std::string(one)
                  + "' must be a name, a :name placeholder or a pattern that "
                    "begins with *");
}

template <class Enum, std::size_t Size>
std::optional<Enum> named(const std::array<std::string_view, Size>& words,
                          std::string_view word) {
  for (std::size_t n = 0; n < Size; ++n)
    if (model::releases::same_label_name(words[n], word))
      return static_cast<Enum>(n);
  return std::nullopt;
}

} // namespace

std::string_view name_of(act act) {
  return acts.at(static_cast<std::size_t>(act));
}

std::optional<act> act_named(std::string_view word) {
  return named<act>(acts, word);
}

std::optional<cluster_act> cluster_act_named(std::string_view word) {
  return named<cluster_act>(cluster_acts, word);
}

bool is_plain_name(std::string_view text, std::size_t bytes_max) {
  return !text.empty() && text.size() <= bytes_max && text != "."
         && text != ".." && ascii::is_made_of(text, "_-.");
}

std::string roles_prefix(std::string_view tenant) {
  return std::string(resource_prefix)
      .append(tenant)
      .append(tenant.empty() ? "" : "/");
}

bool is_global_role(std::string_view role) {
  return std::ranges::find(global_roles, role) != global_roles.end();
}

result<std::string> role_name(std::string_view tenant, std::string_view role) {
  constexpr std::size_t role_bytes_max = 64;
  if (is_global_role(role))
    return roles_prefix({}).append(role);
  if (!is_plain_name(tenant) || !is_plain_name(role, role_bytes_max))
    return fail(
        errc::invalid_argument,
        "a role name must have 1 to 64 letters, digits, '_', '-' and '.'");
  return roles_prefix(tenant).append(role == "tenant_admin" ? "admin" : role);
}

std::string object_of(const pb::Name& name) {
  return object_of(parts_of(name));
}

result<pb::Name> name_of_object(std::string_view object) {
  auto all = segments_of(object);
  if (!all.empty() && (all.back() == "*" || all.back().empty()))
    all.pop_back();
  // `…/envs/prod/configs` means all configs of that environment.
  if (all.size() % 2 == 1 && all.size() / 2 < levels.size()
      && all.back() == levels[all.size() / 2])
    all.pop_back();
  bool is_good =
      !all.empty() && all.size() % 2 == 0 && all.size() <= 2 * levels.size();
  parts found;
  for (std::size_t n = 0; is_good && 2 * n < all.size(); ++n) {
    found[n] = all[2 * n + 1];
    is_good =
        all[2 * n] == levels[n] && is_plain_name(found[n], name_bytes_max);
  }
  if (!is_good)
    return fail(errc::invalid_argument,
                "resource must be /tenants/T/apps/A/envs/E/configs/N or a "
                "prefix of that path");
  pb::Name out;
  out.set_tenant(std::string(found[0]));
  out.set_app(std::string(found[1]));
  out.set_env(std::string(found[2]));
  out.set_name(std::string(found[3]));
  return out;
}

result<accounts::permission> permission_of(std::string_view tenant,
                                           std::string_view pattern, act does) {
  auto all = segments_of(pattern);
  // In a tenant's policy, a tenant wildcard means only that tenant.
  if (all == std::vector<std::string_view>{"*"}
      || all == std::vector<std::string_view>{"tenants", "*"})
    all = {"tenants", tenant, "*"};
  auto object = "/tenants/" + std::string(tenant);
  if (!is_plain_name(tenant) || pattern.size() > rule_bytes_max
      || all.size() < 3 || all[0] != "tenants"
      || (all[1] != tenant && !all[1].starts_with(':')))
    return fail(errc::invalid_argument, "resource must begin with " + object
                                            + "/ and have at most 400 bytes");
  bool has_star = false;
  for (std::size_t n = 2; n < all.size(); ++n) {
    const auto one = stored_segment(all[n]);
    MUSTER_TRY(one);
    has_star = has_star || one->starts_with('*');
    if (!has_star
        && (n >= 2 * levels.size() || (n % 2 == 0 && *one != levels[n / 2])))
      return fail(errc::invalid_argument,
                  "resource matches nothing: paths have the form "
                  "/tenants/T/apps/A/envs/E/configs/N");
    object.append("/").append(*one);
  }
  if (!has_star && all.size() != 2 * levels.size())
    return fail(errc::invalid_argument, "resource matches no config: end it "
                                        "with /* to match everything below it");
  return accounts::permission{resource_of(does, object),
                              only_looks(does) ? "r" : "w"};
}

std::optional<policy_line> line_of(std::string_view resource) {
  const auto slash = resource.find('/', resource_prefix.size());
  if (!resource.starts_with(resource_prefix) || slash == std::string_view::npos)
    return std::nullopt;
  policy_line out{
      {},
      std::string(resource.substr(0, slash).substr(resource_prefix.size()))};
  for (const auto one : segments_of(resource.substr(slash)))
    out.resource.append("/").append(one == any_segment ? ":name" : one);
  return out;
}

bool may(const access::caller& caller, act wants, const pb::Name& name) {
  return all_allow(caller, [&](const access::principal& one) {
    return is_built_in(one, wants, name.tenant())
           || is_permitted(one, wants, parts_of(name));
  });
}

bool may(const access::caller& caller, cluster_act wants) {
  return all_allow(caller, [&](const access::principal& one) {
    return has_role(one, {}, "cluster_admin")
           || (wants != cluster_act::admin
               && has_role(one, {}, "cluster_operator"))
           || (wants == cluster_act::view_metrics
               && has_role(one, {}, "cluster_viewer"));
  });
}

} // namespace muster::conflux
