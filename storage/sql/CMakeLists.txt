muster_library(muster_storage_sql DEPS muster_core Boost::headers Boost::json)
