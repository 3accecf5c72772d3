# One library of all rooms, so that it compiles with one precompiled header.
muster_library(muster_runtime DEPS muster_api muster_breakers muster_resolver muster_scheduler muster_tls
  CAF::io OpenSSL::SSL spdlog::spdlog PCH actors ROOMS BATCH 11)
