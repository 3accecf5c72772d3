#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/config/tables.hpp"
#include "muster/rollout.pb.h"

/// The candidate of a staged rollout, for Nacos clients. It is not among the
/// gray versions in the tables, which other datacenters and the SQL mirror
/// copy. In a snapshot it is the last of them, and the formal record counts it.
namespace muster::model {

/// Has the keys of `config_table`.
using overlay_table = table<table_id{229}, pb::rollouts::Overlay>;

/// Identifies the content of one formal version.
inline std::string overlay_base(const config_version& formal) {
  return std::to_string(formal.id) + ' ' + formal.md5;
}

/// Returns the `gray_count` for the formal record with this key.
std::uint32_t count_grays_and_overlay(const state_reader& state,
                                      std::string_view config);

/// Replaces or removes the overlay, and sets its base to the formal version.
/// Returns false, and writes nothing, if it is stored like this already.
bool put_overlay(const apply_step& step, const config_key& name,
                 std::optional<pb::rollouts::Overlay> overlay);

} // namespace muster::model
