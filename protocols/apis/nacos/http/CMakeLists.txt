muster_library(muster_protocols_nacos SUBFOLDERS BATCH 24
  COLD accounts audit cluster log_level metric namespace oauth prometheus state topology
  transfer "configs/(grays|groups|history|operations|routes|search)"
  DEPS muster_protocols_nacos_udp muster_protocols_nacos_codec
  muster_frontend PCH net)
target_link_libraries(muster_protocols_nacos PRIVATE muster_protocols_nacos_configs
  muster_frontend)
target_link_libraries(muster_protocols_nacos PRIVATE ${MUSTER_YAML})
