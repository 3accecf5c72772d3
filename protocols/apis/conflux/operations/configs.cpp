#include <algorithm>
#include <utility>

#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/apis/conflux/guards/sealer.hpp"
#include "protocols/apis/conflux/operations/steps.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"

/// Operations on configs and their versions.
namespace muster::conflux {

using namespace steps;

namespace {

using settings = pb::Change::Configure;

/// Everything needed to create a config.
struct whole_config {
  pb::Name name;
  extract::content first;
  settings wanted;
};

result<whole_config> whole_config_of(const json::object& asked) {
  MUSTER_TRY(extract::check_known_fields(
      asked, std::string(extract::content_field_names)
                 .append(extract::settings_field_names)));
  auto name = extract::name_parts(asked);
  MUSTER_TRY(name);
  MUSTER_TRY(extract::check_name(*name));
  auto first = extract::content_of(asked);
  MUSTER_TRY(first);
  auto wanted = extract::settings(asked);
  MUSTER_TRY(wanted);
  return whole_config{std::move(*name), std::move(*first), std::move(*wanted)};
}

void apply(const settings& wanted, pb::Config& to) {
  if (wanted.has_schema())
    to.set_schema(wanted.schema());
  if (wanted.has_retention())
    *to.mutable_retention() = wanted.retention();
  if (wanted.has_approval())
    *to.mutable_approval() = wanted.approval();
}

/// Keeps only the settings that would change `config`. Returns false if none is
/// left.
bool keep_news(settings& wanted, const pb::Config& config) {
  const auto same = [](const auto& a, const auto& b) {
    return a.SerializeAsString() == b.SerializeAsString();
  };
  if (wanted.schema() == config.schema())
    wanted.clear_schema();
  if (same(wanted.retention(), config.retention()))
    wanted.clear_retention();
  if (same(wanted.approval(), config.approval()))
    wanted.clear_approval();
  return wanted.has_schema() || wanted.has_retention() || wanted.has_approval();
}

/// Approval would be useless if the users that it restricts could turn it off.
result<void> check_rights(const call& by, const settings& news,
                          const pb::Config& config) {
  if (!news.has_approval() || !config.approval().is_required())
    return {};
  return admit(by, act::admin, config.name(), nullptr);
}

/// For `validate_only`. A real change is checked when it is applied.
awaitable<result<void>> examine_webhook(const call& by,
                                        const whole_config& it) {
  const auto id = it.wanted.approval().webhook();
  if (id == 0 || !it.first.is_only_checked)
    co_return result<void>{};
  pb::Read query;
  query.set_webhook(id);
  const auto found = co_await read(by.node, by.meta, std::move(query));
  MUSTER_CO_TRY(found);
  for (const auto& webhook : found->webhooks())
    if (webhook.tenant().empty() || webhook.tenant() == it.name.tenant())
      co_return result<void>{};
  co_return fail(errc::invalid_argument, "tenant " + it.name.tenant()
                                             + " has no webhook "
                                             + std::to_string(id));
}

/// Checks write permission, and finds the config of that name if it exists.
awaitable<result<pb::Found>> look_for(const call& by, const whole_config& it) {
  pb::Read what;
  *what.mutable_name() = it.name;
  auto found = co_await read(by.node, by.meta, std::move(what),
                             consistency::linearizable);
  MUSTER_CO_TRY(found);
  MUSTER_CO_TRY(admit(by, act::write, it.name, tenant_in(*found)));
  MUSTER_CO_TRY(co_await examine_schema(it.wanted.schema()));
  MUSTER_CO_TRY(co_await examine_webhook(by, it));
  co_return found;
}

awaitable<result<api_response>> make(const call& by, whole_config it,
                                     const pb::Tenant* tenant,
                                     pb::Change what) {
  auto& config = *what.mutable_create()->mutable_config();
  *config.mutable_name() = it.name;
  config.set_format(format_by_ending(it.name.name()));
  apply(it.wanted, config);
  const bool is_only_checked = it.first.is_only_checked;
  auto first = co_await prepare(by, config, tenant, std::move(it.first));
  MUSTER_CO_TRY(first);
  if (is_only_checked)
    co_return valid();
  *what.mutable_create()->mutable_first() = std::move(*first);
  const auto done = co_await change(by, act::write, it.name, std::move(what));
  MUSTER_CO_TRY(done);
  auto out = view_of(done->config());
  out["version_id"] = done->version();
  co_return api_response{201, std::move(out)};
}

api_response put_answer(const pb::Config& config, bool has_changed) {
  const auto* rule = model::releases::default_rule(config.rules());
  auto out = view_of(config);
  out["version_id"] = rule != nullptr ? rule->version() : 0;
  out["changed"] = has_changed;
  return {200, std::move(out)};
}

/// Validates both changes before making the first. The settings go first, so
/// that newly enabled approval applies to the content.
awaitable<result<api_response>> replace(const call& by, whole_config it,
                                        const pb::Found& found,
                                        pb::Change what) {
  auto config = found.configs(0);
  const bool has_news = keep_news(it.wanted, config);
  MUSTER_CO_TRY(check_rights(by, it.wanted, config));
  MUSTER_CO_TRY(admit(by, act::publish, it.name, nullptr));
  apply(it.wanted, config);
  const bool is_only_checked = it.first.is_only_checked;
  const auto is_same = co_await is_released(by, config, it.first);
  MUSTER_CO_TRY(is_same);
  it.first.is_only_checked = is_only_checked || *is_same;
  auto fresh =
      co_await prepare(by, config, tenant_in(found), std::move(it.first));
  MUSTER_CO_TRY(fresh);
  if (is_only_checked)
    co_return valid();
  if (has_news) {
    auto first = what;
    if (!first.idempotency_key().empty())
      first.mutable_idempotency_key()->append(" settings");
    it.wanted.set_config(config.id());
    *first.mutable_configure() = std::move(it.wanted);
    const auto set = co_await change(by, act::write, it.name, std::move(first));
    MUSTER_CO_TRY(set);
    config = set->config();
  }
  if (*is_same)
    co_return put_answer(config, has_news);
  what.mutable_act()->set_config(config.id());
  *what.mutable_act()->mutable_plan()->mutable_publish()->mutable_fresh() =
      std::move(*fresh);
  const auto done = co_await change(by, act::publish, it.name, std::move(what));
  MUSTER_CO_TRY(done);
  co_return done->has_proposal() ? released(*done)
                                 : put_answer(done->config(), true);
}

/// Keeps the configs that the caller may list. The cursor must not reveal any
/// other.
bool sift_configs(const access::caller& who, pb::Found& page) {
  auto& all = *page.mutable_configs();
  all.erase(std::remove_if(all.begin(), all.end(),
                           [&who](const pb::Config& one) {
                             return !may(who, act::list, one.name());
                           }),
            all.end());
  if (!all.empty() && !page.next().empty()) {
    const auto& last = all.rbegin()->name();
    page.set_next(
        key_codec::encode(last.tenant(), last.app(), last.env(), last.name())
        + '\0');
  }
  return !all.empty();
}

result<api_response> validate_deletion(const result<pb::Found>& found) {
  MUSTER_TRY(found);
  if (found->configs(0).approval().is_required())
    return fail(errc::failed_precondition,
                "the config requires approval; disable approval before "
                "deleting it");
  return valid();
}

api_response done_with(unsigned status, std::string_view message) {
  return {status, json::object{{"success", true}, {"message", message}}};
}

} // namespace

awaitable<result<fetched>> fetch(const call& by, pb::Name name,
                                 std::vector<pb::Label> labels,
                                 consistency how) {
  MUSTER_CO_TRY(extract::check_name(name));
  pb::Read what;
  *what.mutable_name() = name;
  auto& shown = *what.mutable_resolve();
  for (auto& label : labels)
    *shown.add_labels() = std::move(label);
  shown.set_client(std::string(by.client_ip));
  const std::string zone(model::releases::zone_in(shown.labels()));
  auto found = co_await read(by.node, by.meta, std::move(what), how);
  MUSTER_CO_TRY(found);
  const auto authorized = admit_delivery(by, name, tenant_in(*found));
  if (!authorized && may(by.caller, act::read, name))
    co_return std::unexpected(authorized.error());
  if (!authorized || found->configs().empty())
    co_return fail(errc::not_found, "there is no config " + path_text(name));
  if (found->versions().empty())
    co_return fail(errc::not_found, "no release rule of " + path_text(name)
                                        + " matches these labels");
  if (!found->selection().empty())
    frontend::note_reader(
        found->selection(),
        {.key = by.client_ip, .zone = zone, .subject = path_text(name)});
  fetched out{std::move(*found->mutable_configs(0)),
              std::move(*found->mutable_rule()),
              std::move(*found->mutable_versions(0))};
  if (out.version.has_envelope()) {
    auto clear = co_await unseal(*by.shared.seals, std::move(name),
                                 std::move(out.version));
    MUSTER_CO_TRY(clear);
    out.version = std::move(*clear);
  }
  co_return out;
}

awaitable<result<api_response>> create_config(const call& by,
                                              json::object asked) {
  auto it = whole_config_of(asked);
  MUSTER_CO_TRY(it);
  const auto found = co_await look_for(by, *it);
  MUSTER_CO_TRY(found);
  auto what = change_by(by, "create", asked);
  co_return co_await make(by, std::move(*it), tenant_in(*found),
                          std::move(what));
}

awaitable<result<api_response>> put_config(const call& by, json::object asked) {
  auto it = whole_config_of(asked);
  MUSTER_CO_TRY(it);
  const auto found = co_await look_for(by, *it);
  MUSTER_CO_TRY(found);
  auto what = change_by(by, "put", asked);
  if (!found->configs().empty())
    co_return co_await replace(by, std::move(*it), *found, std::move(what));
  auto made =
      co_await make(by, std::move(*it), tenant_in(*found), std::move(what));
  if (made && made->status == 201)
    made->body.get_object()["changed"] = true;
  co_return made;
}

awaitable<result<api_response>> list_configs(const call& by,
                                             json::object asked) {
  const auto below = extract::name_parts(asked);
  MUSTER_CO_TRY(below);
  pb::Read what;
  *what.mutable_configs_below() = *below;
  MUSTER_CO_TRY(extract::page(asked, what));
  std::function<bool(pb::Found&)> filter_page = [&by](pb::Found& page) {
    return sift_configs(by.caller, page);
  };
  const auto found =
      co_await filtered_page(by, std::move(what), std::move(filter_page));
  MUSTER_CO_TRY(found);
  std::vector<const pb::Name*> names;
  for (const auto& one : found->configs())
    names.push_back(&one.name());
  const auto closed = co_await suspended_tenants(by, *found, std::move(names));
  MUSTER_CO_TRY(closed);
  json::array items;
  for (const auto& one : found->configs())
    if (!closed->contains(one.name().tenant()))
      items.emplace_back(view_of(one));
  co_return page_of("configs", std::move(items), found->next());
}

awaitable<result<api_response>> get_config(const call& by, json::object asked) {
  const auto found = co_await locate(by, asked, act::read);
  MUSTER_CO_TRY(found);
  co_return api_response{200, view_of(found->configs(0))};
}

awaitable<result<api_response>> update_config(const call& by,
                                              json::object asked) {
  MUSTER_CO_TRY(
      extract::check_change_fields(asked, extract::settings_field_names));
  auto wanted = extract::settings(asked);
  MUSTER_CO_TRY(wanted);
  const auto found = co_await locate(by, asked, act::write);
  MUSTER_CO_TRY(found);
  const auto& config = found->configs(0);
  if (!keep_news(*wanted, config) && by.idempotency_key.empty())
    co_return api_response{200, view_of(config)};
  MUSTER_CO_TRY(check_rights(by, *wanted, config));
  MUSTER_CO_TRY(co_await examine_schema(wanted->schema()));
  auto what = change_by(by, "update", asked);
  wanted->set_config(config.id());
  *what.mutable_configure() = std::move(*wanted);
  const auto done =
      co_await change(by, act::write, config.name(), std::move(what));
  MUSTER_CO_TRY(done);
  co_return api_response{200, view_of(done->config())};
}

awaitable<result<api_response>> delete_config(const call& by,
                                              json::object asked) {
  MUSTER_CO_TRY(extract::check_change_fields(asked, "validate_only"));
  const auto is_only_checked = extract::flag(asked, "validate_only");
  MUSTER_CO_TRY(is_only_checked);
  const auto found = co_await locate(by, asked, act::remove);
  if (*is_only_checked)
    co_return validate_deletion(found);
  auto what = change_by(by, "delete", asked);
  if (found) {
    const auto& config = found->configs(0);
    what.set_remove(config.id());
    MUSTER_CO_TRY(
        co_await change(by, act::remove, config.name(), std::move(what)));
  } else {
    if (found.error().code != errc::not_found || by.idempotency_key.empty())
      co_return std::unexpected(found.error());
    // No config has ID 0, so this only checks whether a request with this
    // idempotency key has already deleted it.
    what.set_remove(0);
    const auto again = co_await change(by.node, by.meta, std::move(what));
    if (!again)
      co_return std::unexpected(again.error().code == errc::not_found
                                    ? found.error()
                                    : again.error());
    // The same user was authorized for the original request.
    by.mark_checked();
  }
  co_return done_with(200, "deleted");
}

awaitable<result<api_response>> create_version(const call& by,
                                               json::object asked) {
  MUSTER_CO_TRY(
      extract::check_change_fields(asked, extract::content_field_names));
  auto content = extract::content_of(asked);
  MUSTER_CO_TRY(content);
  const auto found = co_await locate(by, asked, act::write);
  MUSTER_CO_TRY(found);
  const auto& config = found->configs(0);
  const bool is_only_checked = content->is_only_checked;
  auto version =
      co_await prepare(by, config, tenant_in(*found), std::move(*content));
  MUSTER_CO_TRY(version);
  if (is_only_checked)
    co_return valid();
  auto what = change_by(by, "version", asked);
  what.mutable_add_version()->set_config(config.id());
  *what.mutable_add_version()->mutable_version() = std::move(*version);
  const auto done =
      co_await change(by, act::write, config.name(), std::move(what));
  MUSTER_CO_TRY(done);
  auto out = done_with(201, "stored; nobody gets it until it is released");
  json::object data;
  for (auto* to : {&data, &out.body.get_object()}) {
    (*to)["config_id"] = done->config().id();
    (*to)["version_id"] = done->version();
  }
  out.body.get_object()["etag"] =
      model::releases_domain::etag_of(done->config());
  out.body.get_object()["data"] = std::move(data);
  co_return out;
}

awaitable<result<api_response>> list_versions(const call& by,
                                              json::object asked) {
  pb::Read what;
  what.set_versions(true);
  MUSTER_CO_TRY(extract::page(asked, what));
  const auto found = co_await locate(by, asked, act::read, std::move(what));
  MUSTER_CO_TRY(found);
  json::array items;
  for (const auto& one : found->versions())
    items.emplace_back(view_of(one, found->configs(0).id()));
  co_return page_of("versions", std::move(items), found->next());
}

awaitable<result<api_response>> get_version(const call& by,
                                            json::object asked) {
  const auto id = extract::number(asked, "version_id");
  MUSTER_CO_TRY(id);
  pb::Read what;
  what.set_version(*id);
  auto found = co_await locate(by, asked, act::read, std::move(what));
  MUSTER_CO_TRY(found);
  const auto& config = found->configs(0);
  if (found->versions().empty())
    co_return fail(errc::not_found, path_text(config.name())
                                        + " has no version "
                                        + std::to_string(*id));
  auto out = view_of(found->versions(0), config.id());
  const auto clear = co_await unseal(*by.shared.seals, config.name(),
                                     std::move(*found->mutable_versions(0)));
  MUSTER_CO_TRY(clear);
  out["content_hash"] = clear->hash();
  add_content(out, clear->content());
  co_return api_response{200, std::move(out)};
}

} // namespace muster::conflux
