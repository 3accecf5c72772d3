#pragma once

#include <string_view>

#include "actors/core/base/result.hpp"

namespace muster::pipeline {

/// Logs that a handler skipped a permission check that was left to it
/// (`checked_in_handler`), and returns the error for the client. Any thread.
error report_unchecked(std::string_view handler);

} // namespace muster::pipeline
