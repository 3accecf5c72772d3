# It does not depend on actors: the settings, the server and musterctl use it.
muster_library(muster_resolver DEPS muster_core Threads::Threads)
