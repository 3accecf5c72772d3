#pragma once

#include <functional>
#include <map>
#include <string>
#include <type_traits>
#include <utility>

#include "actors/core/model/state_view.hpp"

namespace muster::storage::sql {

/// Values as text, by column name. NULL is an empty string.
using row = std::map<std::string, std::string, std::less<>>;
using row_visitor = std::function<void(const row&)>;

/// A MySQL or PostgreSQL connection that reads inside a transaction. Calls
/// block, and it is not thread-safe. Like `state_reader`, it throws
/// `state_error`, which `guarded` converts to a result.
class session {
public:
  virtual ~session() = default;

  virtual bool has_table(const std::string& name) = 0;
  /// Holds few rows in memory at a time.
  virtual void select(const std::string& query, const row_visitor& visit) = 0;
  /// Returns an expression that selects a timestamp as Unix milliseconds.
  virtual std::string as_unix_ms(const std::string& column) const = 0;
  /// Returns the aggregate expression that joins values with commas.
  virtual std::string joined(const std::string& column,
                             const std::string& order) const = 0;
};

template <class Work>
auto guarded(const Work& work) -> result<decltype(work())> {
  try {
    if constexpr (std::is_void_v<decltype(work())>) {
      work();
      return {};
    } else {
      return work();
    }
  } catch (const state_error& problem) {
    return std::unexpected(problem.reason);
  }
}

/// The reverse of `guarded`: throws the error. Use it inside `guarded`.
template <class T>
T must(result<T> done) {
  if (!done)
    throw state_error{done.error()};
  if constexpr (!std::is_void_v<T>)
    return std::move(*done);
}

} // namespace muster::storage::sql
