#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>

namespace muster::pb {
class Rows;
} // namespace muster::pb

/// What those who wait for changes of the catalog call what they wait for.
namespace muster::catalog {

/// One key; all keys below a text; the newest change of a group of rows
/// (model/catalog/groups.hpp); one session.
std::string name_of_key(std::string_view key);
std::string name_below(std::string_view prefix);
std::string name_of_group(std::string_view group);
std::string name_of_session(std::string_view id);

/// Whom a change concerns. Not thread-safe.
class watched_rows {
public:
  /// Somebody waits for that from now on.
  void add(std::string_view name);

  /// Calls `tell` with the names that the rows have, some of them more than
  /// once. Costs a call for each length of front that anybody waits for.
  void visit(const pb::Rows& changed,
             const std::function<void(const std::string& name)>& tell) const;

private:
  std::set<std::size_t> front_sizes_;
};

} // namespace muster::catalog
