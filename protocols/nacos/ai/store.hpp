#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "protocols/common/calls/node_calls.hpp"
#include "protocols/nacos/ai/model/document.hpp"
#include "protocols/nacos/codec/request_rules.hpp"

/// Entries of the AI registries in configs and services.
///
/// An entry's configs lie in several partitions, so no one command changes them
/// all. A change therefore goes into the index first, whole, by
/// compare-and-swap: from then on it counts. Then parts and services are
/// written, and the index without them. Whoever finds a change in an index does
/// the rest of it.
///
/// On a thread with an actor bridge. All throw `rejection`; what is passed by
/// reference or as a view lives until the call has ended.
namespace muster::nacos::ai {

using boost::asio::awaitable;

inline constexpr std::string_view ai_type = "ai";

/// What permissions call an entry; a blank name stands for all.
std::string resource_of(std::string_view space, std::string_view name);

/// One request's view of a namespace.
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

/// The namespace that a client means, checked.
std::string checked_space(std::string_view sent);

/// An entry as it was read.
struct entry {
  const layout* kind = nullptr;
  std::string stem;
  object index; ///< empty: there is no such entry
  std::uint64_t revision = 0;
  std::string change_id; ///< of the last change
  object pending;        ///< what may not be written yet of that

  std::string name() const { return text_in(index, kind->name_member); }
};

/// Shows all that was acknowledged before, by whichever node.
awaitable<entry> open_entry(const session& s, const layout& kind,
                            std::string stem);
/// Empty if there is none.
awaitable<object> read_part(const session& s, const entry& of,
                            std::string data_id);
/// Whether it was not changed since it was read.
awaitable<bool> is_current(const session& s, const entry& read);
/// False: another change came between, and nothing was done.
awaitable<bool> commit(const session& s, const entry& read, change next);

/// Those whose index holds that text, by name. Asks for no permission.
awaitable<std::vector<entry>> list_entries(const session& s, const layout& kind,
                                           std::string_view holding = {});

/// Bounds the loop of who is overtaken again and again.
class attempts {
public:
  /// Counts one; rejects when there were too many.
  void next();

private:
  unsigned made_ = 0;
};

/// What the node answered, or its error thrown.
template <class T>
T answered(result<T>&& from) {
  if (!from)
    throw rejection{fault::of_node, std::move(from.error())};
  return std::move(*from);
}

} // namespace muster::nacos::ai
