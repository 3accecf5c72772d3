muster_optimize_less()
add_subdirectory(client)

# The pure part, which the unit tests link without the server.
file(GLOB pure CONFIGURE_DEPENDS rules/*.cpp)
muster_library(muster_k8s_rules PCH json SOURCES ${pure}
  DEPS muster_k8s_client muster_frontend)

file(GLOB serving CONFIGURE_DEPENDS *.cpp sync/*.cpp)
muster_library(muster_protocols_k8s PCH net SOURCES ${serving}
  DEPS muster_k8s_rules muster_frontend)
