#include "protocols/apis/conflux/access/authorization.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/permissions/conflux.hpp"
#include "protocols/apis/conflux/maintenance/maintenance_jobs.hpp"
#include "protocols/frontend/auth/audit_record.hpp"

namespace muster::conflux {

namespace {

using record = muster::pb::AuditRecord;

record::Operation operation_of(act does) {
  switch (does) {
  case act::read:
  case act::list:
    return record::READ;
  case act::remove:
    return record::DELETE;
  default:
    return record::UPDATE;
  }
}

/// Returns the kind of change, such as "add_version", and its details.
std::string detail_of(const pb::Change& what) {
  const auto* field =
      pb::Change::descriptor()->FindFieldByNumber(what.what_case());
  if (what.has_decide())
    return "proposal " + std::to_string(what.decide().proposal()) + " "
           + pb::Proposal::Status_Name(what.decide().to());
  if (what.has_act())
    field = pb::Plan::descriptor()->FindFieldByNumber(
        what.act().plan().what_case());
  if (what.put_tenant().has_is_suspended())
    return what.put_tenant().is_suspended() ? "suspend" : "resume";
  return field != nullptr ? field->name() : std::string();
}

result<void> authorize(const call& by, act wants, const pb::Name& what,
                       const pb::Tenant* tenant, request_kind kind) {
  auto& rates = *by.shared.rates;
  const bool is_allowed = may(by.caller, wants, what);
  (is_allowed ? rates.allowed : rates.denied)
      .fetch_add(1, std::memory_order_relaxed);
  // Omit the resource's name, which a caller that used an ID may not know.
  if (!is_allowed)
    return fail(errc::permission_denied, std::string("no permission to ")
                                             .append(name_of(wants))
                                             .append(" this resource"));
  if (tenant == nullptr)
    return {};
  if (tenant->is_suspended())
    return fail(errc::permission_denied,
                "tenant " + tenant->name() + " is suspended");
  const auto quota = tenant->quotas().requests_per_minute();
  const auto here = quota == 0 ? 0 : share_of(quota, *by.node.members());
  if (rates.take(kind, tenant->name(), minute_of(by.node), here))
    return {};
  std::string why("too many requests");
  why.append(": tenant ").append(tenant->name()).append(" is limited to ");
  why.append(std::to_string(quota)).append(" requests per minute, ");
  why.append(std::to_string(here)).append(" of them on this node");
  return fail(errc::resource_exhausted, std::move(why),
              error_reason::tenant_rate_limit);
}

result<void> admit_as(request_kind kind, const call& by, act wants,
                      const pb::Name& name, const pb::Tenant* tenant) {
  auto verdict = authorize(by, wants, name, tenant, kind);
  if (verdict)
    by.mark_checked();
  else
    record_in_audit_log(by, wants, name, &verdict.error());
  return verdict;
}

/// Returns the config that `update` adds a version to, or 0.
std::uint64_t config_with_new_version(const pb::Change& update) {
  return update.act().plan().publish().has_fresh()
             ? update.act().config()
             : update.add_version().config();
}

/// Versions that only wait for the next collection must not use up the quota.
/// Collecting them takes a command of its own, which older members apply too.
awaitable<result<pb::Changed>> change_or_collect_first(const call& by,
                                                       pb::Change update) {
  const auto config = config_with_new_version(update);
  // Without a schedule, versions are deleted only on an operator's request.
  if (config == 0 || by.shared.background_jobs->next_collection_ms(0) == 0)
    co_return co_await change(by.node, by.meta, std::move(update));
  auto done = co_await change(by.node, by.meta, update);
  if (done || done.error().code != errc::resource_exhausted
      || done.error().reason != error_reason::tenant_quota)
    co_return done;
  pb::Change collection;
  collection.set_prune(config);
  const auto pruned = co_await change(by.node, by.meta, std::move(collection));
  if (!pruned || pruned->config().retention().rules().empty())
    co_return done;
  co_return co_await change(by.node, by.meta, std::move(update));
}

} // namespace

result<void> admit(const call& by, act wants, const pb::Name& name,
                   const pb::Tenant* tenant) {
  const bool is_read = wants == act::read || wants == act::list;
  return admit_as(is_read ? request_kind::read : request_kind::change, by,
                  wants, name, tenant);
}

result<void> admit_delivery(const call& by, const pb::Name& name,
                            const pb::Tenant* tenant) {
  return admit_as(request_kind::delivery, by, act::read, name, tenant);
}

awaitable<result<pb::Changed>> change(const call& by, act does, pb::Name of,
                                      pb::Change update) {
  MUSTER_CO_TRY(by.require_checked(name_of(does)));
  auto detail = by.shared.audit ? detail_of(update) : std::string();
  auto done = co_await change_or_collect_first(by, std::move(update));
  if (done && done->version() != 0)
    detail += " version=" + std::to_string(done->version());
  if (done && done->has_proposal())
    detail += " proposal=" + std::to_string(done->proposal().id());
  if (done && done->is_repeated())
    detail += " repeated";
  record_in_audit_log(by, does, of, done ? nullptr : &done.error(), detail);
  co_return done;
}

void record_in_audit_log(const call& by, act does, const pb::Name& of,
                         const error* failure, std::string_view detail) {
  if (!by.shared.audit)
    return;
  const common::permission needs{common::scope::accounts, common::action::none};
  common::audited_request what{.needs = needs,
                               .who = by.caller,
                               .subject = does == act::admin ? record::OTHER
                                                             : record::CONFIG};
  std::string text(detail);
  if (failure != nullptr) {
    const bool is_refused =
        failure->code == errc::permission_denied
        || failure->reason == error_reason::tenant_rate_limit;
    what.outcome = is_refused ? record::DENIED : record::FAILED;
    text.append(text.empty() ? "" : ": ").append(failure->message);
  }
  const auto resource = "conflux" + object_of(of);
  auto out = common::audit_record(
      what, {&resource, 1},
      {.transport =
           by.caller.through == access::transport_kind::grpc ? "grpc" : "http",
       // The log merges rejections with equal text; tenants must stay apart.
       .request = "conflux " + std::string(name_of(does))
                  + (is_plain_name(of.tenant()) ? " in " + of.tenant() : ""),
       .address = by.caller.from,
       .code = static_cast<std::uint32_t>(failure != nullptr ? failure->code
                                                             : errc::ok),
       .trace = by.meta.trace,
       .detail = text});
  out.set_operation(detail.starts_with("create") ? record::CREATE
                                                 : operation_of(does));
  by.shared.audit->add(std::move(out));
}

std::uint64_t minute_of(const api::node& node) {
  return static_cast<std::uint64_t>(to_unix_ms(node.time().wall())) / 60'000;
}

std::uint64_t share_of(std::uint64_t quota, const api::member_list& members) {
  std::uint64_t sharers = 1;
  std::uint64_t rank = 0;
  for (const auto& one : members.all)
    if (one.id != members.self && one.state != api::member_state::down
        && one.state != api::member_state::starting) {
      ++sharers;
      rank += one.id < members.self ? 1 : 0;
    }
  const auto share = quota / sharers + (rank < quota % sharers ? 1 : 0);
  return quota == 0 ? 0 : std::max<std::uint64_t>(share, 1);
}

} // namespace muster::conflux
