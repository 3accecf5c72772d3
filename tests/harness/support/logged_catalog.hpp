#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/model/apply.hpp"
#include "muster/query.pb.h"
#include "tests/harness/support/map_state.hpp"

namespace muster::test {

/// Tables that changes reach as from a log, and the book that their events
/// make.
struct logged_catalog {
  map_state state;
  std::uint64_t index = 1;
  wall_time now{milliseconds{1'800'000'000'000}};
  muster::catalog::table_snapshot_ptr table_snapshot =
      std::make_shared<muster::catalog::table_snapshot>();
  pb::Rows changed; ///< by the last change

  model::outcome change(const pb::CatalogChange& what) {
    pb::Command command;
    command.set_catalog(what.SerializeAsString());
    return commit(std::move(command));
  }

  model::outcome commit(pb::Command command) {
    command.set_time_ms(to_unix_ms(now));
    const auto done =
        model::apply(command, partition_id{0}, log_index{++index}, state);
    changed.Clear();
    for (const auto& event : done.events) {
      const auto& row = std::get<model::row_changed>(event.what);
      auto& told = *changed.add_rows();
      told.mutable_key()->set_table(static_cast<std::uint32_t>(row.table));
      told.mutable_key()->set_key(row.key);
      if (!row.removed)
        told.set_record(*row.record);
    }
    table_snapshot = std::make_shared<const muster::catalog::table_snapshot>(
        table_snapshot->with(changed));
    return done.result;
  }
};

} // namespace muster::test
