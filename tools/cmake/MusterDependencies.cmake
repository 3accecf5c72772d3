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

# Parsing is half of a file's time. Of our own headers only those belong here that
# most users of the kind include: a change of one compiles all of them again.
set(standard <algorithm> <array> <atomic> <charconv> <chrono> <compare> <deque>
  <expected> <functional> <map> <memory> <mutex> <optional> <set> <span> <string>
  <string_view> <unordered_map> <variant> <vector>)
set(commands <muster/command.pb.h> <muster/query.pb.h> <muster/record.pb.h>)
set(messages <caf/actor_system.hpp> <caf/typed_actor.hpp> <actors/api/actors.hpp>
  <actors/api/messages.hpp>)
muster_add_pch(plain HEADERS ${standard})
muster_add_pch(json DEPS Boost::headers Boost::json
  HEADERS ${standard} <boost/json.hpp>)
muster_add_pch(model DEPS muster_proto HEADERS ${standard} ${commands})
muster_add_pch(records DEPS Boost::headers Boost::json muster_proto
  HEADERS ${standard} <boost/json.hpp> <muster/catalog.pb.h>)
muster_add_pch(actors DEPS CAF::core muster_proto spdlog::spdlog
  HEADERS ${standard} ${commands} ${messages} <caf/event_based_actor.hpp>
  <caf/stateful_actor.hpp> <caf/typed_event_based_actor.hpp> <spdlog/spdlog.h>)
muster_add_pch(net DEPS CAF::core Boost::headers Boost::json OpenSSL::SSL
  Threads::Threads muster_proto
  HEADERS ${standard} ${commands} ${messages} <caf/actor_companion.hpp>
  <boost/asio.hpp> <boost/json.hpp> <actors/api/node.hpp>
  <protocols/common/requests/route.hpp>)
