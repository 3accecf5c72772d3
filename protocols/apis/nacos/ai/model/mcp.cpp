#include "protocols/apis/nacos/ai/model/mcp.hpp"

#include <algorithm>

#include "actors/core/base/host_port.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/base/text/digest.hpp"

namespace muster::nacos::ai::mcp {

namespace {

using boost::json::kind;

constexpr std::string_view official_meta =
    "io.modelcontextprotocol.registry/official";
constexpr std::size_t front_ends_max = 32;

bool is_uuid(std::string_view text) {
  constexpr std::string_view form = "00000000-0000-0000-0000-000000000000";
  return std::ranges::equal(text, form, [](char c, char wanted) {
    return std::string_view(wanted == '-' ? "-" : "0123456789abcdefABCDEF")
        .contains(c);
  });
}

service_key service_of(const object& ref, std::string_view space) {
  const auto its_space = text_in(ref, "namespaceId");
  const auto group = text_in(ref, "groupName");
  return {blank(its_space) ? std::string(space) : its_space,
          blank(group) ? std::string(default_group) : group,
          text_in(ref, "serviceName")};
}

const array& front_ends_of(const object& spec) {
  return array_in(object_in(spec, "remoteServerConfig"),
                  "frontEndpointConfigList");
}

std::optional<host_port> address_of(const object& front) {
  const std::uint16_t usual = text_in(front, "protocol") == "http" ? 80 : 443;
  return parse_host_port(text_in(front, "endpointData"), usual);
}

void check_spec(const object& spec) {
  check_members(spec, kind::string,
                {"id", "name", "protocol", "frontProtocol", "description",
                 "version", "status", "websiteUrl"});
  check_members(spec, kind::object,
                {"repository", "versionDetail", "remoteServerConfig",
                 "localServerConfig"});
  check_members(object_in(spec, "repository"), kind::string,
                {"url", "source", "id", "subfolder"});
  check_members(spec, kind::bool_, {"enabled"});
  check_lists(spec, {"packages", "icons"});
  check_lists(object_in(spec, "remoteServerConfig"),
              {"frontEndpointConfigList"});
  check_word("serverSpecification.name", text_in(spec, "name"), 100, "._-/");
  if (version_of(spec).empty())
    reject(fault::invalid,
           "Version must be specified in parameter `serverSpecification`");
  check_version(version_of(spec));
  if (const auto id = text_in(spec, "id"); !id.empty() && !is_uuid(id))
    reject(fault::invalid, "parameter `serverSpecification.id` must be a UUID");
  if (front_ends_of(spec).size() > front_ends_max)
    reject(fault::invalid, "`frontEndpointConfigList` has more than "
                               + std::to_string(front_ends_max) + " items");
  for (const auto& front : front_ends_of(spec))
    if (text_in(object_of(front), "endpointType") == "DIRECT"
        && !address_of(object_of(front)))
      reject(fault::invalid, "a DIRECT `endpointData` must be `host:port`");
}

void check_resources(const object& resources) {
  check_lists(resources, {"resources", "resourceTemplates"});
  check_members(resources, kind::string, {"specificationType"});
  check_members(resources, kind::object, {"encryptData", "extensions"});
}

void check_service(const service_key& key) {
  checked_names names;
  names.space = key.space;
  names.group = key.group;
  names.service = key.service;
  if (blank(key.service))
    reject(fault::missing, "a REF endpoint needs a `serviceName`");
  if (auto wrong = check_names(names, {}))
    reject(fault::invalid, std::move(*wrong));
}

object backend_for(const release& given, std::string_view space) {
  const auto type = text_in(given.endpoint, "type");
  const auto& data = object_in(given.endpoint, "data");
  auto key =
      own_service(space, text_in(given.spec, "name"), version_of(given.spec));
  if (type == "REF")
    key = service_of(data, space);
  else if (type != "DIRECT" && !given.endpoint.empty())
    reject(fault::invalid,
           "`endpointSpecification.type` must be `REF` or `DIRECT`");
  object ref{{"namespaceId", key.space},
             {"groupName", key.group},
             {"serviceName", key.service}};
  copy_members(ref, data, {"transportProtocol"});
  return ref;
}

void add_endpoint(array& to, object with, std::string_view address,
                  std::uint16_t port) {
  with["address"] = address;
  with["port"] = std::int64_t{port};
  to.push_back(std::move(with));
}

array back_ends(const object& spec, std::string_view space,
                const host_source& hosts) {
  object with;
  const auto& remote = object_in(spec, "remoteServerConfig");
  const auto& ref = backend_of(spec);
  if (has(ref, "transportProtocol"))
    with["protocol"] = text_in(ref, "transportProtocol");
  if (has(remote, "exportPath"))
    with["path"] = text_in(remote, "exportPath");
  array out;
  for (const auto& host : hosts(service_of(ref, space)))
    add_endpoint(out, with, host->ip, host->port);
  return out;
}

array front_ends(const object& spec, const array& behind,
                 std::string_view space, const host_source& hosts) {
  array out;
  for (const auto& each : front_ends_of(spec)) {
    const auto& front = object_of(each);
    const auto type = text_in(front, "endpointType");
    object with;
    copy_members(with, front, {"protocol", "path", "headers"});
    if (type == "REF") {
      const auto key = service_of(object_in(front, "endpointData"), space);
      for (const auto& host : hosts(key))
        add_endpoint(out, with, host->ip, host->port);
    } else if (type != "DIRECT") {
      out.insert(out.end(), behind.begin(), behind.end());
    } else if (const auto at = address_of(front)) {
      add_endpoint(out, with, at->host, at->port);
    }
  }
  return out;
}

/// Lists only endpoints that speak MCP, unlike `http` and `dubbo` backends.
array remotes_of(const object& shown) {
  const bool has_front = !front_ends_of(shown).empty();
  const auto protocol =
      text_in(shown, has_front && has(shown, "frontProtocol") ? "frontProtocol"
                                                              : "protocol");
  array out;
  if (protocol != "mcp-sse" && protocol != "mcp-streamable")
    return out;
  for (const auto& each :
       array_in(shown, has_front ? "frontendEndpoints" : "backendEndpoints")) {
    const auto& at = object_of(each);
    const bool is_tls = same_letters(text_in(at, "protocol"), "https");
    object remote;
    remote["type"] = protocol == "mcp-sse" ? "sse" : "streamable-http";
    remote["url"] = url_of(is_tls ? "https" : "http", text_in(at, "address"),
                           text_in(at, "port"), text_in(at, "path"));
    copy_members(remote, at, {"headers"});
    out.push_back(std::move(remote));
  }
  return out;
}

object official_server(const object& shown) {
  object out;
  out["$schema"] = "https://static.modelcontextprotocol.io/schemas/2025-10-17/"
                   "server.schema.json";
  copy_members(out, shown,
               {"name", "title", "version", "repository", "packages", "icons",
                "websiteUrl"});
  out["description"] = text_in(shown, "description");
  if (auto remotes = remotes_of(shown); !remotes.empty())
    out["remotes"] = std::move(remotes);
  return out;
}

std::string status_of(const object& shown) {
  return has(shown, "status") ? text_in(shown, "status") : "active";
}

void set_dates(object& in, const object& shown, member_names names) {
  const auto date = text_in(object_in(shown, "versionDetail"), "release_date");
  if (!date.empty())
    for (const auto name : names)
      in[name] = date;
}

} // namespace

std::string id_of(std::string_view space, std::string_view name) {
  auto id = common::md5_hex(std::string(space).append("/").append(name));
  id[12] = '3'; // version and variant of RFC 4122
  id[16] = '8';
  for (const std::size_t at : {20U, 16U, 12U, 8U})
    id.insert(at, 1, '-');
  return id;
}

bool is_own_service(const service_key& key, std::string_view space,
                    std::string_view name) {
  const auto own = own_service(space, name, "");
  return key.space == own.space && key.group == own.group
         && key.service.starts_with(own.service);
}

bool is_local(const object& spec) {
  return same_letters(text_in(spec, "protocol"), "stdio");
}

release release_of(const object& members) {
  check_members(
      members, kind::object,
      {"toolSpecification", "resourceSpecification", "endpointSpecification"});
  release out;
  out.spec = object_in(members, "serverSpecification");
  out.tools = object_in(members, "toolSpecification");
  out.endpoint = object_in(members, "endpointSpecification");
  if (has(members, "resourceSpecification"))
    out.resources = object_in(members, "resourceSpecification");
  out.as_latest = flag_in(object_in(out.spec, "versionDetail"), "is_latest");
  return out;
}

void prepare(release& input, std::string_view space) {
  auto& spec = input.spec;
  check_spec(spec);
  check_lists(input.tools, {"tools", "securitySchemes"});
  check_members(input.tools, kind::object, {"toolsMeta"});
  if (!input.resources && !object_in(spec, "resourceSpec").empty())
    input.resources = object_in(spec, "resourceSpec");
  if (input.resources)
    check_resources(*input.resources);
  // Clients send back these derived members from earlier responses.
  for (const auto* made :
       {"toolsDescriptionRef", "toolSpec", "allVersions", "backendEndpoints",
        "frontendEndpoints", "namespaceId", "resourceDescriptionRef",
        "resourceSpec"})
    spec.erase(made);
  spec["enabled"] = flag_in(spec, "enabled", true);
  if (is_local(spec)) {
    input.endpoint.clear();
    return;
  }
  auto ref = backend_for(input, space);
  object_at(spec, "remoteServerConfig")["serviceRef"] = std::move(ref);
  for (const auto& key : services_of(spec, space))
    check_service(key);
}

std::vector<service_key> services_of(const object& spec,
                                     std::string_view space) {
  std::vector<service_key> out;
  if (is_local(spec))
    return out;
  if (!backend_of(spec).empty())
    out.push_back(service_of(backend_of(spec), space));
  for (const auto& front : front_ends_of(spec))
    if (text_in(object_of(front), "endpointType") == "REF")
      out.push_back(
          service_of(object_in(object_of(front), "endpointData"), space));
  return out;
}

std::optional<service_key> joined_service(const object& spec,
                                          std::string_view space) {
  const auto all = services_of(spec, space);
  // For a plain HTTP backend, the clients that register are its gateways.
  const std::size_t at =
      text_in(spec, "protocol") == "http" && !backend_of(spec).empty() ? 1 : 0;
  if (at >= all.size())
    return std::nullopt;
  return all[at];
}

object summary(object index, std::string_view space) {
  mark_latest(index);
  const auto latest = text_in(index, "latestPublishedVersion");
  if (const auto* row = find_version(array_in(index, "versionDetails"), latest))
    index["versionDetail"] = object(*row);
  index["version"] = latest;
  index["namespaceId"] = space;
  return index;
}

object detail(const object& index, object spec, std::string_view space,
              const host_source& hosts) {
  auto marked = index;
  mark_latest(marked);
  const auto& rows = array_in(marked, "versionDetails");
  const auto version = version_of(spec);
  if (const auto* row = find_version(rows, version))
    copy_members(object_at(spec, "versionDetail"), *row,
                 {"version", "release_date", "is_latest"});
  spec["version"] = version;
  spec["allVersions"] = rows;
  spec["namespaceId"] = space;
  spec.erase("toolsDescriptionRef");
  spec.erase("resourceDescriptionRef");
  if (!is_local(spec)) {
    auto behind = back_ends(spec, space, hosts);
    spec["frontendEndpoints"] = front_ends(spec, behind, space, hosts);
    spec["backendEndpoints"] = std::move(behind);
  }
  return spec;
}

/// The result has the members of both formats that `/v0` has had.
object official_v0(const object& shown) {
  auto out = official_server(shown);
  const auto& version = object_in(shown, "versionDetail");
  copy_members(out, shown, {"id"});
  out["status"] = status_of(shown);
  out["version_detail"] = version;
  out["nacosNamespaceId"] = text_in(shown, "namespaceId");
  if (has(shown, "websiteUrl"))
    out["website_url"] = shown.at("websiteUrl");
  if (has(shown, "toolSpec"))
    out["mcpToolSpecification"] = shown.at("toolSpec");
  if (has(out, "remotes"))
    for (auto& remote : array_at(out, "remotes"))
      remote.get_object()["transport_type"] =
          text_in(remote.get_object(), "type");
  set_dates(out, shown, {"created_at", "updated_at", "published_at"});
  auto& meta = object_at(object_at(out, "_meta"), official_meta);
  copy_members(meta, shown, {"id"});
  copy_members(meta, version, {"is_latest"});
  set_dates(meta, shown, {"published_at", "updated_at"});
  return out;
}

object official_v01(const object& shown) {
  object out;
  out["server"] = official_server(shown);
  auto& meta = object_at(object_at(out, "_meta"), official_meta);
  meta["status"] = status_of(shown);
  meta["isLatest"] = flag_in(object_in(shown, "versionDetail"), "is_latest");
  set_dates(meta, shown, {"publishedAt", "updatedAt"});
  return out;
}

} // namespace muster::nacos::ai::mcp
