# A library of its own, so that the rest of the core compiles without Boost.JSON.
muster_optimize_less()
muster_library(muster_core_ai DEPS muster_core PCH json)
target_link_libraries(muster_core_ai PRIVATE Boost::headers Boost::json)
# `apply` calls this library, which writes configs through the core.
target_link_libraries(muster_core INTERFACE $<LINK_ONLY:muster_core_ai>)
set_target_properties(muster_core_ai PROPERTIES LINK_INTERFACE_MULTIPLICITY 3)
