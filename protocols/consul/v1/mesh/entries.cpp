#include "protocols/consul/v1/mesh/entries.hpp"

#include <algorithm>

#include "protocols/common/text/words.hpp"
#include "protocols/consul/v1/base/documents.hpp"
#include "protocols/consul/v1/base/endpoint.hpp"
#include "protocols/consul/v1/base/json_filters.hpp"

namespace muster::consul::v1 {

namespace {

constexpr std::string_view failed = "Request decoding failed: ";

struct entry_kind {
  std::string_view name;
  kind read_as, written_as;
  std::string_view keys; ///< beside those of all kinds
};
constexpr std::string_view common_keys =
    "Kind Name Meta Namespace Partition Hash CreateIndex ModifyIndex";
constexpr entry_kind kinds[] = {
    {"service-defaults", kind::service, kind::service,
     "Protocol Mode TransparentProxy MutualTLSMode MeshGateway Expose "
     "ExternalSNI UpstreamConfig Destination MaxInboundConnections "
     "LocalConnectTimeoutMs LocalRequestTimeoutMs BalanceInboundConnections "
     "RateLimits EnvoyExtensions"},
    {"proxy-defaults", kind::mesh, kind::mesh,
     "Config Mode TransparentProxy MutualTLSMode MeshGateway Expose AccessLogs "
     "EnvoyExtensions FailoverPolicy PrioritizeByLocality"},
    {"service-router", kind::service, kind::service, "Routes"},
    {"service-splitter", kind::service, kind::service, "Splits"},
    {"service-resolver", kind::service, kind::service,
     "DefaultSubset Subsets Redirect Failover PrioritizeByLocality "
     "ConnectTimeout RequestTimeout LoadBalancer"},
    {"ingress-gateway", kind::service, kind::mesh, "TLS Listeners Defaults"},
    {"terminating-gateway", kind::service, kind::mesh, "Services"},
    {intentions_kind, kind::intention, kind::intention, "Sources JWT"},
    {"mesh", kind::mesh, kind::mesh,
     "TransparentProxy AllowEnablingPermissiveMutualTLS ValidateClusters TLS "
     "HTTP Peering"},
    {"exported-services", kind::mesh, kind::mesh, "Services"},
    {"sameness-group", kind::mesh, kind::mesh,
     "DefaultForFailover IncludeLocal Members"},
    {"api-gateway", kind::service, kind::mesh, "Listeners Status"},
    {"bound-api-gateway", kind::service, kind::mesh, "Listeners Services"},
    {"inline-certificate", kind::mesh, kind::mesh, "Certificate PrivateKey"},
    {"file-system-certificate", kind::mesh, kind::mesh,
     "Certificate PrivateKey"},
    {"http-route", kind::mesh, kind::mesh, "Parents Rules Hostnames Status"},
    {"tcp-route", kind::mesh, kind::mesh, "Parents Services Status"},
    {"jwt-provider", kind::mesh, kind::mesh,
     "JSONWebKeySet Issuer Audiences Locations Forwarding ClockSkewSeconds "
     "CacheConfig"},
};

const entry_kind& kind_named(std::string_view name, unsigned status,
                             std::string_view prefix = {}) {
  const auto* const found = std::ranges::find(kinds, name, &entry_kind::name);
  if (found == std::end(kinds))
    refuse(status, std::string(prefix)
                       + "invalid config entry kind: " + std::string(name));
  return *found;
}

std::string_view thing(kind of, std::string_view name) {
  return acl::has_names(of) ? name : std::string_view{};
}

/// `mesh_gateway` is `MeshGateway`.
std::string camel_case(std::string_view key) {
  std::string out;
  bool begins_word = true;
  for (const char c : key) {
    if (c != '_')
      out += begins_word && c >= 'a' && c <= 'z'
                 ? static_cast<char>(c - 'a' + 'A')
                 : c;
    begins_word = c == '_';
  }
  return out;
}

/// The value of that key, with Go's names where they are not the user's own.
json::value with_go_names(const json::value& given, std::string_view key) {
  static constexpr std::string_view opaque[] = {
      "Config", "Meta", "LegacyMeta", "Arguments", "Add", "Set"};
  if (!given.is_structured() || std::ranges::count(opaque, key) != 0)
    return given;
  if (given.is_array()) {
    json::array out;
    for (const auto& each : given.get_array())
      out.push_back(with_go_names(each, {}));
    return out;
  }
  const bool is_map = key == "Subsets" || key == "Failover";
  json::object out;
  for (const auto& each : given.get_object()) {
    const auto name = is_map ? std::string(each.key()) : camel_case(each.key());
    out[name] = with_go_names(each.value(), is_map ? "" : name);
  }
  return out;
}

std::string known_key(const entry_kind& of, std::string_view key) {
  const auto all =
      ' ' + std::string(common_keys) + ' ' + std::string(of.keys) + ' ';
  const auto wanted = groups::lower(camel_case(key));
  const auto at = groups::lower(all).find(' ' + wanted + ' ');
  if (at == all.npos || wanted.contains(' '))
    refuse(400, std::string(failed)
                    + "1 error occurred:\n\t* invalid config key " + quote(key)
                    + "\n\n");
  return all.substr(at + 1, wanted.size());
}

reply put(call& c) {
  // A client that finds another type there cannot read the whole list.
  static constexpr field head[] = {
      {"Kind"},
      {"Name"},
      {"Meta", as::text_map},
      {"Protocol"},
      {"Mode"},
      {"MaxInboundConnections|max_inbound_connections", as::integer},
      {"LocalConnectTimeoutMs|local_connect_timeout_ms", as::integer},
      {"LocalRequestTimeoutMs|local_request_timeout_ms", as::integer},
      {"*"}};
  const auto given = parse_body(c.body, failed);
  auto entry = read_object(given, head, failed);
  if (!entry.contains("Kind"))
    refuse(400,
           std::string(failed)
               + "Payload does not contain a kind/Kind key at the top level");
  const auto& of = kind_named(text_of(entry, "Kind"), 400, failed);
  for (const auto& each : given.get_object()) {
    const auto key = known_key(of, each.key());
    entry.emplace(key, with_go_names(each.value(), key));
  }
  entry.stable_erase("Hash");
  entry = without_empty(std::move(entry));
  const auto name = of.name == "mesh" ? "mesh" : text_of(entry, "Name");
  if (of.name == "proxy-defaults" && name != "global")
    refuse(500,
           "invalid name (" + quote(name) + R"(), only "global" is supported)");
  if (name.empty())
    refuse(500, "Name is required");
  c.require(action::write, of.written_as, thing(of.written_as, name));
  if (of.name.ends_with("-defaults"))
    for (const auto* always : {"TransparentProxy", "MeshGateway", "Expose"})
      entry.emplace(always, json::object());
  if (of.name == intentions_kind)
    settle_intentions(entry);
  if (!cas_holds(c, entries_of(of.name), name))
    return flag_reply(false);
  return after(edit(c).put(entries_of(of.name), name, entry).take(),
               flag_reply(true));
}

/// Kind and name.
std::pair<std::string_view, std::string_view> read_path(const call& c) {
  const auto first = c.name.substr(0, c.name.find('/'));
  return {first, c.name.substr(std::min(first.size() + 1, c.name.size()))};
}

json::object show(const catalog::document& one) {
  auto out = shown(one);
  out["Hash"] = std::hash<std::string>{}(one.record.body());
  return out;
}

reply list(call& c, std::span<const entry_kind> wanted) {
  const auto fits = entry_filter(c);
  json::array all;
  auto out = json_reply({});
  for (const auto& of : wanted) {
    for (const auto* each : c.stored->documents_of(entries_of(of.name)))
      if (c.shows(of.read_as, thing(of.read_as, each->own_name())))
        if (auto one = show(*each); fits(one))
          all.push_back(std::move(one));
    out = reply(std::move(out).of_documents(c, entries_of(of.name)));
  }
  out.body = json::serialize(all);
  return out;
}

reply get(call& c) {
  const auto [word, name] = read_path(c);
  if (word.empty())
    return list(c, kinds);
  const auto& of = kind_named(word, 500);
  if (name.empty())
    return list(c, {&of, 1});
  c.require(action::read, of.read_as, thing(of.read_as, name));
  const auto* one = c.stored->find_document(entries_of(word), name);
  return (one ? answer(show(*one))
              : text_reply("Config entry not found for " + quote(word) + " / "
                               + quote(name),
                           404))
      .of_documents(c, entries_of(word))
      .when(news::other_body);
}

reply erase(call& c) {
  const auto [word, name] = read_path(c);
  if (name.empty())
    refuse(404, "Must provide both a kind and name to delete");
  const auto& of = kind_named(word, 400);
  c.require(action::write, of.written_as, thing(of.written_as, name));
  if (!cas_holds(c, entries_of(word), name))
    return flag_reply(false);
  return after(edit(c).erase(entries_of(word), name).take(),
               json_reply(c.has("cas") ? "true" : "{}"));
}

constexpr endpoint table[] = {
    {"PUT", "/v1/config", put, writes(kind::service), scoped,
     "stored; only the outermost keys are checked"},
    {"GET", "/v1/config/{entry...}", get, reads(kind::service), blocks | scoped,
     "filters see `Name`, `Meta`, `Protocol` and the modes"},
    {"DELETE", "/v1/config/{entry...}", erase, writes(kind::service), scoped},
};

} // namespace

endpoint_list config_endpoints() {
  return table;
}

std::string entries_of(std::string_view entry_kind) {
  return "config:" + std::string(entry_kind);
}

} // namespace muster::consul::v1
