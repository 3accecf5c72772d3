#include "protocols/apis/conflux/operations/steps.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/base64.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "muster/policy.pb.h"
#include "protocols/apis/conflux/guards/sealer.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/fields/lenient_fields.hpp"
#include "protocols/base/validation/content.hpp"
#include "protocols/frontend/module/change_source.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::conflux::steps {

namespace {

/// Checking longer content inline would delay the thread's other connections.
constexpr std::size_t checked_here_bytes_max = std::size_t{16} << 10;
constexpr std::size_t empty_pages_max = 200;

/// A config cannot be renamed, so a request must not appear to rename it.
result<void> check_same_name(const json::object& asked, const pb::Name& is) {
  const auto named = extract::name_parts(asked);
  MUSTER_TRY(named);
  const auto fits = [](const std::string& part, const std::string& real) {
    return part.empty() || part == real;
  };
  if (fits(named->tenant(), is.tenant()) && fits(named->app(), is.app())
      && fits(named->env(), is.env()) && fits(named->name(), is.name()))
    return {};
  return fail(errc::invalid_argument, "the config with that ID is "
                                          + path_text(is)
                                          + ", and cannot be renamed");
}

result<void> admit_to(const call& by, const json::object& asked, act wants,
                      const pb::Read& named, const pb::Found& found) {
  const bool is_there = !found.configs().empty();
  if (!is_there && named.has_id())
    return fail(errc::not_found,
                "there is no config " + std::to_string(named.id()));
  const auto& name = is_there ? found.configs(0).name() : named.name();
  MUSTER_TRY(admit(by, wants, name, tenant_in(found)));
  if (!is_there)
    return fail(errc::not_found, "there is no config " + path_text(name));
  if (!value_at(asked, "if_etag").is_null()) {
    const auto etag = extract::text(asked, "if_etag");
    MUSTER_TRY(etag);
    MUSTER_TRY(model::releases_domain::check_etag(found.configs(0), *etag));
  }
  return check_same_name(asked, name);
}

result<void> check_size(std::size_t size, const api_context& shared,
                        const pb::Tenant* tenant) {
  const auto quota = tenant != nullptr ? tenant->quotas().config_bytes() : 0;
  const bool by_quota = quota != 0 && quota < shared.content_bytes_max;
  const auto most = by_quota ? quota : shared.content_bytes_max;
  if (size <= most)
    return {};
  return fail(errc::out_of_range,
              "the content has " + std::to_string(size) + " bytes; "
                  + (by_quota ? "the tenant's quota" : "the server's limit")
                  + " is " + std::to_string(most));
}

/// Validates the content and returns its hash.
result<std::string> examine(const pb::Version& version, std::string_view schema,
                            bool has_masks) {
  MUSTER_TRY(frontend::check_document(version.format(), version.content(),
                                      schema, has_masks));
  return extract::sha256_hex(version.content());
}

/// The same, on a worker unless it is quick.
awaitable<result<std::string>> hash_if_valid(const pb::Version& version,
                                             const pb::Config& config,
                                             bool has_masks) {
  std::function<result<std::string>()> job = [&] {
    return examine(version, config.schema(), has_masks);
  };
  if (version.size() <= checked_here_bytes_max && config.schema().empty())
    co_return job();
  co_return co_await common::run_on_worker(std::move(job));
}

/// A real change is checked when it is applied.
awaitable<result<void>> check_policy(const call& by, const pb::Config& config,
                                     const pb::Version& version,
                                     bool is_sealed) {
  const auto& name = config.name();
  muster::pb::policies::Read query;
  auto& preview = *query.mutable_preview();
  preview.set_api(muster::pb::policies::Scope::CONFLUX);
  preview.set_space(name.tenant());
  preview.set_group(name.app() + '/' + name.env());
  preview.set_data_id(name.name());
  preview.set_content(version.content());
  preview.set_type(version.format());
  preview.set_stored_type(config.id() != 0 ? config.format() : "");
  preview.set_has_data_key(is_sealed);
  const frontend::store first(by.node, by.meta, model::releases::home);
  co_return co_await frontend::preview_write(first, query);
}

/// Returns the key of the latest version, or "" if that is not encrypted.
awaitable<result<std::string>> latest_kek(const call& by,
                                          const pb::Config& config) {
  pb::Read what;
  what.set_id(config.id());
  what.set_versions(true);
  what.set_limit(1);
  const auto found = co_await read(by.node, by.meta, std::move(what));
  MUSTER_CO_TRY(found);
  if (found->versions().empty())
    co_return std::string();
  co_return found->versions(0).envelope().kek();
}

} // namespace

