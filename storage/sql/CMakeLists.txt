muster_optimize_less()
muster_library(muster_storage_sql PCH model
  DEPS muster_core muster_breakers Boost::headers Boost::json Threads::Threads)
