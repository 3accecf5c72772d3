# What `cmake --install` puts below its prefix, and `cpack -G DEB` into the
# package for Debian 12 (deploy/package), whose prefix is /usr.
# The programs are always stripped; deploy/package puts their symbols into a second package.
install(CODE "set(CMAKE_INSTALL_DO_STRIP ON)")
install(TARGETS musterd musterctl muster-agent RUNTIME DESTINATION bin)
install(FILES "${MUSTER_LIBSTDCXX}" DESTINATION lib/muster RENAME libstdc++.so.6)
# Its search path is relative to the compiler's folders, and would lead out of the prefix.
install(CODE "set(library \"\$ENV{DESTDIR}\${CMAKE_INSTALL_PREFIX}/lib/muster/libstdc++.so.6\")
  file(RPATH_REMOVE FILE \"\${library}\")
  execute_process(COMMAND \"${CMAKE_STRIP}\" \"\${library}\" COMMAND_ERROR_IS_FATAL ANY)")
install(FILES deploy/systemd/muster.sysusers DESTINATION lib/sysusers.d
  RENAME muster.conf)
# The manual's index is README.md there, so the project's README needs another name.
set(installed_readme "${CMAKE_BINARY_DIR}/installed/OVERVIEW.md")
install(CODE "file(READ \"${CMAKE_SOURCE_DIR}/README.md\" readme)
  string(REPLACE \"](deploy/docs/\" \"](\" readme \"\${readme}\")
  file(WRITE \"${installed_readme}\" \"\${readme}\")")
install(FILES "${installed_readme}" LICENSE DESTINATION share/doc/muster)
# deploy/package derives this file from the finished build.
install(FILES "${CMAKE_BINARY_DIR}/installed/THIRD-PARTY-LICENSES.txt"
  DESTINATION share/doc/muster OPTIONAL)
install(DIRECTORY deploy/docs/ DESTINATION share/doc/muster)
install(DIRECTORY deploy/examples DESTINATION share/muster
  REGEX "/examples/.*/(target|__pycache__|\\.?venv)$" EXCLUDE)
install(DIRECTORY proto/doors/ DESTINATION share/muster/proto)
install(DIRECTORY deploy/monitoring DESTINATION share/muster)
install(FILES deploy/helm/muster/files/backup.sh DESTINATION share/muster)
install(FILES deploy/completion/musterctl.bash
  DESTINATION share/bash-completion/completions RENAME musterctl)
install(FILES deploy/completion/_musterctl
  DESTINATION share/zsh/vendor-completions)
# Known only when it is installed: where the settings go (beside /usr they are in
# /etc), and with that what the unit starts.
install(CODE "set(muster_source \"${CMAKE_SOURCE_DIR}\")
  set(muster_made \"${CMAKE_BINARY_DIR}/installed\")
  include(\"${CMAKE_SOURCE_DIR}/tools/cmake/InstallUnit.cmake\")")

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME muster)
set(CPACK_PACKAGE_CONTACT "Muster")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY
  "service registry and configuration center for Nacos clients")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS systemd)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA
  "${CMAKE_SOURCE_DIR}/deploy/debian/postinst"
  "${CMAKE_SOURCE_DIR}/deploy/debian/prerm"
  "${CMAKE_SOURCE_DIR}/deploy/debian/conffiles")
include(CPack)
