# The pure part, which the unit tests link without the server.
file(GLOB pure CONFIGURE_DEPENDS protocol/*.cpp mapping/*.cpp rules/*.cpp)
muster_library(muster_xds_core PCH json BATCH 16 SOURCES ${pure} COLD rules/
  DEPS muster_xds_proto muster_filter muster_fields)

file(GLOB serving CONFIGURE_DEPENDS *.cpp server/*.cpp)
muster_library(muster_protocols_xds PCH net SOURCES ${serving}
  DEPS muster_xds_core muster_protocols_grpc muster_frontend)
target_link_libraries(muster_protocols_xds PRIVATE absl::hash)
