#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "muster/rollout.pb.h"

/// The stages and checks of a rollout. Pure; any thread.
namespace muster::rollout {

namespace wire = pb::rollouts;

inline constexpr int stages_max = 20;
inline constexpr int checks_max = 10;
inline constexpr int services_max = 20;

/// Accepts a plan without stages, which adds to another one.
result<void> check_plan(const wire::Plan& plan);

/// Returns `requested` together with all that `minimum` requires. Fails if it
/// would be less careful. `is_reviewed` is whether approvers will see it.
result<wire::Plan> combine(const wire::Plan& minimum, wire::Plan requested,
                           bool is_reviewed);

/// Parses `10%:5m,zone=a:10m,network=10.1.0.0/16:10m,100%:15m`.
result<void> parse_stages(std::string_view text, wire::Plan& to);
/// Such as `10%` or `zone=a`.
std::string clients_text(const wire::Plan::Stage& stage);
std::string duration_text(std::uint64_t seconds);
std::string stages_text(const wire::Plan& plan);

/// Has at most six significant digits.
std::string number_text(double value);

} // namespace muster::rollout
