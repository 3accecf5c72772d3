#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/orphans.pb.h"

namespace muster::model {

/// Finds and deletes the orphans (orphan_kind.hpp) of all other domains.
struct orphan_domain {
  static constexpr std::uint32_t number = 24;
  static constexpr std::uint32_t command_set = 10;
  /// The most rows that one query or command examines.
  static constexpr std::size_t rows_max = 500;

  /// `apply` reports the catalog's rows itself, as `consul_domain` does.
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::orphans::Batch>;
  using queries =
      packed_query<number, pb::orphans::Position, pb::orphans::Page>;

  static result<void> check(const pb::orphans::Batch& command);
  static applied apply(const apply_step& step,
                       const pb::orphans::Batch& command);
  static void query(const state_reader& state,
                    const pb::orphans::Position& request,
                    pb::orphans::Page& output);
};

} // namespace muster::model
