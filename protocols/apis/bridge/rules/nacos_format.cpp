#include "protocols/apis/bridge/rules/nacos_format.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "actors/core/naming/internal_namespace.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::bridge::nacos_format {

namespace {

using common::json_kind;

constexpr std::string_view unhealthy_after_key = "preserved.heart.beat.timeout";
constexpr std::string_view delete_after_key = "preserved.ip.delete.timeout";
/// Nacos 2 drops a silent client after three minutes in any case.
constexpr std::string_view copy_lifetime_ms = "180000";

std::unexpected<error> lacks(std::string_view expected) {
  return fail(errc::data_loss,
              "the response of Nacos has no " + std::string(expected));
}

/// Fields have other names in the v3 API than in v1.
const json_value& either(const json_value& object, std::string_view v3,
                         std::string_view v1) {
  return object[v3].is(json_kind::null) ? object[v1] : object[v3];
}

result<std::span<const json_value>> page_items(const json_value& response,
                                               std::string_view v1_name) {
  const auto& data = data_of(response);
  const auto& items =
      data.is(json_kind::array) ? data : either(data, "pageItems", v1_name);
  if (!items.is(json_kind::array))
    return lacks("list");
  return items.items();
}

result<service_key> key_in(const json_value& service,
                           const std::string& space) {
  service_key key{space, std::string(service["groupName"].text()),
                  std::string(either(service, "serviceName", "name").text())};
  if (key.group.empty() || key.service.empty())
    return lacks("name for a service");
  return key;
}

result<instance> instance_in(const json_value& host, std::string_view cluster) {
  const auto& health = either(host, "healthy", "valid");
  if (host["ip"].text().empty() || !health.is(json_kind::flag))
    return lacks("address or health for an instance");
  instance out;
  out.ip = host["ip"].text();
  out.port = parse_number<std::uint16_t>(host["port"].text()).value_or(0);
  out.cluster = cluster;
  const auto weight = parse_number<double>(host["weight"].text()).value_or(1);
  out.weight = weight > 0 ? std::min(weight, 10'000.0) : 0;
  out.healthy = health.text() == "true";
  out.enabled = host["enabled"].text() != "false";
  std::vector<naming::metadata_map::value_type> metadata;
  for (const auto& entry : host["metadata"].members())
    metadata.emplace_back(entry.name, entry.value.text());
  out.metadata = naming::metadata_map::from(std::move(metadata));
  return out;
}

} // namespace

const json_value& data_of(const json_value& response) {
  return response.find("code") != nullptr ? response["data"] : response;
}

result<void> read_namespaces(const json_value& response,
                             std::vector<std::string>& into) {
  const auto items = page_items(response, {});
  MUSTER_TRY(items);
  for (const auto& item : *items)
    if (const auto id = item["namespace"].text(); id != internal_namespace)
      into.emplace_back(id.empty() ? public_namespace : id);
  return {};
}

result<void> add_used_namespaces(const json_value& response,
                                 std::vector<std::string>& into) {
  // Nacos 2 has this other name.
  const auto& spaces = either(response, "META-INF/services", "services");
  if (!spaces.is(json_kind::object))
    return lacks("names of services");
  std::set<std::string> known(into.begin(), into.end());
  for (const auto& space : spaces.members())
    if (!space.name.empty() && space.name != internal_namespace
        && !space.value.items().empty() && known.emplace(space.name).second)
      into.emplace_back(space.name);
  return {};
}

result<void> read_hosts(const json_value& hosts, instance_list& into) {
  if (!hosts.is(json_kind::array))
    return lacks("list of instances");
  for (const auto& host : hosts.items()) {
    auto found = instance_in(host, host["clusterName"].text());
    MUSTER_TRY(found);
    into.push_back(std::move(*found));
  }
  return {};
}

result<void> read_cluster(const json_value& response, instance_list& into) {
  const auto& data = data_of(response);
  const auto& hosts = data.is(json_kind::array) ? data : data["list"];
  if (parse_number<std::size_t>(data["count"].text()) > hosts.items().size())
    return lacks("complete list of instances");
  return read_hosts(hosts, into);
}

result<void> read_service(const json_value& response, service_details& into) {
  const auto& data = data_of(response);
  const auto& clusters = either(data, "clusterMap", "clusters");
  if (!clusters.is_structure())
    return lacks("clusters for a service");
  for (const auto& cluster : clusters.members())
    into.clusters.emplace_back(cluster.name);
  for (const auto& cluster : clusters.items())
    into.clusters.emplace_back(cluster["name"].text());
  const auto& settings =
      data["service"].is_structure() ? data["service"] : data;
  const auto selector = settings["selector"]["type"].text();
  into.has_selector = !selector.empty() && selector != "none";
  return {};
}

result<void> read_members(const json_value& response, server_report& into) {
  const auto items = page_items(response, {});
  MUSTER_TRY(items);
  std::size_t reached = 0;
  for (const auto& member : *items) {
    if (member["address"].text().empty())
      return lacks("address for a member");
    into.members.emplace(member["address"].text());
    reached += member["state"].text() == "UP" ? 1 : 0;
  }
  into.reaches_majority = 2 * reached > items->size();
  return {};
}

std::string counts_of(const instance_list& instances) {
  return std::to_string(std::ranges::count(instances, true, &instance::healthy))
         + '/' + std::to_string(instances.size());
}

result<void> read_protection_threshold(const json_value& response,
                                       double& threshold) {
  const auto found =
      parse_number<double>(data_of(response)["protectThreshold"].text());
  if (!found)
    return lacks("protection threshold");
  threshold = *found;
  return {};
}

result<void> read_catalog(const json_value& response, const std::string& space,
                          service_listing& into) {
  const auto items = page_items(response, {});
  MUSTER_TRY(items);
  if (parse_number<std::size_t>(data_of(response)["totalCount"].text())
      > items->size())
    return lacks("complete list of services");
  for (const auto& service : *items) {
    const auto key = key_in(service, space);
    MUSTER_TRY(key);
    if (!service["clusterMap"].is(json_kind::object))
      return lacks("clusters for " + key->service);
    auto& instances = into[*key];
    for (const auto& cluster : service["clusterMap"].members())
      for (const auto& host : cluster.value["hosts"].items()) {
        auto found = instance_in(host, cluster.name);
        MUSTER_TRY(found);
        instances.push_back(std::move(*found));
      }
  }
  return {};
}

result<void> read_counts(const json_value& response, const std::string& space,
                         service_counts& into) {
  const auto items = page_items(response, "serviceList");
  MUSTER_TRY(items);
  for (const auto& service : *items) {
    const auto key = key_in(service, space);
    MUSTER_TRY(key);
    into[*key] = std::string(service["healthyInstanceCount"].text())
                     .append("/")
                     .append(service["ipCount"].text());
  }
  return {};
}

result<void> add_service_total(const json_value& response, std::size_t& total) {
  const auto count = parse_number<std::size_t>(
      either(data_of(response), "totalCount", "count").text());
  if (!count)
    return lacks("number of services");
  total += *count;
  return {};
}

result<void> read_subscribers(const json_value& response,
                              std::uint32_t& count) {
  const auto items = page_items(response, "subscribers");
  MUSTER_TRY(items);
  count = static_cast<std::uint32_t>(
      std::ranges::count_if(*items, [](const json_value& subscriber) {
        return subscriber["agent"].text() != client_name;
      }));
  return {};
}

result<void> read_config_page(const json_value& response, digest_map& into,
                              std::size_t& total) {
  const auto items = page_items(response, {});
  MUSTER_TRY(items);
  const auto count =
      parse_number<std::size_t>(data_of(response)["totalCount"].text());
  if (!count)
    return lacks("number of configs");
  total = *count;
  for (const auto& config : *items) {
    auto digest = config["content"].is(json_kind::text)
                      ? plain_md5_hex(config["content"].text())
                      : std::string(config["md5"].text());
    // Rows that were inserted with SQL can lack their MD5.
    into[std::string(either(config, "groupName", "group").text())
             .append("/")
             .append(config["dataId"].text())] =
        digest.empty() ? "unknown" : std::move(digest);
  }
  return {};
}

result<void> read_config(const json_value& response, wire::Value& into) {
  const auto& config = data_of(response);
  if (!config["content"].is(json_kind::text))
    return lacks("content for a config");
  into.set_content(std::string(config["content"].text()));
  into.set_digest(plain_md5_hex(into.content()));
  into.set_type(std::string(config["type"].text()));
  for (const auto& field : model::config_fields)
    model::bridged::set_field(
        into, field, std::string(config[field.about.nacos_name].text()));
  // Its compare-and-set uses the stored MD5, which SQL edits leave outdated.
  into.set_revision(config["md5"].text() == into.digest() ? 1 : 0);
  return {};
}

result<void> read_beta(const json_value& response, std::string& digest) {
  const auto& release = data_of(response);
  // The v1 API also reports a failure with the status 200 and without data.
  if (release.is(json_kind::null) && response["code"].text() == "200")
    return {};
  if (!release["content"].is(json_kind::text))
    return lacks("content for a beta release");
  digest = plain_md5_hex(release["content"].text());
  return {};
}

result<void> read_listeners(const json_value& response, std::uint32_t& count) {
  const auto& data = data_of(response);
  if (!data.is(json_kind::object))
    return lacks("listeners");
  // The v1 API spells it so.
  count = static_cast<std::uint32_t>(
      either(data, "listenersStatus", "lisentersGroupkeyStatus")
          .members()
          .size());
  return {};
}

void add_config(entry_listing& listing, std::string key, std::string digest) {
  if (digest.empty())
    listing.skipped[std::move(key)] = "another API manages it in Muster";
  else if (key.compare(key.find('/') + 1, 7, "cipher-") == 0)
    listing.skipped[std::move(key)] =
        "it is encrypted, so publish it on both sides";
  else
    listing.digests[std::move(key)] = std::move(digest);
}

std::string metadata_json(const instance& copy, bool is_ephemeral) {
  std::string json;
  common::json_out out(json);
  out.object();
  for (const auto& [key, value] : copy.metadata)
    if (key != unhealthy_after_key && key != delete_after_key)
      out.member(key, value);
  if (is_ephemeral)
    out.member(unhealthy_after_key, copy_lifetime_ms)
        .member(delete_after_key, copy_lifetime_ms);
  out.end();
  return json;
}

std::size_t metadata_size(const instance& copy) {
  auto metadata = copy.metadata;
  metadata.set_all({{unhealthy_after_key, copy_lifetime_ms},
                    {delete_after_key, copy_lifetime_ms}});
  std::size_t size = 0;
  for (const auto& [key, value] : metadata)
    size += key.size() + value.size();
  return size;
}

bool is_ephemeral_copy(const instance& listed) {
  return listed.metadata.contains(delete_after_key);
}

} // namespace muster::bridge::nacos_format
