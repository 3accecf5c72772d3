# A library of its own, so that musterctl can use it without the rest.
muster_library(muster_zip SOURCES zip.cpp DEPS muster_core)
target_link_libraries(muster_zip PRIVATE ${MUSTER_ZIP})
