#pragma once

#include <chrono>
#include <thread>

namespace muster {

/// Makes SIGTERM and SIGINT end the process until they are blocked. The kernel
/// discards them for PID 1 unless it has a handler.
void handle_signals_as_init();

/// Stops the process as SIGTERM does, but it never exits with status 0. Any
/// thread may call this.
void stop_with_failure();

/// While the returned thread runs, a blocked SIGTERM or SIGINT that stays
/// pending for three seconds ends the process, with status 0 unless
/// `stop_with_failure` has sent it. Startup can wait much longer, for a name
/// server or for a long log; storage tolerates an exit at any point. The signal
/// is left for the main thread.
std::jthread exit_if_stopped_during_startup();

/// Ends the process with status 1 if the returned thread is not stopped in
/// time, because a shutdown waits for the disk, which may hang.
std::jthread exit_if_shutdown_exceeds(std::chrono::seconds limit);

} // namespace muster
