# The modules of musterd (protocols/frontend/module). Nacos is first, so that the SDK port
# opens and closes right after the main port.
set(MUSTER_MODULES
  protocols/apis/nacos
  protocols/apis/consul
  protocols/apis/consul/agents
  protocols/apis/dns
  protocols/apis/apollo
  protocols/apis/conflux
  protocols/apis/memquorum
  protocols/apis/xds
  protocols/apis/k8s
  protocols/apis/federation
  protocols/apis/bridge
  protocols/apis/changes)
set(MUSTER_MODULES ${MUSTER_MODULES} PARENT_SCOPE)
muster_module_list(specs entries ${MUSTER_MODULES})
muster_library(muster_module_specs SOURCES ${specs} COLD . DEPS muster_setting_rows)
muster_library(muster_module_entries SOURCES ${entries} COLD . DEPS muster_setting_rows)
target_link_libraries(muster_module_entries PRIVATE ${entries_libraries})

add_subdirectory(version)
add_subdirectory(settings)
add_subdirectory(config_folder)
add_subdirectory(database)
add_subdirectory(debug)
add_subdirectory(security)

# Everything but main() is a library, so that a test can run a whole server on
# a faulty file system.
muster_library(muster_application PCH node BATCH 16
  COLD address_server certificates credentials descriptors encryption host_check interfaces join/
  login_providers monitoring/ oidc own_data recovery/ reload resources run startup_signals storage_keys
  front_ends/backup_dependencies front_ends/console_page front_ends/ready_pods
  SOURCES accounts.cpp address_server.cpp
  application.cpp audit.cpp encryption.cpp
  certificates.cpp credentials.cpp front_ends/main_port.cpp
  front_ends/console_page.cpp front_ends/side_port.cpp
  front_ends/backup_dependencies.cpp
  front_ends/module_ports.cpp front_ends/ready_pods.cpp
  descriptors.cpp host_check.cpp interfaces.cpp limits.cpp login_providers.cpp
  join/join_setup.cpp join/leaving.cpp join/security_settings.cpp
  monitoring/access_files.cpp monitoring/fitness_metrics.cpp
  monitoring/process_metrics.cpp
  node_metrics.cpp oidc.cpp resources.cpp startup_signals.cpp storage_keys.cpp
  own_data.cpp reload.cpp rule_files.cpp run.cpp tracing.cpp
  recovery/commands.cpp recovery/partitions.cpp recovery/sources.cpp)
target_link_libraries(muster_application
  PUBLIC muster_external muster_settings muster_storage_rocksdb muster_storage_journal
  PRIVATE muster_frontend muster_audit muster_aws muster_breakers muster_ldap muster_otlp muster_runtime
    muster_outbound muster_frontend_http muster_protocols_grpc muster_node_database muster_node_security
    muster_node_debug muster_protocols_console
    muster_frontend_checks muster_frontend_module muster_module_entries
    muster_protocols_admin)
# Messages are made on one thread and freed on another, which glibc's arenas
# answer with a lock. The sanitizers bring their own.
muster_library(muster_huge_pages SOURCES huge_pages.cpp)
target_link_libraries(muster_application PRIVATE muster_huge_pages)
if(NOT MUSTER_SANITIZE)
  target_link_libraries(muster_application PUBLIC ${MUSTER_TCMALLOC})
  target_link_libraries(muster_huge_pages PRIVATE ${MUSTER_TCMALLOC})
  target_compile_definitions(muster_huge_pages PRIVATE MUSTER_HAS_TCMALLOC)
endif()

# Every build compiles this file, so that the checks of the release build cover it.
add_library(muster_c11_threads OBJECT "${CMAKE_SOURCE_DIR}/tests/harness/support/c11_threads.cpp")
target_link_libraries(muster_c11_threads PRIVATE muster_options)
if(MUSTER_SANITIZE STREQUAL "thread")
  target_sources(muster_application INTERFACE $<TARGET_OBJECTS:muster_c11_threads>)
endif()

# The sample server in the tests has the same main().
add_library(muster_main OBJECT main.cpp)
target_link_libraries(muster_main PRIVATE muster_options)
# The test of the Debian package checks with this file that line tables reach muster-dbgsym.
target_compile_options(muster_main PRIVATE -g1)
add_executable(musterd $<TARGET_OBJECTS:muster_main>)
target_link_libraries(musterd PRIVATE muster_application muster_options)
set_target_properties(musterd PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
