pkg_check_modules(MARIADB REQUIRED IMPORTED_TARGET libmariadb)
muster_library(muster_outbound_probes DEPS muster_outbound muster_core PCH net)
target_link_libraries(muster_outbound_probes PRIVATE PkgConfig::MARIADB PkgConfig::NGHTTP2)
