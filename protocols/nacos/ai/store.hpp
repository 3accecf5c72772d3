#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "protocols/common/calls/node_calls.hpp"
#include "protocols/nacos/ai/model/document.hpp"
#include "protocols/nacos/codec/request_rules.hpp"

/// Stores the entries of the AI registries in configs and services.
///
/// An entry's configs are in several partitions, so no single command can
/// change them all. The whole change is therefore first written to the index by
/// compare-and-swap, which commits it. Then the parts and services are written,
/// and finally the index is rewritten without them. Any request that finds a
/// pending change in an index completes it.
///
/// The functions run on a thread with an actor bridge and throw `rejection`.
/// References and views passed to them must stay valid until the call ends.
namespace muster::nacos::ai {

using boost::asio::awaitable;

inline constexpr std::string_view ai_type = "ai";

/// Returns an entry's resource name for permissions. A blank name means all.
std::string resource_of(std::string_view space, std::string_view name);

/// One request's view of a namespace. The handler owns it and uses it on the
/// request's thread.
struct session {
  common::asker by;
  const request_rules& rules;
  const access::caller& who;
  std::string space;

  std::uint64_t now_ms() const;
  std::string user() const;
  bool may_read(std::string_view name) const;
  void require(access::action what, std::string_view name) const;
};

/// Validates the namespace that a client sent and applies the default.
std::string checked_space(std::string_view sent);

/// An entry as it was read.
struct entry {
  const layout* kind = nullptr;
  std::string stem;
  object index; ///< empty if the entry does not exist
  std::uint64_t revision = 0;
  std::string change_id; ///< the id of the last change
  object pending;        ///< the writes of that change that may be outstanding

  std::string name() const { return text_in(index, kind->name_member); }
};

/// The result reflects all changes that any node has acknowledged.
awaitable<entry> open_entry(const session& s, const layout& kind,
                            std::string stem);
/// Returns an empty object if the part does not exist.
awaitable<object> read_part(const session& s, const entry& of,
                            std::string data_id);
/// Whether the entry is unchanged since it was read.
awaitable<bool> is_current(const session& s, const entry& read);
/// Returns false, without changing anything, if a concurrent change intervened.
awaitable<bool> commit(const session& s, const entry& read, change next);

/// Returns the MCP servers with this name, sorted by id. It checks no
/// permissions.
awaitable<std::vector<entry>> servers_named(const session& s,
                                            std::string_view name);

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
  return std::move(*from);
}

} // namespace muster::nacos::ai
