#include "protocols/apis/bridge/rules/catalog_form.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"

namespace muster::bridge::catalog_form {

namespace {

constexpr std::uint32_t instance_weight_max = 10'000;

void set_weights(const instance& copy, pb::HostedServiceRecord& to) {
  auto weights = copy.metadata.get(weights_key);
  const auto fallback = catalog::weight_in_catalog(copy);
  to.set_weight_passing(
      parse_number<std::uint32_t>(take_until(weights, '/')).value_or(fallback));
  to.set_weight_warning(parse_number<std::uint32_t>(weights).value_or(
      catalog::has_warning(copy) ? fallback : 1));
}

void set_state(const instance& copy, pb::CheckRecord& to) {
  if (!copy.enabled)
    to.set_type(std::string(catalog::maintenance));
  if (!is_serving(copy)) {
    to.set_output(copy.healthy ? "Disabled" : "Unhealthy");
  } else if (catalog::has_warning(copy)) {
    to.set_status(pb::CheckRecord::WARNING);
    to.set_output("A check warns");
  } else {
    to.set_status(pb::CheckRecord::PASSING);
    to.set_output("Healthy");
  }
}

/// The view has one instance for each address, with its override.
void apply_override(const naming::hosted_instance& hosted, instance& to) {
  const auto& [shown, registered] = std::tie(*hosted.shown, *hosted.registered);
  if (shown.enabled != registered.enabled && !is_drained(hosted))
    to.enabled = shown.enabled;
  if (shown.weight != registered.weight) {
    to.weight = shown.weight;
    to.metadata.set(weights_key, "");
  }
  for (const auto& [key, value] : shown.metadata)
    if (registered.metadata.get(key) != value && key != drain_mark_key
        && key != import_mark_key && !is_reserved(key, value))
      to.metadata.set(key, value);
}

} // namespace

bool is_reserved(std::string_view key, std::string_view value) {
  return key == id_key || key == node_key || key == node_address_key
         || key == uses_node_address_key || key == weights_key
         || key == catalog::tags_key
         || (key == catalog::status_key && value == catalog::warning_status);
}

std::string derived_id(std::string_view service, const instance& listed) {
  return std::string(service) + '-' + catalog::host_name_of(listed.ip) + '-'
         + std::to_string(listed.port);
}

instance instance_of(const pb::HostRecord& host,
                     const pb::HostedServiceRecord& service,
                     pb::CheckRecord::Status status, bool is_in_maintenance) {
  instance out;
  out.ip = service.address().empty() ? host.address() : service.address();
  out.port = static_cast<std::uint16_t>(service.port());
  out.enabled = !is_in_maintenance;
  out.healthy = status != pb::CheckRecord::CRITICAL;
  const bool warns = status == pb::CheckRecord::WARNING;
  out.weight =
      std::clamp(warns ? service.weight_warning() : service.weight_passing(),
                 1U, instance_weight_max);
  const auto weights = std::to_string(service.weight_passing()) + '/'
                       + std::to_string(service.weight_warning());
  const auto tags =
      catalog::write_tags({service.tags().begin(), service.tags().end()});
  std::vector<naming::metadata_map::value_type> entries;
  for (const auto& pair : service.meta())
    entries.emplace_back(pair.first, pair.second);
  entries.emplace_back(node_key, host.name());
  entries.emplace_back(node_address_key, host.address());
  entries.emplace_back(weights_key, weights);
  if (service.id() != derived_id(service.name(), out))
    entries.emplace_back(id_key, service.id());
  if (service.address().empty())
    entries.emplace_back(uses_node_address_key, "true");
  if (!service.tags().empty())
    entries.emplace_back(catalog::tags_key, tags);
  if (warns)
    entries.emplace_back(catalog::status_key, catalog::warning_status);
  out.metadata = naming::metadata_map::from(std::move(entries));
  return out;
}

instance instance_of(const catalog::instance& stored) {
  auto status = pb::CheckRecord::PASSING;
  bool is_in_maintenance = false;
  for (const auto* check : catalog::checks_of(stored))
    if (check->type() == catalog::maintenance)
      is_in_maintenance = true;
    else
      status = std::min(status, check->status());
  return instance_of(*stored.on->record, *stored.what, status,
                     is_in_maintenance);
}

pb::Registration registration_of(std::string_view service,
                                 const instance& copy) {
  const auto& metadata = copy.metadata;
  const auto text_or = [&](std::string_view key, std::string fallback) {
    return metadata.contains(key) ? std::string(metadata.get(key))
                                  : std::move(fallback);
  };
  pb::Registration out;
  auto& host = *out.mutable_host();
  host.set_name(text_or(node_key, catalog::host_name_of(copy.ip)));
  host.set_address(text_or(node_address_key, std::string(copy.ip)));
  auto& record = *out.add_services();
  record.set_id(text_or(id_key, derived_id(service, copy)));
  record.set_name(std::string(service));
  if (!metadata.contains(uses_node_address_key))
    record.set_address(std::string(copy.ip));
  record.set_port(copy.port);
  set_weights(copy, record);
  for (auto& tag : catalog::read_tags(metadata.get(catalog::tags_key)))
    record.add_tags(std::move(tag));
  for (const auto& [key, value] : metadata)
    if (!is_reserved(key, value))
      (*record.mutable_meta())[std::string(key)] = value;
  set_state(copy, *out.add_checks());
  return out;
}

instance_map originals_in(const naming::service_view* view,
                          const catalog::service* stored,
                          std::string_view name) {
  instance_map originals;
  std::map<address, const naming::hosted_instance*> from_catalog;
  if (view != nullptr) {
    for (const auto& hosted : view->hosts)
      if (hosted->is_from_catalog())
        from_catalog[address_of(*hosted->shown)] = hosted.get();
      else
        add_original(originals, *hosted);
  }
  if (stored == nullptr)
    return originals;
  for (const auto& listed : stored->instances) {
    if (listed.what->name() != name || !listed.what->kind().empty())
      continue;
    auto original = instance_of(listed);
    if (is_copy(original) || is_from_sync_tool(original))
      continue;
    if (const auto hosted = from_catalog.find(
            {std::string(catalog::ip_of(listed)), original.port});
        hosted != from_catalog.end())
      apply_override(*hosted->second, original);
    add_original(originals, original);
  }
  return originals;
}

} // namespace muster::bridge::catalog_form
