muster_test(xds_test PCH json DEPS muster_xds_core LABELS fast)
# The table of the fields that the Consul API accepts. Its library would be far more to link.
target_sources(xds_test PRIVATE
  "${PROJECT_SOURCE_DIR}/protocols/apis/consul/v1/mesh/entry_fields.cpp")
