#pragma once

#include <optional>

#include "protocols/nacos/ai/model/document.hpp"

/// The stored and displayed forms of MCP servers. These pure functions can run
/// on any thread. They throw `rejection` for invalid input.
namespace muster::nacos::ai::mcp {

/// The stem is the server's id.
extern const layout stored_as;

std::string spec_part(std::string_view id, std::string_view version);

/// Derives a UUID from the name, so that concurrent requests to create the same
/// server write to the same config.
std::string id_of(std::string_view space, std::string_view name);

/// The service that a version uses unless it names another one.
service_key own_service(std::string_view space, std::string_view name,
                        std::string_view version);
bool is_own_service(const service_key& key, std::string_view space,
                    std::string_view name);

/// One version as a client sends it.
struct release {
  object spec = {};
  object tools = {};
  /// If empty, clients register in the version's own service.
  object endpoint = {};
  bool as_latest = true;
  /// Whether a DIRECT address replaces the previous ones.
  bool replaces_endpoints = false;
};

std::string version_of(const object& spec);
bool is_local(const object& spec);

/// Validates the release and binds its specification to its service.
void prepare(release& given, std::string_view space);
/// Returns all services from which the specification reads endpoints.
std::vector<service_key> services_of(const object& spec,
                                     std::string_view space);
/// Returns the service in which clients register.
std::optional<service_key> joined_service(const object& spec,
                                          std::string_view space);

/// Adds or overwrites a prepared version. An empty index creates the server.
change put(const object& index, std::string_view id, release given,
           std::uint64_t now_ms);
/// Copies the members that lists show from the latest version to the index.
void describe(object& index, const object& latest);
/// A blank version erases all versions.
change erase(const object& index, std::string_view id,
             std::string_view version);

/// A blank version selects the latest. An unknown one is rejected.
std::string choose_version(const object& index, std::string_view version);
[[noreturn]] void reject_version(const object& index, std::string_view version);

/// Returns the server's row for list responses.
object summary(object index, std::string_view space);
/// Returns a version with its endpoints but without its tools.
object detail(const object& index, object spec, std::string_view space,
              const host_source& hosts);

/// Convert a `detail` to the official registry's `/v0` and `/v0.1` formats.
object official_v0(const object& shown);
object official_v01(const object& shown);

} // namespace muster::nacos::ai::mcp
