# The command line, and the making of certificates, which tests use as well.
find_package(CLI11 REQUIRED)
muster_library(muster_ctl PCH json DEPS muster_core muster_accounts muster_http_client
  muster_version CLI11::CLI11 OpenSSL::Crypto Boost::headers Boost::json)
target_link_libraries(muster_ctl PRIVATE muster_storage_postgres
  muster_storage_mysql)
file(GLOB conflux_sources CONFIGURE_DEPENDS "conflux/*.cpp")
target_sources(muster_ctl PRIVATE ${conflux_sources})
target_link_libraries(muster_ctl PRIVATE yaml-cpp)
file(GLOB apollo_sources CONFIGURE_DEPENDS "apollo/*.cpp")
target_sources(muster_ctl PRIVATE ${apollo_sources})
muster_without_pch(node_client.cpp)
add_subdirectory(archive)
target_link_libraries(muster_ctl PRIVATE muster_ctl_archive)
add_executable(musterctl tool/main.cpp)
target_link_libraries(musterctl PRIVATE muster_ctl muster_options)
set_target_properties(musterctl PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
