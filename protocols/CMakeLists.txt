# GCC 12 pairs a coroutine frame's inlined operator new with the wrong delete
# when it optimises or sanitizes (GCC bug 109224).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wno-mismatched-new-delete)
endif()

foreach(part common frontend/pipeline frontend/watch frontend/jobs transport outbound probing nacos muster consul frontend/module console otlp)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()
file(GLOB modules CONFIGURE_DEPENDS RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" "*/module.hpp")
foreach(header IN LISTS modules)
  cmake_path(GET header PARENT_PATH name)
  add_subdirectory(${name})
  target_link_libraries(muster_protocols_${name} PRIVATE muster_frontend_module)
endforeach()
add_subdirectory(frontend/checks)
add_subdirectory(frontend/store)
