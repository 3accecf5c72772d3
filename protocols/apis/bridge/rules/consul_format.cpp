#include "protocols/apis/bridge/rules/consul_format.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::bridge::consul_format {

namespace {

using common::json_kind;

// Consul refuses a whole registration that exceeds one of these.
constexpr std::size_t meta_pairs_max = 64;
constexpr std::size_t meta_key_bytes_max = 128;
constexpr std::size_t meta_value_bytes_max = 512;

/// The flags with which Consul's clients mark their locks and semaphores.
constexpr std::uint64_t lock_flags[] = {0x2ddccbc058a50c18, 0xe0f69a2baa414de0};

result<void> check_list(const json_value& response) {
  if (!response.is(json_kind::array))
    return fail(errc::data_loss, "the response of Consul is not a list");
  return {};
}

instance instance_in(const json_value& entry) {
  const auto& service = entry["Service"];
  instance out;
  out.ip = service["Address"].text().empty() ? entry["Node"]["Address"].text()
                                             : service["Address"].text();
  out.port = parse_number<std::uint16_t>(service["Port"].text()).value_or(0);
  pb::HostedServiceRecord record;
  for (const auto& tag : service["Tags"].items())
    record.add_tags(std::string(tag.text()));
  for (const auto& pair : service["Meta"].members())
    (*record.mutable_meta())[std::string(pair.name)] = pair.value.text();
  out.metadata = catalog::metadata_of(record);
  std::string_view weight = "Passing";
  for (const auto& check : entry["Checks"].items()) {
    const auto id = check["CheckID"].text();
    if (id == "_node_maintenance" || id.starts_with("_service_maintenance:"))
      out.enabled = false;
    else if (check["Status"].text() == "warning")
      weight = "Warning";
    else if (check["Status"].text() != "passing")
      out.healthy = false;
  }
  if (weight == "Warning" && out.healthy)
    out.metadata.set(catalog::status_key, catalog::warning_status);
  out.weight = std::clamp(
      parse_number<unsigned>(service["Weights"][weight].text()).value_or(1), 1U,
      10'000U);
  return out;
}

std::string copy_id(std::string_view service, const instance& copy) {
  return std::string(service) + '-' + catalog::host_name_of(copy.ip) + '-'
         + std::to_string(copy.port);
}

void write_metadata(common::json_out& out, const instance& copy) {
  auto tags = catalog::read_tags(copy.metadata.get(catalog::tags_key));
  out.key("Meta").object().member(export_mark_key,
                                  copy.metadata.get(export_mark_key));
  std::size_t pairs = 1;
  for (const auto& [key, value] : copy.metadata) {
    if (key == export_mark_key || key == catalog::tags_key
        || (key == catalog::status_key && value == catalog::warning_status))
      continue;
    auto tag = std::string(key).append("=").append(value);
    if (std::ranges::count(tags, tag) != 0)
      continue;
    if (key.empty() || !ascii::is_made_of(key, "-_")
        || key.starts_with("consul-") || key.size() > meta_key_bytes_max
        || value.size() > meta_value_bytes_max || ++pairs > meta_pairs_max)
      tags.push_back(std::move(tag));
    else
      out.member(key, value);
  }
  out.end().key("Tags").values(tags);
}

} // namespace

result<void> read_instances(const json_value& response, std::string_view name,
                            instance_list& into) {
  MUSTER_TRY(check_list(response));
  // Consul ignores the case of the name in the request.
  for (const auto& entry : response.items())
    if (entry["Service"]["Service"].text() == name
        && entry["Service"]["Kind"].text().empty())
      into.push_back(instance_in(entry));
  return {};
}

result<void> read_health(const json_value& response, health_digests& into) {
  MUSTER_TRY(check_list(response));
  const auto state_of = [](const json_value& check) {
    std::uint64_t digest = 0;
    for (const auto* field : {"Node", "CheckID", "Status"})
      digest = stable_hash(check[field].text(), digest);
    return digest;
  };
  std::map<std::string_view, std::uint64_t> nodes;
  for (const auto& check : response.items())
    if (check["ServiceName"].text().empty())
      nodes[check["Node"].text()] += state_of(check);
  for (const auto& check : response.items())
    into[std::string(check["ServiceName"].text())] +=
        state_of(check) + nodes[check["Node"].text()];
  return {};
}

std::string registration(std::string_view node, std::string_view service,
                         const instance& copy) {
  const auto id = copy_id(service, copy);
  std::string json;
  common::json_out out(json);
  // No client uses the node's address, because each copy has its own.
  out.object().member("Node", node).member("Address", "127.0.0.1");
  out.key("Service").object().member("ID", id).member("Service", service);
  out.member("Address", std::string_view(copy.ip)).member("Port", copy.port);
  const bool warns = catalog::has_warning(copy);
  const auto weight = catalog::weight_in_catalog(copy);
  out.key("Weights").object().member("Warning", warns ? weight : 1U);
  out.member("Passing", weight).end();
  write_metadata(out, copy);
  out.end().key("Check").object().member("CheckID", "service:" + id);
  out.member("Name", "State in Muster").member("ServiceID", id);
  if (!is_serving(copy))
    out.member("Status", "critical")
        .member("Output", copy.healthy ? "Disabled" : "Unhealthy");
  else if (warns)
    out.member("Status", "warning").member("Output", "A check warns");
  else
    out.member("Status", "passing").member("Output", "Healthy");
  out.end().end();
  return json;
}

std::string deregistration(std::string_view node, std::string_view service,
                           const instance& copy) {
  std::string json;
  common::json_out out(json);
  out.object().member("Node", node);
  out.member("ServiceID", copy_id(service, copy)).end();
  return json;
}

result<void> read_key(const json_value& item, wire::Value& into) {
  const auto encoded = item["Value"].text();
  auto content = decode(base64::plain, encoded.substr(0, encoded.find('=')));
  const auto flags = parse_number<std::uint64_t>(item["Flags"].text());
  const auto index = parse_number<std::uint64_t>(item["ModifyIndex"].text());
  if (!content || !flags || !index)
    return fail(errc::data_loss, "the response of Consul has a malformed key");
  into.set_digest(model::bridged::digest_of_key(*content, *flags));
  into.set_content(std::move(*content));
  into.set_flags(*flags);
  into.set_revision(*index);
  return {};
}

result<void> read_keys(const json_value& response, entry_listing& into) {
  MUSTER_TRY(check_list(response));
  for (const auto& item : response.items()) {
    wire::Value value;
    if (item["Session"].text().empty())
      MUSTER_TRY(read_key(item, value));
    add_key(into, std::string(item["Key"].text()), value.digest());
  }
  return {};
}

void add_key(entry_listing& listing, std::string key, std::string digest) {
  const auto has_flags = [&digest](std::uint64_t flags) {
    return digest.ends_with('-' + std::to_string(flags));
  };
  if (!is_utf8(key) || key.contains(replacement_character))
    listing.skipped[to_utf8(key)] = "its name is not UTF-8";
  else if (digest.empty() || std::ranges::any_of(lock_flags, has_flags))
    listing.skipped[std::move(key)] =
        "it is a lock, so its users must move together";
  else
    listing.digests[std::move(key)] = std::move(digest);
}

} // namespace muster::bridge::consul_format
