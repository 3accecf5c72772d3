#pragma once

#include "protocols/nacos/ai/model/agent.hpp"
#include "protocols/nacos/ai/model/asset.hpp"
#include "protocols/nacos/ai/model/mcp.hpp"
#include "protocols/nacos/ai/store.hpp"

/// What HTTP and gRPC do with the AI registries, under the rules of store.hpp.
/// Permissions are asked here again, for the name that an entry really has.
namespace muster::nacos::ai {

enum class put_mode : std::uint8_t {
  create,  ///< the entry is new
  update,  ///< it is there
  release, ///< either, and no version is overwritten
};

// -- MCP servers --------------------------------------------------------------

/// By its id, or without one by its name. The index is empty if there is none.
awaitable<entry> find_server(const session& s, std::string_view id,
                             std::string_view name);
/// As stored; a blank version is the latest.
awaitable<object> server_spec(const session& s, const entry& server,
                              std::string_view version);
/// Enabled instances of this node's services.
host_source hosts_at(const api::node& node, bool healthy_only);
/// With tools and endpoints, all of one moment.
awaitable<object> server_detail(const session& s, std::string_view id,
                                std::string_view name, std::string_view version,
                                bool healthy_only = false);
/// Gives the id.
awaitable<std::string> put_server(const session& s, mcp::release given,
                                  put_mode mode);
awaitable<void> remove_server(const session& s, std::string_view id,
                              std::string_view name, std::string_view version);
/// A server's permissions cover only its own services.
void require_service(const session& s, access::action what,
                     const service_key& key, std::string_view server);

// -- agents -------------------------------------------------------------------

/// Rejects one that there is not.
awaitable<entry> open_agent(const session& s, std::string_view name);
awaitable<object> agent_detail(const session& s, std::string_view name,
                               std::string_view version,
                               std::string_view registration);
awaitable<void> put_agent(const session& s, agent::release given,
                          put_mode mode);
/// What is not there is gone already.
awaitable<void> remove_agent(const session& s, std::string_view name,
                             std::string_view version);

// -- prompts and skills -------------------------------------------------------

/// A private skill is its owner's and administrators'.
bool is_visible(const session& s, const entry& one);
/// Fills in what an index that Nacos wrote lacks.
awaitable<void> complete_asset(const session& s, entry& one);
/// Rejects one that there is not.
awaitable<entry> open_asset(const session& s, const layout& kind,
                            std::string_view name);

struct asset_choice {
  std::string_view name;
  std::string_view version = {}; ///< wins over the label
  std::string_view label = {};
  bool only_served = true;
  /// If the version has it, its content is left out.
  std::string_view known_md5 = {};
};
/// The content with `version` and `md5`.
awaitable<object> asset_detail(const session& s, const layout& kind,
                               const asset_choice& wanted);

enum class if_absent : std::uint8_t { reject, create };
/// May be called again when another change came between.
using asset_edit = std::function<void(asset::editor&)>;
awaitable<void> edit_asset(const session& s, const layout& kind,
                           std::string_view name, const asset_edit& edit,
                           if_absent mode);

} // namespace muster::nacos::ai