const pb::Tenant* tenant_in(const pb::Found& found) {
  return found.tenants().empty() ? nullptr : &found.tenants(0);
}

awaitable<result<pb::Found>> locate(const call& by, const json::object& request,
                                    act wants, pb::Read query) {
  const auto named = extract::config_named(request);
  MUSTER_CO_TRY(named);
  query.MergeFrom(*named);
  auto found = co_await read(by.node, by.meta, std::move(query),
                             consistency::linearizable);
  if (found)
    MUSTER_CO_TRY(admit_to(by, request, wants, *named, *found));
  co_return found;
}

awaitable<result<pb::Found>>
filtered_page(const call& by, pb::Read query,
              std::function<bool(pb::Found&)> filter_page) {
  by.mark_checked();
  for (std::size_t pages = 0;; ++pages) {
    const auto how =
        pages == 0 ? consistency::linearizable : consistency::local;
    auto found = co_await read(by.node, by.meta, query, how);
    if (!found || filter_page(*found) || found->next().empty()
        || pages == empty_pages_max)
      co_return found;
    query.set_from(found->next());
  }
}

awaitable<result<std::set<std::string>>>
suspended_tenants(const call& by, const pb::Found& page,
                  std::vector<const pb::Name*> shown) {
  std::set<std::string> closed;
  if (const auto* only = tenant_in(page); only != nullptr && !shown.empty()) {
    MUSTER_CO_TRY(admit(by, act::list, *shown.front(), only));
    co_return closed;
  }
  std::set<std::string> seen;
  for (const auto* name : shown) {
    if (!seen.insert(name->tenant()).second)
      continue;
    pb::Read what;
    what.set_tenant(name->tenant());
    const auto found = co_await read(by.node, by.meta, std::move(what));
    MUSTER_CO_TRY(found);
    if (const auto* it = tenant_in(*found); it != nullptr && it->is_suspended())
      closed.insert(it->name());
  }
  co_return closed;
}

api_response page_of(std::string_view name, json::array items,
                     std::string_view next) {
  json::object out;
  out["count"] = items.size();
  out[name] = std::move(items);
  auto& cursor = out["pagination"].emplace_object()["next_cursor"];
  if (!next.empty())
    cursor = encode(base64::url, next);
  return {200, std::move(out)};
}

pb::Change change_by(const call& by, std::string_view kind,
                     const json::object& request) {
  pb::Change out;
  out.set_actor(frontend::account_of(by.caller));
  if (frontend::is_upgrade_complete(by.node,
                                    model::releases_domain::etag_command_set))
    out.set_if_etag(extract::text(request, "if_etag").value_or(""));
  if (const auto& key = by.idempotency_key; !key.empty()) {
    // The hash includes the key, which is not stored, so it reveals nothing
    // about encrypted content.
    out.set_idempotency_key(extract::sha256_hex(key));
    out.set_request_hash(extract::sha256_hex(key + " " + std::string(kind) + " "
                                             + extract::fingerprint(request)));
  }
  return out;
}

