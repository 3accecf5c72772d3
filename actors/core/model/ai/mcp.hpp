#pragma once

#include <optional>

#include "actors/core/model/ai/document.hpp"

/// The stored form of MCP (Model Context Protocol) servers and the rules for
/// their versions. Pure, any thread; invalid input throws `rejection`.
namespace muster::model::ai::mcp {

/// The stem is the server's id.
extern const layout stored_as;

std::string spec_part(std::string_view id, std::string_view version);
std::string resources_part(std::string_view id, std::string_view version);

/// The service that a version uses unless it names another one.
service_key own_service(std::string_view space, std::string_view name,
                        std::string_view version);

/// One version as a client sends it.
struct release {
  object spec = {};
  object tools = {};
  /// If empty, clients register in the version's own service.
  object endpoint = {};
  bool as_latest = true;
  /// Whether a DIRECT address replaces the previous ones.
  bool replaces_endpoints = false;
  /// An empty object deletes the stored resources.
  std::optional<object> resources = {};
};

std::string version_of(const object& spec);
/// Returns the reference to the service with the endpoints.
const object& backend_of(const object& spec);
/// Sets `is_latest` in the row of each version.
void mark_latest(object& index);

/// Adds or overwrites a prepared version. An empty index creates the server.
change put(const object& index, std::string_view id, release input,
           std::uint64_t now_ms);
/// Copies the members that lists show from the latest version to the index.
void describe(object& index, const object& latest);
/// A blank version erases all versions.
change erase(const object& index, std::string_view id, std::string_view version,
             bool with_resources);

/// A blank version selects the latest. An unknown one is rejected.
std::string choose_version(const object& index, std::string_view version);
[[noreturn]] void reject_version(const object& index, std::string_view version);
[[noreturn]] void reject_server(std::string_view space, std::string_view id);

} // namespace muster::model::ai::mcp
