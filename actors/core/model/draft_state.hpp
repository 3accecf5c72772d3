#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/model/state_view.hpp"

namespace muster::model {

/// Buffers writes on top of the tables, and discards them unless `write_to` is
/// called. The caller owns it and uses it on one thread. The tables must
/// outlive it and must not change meanwhile.
class draft_state final : public state_writer {
public:
  explicit draft_state(const state_reader& of) : of_(of) {}

  std::optional<std::string> get(table_id table,
                                 std::string_view key) const override;
  void scan(table_id table, std::string_view from,
            const visitor& visit) const override;
  void put(table_id table, std::string_view key,
           std::string_view value) override;
  void erase(table_id table, std::string_view key) override;

  /// Writes in order of table and key.
  void write_to(state_writer& to) const;
  /// Visits the rows that were written or erased, in the same order.
  void visit_changed(
      const std::function<void(table_id, std::string_view key)>& visit) const;

private:
  const state_reader& of_;
  /// A nullopt value marks a deleted row.
  std::map<std::pair<table_id, std::string>, std::optional<std::string>> rows_;
};

} // namespace muster::model
