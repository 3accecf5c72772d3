# One library of all rooms, so that it compiles with one precompiled header.
muster_library(muster_runtime DEPS muster_api muster_resolver muster_tls CAF::io OpenSSL::SSL
  spdlog::spdlog PCH actors ROOMS BATCH 11)

# GCC 12 takes the handle in a moved-from message for uninitialised when it
# optimises (a false alarm; the member is value-initialised).
target_compile_options(muster_runtime PRIVATE
  $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
