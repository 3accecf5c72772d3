# GCC 12 pairs a coroutine frame's inlined operator new with the wrong delete
# when it optimises or sanitizes (GCC bug 109224).
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(-Wno-mismatched-new-delete)
endif()

add_subdirectory(base)
add_subdirectory(outbound)
add_subdirectory(transport)
add_subdirectory(frontend)
add_subdirectory(apis)
