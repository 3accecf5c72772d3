# GCC 12 pairs a coroutine frame's inlined operator new with the wrong delete
# when it optimises or sanitizes (GCC bug 109224).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wno-mismatched-new-delete)
endif()

foreach(part common frontend/fields frontend/filter frontend/pipeline frontend/watch frontend/jobs transport outbound probing frontend/module otlp)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()
add_subdirectory(frontend/checks)
add_subdirectory(frontend/store)
add_subdirectory(apis)
