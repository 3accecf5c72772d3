# Free of actors, because storage and musterctl link it too.
muster_library(muster_breakers DEPS muster_core Threads::Threads)
