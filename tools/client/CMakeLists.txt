# The client library. It also builds and installs on its own, without the server's dependencies.
cmake_minimum_required(VERSION 3.21)
project(MusterClient VERSION 1.0.0 LANGUAGES CXX)

if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW) # Boost is found by its own CMake package.
endif()

find_package(CURL 7.68 REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(Boost 1.81 REQUIRED COMPONENTS json)
find_package(Threads REQUIRED)

set(sources client.cpp conflux_source.cpp files.cpp nacos_source.cpp snapshot.cpp source.cpp
  transfer.cpp values.cpp)
set(dependencies CURL::libcurl OpenSSL::Crypto Boost::json Threads::Threads)
if(NOT PROJECT_IS_TOP_LEVEL AND COMMAND muster_library)
  muster_optimize_less()
  list(TRANSFORM sources PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
  muster_library(muster_client SOURCES ${sources} DEPS ${dependencies} PCH json)
  target_include_directories(muster_client PUBLIC include)
  # This keeps the example under the project's warnings and static checks.
  muster_library(muster_client_example SOURCES "${CMAKE_CURRENT_SOURCE_DIR}/example/shop.cpp"
    DEPS muster_client)
  return()
endif()

include(CMakePackageConfigHelpers)
include(GNUInstallDirs)
add_library(muster_client ${sources})
add_library(Muster::client ALIAS muster_client)
set_target_properties(muster_client PROPERTIES EXPORT_NAME client CXX_STANDARD 20
  POSITION_INDEPENDENT_CODE ON UNITY_BUILD ON
  VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR})
target_compile_features(muster_client INTERFACE cxx_std_17)
target_link_libraries(muster_client PRIVATE ${dependencies})
target_include_directories(muster_client PRIVATE ../.. PUBLIC
  $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/include>
  $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)

set(package "${CMAKE_INSTALL_LIBDIR}/cmake/MusterClient")
install(TARGETS muster_client EXPORT MusterClientTargets)
install(DIRECTORY include/ TYPE INCLUDE)
install(EXPORT MusterClientTargets NAMESPACE Muster:: DESTINATION "${package}")
write_basic_package_version_file(MusterClientConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES MusterClientConfig.cmake "${CMAKE_CURRENT_BINARY_DIR}/MusterClientConfigVersion.cmake"
  DESTINATION "${package}")
