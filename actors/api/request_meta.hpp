#pragma once

#include "actors/core/base/clock.hpp"
#include "actors/core/base/trace_context.hpp"

namespace muster::api {

/// Carried by every request that a front end sends.
struct request_meta {
  trace_context trace;
  /// After this moment nobody waits for the response any more.
  steady_time deadline{};
};

} // namespace muster::api
