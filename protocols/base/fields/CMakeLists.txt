muster_check_closely()
# A library of its own, so that musterctl can use it without the rest.
muster_library(muster_lenient_fields SOURCES "${CMAKE_CURRENT_SOURCE_DIR}/lenient_fields.cpp"
  PCH json DEPS muster_core Boost::headers Boost::json)

muster_optimize_less()
file(GLOB sources CONFIGURE_DEPENDS "*.cpp")
list(FILTER sources EXCLUDE REGEX "/lenient_fields\\.cpp$")
muster_library(muster_fields SOURCES ${sources} PCH json DEPS muster_filter muster_protocols_base)
target_link_libraries(muster_fields PRIVATE re2::re2 ${MUSTER_YAML})
