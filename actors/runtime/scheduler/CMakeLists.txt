muster_library(muster_scheduler DEPS muster_api CAF::core PCH actors)
