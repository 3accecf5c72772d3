# False alarms of GCC 12 when it optimises: the handle in a moved-from message,
# and a coroutine frame's operator delete (GCC bug 109224).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options($<$<CONFIG:Release>:-Wno-maybe-uninitialized>
    $<$<CONFIG:Release>:-Wno-mismatched-new-delete>)
endif()

enable_testing()
add_custom_target(unit_tests)
find_package(doctest REQUIRED)
# With clang, doctest includes <ciso646>, which warns that C++20 has removed it.
target_compile_options(doctest::doctest INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-cpp>)
add_library(muster_test_main STATIC harness/support/main.cpp)
target_link_libraries(muster_test_main PUBLIC doctest::doctest)
target_compile_options(muster_test_main PRIVATE "$<$<CONFIG:Release>:${MUSTER_OG}>")
# Only this one line is compiled again in another clone.
file(CONFIGURE OUTPUT source_folder.cpp @ONLY CONTENT [[
namespace muster::test { extern const char* const source_folder = "@CMAKE_SOURCE_DIR@"; }
]])
target_sources(muster_test_main PRIVATE "${CMAKE_CURRENT_BINARY_DIR}/source_folder.cpp")

# What every run tries under the sanitizers: programs that need neither actors nor
# front-ends, which take twice as long to build. Those and the simulation are for --long.
set(MUSTER_ALWAYS_SANITIZED accounts apollo audit catalog config_admin consul_acl
  changes consul_filter contract core database history journal ldap lock memory oidc policy releases
  resolver sealing settings storage)
list(TRANSFORM MUSTER_ALWAYS_SANITIZED APPEND _test)
add_custom_target(always_sanitized)
add_dependencies(always_sanitized ${MUSTER_ALWAYS_SANITIZED})

# The server and the programs that suites start beside it.
add_custom_target(suite_programs)
add_dependencies(suite_programs musterd musterctl muster-agent musterd-fault musterd-change-row
  history_check stored_rows ldap-login grpc-interop-server musterd-sample)

# Every folder with a CMakeLists.txt is one test program.
file(GLOB_RECURSE parts CONFIGURE_DEPENDS "CMakeLists.txt")
list(REMOVE_ITEM parts "${CMAKE_CURRENT_LIST_FILE}")
foreach(part ${parts})
  get_filename_component(folder ${part} DIRECTORY)
  if(MUSTER_COVERAGE OR NOT folder MATCHES "/fuzz$")
    add_subdirectory(${folder})
  endif()
endforeach()
