#include <algorithm>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/conflux/adapter.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/draft_state.hpp"

/// Changes of configs and their versions.
namespace muster::model::releases {

namespace {

using std::to_string;

/// For a promotion that a suspension or a policy holds back.
constexpr std::uint64_t promotion_retry_ms = 60'000;

/// A config and its tenant during a change.
struct edit {
  std::optional<cx::Config> was;
  cx::Config config;
  cx::Tenant tenant;
};

result<edit> open_any(const work& on, std::uint64_t id) {
  auto was = config_with(on.state, id);
  if (!was)
    return fail(errc::not_found, "there is no config " + to_string(id));
  auto tenant = tenants::get(on.state, encode(was->name().tenant()));
  if (!tenant)
    corrupt("a config has no tenant");
  return edit{was, *was, std::move(*tenant)};
}

std::unexpected<error> suspended(const cx::Tenant& tenant) {
  return fail(errc::permission_denied,
              "tenant " + tenant.name() + " is suspended");
}

result<edit> open(const work& on, std::uint64_t id) {
  auto out = open_any(on, id);
  if (out && out->tenant.is_suspended())
    return suspended(out->tenant);
  return out;
}

void save(work& on, edit& it) {
  configs::put(on.state, key_of(it.config.name()), it.config, it.was);
  tenants::put(on.state, encode(it.tenant.name()), it.tenant);
  *on.out.mutable_config() = std::move(it.config);
}

std::unexpected<error> over_quota(errc code, const cx::Tenant& tenant,
                                  std::uint64_t quota, const char* of) {
  return fail(code,
              "the quota of tenant " + tenant.name() + " is " + to_string(quota)
                  + of,
              error_reason::tenant_quota);
}

result<void> store_version(work& on, edit& it, cx::Version row) {
  const auto& quotas = it.tenant.quotas();
  auto& config = it.config;
  if (!row.has_envelope())
    row.set_size(row.content().size());
  if (quotas.config_bytes() != 0 && row.size() > quotas.config_bytes())
    return over_quota(errc::out_of_range, it.tenant, quotas.config_bytes(),
                      " bytes for a version");
  if (quotas.versions_per_config() != 0
      && config.versions() >= quotas.versions_per_config())
    return over_quota(errc::resource_exhausted, it.tenant,
                      quotas.versions_per_config(), " versions of a config");
  row.set_id(config.latest_version() + 1);
  row.set_created_ms(on.time_ms);
  if (row.format().empty())
    row.set_format(config.format());
  if (row.creator().empty())
    row.set_creator(on.actor);
  const auto key = version_key(config.id(), row.id());
  on.state.put(content_table, key, row.content());
  row.clear_content();
  versions::put(on.state, key, row);

  config.set_latest_version(row.id());
  config.set_versions(config.versions() + 1);
  config.set_format(row.format());
  config.set_is_encrypted(row.has_envelope());
  config.set_updated_ms(on.time_ms);
  it.tenant.set_stored_bytes(it.tenant.stored_bytes() + row.size());
  on.out.set_version(row.id());
  return {};
}

void erase_version(work& on, edit& it, const cx::Version& row) {
  const auto key = version_key(it.config.id(), row.id());
  versions::erase(on.state, key);
  on.state.erase(content_table, key);
  it.config.set_versions(it.config.versions() - 1);
  it.tenant.set_stored_bytes(it.tenant.stored_bytes() - row.size());
}

/// The revision is the log index, but keeps increasing even if the log
/// restarts.
cx::Release next_release(work& on, const cx::Name& name) {
  cx::Release out;
  *out.mutable_name() = name;
  out.set_revision(on.allocate_id("revision", on.index));
  out.set_time_ms(on.time_ms);
  out.set_actor(on.actor);
  return out;
}

void set_promotion_held(work& on, const cx::Name& name,
                        const std::optional<error>& violation) {
  changes::set_held(on.state, policies::conflux_scope(name.tenant()),
                    name.app() + '/' + name.env() + '/' + name.name(),
                    violation);
}

void release(work& on, cx::Config& config, std::uint64_t version,
             const std::string& comment) {
  set_promotion_held(on, config.name(), std::nullopt);
  auto told = next_release(on, config.name());
  told.set_config(config.id());
  told.set_version(version);
  told.set_description(comment);
  if (comment.empty())
    if (auto row = versions::get(on.state, version_key(config.id(), version)))
      told.set_description(row->description());
  config.set_release_revision(told.revision());
  config.set_updated_ms(on.time_ms);
  current_releases::put(on.state, key_of(config.name()), told);
  unmirrored::put(on.state, key_of(config.name()), told);
}

/// Applies the plan to `config` without storing it. Returns the released
/// version.
result<std::uint64_t> try_plan(const work& on, const cx::Plan& plan,
                               cx::Config& config) {
  for (const auto version : versions_in(plan))
    if (!on.state.get(versions::id, version_key(config.id(), version)))
      return fail(errc::not_found, "config " + to_string(config.id())
                                       + " has no version "
                                       + to_string(version));
  const auto brought = follow(plan, on.time_ms, config);
  MUSTER_TRY(check_rules(config.rules()));
  return brought;
}

/// Watchers are not notified if the rules stay the same.
result<void> carry_out(work& on, edit& it, const cx::Plan& plan) {
  const auto brought = try_plan(on, plan, it.config);
  MUSTER_TRY(brought);
  const auto& before = it.was->rules();
  const auto& after = it.config.rules();
  if (!std::equal(before.begin(), before.end(), after.begin(), after.end(),
                  [](const cx::Rule& a, const cx::Rule& b) {
                    return to_bytes(a) == to_bytes(b);
                  }))
    release(on, it.config, *brought, plan.comment());
  on.out.set_version(*brought);
  save(on, it);
  return {};
}

std::optional<error> violation_by_promotion(const work& on, cx::Config config) {
  make_canary_default(config);
  draft_state draft(on.state);
  configs::put(draft, key_of(config.name()), config);
  return changes::find_violation(on.state, draft);
}

result<void> check_webhook(const work& on, const cx::Config& config) {
  const auto id = config.approval().webhook();
  if (id == 0)
    return {};
  const auto hook = webhooks::get(on.state, encode(id));
  if (hook
      && (hook->tenant().empty() || hook->tenant() == config.name().tenant()))
    return {};
  return fail(errc::invalid_argument, "tenant " + config.name().tenant()
                                          + " has no webhook " + to_string(id));
}

} // namespace

result<cx::Tenant> active_tenant(const work& on, const std::string& name) {
  auto row = tenants::get(on.state, encode(name));
  if (row && row->is_suspended())
    return suspended(*row);
  if (row)
    return std::move(*row);
  cx::Tenant made;
  made.set_name(name);
  made.set_created_ms(on.time_ms);
  return made;
}

result<void> create(work& on, const cx::Change::Create& change) {
  const auto& given = change.config();
  const auto& name = given.name();
  auto tenant = active_tenant(on, name.tenant());
  MUSTER_TRY(tenant);
  if (on.state.get(configs::id, key_of(name)))
    return fail(errc::already_exists, "config " + name.tenant() + "/"
                                          + name.app() + "/" + name.env() + "/"
                                          + name.name() + " already exists");
  if (const auto quota = tenant->quotas().configs();
      quota != 0 && tenant->configs() >= quota)
    return over_quota(errc::resource_exhausted, *tenant, quota, " configs");
  MUSTER_TRY(check_webhook(on, given));

  edit it{std::nullopt, {}, std::move(*tenant)};
  it.tenant.set_configs(it.tenant.configs() + 1);
  auto& config = it.config;
  config.set_id(on.allocate_id("config"));
  *config.mutable_name() = name;
  config.set_format(given.format().empty() ? "text" : given.format());
  config.set_schema(given.schema());
  if (given.has_retention())
    *config.mutable_retention() = given.retention();
  if (given.has_approval())
    *config.mutable_approval() = given.approval();
  config.set_created_ms(on.time_ms);
  MUSTER_TRY(store_version(on, it, change.first()));
  config.add_rules()->set_version(1);
  release(on, config, 1, {});
  save(on, it);
  return {};
}

result<void> add_version(work& on, const cx::Change::AddVersion& change) {
  auto it = open(on, change.config());
  MUSTER_TRY(it);
  MUSTER_TRY(store_version(on, *it, change.version()));
  save(on, *it);
  return {};
}

result<void> act(work& on, const cx::Change::Act& change) {
  auto it = open(on, change.config());
  MUSTER_TRY(it);
  if (change.has_if_revision()
      && change.if_revision() != it->config.release_revision())
    return fail(errc::aborted,
                "the rules have changed: the current revision is "
                    + to_string(it->config.release_revision()));
  auto plan = change.plan();
  if (plan.publish().has_fresh()) {
    auto& publish = *plan.mutable_publish();
    MUSTER_TRY(store_version(on, *it, std::move(*publish.mutable_fresh())));
    publish.set_version(it->config.latest_version());
  }
  if (!needs_approval(on.state, it->config))
    return carry_out(on, *it, plan);
  auto trial = it->config;
  MUSTER_TRY(try_plan(on, plan, trial));
  auto proposed = propose(on, it->config, trial, plan);
  save(on, *it);
  return proposed;
}

void announce_again(work& on, const cx::Name& name) {
  auto told = current_releases::get(on.state, key_of(name));
  if (!told)
    return;
  told->set_revision(next_release(on, name).revision());
  current_releases::put(on.state, key_of(name), *told);
  unmirrored::put(on.state, key_of(name), *told);
}

result<void> execute(work& on, const cx::Proposal& approved) {
  auto it = open(on, approved.config());
  MUSTER_TRY(it);
  if (it->config.release_revision() != approved.base_revision())
    return fail(errc::aborted, "the rules have changed since the proposal");
  draft_state draft(on.state);
  work as_proposer{draft, on.time_ms, on.index, approved.proposer()};
  MUSTER_TRY(carry_out(as_proposer, *it, approved.plan()));
  if (auto violation =
          changes::find_violation(on.state, draft, changes::approval::is_given))
    return std::unexpected(std::move(*violation));
  draft.write_to(on.state);
  on.out = std::move(as_proposer.out);
  return {};
}

result<void> configure(work& on, const cx::Change::Configure& change) {
  auto it = open(on, change.config());
  MUSTER_TRY(it);
  if (change.has_schema())
    it->config.set_schema(change.schema());
  if (change.has_retention())
    *it->config.mutable_retention() = change.retention();
  if (change.has_approval()) {
    *it->config.mutable_approval() = change.approval();
    MUSTER_TRY(check_webhook(on, it->config));
  }
  it->config.set_updated_ms(on.time_ms);
  save(on, *it);
  return {};
}

result<void> remove(work& on, std::uint64_t id) {
  auto it = open(on, id);
  MUSTER_TRY(it);
  // Deleting and recreating the config would release without approval.
  if (it->config.approval().is_required())
    return fail(
        errc::failed_precondition,
        "config " + to_string(id)
            + " requires approval; disable approval before deleting it");
  for (auto page = versions::read(on.state, encode(id), {}, SIZE_MAX);
       const auto& [_, row] : page.rows)
    erase_version(on, *it, row);
  end_proposals(on, id);
  erase_overlay(on.state, it->config.name());
  set_promotion_held(on, it->config.name(), std::nullopt);
  const auto key = key_of(it->config.name());
  configs::erase(on.state, key, it->config);
  current_releases::erase(on.state, key);
  unmirrored::put(on.state, key, next_release(on, it->config.name()));
  it->tenant.set_configs(it->tenant.configs() - 1);
  tenants::put(on.state, encode(it->tenant.name()), it->tenant);
  *on.out.mutable_config() = std::move(it->config);
  return {};
}

result<void> promote(work& on, std::uint64_t id) {
  auto it = open_any(on, id);
  MUSTER_TRY(it);
  auto& config = it->config;
  const auto version = config.promoted_version();
  if (version == 0 || on.time_ms < config.promote_at_ms())
    return fail(errc::failed_precondition,
                "no canary of config " + to_string(id) + " is due");
  const auto violation = violation_by_promotion(on, config);
  if (violation || it->tenant.is_suspended()) {
    set_promotion_held(on, config.name(), violation);
    config.set_promote_at_ms(on.time_ms + promotion_retry_ms);
  } else {
    make_canary_default(config);
    release(on, config, version, "the canary became the default");
    on.out.set_version(version);
  }
  save(on, *it);
  return {};
}

result<void> prune(work& on, std::uint64_t id) {
  auto it = open_any(on, id);
  MUSTER_TRY(it);
  std::vector<cx::Version> old;
  judge_versions(on.state, it->config, on.time_ms,
                 [&old](const cx::Version& row, std::string_view kept_for) {
                   if (kept_for.empty())
                     old.push_back(row);
                   return old.size() < releases_domain::rows_max;
                 });
  auto& pruned = *on.out.mutable_pruned();
  pruned.set_time_ms(on.time_ms);
  pruned.set_versions(old.size());
  for (const auto& row : old) {
    erase_version(on, *it, row);
    pruned.set_bytes(pruned.bytes() + row.size());
  }
  save(on, *it);
  return {};
}

} // namespace muster::model::releases
