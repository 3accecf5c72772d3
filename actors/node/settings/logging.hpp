#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"

/// The process-wide log: spdlog's default logger, so that code writes
/// `spdlog::info(…)`. Secrets and contents of configs never go in.
namespace muster::logging {

/// Makes the default logger: lines to stderr and, if set, to a file. `plain` is
/// text for people, `json` one object a line: time, level, message, thread.
/// `failed_precondition` if the file cannot be opened. Call once, from main.
result<void> start(const settings::log_group& options);

/// Opens the files again, which may have been moved away, and takes the format
/// of `options`; any thread. If a file cannot be opened, `failed_precondition`,
/// and all stays as it is. The level is another matter.
result<void> reopen(const settings::log_group& options);

/// Changes the level while running; any thread. `invalid_argument` for a name
/// that is not one of trace, debug, info, warn, error, off.
result<void> set_level(std::string_view level);

/// The level's name as `set_level` takes it.
std::string_view level();

/// Writes out what is buffered; before the process ends.
void flush();

/// The most recent lines, with credentials in URLs hidden. Any thread. They are
/// kept in memory, so this does not wait for a destination that hangs.
std::string recent_lines();

/// Takes lines from the threads that write them; must not wait, or log.
using listener =
    std::function<void(std::string_view level, std::string_view text)>;
/// For as long as it lives, it gets what the log gets.
void listen(std::weak_ptr<const listener> who);

} // namespace muster::logging
