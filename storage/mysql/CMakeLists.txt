pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
muster_optimize_less()
muster_library(muster_storage_mysql PCH model DEPS muster_storage_sql)
target_link_libraries(muster_storage_mysql PRIVATE PkgConfig::MARIADB absl::time)
