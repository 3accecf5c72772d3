#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/model/keys.hpp"
#include "actors/core/model/state_view.hpp"
#include "muster/query.pb.h"
#include "muster/record.pb.h"

/// Config queries other than `load_config`. They depend only on the reader's
/// state and throw only `state_error`.
namespace muster::model {

/// Keys of the formal configs of one namespace, in key order.
std::vector<config_key> config_names(const state_reader& state,
                                     std::string_view space);

/// Returns the number of formal configs per namespace id.
std::vector<std::pair<std::string, std::uint64_t>>
config_counts(const state_reader& state);

/// History rows of a config with nid < `before` (0 = from the newest), newest
/// first, at most `limit`.
std::vector<pb::HistoryRecord> history(const state_reader& state,
                                       const config_key& key,
                                       std::uint64_t before, std::size_t limit);

/// These convert names to and from the format that is sent between nodes.
void to_wire(const config_key& in, pb::ConfigName& out);
config_key from_wire(const pb::ConfigName& in);

} // namespace muster::model
