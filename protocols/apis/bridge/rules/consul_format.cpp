#include "protocols/apis/bridge/rules/consul_format.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "actors/core/model/catalog/kv.hpp"
#include "protocols/apis/bridge/rules/catalog_form.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::bridge::consul_format {

namespace {

using common::json_kind;

// Consul refuses a whole registration that exceeds one of these.
constexpr std::size_t meta_pairs_max = 64;
constexpr std::size_t meta_key_bytes_max = 128;
constexpr std::size_t meta_value_bytes_max = 512;

result<void> check_list(const json_value& response) {
  if (!response.is(json_kind::array))
    return fail(errc::data_loss, "the response of Consul is not a list");
  return {};
}

instance instance_in(const json_value& entry) {
  const auto& service = entry["Service"];
  const auto number = [](const json_value& value, std::uint32_t fallback) {
    return parse_number<std::uint32_t>(value.text()).value_or(fallback);
  };
  pb::HostRecord host;
  host.set_name(std::string(entry["Node"]["Node"].text()));
  host.set_address(std::string(entry["Node"]["Address"].text()));
  pb::HostedServiceRecord record;
  record.set_id(std::string(service["ID"].text()));
  record.set_name(std::string(service["Service"].text()));
  record.set_address(std::string(service["Address"].text()));
  record.set_port(number(service["Port"], 0));
  record.set_weight_passing(number(service["Weights"]["Passing"], 1));
  record.set_weight_warning(number(service["Weights"]["Warning"], 1));
  for (const auto& tag : service["Tags"].items())
    record.add_tags(std::string(tag.text()));
  for (const auto& pair : service["Meta"].members())
    (*record.mutable_meta())[std::string(pair.name)] = pair.value.text();
  auto status = pb::CheckRecord::PASSING;
  bool is_in_maintenance = false;
  for (const auto& check : entry["Checks"].items()) {
    const auto id = check["CheckID"].text();
    if (id == "_node_maintenance" || id.starts_with("_service_maintenance:"))
      is_in_maintenance = true;
    else if (check["Status"].text() == "warning")
      status = std::min(status, pb::CheckRecord::WARNING);
    else if (check["Status"].text() != "passing")
      status = pb::CheckRecord::CRITICAL;
  }
  return catalog_form::instance_of(host, record, status, is_in_maintenance);
}

/// What Consul would refuse as metadata becomes a tag.
void write_metadata(common::json_out& out, const instance& copy) {
  auto tags = catalog::read_tags(copy.metadata.get(catalog::tags_key));
  out.key("Meta").object().member(export_mark_key,
                                  copy.metadata.get(export_mark_key));
  std::size_t pairs = 1;
  for (const auto& [key, value] : copy.metadata) {
    if (key == export_mark_key || catalog_form::is_reserved(key, value))
      continue;
    if (!key.empty() && ascii::is_made_of(key, "-_")
        && !key.starts_with("consul-") && key.size() <= meta_key_bytes_max
        && value.size() <= meta_value_bytes_max && ++pairs <= meta_pairs_max)
      out.member(key, value);
    else if (auto tag = std::string(key).append("=").append(value);
             !std::ranges::contains(tags, tag))
      tags.push_back(std::move(tag));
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

std::vector<std::string> leftover_check_removals(const json_value& response) {
  std::vector<std::string> removals;
  for (const auto& entry : response.items())
    for (const auto& check : entry["Checks"].items())
      if (check["Name"].text() == export_check_name
          && entry["Service"]["Meta"][export_mark_key].text().empty()) {
        common::json_out out(removals.emplace_back());
        out.object().member("Node", entry["Node"]["Node"].text());
        out.member("CheckID", check["CheckID"].text()).end();
      }
  return removals;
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

result<void> read_nodes(const json_value& response, std::string_view bridge_id,
                        node_map& into) {
  MUSTER_TRY(check_list(response));
  for (const auto& node : response.items())
    into[ascii::lower(node["Node"].text())] = {
        std::string(node["Node"].text()), std::string(node["Address"].text()),
        node["Meta"][export_mark_key].text() == bridge_id
            || node["Node"].text() == own_node_name(bridge_id)};
  return {};
}

std::string own_node_name(std::string_view bridge_id) {
  return "muster-bridge-" + std::string(bridge_id);
}

std::string registration(const pb::Registration& wanted, const instance& copy,
                         std::string_view bridge_id) {
  const auto& service = wanted.services(0);
  const auto& check = wanted.checks(0);
  std::string json;
  common::json_out out(json);
  out.object().member("Node", wanted.host().name());
  out.member("Address", wanted.host().address());
  out.member("SkipNodeUpdate", wanted.keeps_host());
  out.key("NodeMeta").object().member(export_mark_key, bridge_id).end();
  out.key("Service").object().member("ID", service.id());
  out.member("Service", service.name()).member("Address", service.address());
  out.member("Port", service.port());
  out.key("Weights").object().member("Warning", service.weight_warning());
  out.member("Passing", service.weight_passing()).end();
  write_metadata(out, copy);
  out.end().key("Check").object().member("CheckID", "service:" + service.id());
  out.member("Name", export_check_name).member("ServiceID", service.id());
  out.member("Status",
             ascii::lower(pb::CheckRecord::Status_Name(check.status())));
  out.member("Output", check.output()).end().end();
  return json;
}

std::string deregistration(std::string_view node, std::string_view service_id) {
  std::string json;
  common::json_out out(json);
  out.object().member("Node", node);
  if (!service_id.empty())
    out.member("ServiceID", service_id);
  out.end();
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
  const auto flags = parse_number<std::uint64_t>(
      std::string_view(digest).substr(digest.rfind('-') + 1));
  if (!is_utf8(key) || key.contains(replacement_character))
    listing.skipped[to_utf8(key)] = "its name is not UTF-8";
  else if (digest.empty() || model::catalog::marks_lock(flags.value_or(0)))
    listing.skipped[std::move(key)] =
        "it is a lock, so its users must move together";
  else
    listing.digests[std::move(key)] = std::move(digest);
}

} // namespace muster::bridge::consul_format
