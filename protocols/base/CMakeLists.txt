add_subdirectory(fields)
add_subdirectory(filter)
add_subdirectory(validation)

muster_check_closely()
add_subdirectory(formats)
muster_library(muster_protocols_base
  DEPS muster_accounts muster_api Boost::headers Boost::json OpenSSL::SSL OpenSSL::Crypto
    muster_lenient_fields muster_zip Threads::Threads prometheus-cpp::core spdlog::spdlog ZLIB::ZLIB
  PCH net SUBFOLDERS)
target_sources(muster_protocols_base PRIVATE formats/syntax.cpp)
target_link_libraries(muster_protocols_base PRIVATE ${MUSTER_YAML} ${MUSTER_EXPAT} ${MUSTER_TOML})
