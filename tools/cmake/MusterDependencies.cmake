# What the build uses from Debian 12; deploy/docs/internals/libraries.md says what for.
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
# to define _REENTRANT, and then GCC refuses the precompiled headers. The same goes
# for NOMINMAX, which Debian 13 adds and only Windows needs.
foreach(target re2::re2 gRPC::grpc++ gRPC::grpc gRPC::gpr)
  if(TARGET ${target})
    get_target_property(flags ${target} INTERFACE_COMPILE_OPTIONS)
    if(flags)
      list(REMOVE_ITEM flags -pthread -DNOMINMAX)
      set_target_properties(${target} PROPERTIES
        INTERFACE_COMPILE_OPTIONS "${flags}")
    endif()
  endif()
endforeach()
# Abseil includes <ciso646>, which warns that C++20 has removed it.
target_compile_options(absl::config INTERFACE -Wno-cpp)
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

# Third-party code that is compiled once for all targets.
add_compile_definitions(BOOST_ASIO_SEPARATE_COMPILATION)
file(GLOB instances CONFIGURE_DEPENDS "${CMAKE_CURRENT_LIST_DIR}/instances/*.cpp")
add_library(muster_instances STATIC ${instances})
target_include_directories(muster_instances PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(muster_instances PRIVATE Boost::headers OpenSSL::SSL fmt::fmt)
target_link_libraries(muster_options INTERFACE muster_instances)

# A precompiled header has one of our own headers only if about half of its users include
# that anyway, because a change to it recompiles all of them. CMake's prologue would make
# them system headers, which hides their warnings.
set(CMAKE_PCH_PROLOGUE "")
set(standard <algorithm> <array> <atomic> <bitset> <charconv> <chrono> <compare>
  <condition_variable> <deque> <expected> <filesystem> <functional> <future> <list> <map>
  <memory> <mutex> <numeric> <optional> <random> <ranges> <set> <span> <sstream> <string>
  <string_view> <thread> <unordered_map> <unordered_set> <variant> <vector>
  <tools/cmake/instances/fmt.hpp>)
set(protobuf <google/protobuf/generated_message_bases.h>
  <google/protobuf/generated_message_reflection.h> <google/protobuf/extension_set.h>
  <google/protobuf/map_field_inl.h> <google/protobuf/message.h>)
set(caf <caf/actor_system.hpp> <caf/send.hpp> <caf/typed_actor.hpp>)
set(asio <boost/asio/awaitable.hpp> <boost/asio/io_context.hpp> <boost/asio/post.hpp>
  <boost/asio/steady_timer.hpp> <boost/asio/use_awaitable.hpp>)
set(own_base <actors/core/base/ascii.hpp> <actors/core/base/clock.hpp>
  <actors/core/base/result.hpp> <actors/core/base/text.hpp> <actors/core/naming/view.hpp>)
set(own_model <actors/core/model/domain_list.hpp> <actors/core/model/table.hpp>
  <muster/query.pb.h>)
set(own_front_end <actors/api/node.hpp> <protocols/frontend/auth/authorizer.hpp>
  <protocols/frontend/store/node_calls.hpp> <protocols/base/metrics/metrics.hpp>
  <protocols/frontend/routing/route.hpp> <protocols/base/text/json.hpp>
  <protocols/base/text/json_out.hpp> <protocols/base/text/words.hpp>
  <protocols/frontend/jobs/job.hpp> <protocols/frontend/store/store.hpp>)
muster_add_pch(plain HEADERS ${standard})
muster_add_pch(model DEPS muster_proto HEADERS ${standard} ${protobuf}
  OWN ${own_base} ${own_model} <muster/catalog.pb.h>)
muster_add_pch(json DEPS Boost::headers Boost::json protobuf::libprotobuf
  HEADERS ${standard} ${protobuf} <boost/json.hpp> OWN ${own_base})
muster_add_pch(actors DEPS CAF::core muster_proto spdlog::spdlog
  HEADERS ${standard} ${protobuf} ${caf} <caf/event_based_actor.hpp>
  <caf/stateful_actor.hpp> <caf/typed_event_based_actor.hpp> <spdlog/spdlog.h>
  OWN ${own_base} <actors/api/message_code.hpp> <actors/api/node.hpp> <muster/peer.pb.h>)
# Front ends do not see CAF. The node and the tests that start actors see both sides.
muster_add_pch(net DEPS Boost::headers Boost::json muster_proto spdlog::spdlog
  HEADERS ${standard} ${protobuf} ${asio} <boost/json.hpp> <spdlog/spdlog.h>
  OWN ${own_base} ${own_model} ${own_front_end})
muster_add_pch(node DEPS CAF::core Boost::headers Boost::json muster_proto spdlog::spdlog
  HEADERS ${standard} ${protobuf} ${caf} ${asio} <boost/json.hpp> <spdlog/spdlog.h>
  OWN ${own_base} ${own_front_end} <actors/api/message_code.hpp> <muster/peer.pb.h>)
