add_subdirectory(scheduler)

# The other folders are one library, so that it compiles with one precompiled header.
muster_library(muster_runtime DEPS muster_api muster_breakers muster_core_fitness muster_resolver
  muster_scheduler muster_tls CAF::io OpenSSL::SSL spdlog::spdlog PCH actors SUBFOLDERS BATCH 13
  COLD accounts/ cluster/ fitness/ jobs/ "node/(housekeeper|store_recovery|supervisor)"
  "peer/(random_node_id|tls_credentials|tls_listener|token_credentials)"
  "raft/(comparer|replica_members|replica_snapshots|snapshot_)" client/connection_moving
  "peer/peer_(calls|routes|sockets)" ALONE peer/packet_counter.cpp)
