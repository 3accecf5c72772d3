#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/permissions/conflux.hpp"
#include "protocols/apis/conflux/access/administration.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"
#include "protocols/apis/conflux/operations/views.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/frontend/store/change_purge.hpp"

/// Tenants: their quotas, applications and part of the audit log.
namespace muster::conflux {

namespace {

using record = muster::pb::AuditRecord;

struct quota {
  std::string_view name;
  std::uint64_t usual;
  std::uint64_t (pb::Quotas::*get)() const;
  void (pb::Quotas::*set)(std::uint64_t);
};
constexpr std::array quotas{
    quota{"max_configs", 1'000, &pb::Quotas::configs, &pb::Quotas::set_configs},
    quota{"max_config_size_bytes", 102'400, &pb::Quotas::config_bytes,
          &pb::Quotas::set_config_bytes},
    quota{"max_versions_per_config", 50, &pb::Quotas::versions_per_config,
          &pb::Quotas::set_versions_per_config},
    quota{"max_api_requests_per_minute", 120, &pb::Quotas::requests_per_minute,
          &pb::Quotas::set_requests_per_minute},
};

constexpr std::uint64_t page_size_max = 1'000;
constexpr std::size_t records_seen_max = 100'000;

/// Quotas that are not given get their defaults.
result<pb::Quotas> quotas_of(const json::value& given) {
  pb::Quotas out;
  for (const auto& one : quotas)
    (out.*one.set)(one.usual);
  if (given.is_null())
    return out;
  if (!given.is_object())
    return fail(errc::invalid_argument, "quotas must be an object");
  for (const auto& member : given.get_object()) {
    const std::string name(member.key());
    const auto* one = std::ranges::find(quotas, name, &quota::name);
    if (one == quotas.end())
      return fail(errc::invalid_argument,
                  "'" + name
                      + "' is not a quota; expected max_configs, "
                        "max_config_size_bytes, max_versions_per_config or "
                        "max_api_requests_per_minute");
    const auto count = count_in(member.value());
    if (!count)
      return fail(errc::invalid_argument,
                  name + " must be a whole number (0 means no limit)");
    (out.*one->set)(*count);
  }
  return out;
}

json::object tenant_view(const call& by, const pb::Tenant& tenant) {
  json::object limits;
  for (const auto& one : quotas)
    limits[one.name] = (tenant.quotas().*one.get)();
  const json::object usage{
      {"current_config_count", tenant.configs()},
      {"total_storage_bytes", tenant.stored_bytes()},
      {"api_requests_this_minute",
       by.shared.rates->taken(tenant.name(), minute_of(by.node))}};
  return {{"id", tenant.name()},
          {"name", tenant.name()},
          {"status", tenant.is_suspended() ? "SUSPENDED" : "ACTIVE"},
          {"quotas", limits},
          {"usage", usage},
          {"created_at", rfc3339_millis(tenant.created_ms())}};
}

json::object applications_view(const pb::Tenant& tenant) {
  json::array names;
  for (const auto& one : tenant.applications())
    names.emplace_back(one);
  return {{"applications", std::move(names)}};
}

result<std::uint64_t> count_or(const json::object& given, std::string_view name,
                               std::uint64_t usual, std::uint64_t most) {
  const auto* value = given.if_contains(name);
  const auto count = value != nullptr ? count_in(*value) : usual;
  if (!count || *count == 0 || *count > most)
    return fail(errc::invalid_argument, std::string(name)
                                            + " must be a number from 1 to "
                                            + std::to_string(most));
  return *count;
}

result<void> check_name(std::string_view name) {
  if (!is_plain_name(name))
    return fail(errc::invalid_argument,
                "invalid name '" + audit::clip(name)
                    + "': expected 1 to 128 letters, digits, '_', '-' and '.'");
  return {};
}

/// Admits only administrators of all of Conflux.
result<void> admit_to_api(const call& by) {
  return admit(by, act::admin, {}, nullptr);
}

awaitable<result<pb::Tenant>> find_tenant(const call& by, std::string name) {
  pb::Read what;
  what.set_tenant(name);
  auto found = co_await read(by.node, by.meta, std::move(what),
                             consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (found->tenants().empty())
    co_return fail(errc::not_found, "there is no tenant " + name);
  co_return std::move(*found->mutable_tenants(0));
}

awaitable<result<pb::Tenant>> put_tenant(const call& by,
                                         pb::Change::PutTenant put) {
  auto of = whole(put.name());
  pb::Change what;
  what.set_actor(by.caller.who->name);
  *what.mutable_put_tenant() = std::move(put);
  auto done = co_await change(by, act::admin, std::move(of), std::move(what));
  MUSTER_CO_TRY(done);
  co_return std::move(*done->mutable_tenant());
}

awaitable<result<api_response>>
alter_tenant(const call& by, std::string name,
             result<pb::Change::PutTenant> put) {
  MUSTER_CO_TRY(admit_to_api(by));
  MUSTER_CO_TRY(put);
  put->set_name(std::move(name));
  const auto done = co_await put_tenant(by, std::move(*put));
  MUSTER_CO_TRY(done);
  co_return api_response{200, tenant_view(by, *done)};
}

/// Returns whether the deleted tenant had any roles or changes.
awaitable<result<bool>> remove_remains(const call& by, std::string tenant) {
  const auto had_roles = co_await remove_roles(by, tenant);
  MUSTER_CO_TRY(had_roles);
  muster::pb::changes::Operation::Purge selection;
  *selection.mutable_scope() = model::policies::conflux_scope(tenant);
  selection.set_ended_before_ms(std::numeric_limits<std::uint64_t>::max());
  const frontend::store partition(by.node, by.meta, model::releases::home);
  const auto purged = co_await frontend::purge_changes(partition, selection);
  MUSTER_CO_TRY(purged);
  co_return *had_roles || *purged != 0;
}

pb::Change::PutTenant suspension(bool is_suspended) {
  pb::Change::PutTenant out;
  out.set_is_suspended(is_suspended);
  return out;
}

result<pb::Change::PutTenant> new_tenant(json::object& given) {
  pb::Change::PutTenant out;
  out.set_name(string_at(given, "name"));
  out.set_is_new(true);
  MUSTER_TRY(check_name(out.name()));
  auto limits = quotas_of(given["quotas"]);
  MUSTER_TRY(limits);
  *out.mutable_quotas() = std::move(*limits);
  return out;
}

/// Accepts a name or `{username, password}`.
json::object as_user(const json::value& given) {
  return given.is_object() ? given.get_object()
                           : json::object{{"username", given}};
}

struct audit_question {
  std::string front; ///< the resource prefix
  std::uint64_t before = 0;
  std::uint64_t size = 0;
  /// Earlier records are those of a deleted tenant with the same name.
  std::uint64_t created_ms = 0;
};

json::object record_view(const record& one) {
  constexpr std::string_view audit_prefix = "conflux";
  const auto action = one.request().substr(audit_prefix.size() + 1);
  return {{"id", one.id()},
          {"timestamp", rfc3339_millis(one.time_ms())},
          {"user_id", one.user()},
          {"action", action.substr(0, action.find(' '))},
          {"resource", one.resource().substr(audit_prefix.size())},
          {"outcome", one.outcome() == record::DONE ? "SUCCESS" : "FAILURE"},
          {"denied", one.outcome() == record::DENIED},
          {"details", one.detail()},
          {"ip", one.address()},
          {"protocol", one.door()},
          {"trace_id", one.trace_id()},
          {"count", std::max(1U, one.count())}};
}

result<json::object> search(audit::table& in, const audit_question& asked) {
  json::array records;
  json::value next;
  std::size_t seen = 0;
  // Record IDs are timestamps in microseconds.
  const wall_time last{milliseconds{asked.before / 1'000 + 1}};
  const wall_time first{milliseconds{asked.created_ms}};
  const auto done = in.visit(first, last, [&](const record& one) {
    if (one.id() >= asked.before)
      return true;
    if (one.request().starts_with("conflux ")
        && one.resource().starts_with(asked.front))
      records.push_back(record_view(one));
    if (records.size() < asked.size && ++seen < records_seen_max)
      return true;
    next = std::to_string(one.id());
    return false;
  });
  MUSTER_TRY(done);
  return json::object{{"records", std::move(records)},
                      {"pagination", json::object{{"next_cursor", next}}}};
}

awaitable<result<json::object>> look_up(std::shared_ptr<audit::recorder> log,
                                        audit_question asked) {
  auto start = [log = std::move(log), asked = std::move(asked)](auto then) {
    log->read([asked, then = std::move(then)](result<audit::table*> table) {
      then(table ? search(**table, asked)
                 : std::unexpected(std::move(table.error())));
    });
  };
  return common::wait_for<json::object>(std::move(start));
}

} // namespace

std::optional<std::uint64_t> count_in(const json::value& input) {
  return extract::whole_number<std::uint64_t>(input);
}

pb::Name whole(std::string_view tenant) {
  pb::Name out;
  out.set_tenant(std::string(tenant));
  return out;
}

awaitable<result<pb::Tenant>> authorize_tenant(const call& by, act wants,
                                               std::string tenant) {
  const auto what = whole(tenant);
  auto found = co_await find_tenant(by, std::move(tenant));
  const bool counts = found && !may(by.caller, act::admin, {});
  MUSTER_CO_TRY(admit(by, wants, what, counts ? &*found : nullptr));
  co_return found;
}

awaitable<result<api_response>> create_tenant(const call& by,
                                              json::object given) {
  MUSTER_CO_TRY(admit_to_api(by));
  auto put = new_tenant(given);
  MUSTER_CO_TRY(put);
  result<role_grantee> admin;
  if (!given["admin_user"].is_null())
    admin = co_await validate_grantee(by, as_user(given["admin_user"]));
  MUSTER_CO_TRY(admin);
  const auto made = co_await put_tenant(by, std::move(*put));
  MUSTER_CO_TRY(made);
  auto view = tenant_view(by, *made);
  if (!admin->name.empty()) {
    std::string role = "admin";
    auto user = co_await create_user_with_role(by, std::move(*admin),
                                               made->name(), std::move(role));
    if (!user)
      co_return fail(
          user.error().code,
          "the tenant was created, but creating its admin_user failed: "
              + user.error().message);
    view["admin_user"] = std::move(*user);
  }
  co_return api_response{201, std::move(view)};
}

awaitable<result<api_response>> list_tenants(const call& by,
                                             json::object given) {
  MUSTER_CO_TRY(admit_to_api(by));
  const auto size = count_or(given, "limit", page_size_max, page_size_max);
  MUSTER_CO_TRY(size);
  auto from = decode(base64::url, string_at(given, "cursor"));
  if (!from)
    co_return fail(errc::invalid_argument,
                   "invalid cursor; use the next_cursor of the previous page");
  pb::Read what;
  what.set_tenants(true);
  what.set_limit(static_cast<std::uint32_t>(*size));
  what.set_from(std::move(*from));
  const auto found = co_await read(by.node, by.meta, std::move(what),
                                   consistency::linearizable);
  MUSTER_CO_TRY(found);
  json::array all;
  for (const auto& one : found->tenants())
    all.push_back(tenant_view(by, one));
  json::object pagination{{"next_cursor", nullptr}};
  if (!found->next().empty())
    pagination["next_cursor"] = encode(base64::url, found->next());
  json::object body;
  body["tenants"] = std::move(all);
  body["pagination"] = std::move(pagination);
  co_return api_response{200, std::move(body)};
}

awaitable<result<api_response>> get_tenant(const call& by, json::object given) {
  MUSTER_CO_TRY(admit_to_api(by));
  const auto found = co_await find_tenant(by, string_at(given, "tenant"));
  MUSTER_CO_TRY(found);
  co_return api_response{200, tenant_view(by, *found)};
}

awaitable<result<api_response>> put_quotas(const call& by, json::object given) {
  auto name = string_at(given, "tenant");
  given.erase("tenant");
  const auto* inner = given.if_contains("quotas");
  auto limits = quotas_of(inner != nullptr ? *inner : json::value(given));
  result<pb::Change::PutTenant> put;
  if (limits)
    *put->mutable_quotas() = std::move(*limits);
  else
    put = std::unexpected(limits.error());
  return alter_tenant(by, std::move(name), std::move(put));
}

awaitable<result<api_response>> suspend_tenant(const call& by,
                                               json::object given) {
  return alter_tenant(by, string_at(given, "tenant"), suspension(true));
}

awaitable<result<api_response>> resume_tenant(const call& by,
                                              json::object given) {
  return alter_tenant(by, string_at(given, "tenant"), suspension(false));
}

/// The roles and changes go last, because the deletion can be refused. A
/// repeated request removes those that an interrupted one has left.
awaitable<result<api_response>> delete_tenant(const call& by,
                                              json::object given) {
  MUSTER_CO_TRY(admit_to_api(by));
  const auto name = string_at(given, "tenant");
  MUSTER_CO_TRY(check_name(name));
  pb::Change removal;
  removal.set_actor(by.caller.who->name);
  removal.set_remove_tenant(name);
  const auto done = co_await change(by, act::admin, whole(name), removal);
  if (!done && done.error().code != errc::not_found)
    co_return std::unexpected(done.error());
  const auto had_remains = co_await remove_remains(by, name);
  if (!had_remains)
    co_return fail(
        had_remains.error().code,
        "cannot remove the tenant's roles and changes; repeat the request: "
            + had_remains.error().message);
  if (!done && !*had_remains)
    co_return std::unexpected(done.error());
  json::object body;
  body["success"] = true;
  body["message"] = "tenant " + name + " was deleted";
  co_return api_response{200, std::move(body)};
}

/// This works while the tenant's other requests are rejected, and explains why.
awaitable<result<api_response>> tenant_status(const call& by,
                                              json::object given) {
  const auto what = whole(string_at(given, "tenant"));
  MUSTER_CO_TRY(admit(by, act::list, what, nullptr));
  const auto found = co_await find_tenant(by, what.tenant());
  MUSTER_CO_TRY(found);
  co_return api_response{200, tenant_view(by, *found)};
}

awaitable<result<api_response>> add_application(const call& by,
                                                json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  pb::Change::PutTenant put;
  put.set_name(tenant->name());
  put.set_application(string_at(given, "name"));
  MUSTER_CO_TRY(check_name(put.application()));
  const auto done = co_await put_tenant(by, std::move(put));
  MUSTER_CO_TRY(done);
  auto view = applications_view(*done);
  view["name"] = given["name"];
  co_return api_response{201, std::move(view)};
}

awaitable<result<api_response>> delete_application(const call& by,
                                                   json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  pb::Change removal;
  removal.set_actor(by.caller.who->name);
  removal.mutable_remove_application()->set_tenant(tenant->name());
  removal.mutable_remove_application()->set_name(string_at(given, "app"));
  MUSTER_CO_TRY(check_name(removal.remove_application().name()));
  const auto done =
      co_await change(by, act::admin, whole(tenant->name()), removal);
  MUSTER_CO_TRY(done);
  co_return api_response{200, applications_view(done->tenant())};
}

awaitable<result<api_response>> list_applications(const call& by,
                                                  json::object given) {
  const auto tenant =
      co_await authorize_tenant(by, act::list, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  co_return api_response{200, applications_view(*tenant)};
}

awaitable<result<api_response>> read_audit(const call& by, json::object given) {
  constexpr std::uint64_t id_max = std::uint64_t{1} << 53;
  const auto tenant =
      co_await authorize_tenant(by, act::admin, string_at(given, "tenant"));
  MUSTER_CO_TRY(tenant);
  if (!by.shared.audit)
    co_return fail(
        errc::failed_precondition,
        "the audit log is disabled on this node; set audit.enabled=true");
  const auto size = count_or(given, "limit", 100, page_size_max);
  const auto before = count_or(given, "cursor", id_max, id_max);
  MUSTER_CO_TRY(size);
  MUSTER_CO_TRY(before);
  audit_question asked{"conflux/tenants/" + tenant->name() + "/", *before,
                       *size, tenant->created_ms()};
  auto found = co_await look_up(by.shared.audit, std::move(asked));
  MUSTER_CO_TRY(found);
  (*found)["tenant_id"] = tenant->name();
  co_return api_response{200, std::move(*found)};
}

} // namespace muster::conflux
