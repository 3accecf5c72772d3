#pragma once

#include <optional>

#include "actors/core/model/ai/mcp.hpp"
#include "protocols/apis/nacos/ai/model/document.hpp"

/// Validates and renders the registry entries of Model Context Protocol (MCP)
/// servers. Pure, any thread. Invalid input throws `rejection`.
namespace muster::nacos::ai::mcp {

using model::ai::mcp::backend_of;
using model::ai::mcp::choose_version;
using model::ai::mcp::mark_latest;
using model::ai::mcp::own_service;
using model::ai::mcp::reject_version;
using model::ai::mcp::release;
using model::ai::mcp::resources_part;
using model::ai::mcp::spec_part;
using model::ai::mcp::stored_as;
using model::ai::mcp::version_of;

/// Derives a UUID from the name, so that concurrent requests to create the same
/// server write to the same config.
std::string id_of(std::string_view space, std::string_view name);

bool is_own_service(const service_key& key, std::string_view space,
                    std::string_view name);

bool is_local(const object& spec);

/// Reads `serverSpecification` and the other specifications of an SDK's request
/// or a stored draft.
release release_of(const object& members);

/// Validates the release and binds its specification to its service.
void prepare(release& input, std::string_view space);
/// Returns all services from which the specification reads endpoints.
std::vector<service_key> services_of(const object& spec,
                                     std::string_view space);
/// Returns the service in which clients register.
std::optional<service_key> joined_service(const object& spec,
                                          std::string_view space);

/// Returns the server's row for list responses.
object summary(object index, std::string_view space);
/// Returns a version with its endpoints but without its tools and resources.
object detail(const object& index, object spec, std::string_view space,
              const host_source& hosts);

/// Convert a `detail` to the official registry's `/v0` and `/v0.1` formats.
object official_v0(const object& shown);
object official_v01(const object& shown);

} // namespace muster::nacos::ai::mcp
