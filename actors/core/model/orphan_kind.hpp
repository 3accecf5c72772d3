#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "actors/core/model/state_view.hpp"

namespace muster::model {

struct apply_step;

/// Declares which rows of a table are orphans: they have outlived what they
/// describe, mostly to keep a late command from bringing that back. The orphan
/// domain deletes them once no such command can be on its way.
struct orphan_kind {
  using row_test =
      std::function<bool(std::string_view key, std::string_view value)>;

  table_id table;
  /// Only rows with this prefix are examined.
  std::string_view prefix = {};
  /// Returns the test for one page of rows. It may refer to `state`.
  row_test (*test_in)(const state_reader& state);
  /// Set if the row has index rows, or others end with it.
  void (*erase)(const apply_step& step, std::string_view key) = nullptr;
  /// Set if the test is too costly for `apply`, which then only checks that
  /// this value is what it was at the query.
  std::string (*evidence)(const state_reader& state) = nullptr;
};

/// Makes `test_in` from a function that keeps nothing between rows.
template <bool (*IsOrphan)(const state_reader&, std::string_view,
                           std::string_view)>
orphan_kind::row_test each_row(const state_reader& state) {
  return std::bind_front(IsOrphan, std::cref(state));
}

} // namespace muster::model
