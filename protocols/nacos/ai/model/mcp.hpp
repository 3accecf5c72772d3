#pragma once

#include <optional>

#include "protocols/nacos/ai/model/document.hpp"

/// MCP servers: what is stored of them, and what is shown. Pure, any thread;
/// what is refused is thrown as a `rejection`.
namespace muster::nacos::ai::mcp {

/// The stem is the server's id.
extern const layout stored_as;

std::string spec_part(std::string_view id, std::string_view version);

/// A UUID made of the name, so that two who make the same server at once write
/// to the same config.
std::string id_of(std::string_view space, std::string_view name);

/// The service that a version has unless it names another one.
service_key own_service(std::string_view space, std::string_view name,
                        std::string_view version);
bool is_own_service(const service_key& key, std::string_view space,
                    std::string_view name);

/// One version as a client sends it.
struct release {
  object spec = {};
  object tools = {};
  object endpoint = {}; ///< empty: its own service, which clients join
  bool as_latest = true;
  /// A DIRECT address takes the place of those before.
  bool replaces_endpoints = false;
};

std::string version_of(const object& spec);
bool is_local(const object& spec);

/// Checks it, and binds the specification to its service.
void prepare(release& given, std::string_view space);
/// All that the specification reads endpoints from.
std::vector<service_key> services_of(const object& spec,
                                     std::string_view space);
/// The one that clients register in.
std::optional<service_key> joined_service(const object& spec,
                                          std::string_view space);

/// Adds or overwrites a version that was prepared. An empty index: a new
/// server.
change put(const object& index, std::string_view id, release given,
           std::uint64_t now_ms);
/// The index tells of the latest version what lists show.
void describe(object& index, const object& latest);
/// A blank version stands for all.
change erase(const object& index, std::string_view id,
             std::string_view version);

/// A blank one is the latest; rejects one that there is not.
std::string choose_version(const object& index, std::string_view version);
[[noreturn]] void reject_version(const object& index, std::string_view version);

/// A row of a list.
object summary(object index, std::string_view space);
/// A version with its endpoints, without tools.
object detail(const object& index, object spec, std::string_view space,
              const host_source& hosts);

/// A detail as the official registry's API shows it, `/v0` and `/v0.1`.
object official_v0(const object& shown);
object official_v01(const object& shown);

} // namespace muster::nacos::ai::mcp
