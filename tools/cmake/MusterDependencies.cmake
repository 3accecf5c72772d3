# What the build uses from Debian 12; deploy/docs/libraries.md says what for.
find_package(Threads REQUIRED)
find_package(CAF REQUIRED)
set(Boost_USE_STATIC_LIBS ON)
find_package(Boost 1.81 REQUIRED COMPONENTS json url)
find_package(OpenSSL REQUIRED)
find_library(MUSTER_CRYPT crypt REQUIRED)
set(Protobuf_USE_STATIC_LIBS ON)
find_package(Protobuf REQUIRED)
find_package(RocksDB REQUIRED)
find_package(gRPC REQUIRED)
muster_link_statically("^(gRPC|absl)::|^(upb|address_sorting)$")
# Debian's gRPC finds RE2 by pkg-config, whose flags say -pthread. All it does is
# to define _REENTRANT, and then GCC refuses the precompiled headers.
foreach(target re2::re2 gRPC::grpc++ gRPC::grpc gRPC::gpr)
  if(TARGET ${target})
    get_target_property(flags ${target} INTERFACE_COMPILE_OPTIONS)
    if(flags)
      list(REMOVE_ITEM flags -pthread)
      set_target_properties(${target} PROPERTIES
        INTERFACE_COMPILE_OPTIONS "${flags}")
    endif()
  endif()
endforeach()
find_package(PkgConfig REQUIRED)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
pkg_check_modules(LDAP REQUIRED IMPORTED_TARGET ldap lber)
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
find_package(yaml-cpp REQUIRED)
find_library(MUSTER_YAML yaml REQUIRED)
find_library(MUSTER_EXPAT expat REQUIRED)
find_library(MUSTER_TOML tomlplusplus REQUIRED)
find_library(MUSTER_ZIP zip REQUIRED)
find_library(MUSTER_KAFKA rdkafka REQUIRED)
find_package(spdlog REQUIRED)
find_package(ZLIB REQUIRED)
find_package(prometheus-cpp REQUIRED COMPONENTS core)
find_library(MUSTER_TCMALLOC libtcmalloc_minimal.a REQUIRED)

muster_add_pch(actors DEPS CAF::core protobuf::libprotobuf HEADERS
  <string> <vector> <memory> <functional> <unordered_map> <map> <variant>
  <expected> <caf/typed_actor.hpp> <caf/typed_event_based_actor.hpp>
  <caf/event_based_actor.hpp> <caf/stateful_actor.hpp> <caf/actor_system.hpp>
  <google/protobuf/message.h>)
muster_add_pch(net DEPS CAF::core Boost::headers Boost::json OpenSSL::SSL
  Threads::Threads protobuf::libprotobuf HEADERS
  <string> <vector> <memory> <functional> <unordered_map> <map> <variant>
  <expected> <caf/typed_actor.hpp> <caf/actor_companion.hpp>
  <caf/actor_system.hpp> <boost/asio.hpp> <boost/json.hpp>
  <google/protobuf/message.h>)
muster_add_pch(records DEPS Boost::headers Boost::json protobuf::libprotobuf
  HEADERS <algorithm> <chrono> <expected> <functional> <map> <memory> <set>
  <span> <string> <variant> <vector> <boost/json.hpp>
  <google/protobuf/message.h> <google/protobuf/map_entry.h>
  <google/protobuf/map_field_inl.h>)
