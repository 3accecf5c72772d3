#pragma once

#include <string>
#include <string_view>

#include "protocols/apis/nacos/ai/registry.hpp"

/// An MCP server can have one draft: a validated release that is not published
/// yet. It has a config of its own, because gateways and older nodes serve
/// every version in the server's index. The rules in store.hpp apply.
namespace muster::nacos::ai {

/// The index has the members for `mcp::release_of`, and `name`, `version`,
/// `author`, `createTime` and `updateTime`. It is empty without a draft.
awaitable<entry> find_draft(const session& s, access::action action,
                            std::string_view name);
/// Returns the drafts that the caller is allowed to read.
awaitable<std::vector<entry>> list_drafts(const session& s);

/// `mode` is `CREATE` or `UPDATE`. Returns the server's id.
awaitable<std::string> put_draft(const session& s, mcp::release input,
                                 put_mode mode);
/// Handles an SDK's release, and returns the server's id.
awaitable<std::string> release_server(const session& s, mcp::release input,
                                      bool as_draft);
/// Releases the draft as the latest version, and then deletes it.
awaitable<void> publish_draft(const session& s, std::string_view name,
                              std::string_view version);
/// A blank version matches any draft. Returns false if there is none.
awaitable<bool> remove_draft(const session& s, std::string_view name,
                             std::string_view version);

[[noreturn]] void reject_draft(std::string_view name, std::string_view version);

} // namespace muster::nacos::ai
