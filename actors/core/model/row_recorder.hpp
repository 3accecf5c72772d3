#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/model/apply_step.hpp"

namespace muster::model {

/// Forwards writes to the tables and records the changed rows, so that no
/// command can forget to report one. It lives within one `apply`, on its
/// thread.
class row_recorder final : public state_writer {
public:
  /// Records only rows of `tables`. The arguments must outlive the object.
  row_recorder(state_writer& to, std::span<const table_id> tables)
      : to_(to), tables_(tables) {}

  std::optional<std::string> get(table_id table,
                                 std::string_view key) const override {
    return to_.get(table, key);
  }
  void scan(table_id table, std::string_view from,
            const visitor& visit) const override {
    to_.scan(table, from, visit);
  }
  void put(table_id table, std::string_view key,
           std::string_view value) override;
  void erase(table_id table, std::string_view key) override;

  /// Emits one event per row, in order of table and key.
  void emit_events(const apply_step& step, applied& out) const;

private:
  void note(table_id table, std::string_view key, std::string_view value,
            bool removed);

  state_writer& to_;
  std::span<const table_id> tables_;
  std::map<std::pair<table_id, std::string>, row_changed> rows_;
};

} // namespace muster::model
