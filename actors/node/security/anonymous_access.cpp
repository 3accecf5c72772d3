#include "actors/node/security/anonymous_access.hpp"

#include <algorithm>
#include <string>

#include "actors/node/security/strict_routes.hpp"
#include "actors/node/settings/modules.hpp"

namespace muster {

namespace {
namespace anonymous_rules {

using common::action;
using common::permission;
using common::resource;
using common::scope;

constexpr std::string_view by_setting = " matching auth.anonymous.read";

/// Readable names for permissions. Any other one is reported by its own name.
constexpr std::pair<std::string_view, std::string_view> permission_titles[] = {
    {"", "server status"},
    {"/v3/admin/cs/capacity", "quotas"},
    {"/v3/admin/cs/ops", "server operations"},
    {"changes", "change requests"},
    {"console/audit", "the audit log"},
    {"console/backup", "backups"},
    {"console/bridges", "bridges"},
    {"console/database", "the SQL mirror"},
    {"console/debug", "debug archives"},
    {"console/exposure", "server status"},
    {"console/federation", "federation"},
    {"console/import", "imports of all data"},
    {"console/k8s", "the Kubernetes sync"},
    {"console/namespaces", "namespaces"},
    {"console/policies", "config policies"},
    {"console/permissions", "accounts"},
    {"console/resume", "suspended integrations"},
    {"console/roles", "accounts"},
    {"console/users", "accounts"},
    {"console/webhooks", "webhooks"},
    {"console/xds", "the xDS status"},
    {"core/ops/log", "the log level"},
    {"masks", "masking rules"},
    {"muster/cluster", "cluster members"},
    {"nacos/admin", "server operations"},
    {"nacos/metrics", "cluster status"},
    {"nacos/prometheus", "services"},
    {"naming/services", "services"},
    {"naming/switches", "server operations"}};

std::string_view subject_of(const permission& needs) {
  if (needs.where == scope::metrics)
    return "metrics";
  switch (needs.of) {
  case resource::config:
  case resource::config_list:
  case resource::config_pattern:
    return "configs";
  case resource::naming:
  case resource::naming_group:
  case resource::naming_pattern:
    return "services";
  default:
    break;
  }
  for (const auto& [name, title] : permission_titles)
    if (name == needs.fixed_name)
      return title;
  return needs.fixed_name;
}

/// Health probes, logins and the console's files have no stored data.
bool is_public_in_every_mode(const permission& needs) {
  return needs.what == action::none
         && needs.strict == common::strict_rule::unchanged
         && (needs.where == scope::always || needs.where == scope::anonymous);
}

/// A permission without an action leaves the check to the handler, or is for
/// information that a client may also request with POST.
bool is_write(const frontend::reachable_endpoint& endpoint) {
  const auto& needs = endpoint.needs;
  if (needs.what != action::none)
    return needs.what == action::write;
  return endpoint.verb != http::method::get && needs.where != scope::anonymous;
}

/// The handlers of these routes call `frontend::guard_of_all_data`.
bool exposes_all_data(const permission& needs) {
  return needs.fixed_name == "console/backup"
         || needs.fixed_name == "console/debug"
         || needs.fixed_name == "console/policies"
         || needs.fixed_name == "console/webhooks"
         || needs.fixed_name == "changes"
         || ((needs.fixed_name == "console/federation"
              || needs.fixed_name == "console/bridges")
             && needs.what == action::write);
}

/// Whether `auth.anonymous.read` admits at least some requests, as
/// `authorizer::decide` does.
bool is_granted(const permission& needs, const common::auth_switches& auth) {
  if (!auth.nobody || needs.what == action::write || needs.of == resource::none
      || needs.of == resource::identity)
    return false;
  access::caller anonymous;
  anonymous.who = auth.nobody;
  return needs.of != resource::fixed
         || anonymous.may(needs.what, needs.fixed_name);
}

} // namespace anonymous_rules
} // namespace

anonymous_access_finder::anonymous_access_finder(const settings& s,
                                                 const node_tables& tables)
    : settings_(s), tables_(tables), context_(settings_context_of(s)),
      guards_backups_(tables.auth.metrics) {
  const auto enabled = enabled_modules(s);
  for (const auto& [spec, make] : tables.modules) {
    if (spec->describe_indirect != nullptr)
      guards_backups_ |= spec->describe_indirect(context_).guards_backups;
    if (std::ranges::count(enabled, spec) == 0)
      continue;
    auto api = make();
    auto its_tables = api->tables();
    providers_.push_back({spec, std::move(api), std::move(its_tables)});
  }
  providers_.emplace_back().tables.main = tables.own;
}

/// `enforced` is the endpoint's permission on this port and in this mode.
frontend::anonymous_access
anonymous_access_finder::find(const provider& from,
                              const frontend::reachable_endpoint& endpoint,
                              const common::permission& enforced,
                              const common::auth_switches& auth) const {
  using common::action;
  using common::scope;
  const auto& needs = endpoint.needs;
  const bool is_guarded =
      enforced.what != action::none && auth.guards(enforced.where);
  if (anonymous_rules::is_public_in_every_mode(needs)
      || (is_guarded && !anonymous_rules::is_granted(enforced, auth))
      || (guards_backups_ && anonymous_rules::exposes_all_data(needs)))
    return {};
  const bool states_action = needs.what != action::none;
  frontend::anonymous_access out{
      .subjects = {std::string(anonymous_rules::subject_of(needs))},
      .is_write = anonymous_rules::is_write(endpoint),
      .is_open = !is_guarded && needs.where != scope::metrics
                 && (states_action || needs.where == scope::product)};
  if (from.api)
    from.api->describe_access(context_, endpoint, out);
  if (is_guarded && needs.of != common::resource::fixed)
    for (auto& each : out.subjects)
      each += anonymous_rules::by_setting;
  return out;
}

bool anonymous_access_finder::is_switched_off(const common::route& row) const {
  using common::compat_switch;
  const auto& on = settings_.compatibility;
  return (row.switched_by == compat_switch::client && !on.client)
         || (row.switched_by == compat_switch::admin && !on.admin)
         || (row.switched_by == compat_switch::console && !on.console);
}

void anonymous_access_finder::find_in_routes(
    findings& to, const provider& from,
    std::span<const common::product> products,
    const route_filter& is_served) const {
  for (const auto& product : products)
    for (const auto& row : product.routes)
      if ((!is_served || is_served(row)) && !is_switched_off(row))
        to.push_back(
            find(from, {row.needs, row.pattern, row.verb},
                 context_.is_strict ? strict_permission(row.needs) : row.needs,
                 tables_.auth));
}

/// The console asks for a login on every route, or on none.
void anonymous_access_finder::find_in_console_calls(
    findings& to, const provider& from) const {
  const bool asks = tables_.auth.any();
  const common::auth_switches auth{asks, asks, asks, asks};
  const auto own = from.api ? from.api->console_permissions(context_) : nullptr;
  const auto search = [&](std::span<const common::product> products,
                          frontend::console_filter permission_of,
                          const std::string& prefix) {
    for (const auto& product : products)
      for (const auto& row : product.routes) {
        const auto needs = permission_of(row);
        if (!needs || is_switched_off(row))
          continue;
        to.push_back(find(
            from, {row.needs, row.pattern, row.verb, true},
            context_.is_strict ? strict_permission(*needs) : *needs, auth));
        for (auto& each : to.back().subjects)
          each.insert(0, prefix);
      }
  };
  search(from.tables.main, own != nullptr ? own : tables_.console_permissions,
         {});
  if (own != nullptr)
    search(from.tables.http, own, std::string(from.spec->title) + ": ");
}

anonymous_access_finder::findings anonymous_access_finder::find_on_main_port(
    const route_filter& is_served) const {
  findings all;
  for (const auto& each : providers_)
    find_in_routes(all, each, each.tables.main, is_served);
  return all;
}

/// Stored data is listed before status information.
void anonymous_access_finder::add(frontend::exposed_api& line,
                                  findings all) const {
  std::ranges::stable_partition(all, &frontend::anonymous_access::is_open);
  bool uses_setting = false;
  for (const auto& access : all)
    for (const auto& subject : access.subjects) {
      frontend::add_subjects(access.is_write ? line.anonymous_write
                                             : line.anonymous_read,
                             {subject});
      line.is_open |= access.is_open;
      uses_setting |= subject.ends_with(anonymous_rules::by_setting);
    }
  if (uses_setting)
    line.anonymous_read.push_back(settings_.auth.anonymous_read
                                  + " (auth.anonymous.read)");
}

void anonymous_access_finder::add_main_port(frontend::exposed_api& line) const {
  add(line, find_on_main_port({}));
}

void anonymous_access_finder::add_sdk_port(frontend::exposed_api& line) const {
  findings all;
  for (const auto& each : providers_)
    for (const auto& message : each.tables.sdk)
      all.push_back(find(each, {message.needs, message.name}, message.needs,
                         tables_.auth));
  // A request for a lock also returns its state.
  if (!tables_.auth.open)
    all.push_back({{"locks"}, false, true});
  add(line, std::move(all));
}

void anonymous_access_finder::add_console_port(
    frontend::exposed_api& line) const {
  auto all = find_on_main_port(tables_.on_console_port);
  if (settings_.console.has_page)
    for (const auto& each : providers_)
      find_in_console_calls(all, each);
  add(line, std::move(all));
}

void anonymous_access_finder::add_mcp_port(frontend::exposed_api& line) const {
  add(line, find_on_main_port(tables_.on_mcp_port));
}

void anonymous_access_finder::add_module_ports(
    const frontend::module_spec& spec, frontend::exposed_api& http,
    frontend::exposed_api& grpc) const {
  const auto from = std::ranges::find(providers_, &spec, &provider::spec);
  if (from == providers_.end())
    return;
  findings routes;
  find_in_routes(routes, *from, from->tables.http, {});
  add(http, std::move(routes));
  findings methods;
  for (const auto& api : from->tables.grpc)
    for (const auto& each : api.methods)
      methods.push_back(
          find(*from, {each.needs, each.service}, each.needs, tables_.auth));
  add(grpc, std::move(methods));
}

} // namespace muster
