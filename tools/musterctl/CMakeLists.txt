# The command line.
find_package(CLI11 REQUIRED)
file(GLOB sources CONFIGURE_DEPENDS "*.cpp" "*/*.cpp" "migrate/apollo/*.cpp")
list(FILTER sources EXCLUDE REGEX "/tool/main\\.cpp$")
muster_library(muster_ctl SOURCES ${sources} PCH json BATCH 72
  DEPS muster_core muster_accounts muster_outbound muster_k8s_client muster_version
  CLI11::CLI11 OpenSSL::Crypto Boost::headers Boost::json)
target_link_libraries(muster_ctl PRIVATE muster_storage_postgres
  muster_config_folder muster_settings muster_storage_mysql muster_tls muster_client muster_zip)
add_subdirectory(backup/archive)
target_link_libraries(muster_ctl PRIVATE muster_ctl_archive)
add_subdirectory(operator/plan)
add_subdirectory(operator/run)
target_link_libraries(muster_ctl PRIVATE muster_operator)
add_executable(musterctl tool/main.cpp)
target_link_libraries(musterctl PRIVATE muster_ctl muster_options)
# The test of the Debian package checks with this file that line tables reach muster-dbgsym.
target_compile_options(musterctl PRIVATE -g1)
set_target_properties(musterctl PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
# The commands wait for a server or a disk, so optimizing them would only cost build time.
target_compile_options(muster_ctl PRIVATE "$<$<CONFIG:Release>:${MUSTER_OG}>")
# dtl 1.20 has an error in a template that we do not use.
target_compile_options(muster_ctl PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-template-body>
  "$<$<CXX_COMPILER_ID:Clang>:-fdelayed-template-parsing;-Wno-delayed-template-parsing-in-cxx20>")
