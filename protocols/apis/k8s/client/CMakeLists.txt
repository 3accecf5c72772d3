# Used by the server and by musterctl, so it has no actors.
muster_library(muster_k8s_client PCH net DEPS muster_outbound muster_lenient_fields)
target_link_libraries(muster_k8s_client PRIVATE yaml-cpp)
