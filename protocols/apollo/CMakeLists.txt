muster_library(muster_protocols_apollo ROOMS PCH net DEPS muster_protocols_http)
target_link_libraries(muster_protocols_apollo PRIVATE ${MUSTER_YAML})
