# The operator's backups run the chart's script.
set(script "${CMAKE_SOURCE_DIR}/deploy/helm/muster/files/backup.sh")
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${script}")
file(READ "${script}" text)
file(CONFIGURE OUTPUT backup_script.inc CONTENT "R\"script(@text@)script\"\n" @ONLY)

muster_library(muster_operator_plan PCH json DEPS muster_k8s_client)
target_include_directories(muster_operator_plan PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_compile_options(muster_operator_plan PRIVATE "$<$<CONFIG:Release>:${MUSTER_OG}>")
