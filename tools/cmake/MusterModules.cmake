# muster_module_library(out name): the library with a module's module.cpp. It is
# muster_protocols_NAME, unless the product has several libraries.
function(muster_module_library out name)
  if(TARGET muster_module_${name})
    set(${out} muster_module_${name} PARENT_SCOPE)
  else()
    set(${out} muster_protocols_${name} PARENT_SCOPE)
  endif()
endfunction()

# muster_module_list(specs entries FOLDER…): generates the two sources that tell a program
# its modules (protocols/frontend/module), and stores their paths in `specs` and `entries`.
# The first is all that loading the settings needs. The second needs the modules' libraries,
# whose names are stored in `<entries>_libraries`.
#
# The sources define nothing else. A program that compiles its own pair therefore replaces
# the default pair, which the linker then leaves in its static libraries.
function(muster_module_list specs entries)
  foreach(folder IN LISTS ARGN)
    cmake_path(GET folder FILENAME name)
    string(APPEND includes "#include \"${folder}/module.hpp\"\n")
    string(APPEND spec_rows "&${name}::module_spec, ")
    string(APPEND entry_rows "{&${name}::module_spec, &${name}::make_module}, ")
    if(EXISTS "${PROJECT_SOURCE_DIR}/${folder}/protections.hpp")
      string(APPEND protection_includes "#include \"${folder}/protections.hpp\"\n")
      string(APPEND protection_rows "{&${name}::module_spec, ${name}::protections::rules}, ")
    endif()
    muster_module_library(library ${name})
    list(APPEND libraries ${library})
  endforeach()
  set(stem "${CMAKE_CURRENT_BINARY_DIR}/module")
  file(CONFIGURE OUTPUT "${stem}_specs.cpp" @ONLY CONTENT [[
#include "actors/node/settings/foreign_settings.hpp"
#include "actors/node/settings/modules.hpp"
@includes@@protection_includes@
std::span<const muster::frontend::module_spec* const> muster::module_specs() {
  static constexpr const frontend::module_spec* all[] = {@spec_rows@};
  return all;
}
std::span<const muster::frontend::protections::module_rules> muster::module_protections() {
  static constexpr frontend::protections::module_rules all[] = {@protection_rows@};
  return all;
}
]])
  file(CONFIGURE OUTPUT "${stem}_entries.cpp" @ONLY CONTENT [[
#include "actors/node/settings/modules.hpp"
@includes@
std::span<const muster::frontend::module_entry> muster::module_entries() {
  static constexpr frontend::module_entry all[] = {@entry_rows@};
  return all;
}
]])
  set(${specs} "${stem}_specs.cpp" PARENT_SCOPE)
  set(${entries} "${stem}_entries.cpp" PARENT_SCOPE)
  set(${entries}_libraries ${libraries} PARENT_SCOPE)
endfunction()
