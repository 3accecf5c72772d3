# Has no actors, because its thread blocks on disk I/O.
muster_library(muster_audit DEPS muster_core spdlog::spdlog Threads::Threads)
