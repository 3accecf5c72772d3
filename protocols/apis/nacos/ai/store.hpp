#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "actors/core/model/ai/entry.hpp"
#include "protocols/apis/nacos/ai/model/document.hpp"
#include "protocols/apis/nacos/codec/request_rules.hpp"
#include "protocols/frontend/store/node_calls.hpp"

/// Stores the entries of Nacos' AI registries (MCP servers, agents, prompts and
/// skills) in configs and services.
///
/// A change is committed in the entry's index (actors/core/model/ai/entry.hpp).
/// Then its parts and services are written, and finally the index is rewritten
/// without them. The writer does this, and so does any request that finds
/// pending writes. If neither does, a job takes over (pending_writes.hpp).
///
/// The functions run on a thread with an actor bridge and throw `rejection`.
/// References and views passed to them must stay valid until the call ends.
namespace muster::nacos::ai {

using boost::asio::awaitable;
using model::ai::decision;
using model::ai::entry;

inline constexpr std::string_view ai_type = "ai";

/// Returns an entry's resource name for permissions. A blank name means all.
std::string resource_of(std::string_view space, std::string_view name);

/// One request's view of a namespace. The handler owns it and uses it on the
/// request's thread.
struct session {
  common::call_scope by;
  const request_rules& rules;
  const access::caller& who;
  std::string space;

  std::uint64_t now_ms() const;
  std::string user() const;
  bool may_read(std::string_view name) const;
  void require(access::action action, std::string_view name) const;
};

/// Validates the namespace that a client sent and applies the default.
std::string checked_space(std::string_view sent);

/// The result reflects all changes that any node has acknowledged.
awaitable<entry> open_entry(const session& s, const layout& kind,
                            std::string stem);
/// Returns an empty object if the part does not exist.
awaitable<object> read_part(const session& s, const entry& of,
                            std::string data_id);
/// Whether the entry is unchanged since it was read.
awaitable<bool> is_current(const session& s, const entry& read);

/// Returns a change to the entry with everything but its operation.
pb::AiChange request_for(const session& s, const entry& of,
                         std::string_view name);
/// `planned` is what `decide` returned for `read`. The entry's partition
/// decides again on its current state. While capacities are enforced, a new
/// entry is published as a config instead, so that the quotas apply.
///
/// Returns the decision's version, or nullopt if nothing was changed and the
/// caller has to read the entry again.
awaitable<std::optional<std::string>> commit(const session& s, entry read,
                                             const pb::AiChange& request,
                                             decision planned);

/// Writes an entry that has no parts, or deletes it if `next` is empty. Returns
/// false if it has changed since it was read.
awaitable<bool> replace_entry(const session& s, const entry& read,
                              const object& next);

/// Returns the entries with this name, sorted by stem. Only MCP servers can
/// have several. It checks no permissions.
awaitable<std::vector<entry>>
entries_named(const session& s, const layout& kind, std::string_view name);

/// Returns the entries whose index contains `holding`, sorted by name. It
/// checks no permissions.
awaitable<std::vector<entry>> list_entries(const session& s, const layout& kind,
                                           std::string_view holding = {});

/// Limits the retries of a request that keeps losing to concurrent changes.
class attempts {
public:
  /// Counts an attempt, and throws `rejection` after too many.
  void next();

private:
  unsigned made_ = 0;
};

/// Returns the result's value, or throws its error as a `rejection`.
template <class T>
T answered(result<T>&& from) {
  if (!from)
    throw rejection{fault::of_node, std::move(from.error())};
  return *std::move(from);
}

} // namespace muster::nacos::ai
