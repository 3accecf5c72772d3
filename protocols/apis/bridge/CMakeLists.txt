muster_optimize_less()

# The pure part, which the unit tests link without the server.
file(GLOB pure CONFIGURE_DEPENDS rules/*.cpp)
muster_library(muster_bridge_rules PCH model SOURCES ${pure} DEPS muster_protocols_base)

file(GLOB remote CONFIGURE_DEPENDS remote/*.cpp)
muster_library(muster_bridge_remote PCH net SOURCES ${remote} DEPS muster_bridge_rules
  muster_bridge_proto muster_frontend muster_outbound_http2 muster_outbound_remote)

file(GLOB apollo CONFIGURE_DEPENDS apollo/*.cpp)
muster_library(muster_bridge_apollo PCH net SOURCES ${apollo} DEPS muster_bridge_remote)

file(GLOB verify CONFIGURE_DEPENDS verify/*.cpp)
muster_library(muster_bridge_verify PCH net SOURCES ${verify} DEPS muster_bridge_remote)

file(GLOB sync CONFIGURE_DEPENDS sync/*.cpp)
muster_library(muster_bridge_sync PCH net SOURCES ${sync}
  DEPS muster_bridge_apollo muster_bridge_verify)

file(GLOB serving CONFIGURE_DEPENDS *.cpp api/*.cpp)
muster_library(muster_protocols_bridge PCH net SOURCES ${serving} DEPS muster_bridge_sync)
