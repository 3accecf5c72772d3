# Settings, command line and log of the server; free of CAF.
find_package(CLI11 REQUIRED)
muster_optimize_less()
muster_library(muster_settings DEPS muster_resolver muster_setting_rows muster_version yaml-cpp
  spdlog::spdlog CLI11::CLI11 muster_module_specs BATCH 26)
