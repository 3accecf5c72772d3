#include "protocols/apis/k8s/rules/exports.hpp"

#include <algorithm>
#include <bit>
#include <map>
#include <set>
#include <tuple>

#include <boost/json/serialize.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/md5.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::k8s {

namespace {
namespace exporting {

constexpr std::string_view source_annotation = "muster.io/service";
constexpr std::string_view gone_annotation = "muster.io/gone-since";
constexpr std::string_view port_name = "default";
constexpr std::size_t label_bytes_max = 63;
/// Addresses are spread by hash, which stays far below the limit of 1,000.
constexpr std::size_t endpoints_per_slice = 250;

/// Null if Kubernetes accepts the address in an EndpointSlice.
const char* why_refused(const std::optional<ip_address>& ip) {
  if (!ip)
    return "is not an IP address";
  const auto& b = ip->bytes;
  if (!ip->v6)
    return b[0] == 127                  ? "is a loopback address"
           : b[0] == 169 && b[1] == 254 ? "is a link-local address"
           : b[0] == 0 || b[0] >= 224   ? "is not the address of one host"
                                        : nullptr;
  if (b[0] == 0xFE && (b[1] & 0xC0U) == 0x80)
    return "is a link-local address";
  // The first range has the loopback address and mapped IPv4 addresses.
  return (b[0] == 0 && b[1] == 0) || b[0] == 0xFF
             ? "is not a routable IPv6 address"
             : nullptr;
}

struct state {
  bool is_serving = false;
  bool is_enabled = false;
  auto operator<=>(const state&) const = default;
};
/// By port and by whether the address is IPv6, and then by address.
using endpoint_groups =
    std::map<std::pair<std::uint16_t, bool>, std::map<std::string, state>>;

struct collected {
  endpoint_groups groups;
  std::size_t refused = 0;
  std::string first_refusal;
};

collected collect(const sync_rules& rules, const naming::service_view& view) {
  collected out;
  const auto own_source = rules.source() + '/';
  for (const auto& host : view.hosts) {
    const auto& one = *host->shown;
    if (one.port == 0
        || (host->is_synced()
            && host->client_id.view().starts_with(own_source)))
      continue;
    const auto ip = ip_address::parse(one.ip);
    if (const auto* why = why_refused(ip); why == nullptr) {
      auto& known = out.groups[{one.port, ip->v6}][ip->text()];
      known =
          std::max(known, state{one.healthy, one.enabled && one.weight > 0});
    } else if (out.refused++ == 0) {
      out.first_refusal = to_utf8(one.ip.view().substr(0, 100)) + ' ' + why;
    }
  }
  return out;
}

json::object labels_for(const sync_rules& rules) {
  return {{owner_label, rules.owner}};
}

/// The port stays while instances come and go, unless metadata sets another.
std::int64_t port_of(const naming::service_view& view, const collected& found,
                     const json::value* observed, export_plan& out) {
  if (const auto given = view.definition.metadata.get("k8s.port");
      !given.empty()) {
    if (const auto port = parse_number<std::uint16_t>(given).value_or(0))
      return port;
    out.problems.emplace_back("the service metadata k8s.port is ignored, "
                              "because it is not a number from 1 to 65535");
  }
  if (observed != nullptr)
    for (const auto& one : items_at(*observed, {"spec", "ports"}))
      return number_at(one, {"port"});
  return found.groups.empty() ? 80 : found.groups.begin()->first.first;
}

json::object service_for(const sync_rules& rules, const std::string& source,
                         std::int64_t port) {
  const json::object only{
      {"name", port_name}, {"port", port}, {"protocol", "TCP"}};
  return {
      {"metadata", json::object{{"labels", labels_for(rules)},
                                {"annotations",
                                 json::object{{source_annotation, source}}}}},
      {"spec",
       json::object{{"selector", nullptr}, {"ports", json::array(1, only)}}}};
}

/// kube-proxy refuses connections to a cluster IP without endpoints, so the
/// Service gets only the families of its instances. Its first one cannot
/// change.
void set_families(const endpoint_groups& groups, const json::value* observed,
                  json::object& spec, export_plan& out) {
  std::set<std::string_view> used;
  for (const auto& [kind, endpoints] : groups)
    used.insert(kind.second ? "IPv6" : "IPv4");
  if (used.empty())
    return;
  const auto has = observed != nullptr
                       ? items_at(*observed, {"spec", "ipFamilies"})
                       : std::span<const json::value>();
  const auto first = has.empty() ? *used.begin() : text_at(has.front());
  if (!used.contains(first))
    out.problems.push_back(
        "the Service's first cluster IP is " + std::string(first)
        + ", but no instance is; delete the Service to have it created again");
  if (used.size() > 1 || !used.contains(first)) {
    spec["ipFamilyPolicy"] = "PreferDualStack";
  } else if (observed == nullptr || has.size() > 1) {
    spec["ipFamilyPolicy"] = "SingleStack";
    spec["ipFamilies"] = json::array(1, json::string(first));
    if (observed != nullptr)
      spec["clusterIPs"] =
          json::array(1, value_at(*observed, {"spec", "clusterIP"}));
  }
}

/// A service whose instances are all down is cleaned up after a minute. Its
/// Service stays for longer, because pods remember the cluster IP. Returns a
/// stand-in for the service during that time, and sets when it went.
naming::service_view_ptr stand_in_for(const sync_rules& rules,
                                      const export_input& from,
                                      std::string_view source,
                                      std::uint64_t& gone_since) {
  auto out = std::make_shared<naming::service_view>();
  out->key.space = take_until(source, '/');
  const auto mark = source.find("@@");
  if (from.was_defined || mark == std::string_view::npos)
    return nullptr;
  out->key.group = source.substr(0, mark);
  out->key.service = source.substr(mark + 2);
  gone_since = std::min(
      from.now_s,
      parse_number<std::uint64_t>(
          text_at(*from.service, {"metadata", "annotations", gone_annotation}))
          .value_or(from.now_s));
  const bool stays = export_id(rules, out->key) == from.id
                     && from.now_s - gone_since < rules.export_keep_s;
  return stays ? out : nullptr;
}

void set_gone_since(std::optional<std::uint64_t> since,
                    const json::value* observed, json::object& service) {
  auto& annotations = service["metadata"].at("annotations").get_object();
  if (since)
    annotations[gone_annotation] = std::to_string(*since);
  else if (observed != nullptr)
    annotations[gone_annotation] = nullptr;
}

json::object slice_for(const sync_rules& rules, std::string_view service,
                       std::uint16_t port, bool is_ipv6) {
  auto labels = labels_for(rules);
  labels[service_name_label] = service;
  labels["endpointslice.kubernetes.io/managed-by"] = "muster";
  const json::object only{
      {"name", port_name}, {"port", std::int64_t{port}}, {"protocol", "TCP"}};
  return {{"metadata", json::object{{"labels", labels}}},
          {"addressType", is_ipv6 ? "IPv6" : "IPv4"},
          {"ports", json::array(1, only)},
          {"endpoints", json::array()}};
}

std::map<std::string, json::object> slices_for(const sync_rules& rules,
                                               std::string_view service,
                                               const endpoint_groups& groups) {
  std::map<std::string, json::object> out;
  for (const auto& [kind, endpoints] : groups) {
    const auto [port, is_ipv6] = kind;
    const auto count =
        std::bit_ceil(1 + endpoints.size() / endpoints_per_slice);
    for (const auto& [address, is] : endpoints) {
      auto& slice = out[slice_prefix(service) + std::to_string(port)
                        + (is_ipv6 ? "-v6-" : "-")
                        + std::to_string(stable_hash(address) % count)];
      if (slice.empty())
        slice = slice_for(rules, service, port, is_ipv6);
      // Not `terminating`, because kube-proxy falls back to such endpoints.
      const bool is_ready = is.is_serving && is.is_enabled;
      slice["endpoints"].get_array().push_back(
          json::object{{"addresses", json::array(1, json::string(address))},
                       {"conditions", json::object{{"ready", is_ready}}}});
    }
  }
  return out;
}

/// `observed` and `wanted` may be null.
void reconcile(std::string path, std::string_view name,
               const json::value* observed, json::object* wanted,
               export_plan& out) {
  if (observed == nullptr) {
    if (wanted == nullptr)
      return;
    // Unlike a server-side apply, this cannot take over another's object.
    (*wanted)["metadata"].get_object()["name"] = name;
    out.requests.push_back(
        {"POST", std::move(path), {}, json::serialize(*wanted)});
    return;
  }
  path.append("/").append(name);
  const json::object same{{"uid", text_at(*observed, {"metadata", "uid"})}};
  if (!value_at(*observed, {"metadata", "deletionTimestamp"}).is_null())
    return;
  if (wanted == nullptr)
    out.requests.push_back(
        {"DELETE",
         std::move(path),
         {},
         json::serialize(json::object{{"preconditions", same}})});
  else if (!satisfies(*observed, *wanted))
    out.requests.push_back(
        patch_request(std::move(path), *observed, std::move(*wanted)));
}

/// New slices come before removals, so that no endpoint is missing meanwhile.
void reconcile_slices(const export_input& from,
                      std::map<std::string, json::object>& slices,
                      export_plan& out) {
  const auto path = slices_path(namespace_in(from.id));
  std::map<std::string_view, const json::value*> observed;
  for (const auto* one : from.slices)
    observed[text_at(*one, {"metadata", "name"})] = one;
  for (auto& [name, wanted] : slices) {
    const auto was = observed.extract(name);
    reconcile(path, name, was ? was.mapped() : nullptr, &wanted, out);
  }
  for (const auto& [name, one] : observed)
    reconcile(path, name, one, nullptr, out);
}

} // namespace exporting
} // namespace

