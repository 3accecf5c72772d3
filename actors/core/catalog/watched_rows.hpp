#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace muster::pb {
class Rows;
} // namespace muster::pb

/// The names under which blocking queries watch the Consul catalog for changes.
namespace muster::catalog {

/// These name one key, all keys with a prefix, the newest change of a group of
/// rows (model/catalog/groups.hpp), and one session.
std::string name_of_key(std::string_view key);
std::string name_below(std::string_view prefix);
std::string name_of_group(std::string_view group);
std::string name_of_session(std::string_view id);

/// Maps changed rows to watch names. Not thread-safe.
class watched_rows {
public:
  /// Records that the name is watched.
  void add(std::string_view name);

  /// Calls `notify` with the watch names of the rows, possibly with duplicates.
  /// Each key costs one call per distinct length of the watched prefixes.
  void visit(const pb::Rows& changed,
             const std::function<void(const std::string& name)>& notify) const;

private:
  std::set<std::size_t> front_sizes_;
};

} // namespace muster::catalog
