#pragma once

#include <string_view>

#include "actors/core/base/result.hpp"

namespace muster::pipeline {

/// Logs that a handler has skipped its `checked_in_handler` permission, and
/// returns the error for the client. Any thread.
error report_unchecked(std::string_view handler);

} // namespace muster::pipeline
