#include "actors/core/model/ai/mcp.hpp"

#include "actors/core/base/utc_text.hpp"

namespace muster::model::ai::mcp {

namespace {

constexpr std::string_view tools_suffix = "-mcp-tools.json";
constexpr std::string_view resources_suffix = "-mcp-resources.json";

std::string_view part_group(std::string_view data_id) {
  if (data_id.ends_with(resources_suffix))
    return "mcp-resources";
  return data_id.ends_with(tools_suffix) ? "mcp-tools" : "mcp-server";
}

std::string tools_part(std::string_view id, std::string_view version) {
  return std::string(id).append("-").append(version).append(tools_suffix);
}

void add_tools(change& to, std::string_view id, release& given) {
  const auto part = tools_part(id, version_of(given.spec));
  to.parts[part] = nullptr;
  given.spec["capabilities"] = array();
  if (given.tools.empty())
    return;
  array_at(given.tools, "tools");
  object_at(given.tools, "toolsMeta");
  array_at(given.tools, "securitySchemes");
  to.parts[part] = stored_json(given.tools);
  array_at(given.spec, "capabilities").emplace_back("TOOL");
  given.spec["toolsDescriptionRef"] = part;
}

void add_resources(change& to, std::string_view id, release& given) {
  if (!given.resources)
    return;
  auto& resources = *given.resources;
  const auto part = resources_part(id, version_of(given.spec));
  to.parts[part] = nullptr;
  if (resources.empty())
    return;
  array_at(resources, "resources");
  array_at(resources, "resourceTemplates");
  to.parts[part] = stored_json(resources);
  array_at(given.spec, "capabilities").emplace_back("RESOURCE");
  given.spec["resourceDescriptionRef"] = part;
}

} // namespace

constinit const layout stored_as{.index_group = "mcp-server-versions",
                                 .index_suffix = "-mcp-versions.json",
                                 .name_member = "name",
                                 .part_group = &part_group,
                                 .tags =
                                     "nacos.internal.config=mcp,mcpServerName=",
                                 .service_group = "mcp-endpoints"};

std::string spec_part(std::string_view id, std::string_view version) {
  return std::string(id).append("-").append(version).append("-mcp-server.json");
}

std::string resources_part(std::string_view id, std::string_view version) {
  return std::string(id).append("-").append(version).append(resources_suffix);
}

service_key own_service(std::string_view space, std::string_view name,
                        std::string_view version) {
  return {std::string(space), std::string(stored_as.service_group),
          std::string(name).append("::").append(version)};
}

std::string version_of(const object& spec) {
  const auto& inner = object_in(spec, "versionDetail");
  return text_in(has(inner, "version") ? inner : spec, "version");
}

const object& backend_of(const object& spec) {
  return object_in(object_in(spec, "remoteServerConfig"), "serviceRef");
}

void mark_latest(object& index) {
  const auto latest = text_in(index, "latestPublishedVersion");
  for (auto& row : array_at(index, "versionDetails"))
    if (auto* one = row.if_object())
      (*one)["is_latest"] = text_in(*one, "version") == latest;
}

change put(const object& index, std::string_view id, release input,
           std::uint64_t now_ms) {
  auto& spec = input.spec;
  const auto version = version_of(spec);
  const bool is_new = !has_version(index, version);
  const bool is_latest = input.as_latest || index.empty()
                         || text_in(index, "latestPublishedVersion") == version;
  change out;
  out.index = index;
  auto& row = version_row(array_at(out.index, "versionDetails"), version);
  if (is_latest)
    row["release_date"] = rfc3339_seconds(now_ms);
  copy_members(object_at(spec, "versionDetail"), row,
               {"version", "release_date"});
  spec["id"] = id;
  add_tools(out, id, input);
  add_resources(out, id, input);
  if (is_latest) {
    copy_members(out.index, spec, {"id", "name"});
    describe(out.index, spec);
    out.index["latestPublishedVersion"] = version;
  }
  mark_latest(out.index);
  out.parts[spec_part(id, version)] = stored_json(spec);
  if (text_in(input.endpoint, "type") == "DIRECT") {
    const auto at = instance_at(object_in(input.endpoint, "data"));
    out.services[text_in(backend_of(spec), "serviceName")] =
        object{{"address", at.ip},
               {"port", std::int64_t{at.port}},
               {"replace", is_new || input.replaces_endpoints}};
  }
  return out;
}

void describe(object& index, const object& latest) {
  copy_members(index, latest,
               {"description", "repository", "protocol", "frontProtocol",
                "capabilities", "enabled", "status"});
}

change erase(const object& index, std::string_view id, std::string_view version,
             bool with_resources) {
  change out;
  out.index = index;
  auto& rows = array_at(out.index, "versionDetails");
  if (!version.empty() && !find_version(rows, version))
    reject_version(index, version);
  const auto name = text_in(index, "name");
  for (const auto& gone : erase_versions(rows, version)) {
    out.parts[spec_part(id, gone)] = nullptr;
    out.parts[tools_part(id, gone)] = nullptr;
    if (with_resources)
      out.parts[resources_part(id, gone)] = nullptr;
    out.services[own_service("", name, gone).service] = nullptr;
  }
  if (rows.empty()) {
    out.index.clear();
  } else if (text_in(index, "latestPublishedVersion") == version) {
    out.index["latestPublishedVersion"] = latest_without(index, version);
    mark_latest(out.index);
  }
  return out;
}

std::string choose_version(const object& index, std::string_view version) {
  auto chosen = version.empty() ? text_in(index, "latestPublishedVersion")
                                : std::string(version);
  if (!has_version(index, chosen))
    reject_version(index, chosen);
  return chosen;
}

void reject_version(const object& index, std::string_view version) {
  reject(fault::no_server_version,
         "mcp server " + in_backticks(text_in(index, "id")) + " for version "
             + in_backticks(version) + " not found");
}

void reject_server(std::string_view space, std::string_view id) {
  reject(fault::no_server,
         "Mcp server [ID: " + std::string(id.empty() ? "null" : id)
             + "] not found in namespace [" + std::string(space)
             + "]. Response: null");
}

} // namespace muster::model::ai::mcp
