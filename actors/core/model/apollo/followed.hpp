#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/apply_step.hpp"
#include "actors/core/model/followed_entries.hpp"
#include "muster/apollo.pb.h"

namespace muster::model::apollo {

/// Returns why only a bridge may replace the namespace's release, or nullopt.
std::optional<std::string> refusal_for(const followed_entries& followed,
                                       std::string_view env,
                                       const pb::apollo::Place& place);

/// Runs `change`, unless it replaces or removes a release that a bridge would
/// bring back.
applied
unless_followed(const apply_step& step, const pb::apollo::Author& author,
                const std::function<applied(const apply_step&)>& change);

} // namespace muster::model::apollo
