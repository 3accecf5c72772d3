cmake_minimum_required(VERSION 3.25)
project(muster VERSION 0.4.0 LANGUAGES CXX)

if(POLICY CMP0167)
  cmake_policy(SET CMP0167 NEW) # Boost is found by its own CMake package.
endif()

list(APPEND CMAKE_MODULE_PATH "${CMAKE_SOURCE_DIR}/tools/cmake")
include(MusterOptions)
include(MusterUnity)
include(MusterTargets)
include(MusterModules)
include(MusterDependencies)

add_subdirectory(proto)
add_subdirectory(actors)
add_subdirectory(storage)
add_subdirectory(protocols)
add_subdirectory(actors/node)
add_subdirectory(tools/history)
add_subdirectory(tools/client)
add_subdirectory(tools/musterctl)
add_subdirectory(tests)
include(MusterPackage)
