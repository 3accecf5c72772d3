pkg_check_modules(PQXX REQUIRED IMPORTED_TARGET libpqxx)
muster_optimize_less()
muster_library(muster_storage_postgres PCH model DEPS muster_storage_sql)
target_link_libraries(muster_storage_postgres PRIVATE PkgConfig::PQXX)
