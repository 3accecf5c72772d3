muster_optimize_less()
muster_library(muster_storage_sql PCH model
  DEPS muster_core Boost::headers Boost::json)