std::optional<json::value> read_whole(const json::value& from) {
  json::value out(from, json::storage_ptr());
  if (!value_at(out, {"metadata"}).is_object())
    return std::nullopt;
  // Only watch events have the first two.
  for (const auto* name : {"kind", "apiVersion", "status"})
    out.get_object().erase(name);
  out.at("metadata").get_object().erase("managedFields");
  return out;
}

std::string kubernetes_name(const service_key& key) {
  const auto whole =
      key.group == default_group ? key.service : key.group + '-' + key.service;
  std::string out;
  for (const char c : whole)
    if (ascii::is_alnum(c))
      out += ascii::to_lower(c);
    else if (!out.empty() && (c == '-' || out.back() != '-'))
      out += '-';
  out.erase(out.find_last_not_of('-') + 1);
  const bool needs_hash =
      out.empty() || out.size() > exporting::label_bytes_max;
  if (out.empty() || !ascii::is_alpha(out.front()))
    out.insert(0, out.empty() ? "s" : "s-");
  if (!needs_hash && out.size() <= exporting::label_bytes_max)
    return out;
  return out.substr(0, exporting::label_bytes_max - 9) + '-'
         + plain_md5_hex(whole).substr(0, 8);
}

std::optional<std::string> export_id(const sync_rules& rules,
                                     const service_key& key) {
  for (const auto& one : rules.exports)
    if (one.space.matches(key.space) && one.group.matches(key.group)
        && one.service.matches(key.service))
      return one.to + '/' + kubernetes_name(key);
  return std::nullopt;
}

