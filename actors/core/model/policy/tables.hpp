#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/table.hpp"
#include "muster/policy.pb.h"

/// The tables of config policies. Key layouts are part of the disk format.
namespace muster::model::policies {

namespace wire = pb::policies;

/// The key of a scope's rows. Apollo's names are compared in lowercase.
std::string scope_key(const wire::Scope& scope);

using policy_table = table<table_id{214}, wire::Policy>;
/// Small rows, so that lists and comparisons do not read the schemas.
using stamp_table = table<table_id{215}, wire::Stamp>;
/// Key: the scope's key, and the config's path.
using held_table = table<table_id{216}, wire::Held>;

/// Has the number of policies, the recent verdicts by their digests, and the
/// slots that limit how many of those are kept.
inline constexpr table_id verdict_table{217};
inline constexpr std::string_view policy_count_key = "count";

/// Exists while a webhook subscribes to the publishes of configs.
inline constexpr std::string_view announcements_key = "announcements";

inline std::string verdict_key(std::string_view digest) {
  return std::string("verdict ").append(digest);
}

inline bool announces_configs(const state_reader& state) {
  return state.get(verdict_table, announcements_key).has_value();
}

/// The record of the webhooks counts as one.
inline bool has_any_policy(const state_reader& state) {
  return state.get(verdict_table, policy_count_key).has_value();
}

} // namespace muster::model::policies
