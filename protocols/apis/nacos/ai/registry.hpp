#pragma once

#include "protocols/apis/nacos/ai/model/agent.hpp"
#include "protocols/apis/nacos/ai/model/asset.hpp"
#include "protocols/apis/nacos/ai/model/mcp.hpp"
#include "protocols/apis/nacos/ai/store.hpp"

/// The AI registry operations that HTTP and gRPC share. The rules in store.hpp
/// apply. Permissions are checked again here, against the entry's actual name.
namespace muster::nacos::ai {

using put_mode = pb::AiPut::Mode;

// -- MCP servers --------------------------------------------------------------

/// Finds a server by id, or by name if `id` is empty. The result's index is
/// empty if there is no such server.
awaitable<entry> find_server(const session& s, std::string_view id,
                             std::string_view name);
/// Returns the stored specification. A blank version selects the latest.
awaitable<object> server_spec(const session& s, const entry& server,
                              std::string_view version);
/// Returns a source of the enabled instances that this node knows.
host_source hosts_at(const api::node& node, bool healthy_only);
/// Returns a consistent view of a version with all its parts and endpoints.
awaitable<object> server_detail(const session& s, std::string_view id,
                                std::string_view name, std::string_view version,
                                bool healthy_only = false);
/// Returns the id that the server has or would get, and writes nothing. It
/// rejects what `put_server` would reject as a release.
awaitable<std::string> check_release(const session& s, mcp::release input);
/// Returns the server's id. A version keeps its resources if the input leaves
/// them out, because older clients do not know them.
awaitable<std::string> put_server(const session& s, mcp::release input,
                                  put_mode mode);
awaitable<void> remove_server(const session& s, std::string_view id,
                              std::string_view name, std::string_view version);
/// A server's permissions cover only its own services.
void require_service(const session& s, access::action action,
                     const service_key& key, std::string_view server);
/// Returns the service in which the caller is allowed to register an endpoint
/// of this version.
service_key endpoint_service(const session& s, const entry& server,
                             const object& spec);
/// Returns the services with the endpoints of a version, or of all versions.
awaitable<std::vector<service_key>> endpoint_services(const session& s,
                                                      const entry& server,
                                                      std::string_view version);

// -- agents -------------------------------------------------------------------

/// Rejects an unknown agent.
awaitable<entry> open_agent(const session& s, std::string_view name);
awaitable<object> agent_detail(const session& s, std::string_view name,
                               std::string_view version,
                               std::string_view registration);
awaitable<void> put_agent(const session& s, agent::release input,
                          put_mode mode);
/// Succeeds if the agent or version does not exist.
awaitable<void> remove_agent(const session& s, std::string_view name,
                             std::string_view version);

// -- prompts and skills -------------------------------------------------------

/// A private skill is visible only to its owner and to administrators.
bool is_visible(const session& s, const entry& item);
/// Adds the members that an index written by Nacos lacks.
awaitable<void> complete_asset(const session& s, entry& item);
/// Rejects an unknown asset.
awaitable<entry> open_asset(const session& s, const layout& kind,
                            std::string_view name);

struct asset_choice {
  std::string_view name;
  std::string_view version = {}; ///< takes precedence over the label
  std::string_view label = {};
  bool only_served = true;
  /// The content is omitted if the version has this MD5.
  std::string_view known_md5 = {};
};
/// Returns the content with `version` and `md5` added.
awaitable<object> asset_detail(const session& s, const layout& kind,
                               const asset_choice& requested);

enum class if_absent : std::uint8_t { reject, create };
/// Adds the steps of a change. It is called after the asset has been found, and
/// again for each attempt.
using asset_edit = std::function<void(pb::AiEdit&)>;
/// Returns the version of the draft that was added or submitted.
awaitable<std::string> edit_asset(const session& s, const layout& kind,
                                  std::string_view name, const asset_edit& edit,
                                  if_absent mode);

} // namespace muster::nacos::ai
