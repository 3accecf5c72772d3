# Only server/ uses sockets, so the rest compiles quickly without their headers.
add_subdirectory(server)
muster_check_closely()
muster_library(muster_protocols_dns
  DEPS muster_protocols_base PkgConfig::LDNS PCH net)
