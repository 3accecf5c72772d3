#include <map>
#include <set>

#include "actors/core/base/text.hpp"
#include "actors/core/naming/override_lifetime.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/naming_command.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/http/handlers.hpp"
#include "protocols/apis/nacos/http/naming_forms.hpp"
#include "protocols/apis/nacos/http/read.hpp"

/// Overrides that operators lay over instances: update, patch, metadata in
/// batches.
namespace muster::nacos {

namespace {

using common::json_out;
using put_mode = pb::OverridePut;

/// Where an override goes, owning its texts.
struct place_key {
  std::string ip;
  std::uint16_t port = 0;
  std::string cluster;
};

place_key owned(const instance_place& place) {
  return {std::string{place.ip}, place.port, std::string{place.cluster}};
}

void set_metadata(pb::OverrideRecord& out,
                  const naming::metadata_map& metadata) {
  for (const auto& [key, value] : metadata)
    (*out.mutable_metadata())[std::string(key)] = value;
}

awaitable<or_error<void>> lay_over(context& c, const service_key& key,
                                   place_key place, pb::OverrideRecord values,
                                   pb::OverridePut::Metadata mode) {
  auto command = stamped(c);
  auto& put = *command.mutable_override_put();
  common::set_key(*put.mutable_key(), key);
  put.set_ip(std::move(place.ip));
  put.set_port(place.port);
  put.set_cluster(std::move(place.cluster));
  *put.mutable_record() = std::move(values);
  put.set_metadata(mode);
  const auto done = co_await common::change_service(asker_of(c), key,
                                                    share(std::move(command)));
  if (!done)
    co_return refuse(to_api_error(done.error()));
  co_return or_error<void>{};
}

/// PUT: weight, enabled and metadata all replace what was laid over before; the
/// instance need not be there, the service must.
awaitable<or_error<void>> update_instance(context& c, naming_names how) {
  const auto key = read_service_key(c, how);
  if (!key)
    co_return refuse(key.error());
  const auto instance = read_instance(c, how);
  if (!instance)
    co_return refuse(instance.error());
  if (!exists(view_of(c, key->view()).get()))
    co_return refuse(
        {400, wire_code::instance_error,
         "service not found, namespace: " + key->space
             + ", service: Service{namespace='" + key->space + "', group='"
             + key->group + "', name='" + key->service + "', ephemeral="
             + (instance->ephemeral ? "true" : "false") + ", revision=0}"});
  if (const auto local = common::check_not_remote(c.node, key->view(),
                                                  instance->ip, instance->port);
      !local)
    co_return refuse(to_api_error(local.error()));
  pb::OverrideRecord values;
  values.set_weight(instance->weight);
  values.set_enabled(instance->enabled);
  set_metadata(values, instance->metadata);
  place_key place{instance->ip, instance->port, instance->cluster};
  co_return co_await lay_over(c, *key, std::move(place), std::move(values),
                              put_mode::REPLACE);
}

/// What a PATCH sends; only what is there changes.
struct patch_form {
  pb::OverrideRecord values;
  pb::OverridePut::Metadata metadata = put_mode::KEEP;
};

or_error<patch_form> read_patch(const context& c) {
  const auto& params = c.request.params();
  patch_form form;
  if (const auto text = trim(params.get("metadata"));
      !text.empty() && text != "null") {
    const auto metadata =
        read_metadata(text, wire_code::instance_metadata_error);
    if (!metadata)
      return refuse(metadata.error());
    if (auto fault = check_metadata(*metadata, parts_of(c).rules))
      return refuse(illegal_name(std::move(*fault)));
    set_metadata(form.values, *metadata);
    form.metadata = put_mode::REPLACE;
  }
  if (const auto text = trim(params.get("weight")); !text.empty()) {
    const auto weight = read_weight(text);
    if (!weight)
      return refuse(weight.error());
    form.values.set_weight(*weight);
  }
  if (const auto flag = trim(params.get("enabled")); !flag.empty())
    form.values.set_enabled(truth(flag));
  if (const auto text = trim(params.get("keepSeconds")); !text.empty()) {
    const auto seconds = parse_number<std::uint32_t>(text);
    if (!seconds || *seconds > naming::keep_seconds_max)
      return refuse(invalid("keepSeconds must be a whole number from 0 to "
                            + std::to_string(naming::keep_seconds_max)));
    if (!form.values.has_enabled() || form.values.enabled())
      return refuse(invalid("keepSeconds requires enabled=false"));
    form.values.set_keep_seconds(*seconds);
  }
  return form;
}

awaitable<or_error<void>> patch(context& c, naming_names how) {
  const auto key = read_service_key(c, how);
  if (!key)
    co_return refuse(key.error());
  const auto place = read_place(c.request, how);
  if (!place)
    co_return refuse(place.error());
  auto form = read_patch(c);
  if (!form)
    co_return refuse(form.error());
  if (const auto local =
          common::check_not_remote(c.node, key->view(), place->ip, place->port);
      !local)
    co_return refuse(to_api_error(local.error()));
  const auto view = view_of(c, key->view());
  const auto host =
      find_host(view.get(), *key, place->ip, place->port, place->cluster);
  if (!host)
    co_return refuse(host.error());
  auto where = owned(*place);
  co_return co_await lay_over(c, *key, std::move(where),
                              std::move(form->values), form->metadata);
}

/// The instances that a batch names; all if it names none or is broken.
std::vector<naming::hosted_ptr> batch_targets(const naming::service_view& view,
                                              std::string_view instances) {
  const auto list = common::parse_json(instances, client_json);
  const auto all = [&view] {
    return std::vector(view.hosts.begin(), view.hosts.end());
  };
  if (!list || (*list)->items().empty())
    return all();
  std::vector<naming::hosted_ptr> targets;
  for (const auto& item : (*list)->items()) {
    if (!item.is(common::json_kind::object))
      return all();
    const auto wanted = parse_instance(item);
    if (!wanted)
      return all();
    for (const auto& host : hosts_at(view.hosts, wanted->ip, wanted->port))
      if (host->shown->cluster == wanted->cluster)
        targets.push_back(host);
  }
  return targets;
}

/// Repeated merges would otherwise grow a record without limit.
or_error<void> check_merged_size(const std::vector<naming::hosted_ptr>& targets,
                                 const naming::metadata_map& added) {
  constexpr std::size_t bytes_max = std::size_t{1} << 20U;
  std::size_t added_bytes = 0;
  for (const auto& [key, value] : added)
    added_bytes += key.size() + value.size();
  std::set<const naming::hosted_instance*> checked;
  for (const auto& host : targets) {
    if (!checked.insert(host.get()).second)
      continue;
    auto bytes = added_bytes;
    for (const auto& [key, value] : host->shown->metadata)
      bytes += added.contains(key) ? 0 : key.size() + value.size();
    if (bytes > bytes_max)
      return refuse(invalid("metadata of " + host->shown->ip + " would have "
                            + std::to_string(bytes)
                            + " bytes; reduce it to at most "
                            + std::to_string(bytes_max)));
  }
  return {};
}

/// Earlier versions take a broken list for all instances, and any length.
or_error<void> check_batch_v3(const context& c,
                              const naming::metadata_map& metadata) {
  if (auto fault = check_metadata(metadata, parts_of(c).rules))
    return refuse(illegal_name(std::move(*fault)));
  const auto text = trim(c.request.params().get("instances"));
  if (text.empty() || text == "null")
    return {};
  const auto list = common::parse_json(text, client_json);
  const auto is_instance = [](const common::json_value& item) {
    return item.is(common::json_kind::object) && parse_instance(item);
  };
  if (!list || !(*list)->is(common::json_kind::array)
      || !std::ranges::all_of((*list)->items(), is_instance))
    return refuse(invalid("instances must be a JSON list of instances"));
  return {};
}

/// `{"updated":["ip:port:unknown:DEFAULT:ephemeral"]}`
awaitable<or_error<std::string>> change_metadata(context& c, naming_names how,
                                                 put_mode::Metadata mode) {
  const auto& params = c.request.params();
  const auto key = read_service_key(c, how);
  if (!key)
    co_return refuse(key.error());
  const auto text = need(params, "metadata", [how](std::string_view name) {
    return how == naming_names::v1 ? missing_required(name)
                                   : missing_form(name);
  });
  if (!text)
    co_return refuse(text.error());
  const auto nulls = mode == put_mode::REMOVE_KEYS ? null_members::empty
                                                   : null_members::left_out;
  const auto metadata =
      read_metadata(*text, wire_code::instance_metadata_error, nulls);
  if (!metadata)
    co_return refuse(metadata.error());
  if (how == naming_names::v3)
    if (const auto fine = check_batch_v3(c, *metadata); !fine)
      co_return refuse(fine.error());
  pb::OverrideRecord values;
  set_metadata(values, *metadata);
  const auto view = view_of(c, key->view());
  const auto targets = view ? batch_targets(*view, params.get("instances"))
                            : std::vector<naming::hosted_ptr>{};
  if (mode == put_mode::MERGE)
    if (const auto fine = check_merged_size(targets, *metadata); !fine)
      co_return refuse(fine.error());
  std::string body;
  json_out out(body);
  out.object().key("updated").array();
  for (const auto& host : targets) {
    const auto& shown = *host->shown;
    place_key place{shown.ip, shown.port, shown.cluster};
    auto copy = values;
    const auto done =
        co_await lay_over(c, *key, std::move(place), std::move(copy), mode);
    if (!done)
      co_return refuse(done.error());
    out.value(shown.ip + ':' + std::to_string(shown.port) + ":unknown:"
              + shown.cluster + (shown.ephemeral ? ":ephemeral" : ":persist"));
  }
  out.end().end();
  co_return body;
}

response batch_reply(context& c, naming_names how, or_error<std::string> done) {
  if (how == naming_names::v1)
    return done ? json_reply(std::move(*done))
                : error_reply(family::naming_v1, c.request, done.error());
  return done ? envelope(*done)
              : error_reply(family::envelope, c.request, done.error());
}

} // namespace

awaitable<response> instance_update_v1(context& c) {
  const auto done = co_await update_instance(c, naming_names::v1);
  co_return done ? text_reply(200, "ok")
                 : error_reply(family::naming_v1, c.request, done.error());
}

awaitable<response> instance_update_v2(context& c) {
  const auto done = co_await update_instance(c, naming_names::v2);
  co_return done ? envelope(R"("ok")")
                 : error_reply(family::envelope, c.request, done.error());
}

awaitable<response> instance_patch_v1(context& c) {
  const auto done = co_await patch(c, naming_names::v1);
  co_return done ? text_reply(200, "ok")
                 : error_reply(family::naming_v1, c.request, done.error());
}

awaitable<response> instance_patch_v2(context& c) {
  // The framework misses these before the name is looked at.
  struct row {
    std::string_view name;
    std::string_view type;
  };
  for (const auto& [name, type] :
       {row{"serviceName", "String"}, row{"ip", "String"},
        row{"port", "Integer"}, row{"weight", "Double"},
        row{"enabled", "Boolean"}, row{"metadata", "String"}})
    if (!c.request.params().find(name))
      co_return error_reply(family::envelope, c.request,
                            missing_argument(name, type));
  const auto done = co_await patch(c, naming_names::v2_grouped);
  co_return done ? text_reply(200, "ok")
                 : error_reply(family::envelope, c.request, done.error());
}

awaitable<response> instance_metadata_put_v1(context& c) {
  auto done = co_await change_metadata(c, naming_names::v1, put_mode::MERGE);
  co_return batch_reply(c, naming_names::v1, std::move(done));
}

awaitable<response> instance_metadata_remove_v1(context& c) {
  auto done =
      co_await change_metadata(c, naming_names::v1, put_mode::REMOVE_KEYS);
  co_return batch_reply(c, naming_names::v1, std::move(done));
}

awaitable<response> instance_metadata_put_v2(context& c) {
  auto done = co_await change_metadata(c, naming_names::v2, put_mode::MERGE);
  co_return batch_reply(c, naming_names::v2, std::move(done));
}

awaitable<response> instance_metadata_remove_v2(context& c) {
  auto done =
      co_await change_metadata(c, naming_names::v2, put_mode::REMOVE_KEYS);
  co_return batch_reply(c, naming_names::v2, std::move(done));
}

awaitable<response> instance_update_admin(context& c) {
  const auto done = co_await update_instance(c, naming_names::v3);
  co_return done ? envelope(R"("ok")")
                 : error_reply(family::envelope, c.request, done.error());
}

awaitable<response> instance_patch_admin(context& c) {
  const auto done = co_await patch(c, naming_names::v3);
  co_return done ? envelope(R"("ok")")
                 : error_reply(family::envelope, c.request, done.error());
}

awaitable<response> instance_metadata_put_admin(context& c) {
  auto done = co_await change_metadata(c, naming_names::v3, put_mode::MERGE);
  co_return batch_reply(c, naming_names::v3, std::move(done));
}

awaitable<response> instance_metadata_remove_admin(context& c) {
  auto done = co_await change_metadata(c, naming_names::v3, put_mode::REMOVE_KEYS);
  co_return batch_reply(c, naming_names::v3, std::move(done));
}

} // namespace muster::nacos
