#pragma once

#include <cstdint>
#include <string>

#include <spdlog/common.h>

#include "actors/core/base/result.hpp"

/// Where lines of the log can go beside the standard error output. Errors are
/// `failed_precondition`, with path and cause.
namespace muster::logging {

/// A file that becomes `path.1` before it grows beyond `bytes_max` (0: never),
/// while `path.1` becomes `path.2`; `files_max` stay. Its directory is made.
result<spdlog::sink_ptr> open_file(const std::string& path,
                                   std::uint64_t bytes_max,
                                   std::uint32_t files_max);

/// systemd's journal (https://systemd.io/JOURNAL_NATIVE_PROTOCOL/). Nobody
/// waits for it; it is told later how many lines it missed. The sink's
/// formatter has to make one line of each message.
result<spdlog::sink_ptr> open_journal();

} // namespace muster::logging
