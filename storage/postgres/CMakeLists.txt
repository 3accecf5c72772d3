pkg_check_modules(PQXX REQUIRED IMPORTED_TARGET libpqxx)
# libpqxx 6 includes <ciso646>, which warns that C++20 has removed it.
target_compile_options(PkgConfig::PQXX INTERFACE -Wno-cpp)
muster_optimize_less()
muster_library(muster_storage_postgres PCH model DEPS muster_storage_sql)
target_link_libraries(muster_storage_postgres PRIVATE PkgConfig::PQXX)
