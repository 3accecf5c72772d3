#pragma once

#include <cstdint>
#include <string>

#include <spdlog/common.h>

#include "actors/core/base/result.hpp"

/// Log sinks. Errors are `failed_precondition`, with the path and the cause.
namespace muster::logging {

/// Bypasses stdio, whose lock a blocked write would hold, and `exit` needs.
spdlog::sink_ptr open_standard_error();

/// Opens a rotating file and creates its directory. Before the file exceeds
/// `bytes_max` (0 for no limit), it becomes `path.1`, `path.1` becomes
/// `path.2`, and so on. At most `files_max` files are kept.
result<spdlog::sink_ptr> open_file(const std::string& path,
                                   std::uint64_t bytes_max,
                                   std::uint32_t files_max);

/// Opens systemd's journal (https://systemd.io/JOURNAL_NATIVE_PROTOCOL/). The
/// sink never blocks, and later reports how many lines it dropped. Its
/// formatter must produce one line per message.
result<spdlog::sink_ptr> open_journal();

} // namespace muster::logging
