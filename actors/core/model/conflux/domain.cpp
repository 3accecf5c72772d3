#include "actors/core/model/conflux/domain.hpp"

#include <algorithm>
#include <initializer_list>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/draft_state.hpp"
#include "actors/core/model/policy/rules.hpp"

namespace muster::model {

namespace releases {

std::uint64_t work::allocate_id(std::string_view kind, std::uint64_t floor) {
  return changes::allocate_id(state, kind, floor);
}

namespace {

using cx::Change;
using std::to_string;
using limits = releases_domain;

/// More than one, so that old entries are removed faster than new ones arrive.
constexpr std::size_t forgotten_per_key = 4;
constexpr int retention_rules_max = 8;

// -- checks -------------------------------------------------------------------

result<void> all(std::initializer_list<result<void>> checks) {
  for (const auto& fine : checks)
    MUSTER_TRY(fine);
  return {};
}

result<void> require(bool holds, const char* otherwise) {
  return holds ? result<void>{} : fail(errc::invalid_argument, otherwise);
}

result<void> check_text(const char* what, std::string_view text,
                        std::size_t bytes_max = limits::text_bytes_max) {
  if (text.size() <= bytes_max && is_utf8(text))
    return {};
  return fail(errc::invalid_argument, std::string(what)
                                          + " must be UTF-8 of at most "
                                          + to_string(bytes_max) + " bytes");
}

result<void> check_envelope(const cx::Envelope& given) {
  return require(!given.wrapped_dek().empty()
                     && given.ByteSizeLong() <= limits::text_bytes_max,
                 "the wrapped data key is missing or too long");
}

result<void> check_version(const cx::Version& given) {
  return all({check_text("description", given.description()),
              check_text("creator", given.creator()),
              check_text("format", given.format(), limits::key_bytes_max),
              check_text("hash", given.hash(), limits::key_bytes_max),
              given.has_envelope() ? check_envelope(given.envelope())
                                   : result<void>{}});
}

result<void> check_settings(std::string_view schema,
                            const cx::Retention& retention) {
  return all({check_text("schema", schema, limits::schema_bytes_max),
              require(retention.rules_size() <= retention_rules_max,
                      "a retention policy has at most 8 rules")});
}

result<void> check_plan(const cx::Plan& plan) {
  const auto& publish = plan.publish();
  return all(
      {require(plan.what_case() != cx::Plan::WHAT_NOT_SET,
               "the plan is missing"),
       check_text("comment", plan.comment()), check_rules(plan.rules().rules()),
       check_version(publish.fresh()), check_labels(publish.canary_labels()),
       require(publish.make_default_after_mins() == 0
                   || !publish.canary_labels().empty(),
               "make_default_after_mins requires a canary with labels")});
}

result<void> check_part_if_any(const char* what, std::string_view text) {
  return text.empty() ? result<void>{} : check_part(what, text);
}

result<void> check_webhook_change(const cx::Webhook& hook) {
  return all({check_part_if_any("tenant", hook.tenant()),
              require(!hook.url().empty(), "the webhook's URL is missing"),
              check_text("name", hook.name()), check_text("URL", hook.url()),
              require(hook.ByteSizeLong() <= 2 * limits::text_bytes_max,
                      "a webhook definition must not exceed 8192 bytes")});
}

result<void> check_body(const Change& change) {
  switch (change.what_case()) {
  case Change::kCreate: {
    const auto& config = change.create().config();
    return all({check_name(config.name()),
                check_text("format", config.format(), limits::key_bytes_max),
                check_settings(config.schema(), config.retention()),
                check_version(change.create().first())});
  }
  case Change::kAddVersion:
    return check_version(change.add_version().version());
  case Change::kAct:
    return check_plan(change.act().plan());
  case Change::kConfigure:
    return check_settings(change.configure().schema(),
                          change.configure().retention());
  case Change::kDecide:
    return all({check_text("comment", change.decide().comment()),
                require(change.decide().to() >= cx::Proposal::APPROVED
                            && change.decide().to() <= cx::Proposal::EXECUTED,
                        "invalid proposal decision")});
  case Change::kPutTenant:
    return all({check_part("tenant", change.put_tenant().name()),
                check_part_if_any("app", change.put_tenant().application())});
  case Change::kRemoveTenant:
    return check_part("tenant", change.remove_tenant());
  case Change::kRemoveApplication:
    return all({check_part("tenant", change.remove_application().tenant()),
                check_part("app", change.remove_application().name())});
  case Change::kAddWebhook:
    return check_webhook_change(change.add_webhook());
  case Change::kRewrap:
    return check_envelope(change.rewrap().envelope());
  case Change::WHAT_NOT_SET:
    return missing("change type");
  default:
    return {};
  }
}

// -- small changes ------------------------------------------------------------

result<void> put_tenant(work& on, const Change::PutTenant& what) {
  const auto was = tenants::get(on.state, encode(what.name()));
  if (was && what.is_new())
    return fail(errc::already_exists,
                "tenant " + what.name() + " already exists");
  if (!was && !what.is_new())
    return fail(errc::not_found, "there is no tenant " + what.name());
  auto& row = *on.out.mutable_tenant() = was.value_or(cx::Tenant{});
  row.set_name(what.name());
  if (!was)
    row.set_created_ms(on.time_ms);
  if (what.has_quotas())
    *row.mutable_quotas() = what.quotas();
  if (what.has_is_suspended())
    row.set_is_suspended(what.is_suspended());
  const auto& known = row.applications();
  if (!what.application().empty()
      && std::count(known.begin(), known.end(), what.application()) == 0) {
    if (known.size() >= limits::applications_max)
      return fail(errc::resource_exhausted,
                  "a tenant declares at most "
                      + to_string(limits::applications_max) + " applications",
                  error_reason::tenant_quota);
    row.add_applications(what.application());
  }
  tenants::put(on.state, encode(what.name()), row);
  return {};
}

result<void> rewrap(work& on, const Change::Rewrap& what) {
  const auto key = version_key(what.config(), what.version());
  auto row = versions::get(on.state, key);
  if (!row)
    return fail(errc::not_found, "there is no such version");
  if (!row->has_envelope())
    return fail(errc::failed_precondition, "the version is not encrypted");
  *row->mutable_envelope() = what.envelope();
  versions::put(on.state, key, *row);
  on.out.set_version(row->id());
  return {};
}

void mirrored(work& on, const cx::Release& done) {
  const auto key = key_of(done.name());
  const auto owed = unmirrored::get(on.state, key);
  if (!owed || owed->revision() != done.revision())
    return;
  unmirrored::erase(on.state, key);
  auto config = configs::get(on.state, key);
  if (!config || config->mirror_note() == done.mirror_note())
    return;
  config->set_mirror_note(done.mirror_note());
  configs::put(on.state, key, *config);
}

result<void> mirror_again(work& on, std::uint64_t id) {
  const auto key = on.state.get(configs_by_id::id, encode(id));
  const auto row = key ? current_releases::get(on.state, *key) : std::nullopt;
  if (!row)
    return fail(errc::not_found, "there is no config " + to_string(id));
  unmirrored::put(on.state, *key, *row);
  // Wakes the leader's background job without waking any watcher.
  on.state.put(maintenance_table, encode("mirror"), encode(on.index));
  return {};
}

bool is_stale(const cx::Remembered& row, std::uint64_t time_ms) {
  return row.time_ms() + limits::day_ms <= time_ms;
}

void forget_outcomes(work& on, std::size_t at_most) {
  const auto oldest =
      outcomes::read_by<outcomes_by_age>(on.state, {}, {}, at_most);
  for (const auto& [key, row] : oldest.rows)
    if (is_stale(row, on.time_ms))
      outcomes::erase(on.state, key, row);
}

result<void> check_condition(const work& on, const Change& change) {
  if (change.if_etag().empty())
    return {};
  // At most one of these is set. The change itself reports a missing config.
  const auto id =
      std::max({change.add_version().config(), change.act().config(),
                change.configure().config(), change.remove()});
  const auto config = config_with(on.state, id);
  return config ? releases_domain::check_etag(*config, change.if_etag())
                : result<void>{};
}

pb::changes::Operation::Attempt attempt_of(const Change& change) {
  pb::changes::Operation::Attempt out;
  out.set_delivery(change.delivered().delivery());
  out.set_again_at_ms(change.delivered().again_at_ms());
  return out;
}

result<void> dispatch(work& on, const Change& change) {
  MUSTER_TRY(check_condition(on, change));
  switch (change.what_case()) {
  case Change::kCreate:
    return create(on, change.create());
  case Change::kAddVersion:
    return add_version(on, change.add_version());
  case Change::kAct:
    return act(on, change.act());
  case Change::kConfigure:
    return configure(on, change.configure());
  case Change::kRemove:
    return remove(on, change.remove());
  case Change::kDecide:
    return decide(on, change.decide());
  case Change::kPutTenant:
    return put_tenant(on, change.put_tenant());
  case Change::kRemoveTenant:
    return remove_tenant(on, change.remove_tenant());
  case Change::kRemoveApplication:
    return remove_application(on, change.remove_application());
  case Change::kAddWebhook:
    return add_webhook(on, change.add_webhook());
  case Change::kRemoveWebhook:
    return remove_webhook(on, change.remove_webhook());
  case Change::kDelivered:
    changes::record_attempt(on.state, on.time_ms, attempt_of(change));
    return {};
  case Change::kPrune:
    return prune(on, change.prune());
  case Change::kPromote:
    return promote(on, change.promote());
  case Change::kCollected:
    collections::put(on.state, last_collection, change.collected());
    forget_outcomes(on, limits::rows_max);
    return {};
  case Change::kRewrap:
    return rewrap(on, change.rewrap());
  case Change::kMirrored:
    for (const auto& done : change.mirrored().releases())
      mirrored(on, done);
    return {};
  case Change::kMirrorAgain:
    return mirror_again(on, change.mirror_again());
  case Change::WHAT_NOT_SET:
    break;
  }
  return fail(errc::unimplemented, "unknown change type");
}

/// A rejection is not remembered, because it had no effect that could be
/// repeated.
result<void> dispatch_once(work& on, const Change& change) {
  if (change.idempotency_key().empty())
    return dispatch(on, change);
  const auto key = encode(change.actor(), change.idempotency_key());
  const auto known = outcomes::get(on.state, key);
  if (known && !is_stale(*known, on.time_ms)) {
    if (known->request_hash() != change.request_hash())
      return fail(errc::failed_precondition,
                  "the idempotency key was used for another request");
    if (!on.out.ParseFromString(known->changed()))
      corrupt("a remembered outcome does not parse");
    on.out.set_is_repeated(true);
    return {};
  }
  MUSTER_TRY(dispatch(on, change));
  cx::Remembered row;
  row.set_request_hash(change.request_hash());
  row.set_time_ms(on.time_ms);
  row.set_changed(to_bytes(on.out));
  outcomes::put(on.state, key, row, known);
  forget_outcomes(on, forgotten_per_key);
  return {};
}

} // namespace

void mirror_refused_again(work& on, const std::string& tenant) {
  std::vector<std::uint64_t> refused;
  scan_prefix(on.state, configs::id, encode(tenant),
              [&refused](std::string_view /*key*/, std::string_view raw) {
                const auto row = configs::parse(raw);
                if (policies::is_violation_text(row.mirror_note()))
                  refused.push_back(row.id());
                return true;
              });
  for (const auto id : refused)
    std::ignore = mirror_again(on, id);
}

} // namespace releases

std::string releases_domain::etag_of(const pb::conflux::Config& config) {
  return std::to_string(config.release_revision()) + '-'
         + std::to_string(config.latest_version()) + '-'
         + std::to_string(config.updated_ms());
}

result<void> releases_domain::check_etag(const pb::conflux::Config& config,
                                         const std::string& expected) {
  if (etag_of(config) != expected)
    return fail(errc::aborted, "the config has changed since it was read");
  return {};
}

std::uint32_t
releases_domain::command_set_of(const pb::conflux::Change& change) {
  if (change.act().plan().publish().ends_canaries())
    return canary_end_command_set;
  if (change.has_remove_tenant() || change.has_remove_application())
    return tenant_removal_command_set;
  if (!change.add_webhook().decision_secret().empty())
    return decision_secret_command_set;
  return change.if_etag().empty() ? command_set : etag_command_set;
}

result<void> releases_domain::check(const pb::conflux::Change& change) {
  using releases::check_text;
  return releases::all(
      {check_text("the user's name", change.actor()),
       check_text("the idempotency key", change.idempotency_key(),
                  key_bytes_max),
       releases::require(change.request_hash().size() <= key_bytes_max,
                         "the request's hash is too long"),
       check_text("the entity tag", change.if_etag(), key_bytes_max),
       releases::check_body(change)});
}

applied releases_domain::apply(const apply_step& step,
                               const pb::conflux::Change& change) {
  draft_state draft(step.state);
  releases::work on{draft, step.time_ms, step.index.value, change.actor()};
  if (auto done = releases::dispatch_once(on, change); !done)
    return step.refuse(std::move(done.error()));
  draft.write_to(step.state);
  auto out = step.done(on.out.config().id(), false);
  out.result.data = to_bytes(on.out);
  return out;
}

} // namespace muster::model
