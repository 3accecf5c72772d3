#pragma once

#include <map>
#include <string>
#include <string_view>

#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/draft_state.hpp"

/// Compares what the clients of a config get, in the same way for all APIs.
namespace muster::model::changes {

using part_list = google::protobuf::RepeatedPtrField<wire::Part>;

served_parts served_by(const state_reader& state, const wire::Target& target);
part_list differences(const served_parts& before, const served_parts& after);

/// The configs whose parts the draft may have changed, by their `target_key`.
std::map<std::string, wire::Target> touched_by(const state_reader& before,
                                               const draft_state& after);

/// Keeps a text on its line of a part, so that it cannot pose as another entry.
std::string on_one_line(std::string_view text, std::string_view special = {});

} // namespace muster::model::changes