awaitable<result<pb::Version>> prepare(const call& by, const pb::Config& config,
                                       const pb::Tenant* tenant,
                                       extract::content content) {
  auto& version = content.version;
  if (!content.if_format.empty() && content.if_format != config.format())
    co_return fail(errc::invalid_argument, "\"content\" is missing");
  if (version.format().empty())
    version.set_format(config.format());
  // With authentication enabled, callers cannot name the creator.
  if (!frontend::account_of(by.caller).empty())
    version.clear_creator();
  version.set_size(version.content().size());
  MUSTER_CO_TRY(check_size(version.size(), by.shared, tenant));

  auto hash = co_await hash_if_valid(version, config, false);
  // A valid content costs no read of the policy.
  if (!hash) {
    const auto scope = model::policies::conflux_scope(config.name().tenant());
    const common::call_scope caller{by.node, by.meta};
    const auto has_masks = co_await frontend::has_masks(caller, scope);
    MUSTER_CO_TRY(has_masks);
    if (*has_masks)
      hash = co_await hash_if_valid(version, config, true);
  }
  MUSTER_CO_TRY(hash);
  version.set_hash(std::move(*hash));
  // Default to the config's setting, so that an omitted flag never stores a
  // secret in plain text.
  const bool is_sealed = content.is_sealed.value_or(config.is_encrypted());
  if (content.is_only_checked) {
    MUSTER_CO_TRY(co_await check_policy(by, config, version, is_sealed));
  }

  // Validation also encrypts, to test the key.
  if (!is_sealed)
    co_return std::move(version);
  if (content.kek.empty() && !content.is_sealed) {
    auto kek = co_await latest_kek(by, config);
    MUSTER_CO_TRY(kek);
    content.kek = std::move(*kek);
  }
  co_return co_await seal(*by.shared.seals, config.name(), std::move(version),
                          std::move(content.kek));
}

awaitable<result<bool>> is_released(const call& by, const pb::Config& config,
                                    const extract::content& wanted) {
  const auto* rule = model::releases::default_rule(config.rules());
  // Without read permission, the result would leak information about the
  // content.
  if (rule == nullptr || !may(by.caller, act::read, config.name()))
    co_return false;
  pb::Read what;
  what.set_id(config.id());
  what.set_version(rule->version());
  auto found = co_await read(by.node, by.meta, std::move(what));
  MUSTER_CO_TRY(found);
  if (found->versions().empty())
    co_return false;
  auto& stored = *found->mutable_versions(0);
  const auto& format = wanted.version.format();
  if (wanted.is_sealed.value_or(stored.has_envelope()) != stored.has_envelope()
      || (!wanted.kek.empty() && wanted.kek != stored.envelope().kek())
      || (!format.empty() && format != stored.format()))
    co_return false;
  const auto clear =
      co_await unseal(*by.shared.seals, config.name(), std::move(stored));
  MUSTER_CO_TRY(clear);
  co_return clear->content() == wanted.version.content();
}

awaitable<result<bool>> examine_schema(const std::string& schema) {
  if (schema.empty())
    co_return true;
  std::function<result<bool>()> job = [&schema]() -> result<bool> {
    MUSTER_TRY(validation::check_schema(schema));
    return true;
  };
  co_return co_await common::run_on_worker(std::move(job));
}

std::string format_by_ending(std::string_view name) {
  return name.contains('.') ? validation::format_named(name).value_or("text")
                            : "text";
}

api_response valid() {
  return {200,
          json::object{{"success", true},
                       {"valid", true},
                       {"message", "validation passed; nothing was stored"}}};
}

api_response released(const pb::Changed& done) {
  json::object out;
  out["config_id"] = done.config().id();
  out["version_id"] = nullptr;
  if (done.has_proposal()) {
    const auto& plan = done.proposal().plan();
    const auto id = proposal_text(done.proposal().id());
    if (!plan.has_rules())
      out["version_id"] =
          std::max(plan.publish().version(), plan.rollback().version());
    const auto status = done.proposal().status();
    out["message"] = status == pb::Proposal::PENDING
                         ? "the release is waiting for approval"
                         : "the release needs no approval, and is in progress";
    out["proposal_id"] = id;
    out["approval_status"] = pb::Proposal::Status_Name(status);
    out["approval_dashboard_url"] = "/api/v1/proposals/" + id;
    return {202, std::move(out)};
  }
  if (done.version() != 0)
    out["version_id"] = done.version();
  out["success"] = true;
  out["message"] = "released";
  out["revision"] = done.config().release_revision();
  out["releases"] = rules_view(done.config().rules());
  return {200, std::move(out)};
}

} // namespace muster::conflux::steps
