muster_library(muster_api DEPS muster_core muster_trace CAF::core PCH actors)