std::string services_path(std::string_view space) {
  return "/api/v1/namespaces/" + std::string(space) + "/services";
}

std::string slices_path(std::string_view space) {
  return "/apis/discovery.k8s.io/v1/namespaces/" + std::string(space)
         + "/endpointslices";
}

std::string slice_prefix(std::string_view id) {
  return std::string(id) + ".muster-";
}

api_request patch_request(std::string path, const json::value& observed,
                          json::object patch) {
  auto& metadata = patch["metadata"];
  (metadata.is_object() ? metadata.get_object()
                        : metadata.emplace_object())["resourceVersion"] =
      text_at(observed, {"metadata", "resourceVersion"});
  return {"PATCH", std::move(path), {}, json::serialize(patch)};
}

export_plan plan_export(const sync_rules& rules, const export_input& from) {
  export_plan out;
  const auto name = name_in(from.id);
  const auto space = namespace_in(from.id);
  const auto present =
      from.service == nullptr
          ? ""
          : text_at(*from.service,
                    {"metadata", "annotations", exporting::source_annotation});
  const auto source_of = [](const naming::service_view_ptr& view) {
    return to_utf8(text_of(view->key));
  };
  // The service that has the name keeps it, even without instances.
  auto candidates = from.candidates;
  std::ranges::stable_partition(
      candidates, [&](const auto& view) { return source_of(view) == present; });
  std::optional<std::uint64_t> gone_since;
  if (!present.empty()
      && (candidates.empty() || source_of(candidates.front()) != present)) {
    std::uint64_t since = 0;
    if (auto kept = exporting::stand_in_for(rules, from, present, since)) {
      candidates.insert(candidates.begin(), std::move(kept));
      gone_since = since;
    }
  }
  std::optional<json::object> service;
  std::map<std::string, json::object> slices;
  for (const auto& view : candidates) {
    const auto found = exporting::collect(rules, *view);
    if (found.refused != 0)
      out.problems.push_back(
          source_of(view) + " has instances that Kubernetes would refuse ("
          + std::to_string(found.refused) + "): " + found.first_refusal);
    if (found.groups.empty() && source_of(view) != present)
      continue;
    if (service) {
      out.problems.push_back(source_of(view) + " is not exported, because "
                             + out.exported + " has the same name");
      continue;
    }
    out.exported = source_of(view);
    service = exporting::service_for(
        rules, out.exported,
        exporting::port_of(*view, found, from.service, out));
    out.is_defined = view->definition.by_hand;
    exporting::set_families(found.groups, from.service,
                            (*service)["spec"].get_object(), out);
    exporting::set_gone_since(gone_since, from.service, *service);
    if (from.service != nullptr)
      slices = exporting::slices_for(rules, name, found.groups);
    for (const auto& [kind, endpoints] : found.groups)
      out.endpoints += endpoints.size();
  }
  exporting::reconcile(services_path(space), name, from.service,
                       service ? &*service : nullptr, out);
  exporting::reconcile_slices(from, slices, out);
  return out;
}

} // namespace muster::k8s
