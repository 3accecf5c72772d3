# Run by `cmake --install`. muster_source: the repository; muster_made: a folder
# for files on their way.
set(prefix "${CMAKE_INSTALL_PREFIX}")
# systemd takes whole paths only. Empty: what `--prefix /` becomes.
if(prefix MATCHES "^[^/]")
  cmake_path(ABSOLUTE_PATH prefix NORMALIZE)
endif()
set(settings "${prefix}/etc/muster")
if(prefix STREQUAL "/usr")
  set(settings "/etc/muster")
endif()
foreach(name muster.service muster-agent.service muster-backup.service muster-backup.timer)
  file(READ "${muster_source}/deploy/systemd/${name}" unit)
  string(REPLACE "/usr/bin/" "${prefix}/bin/" unit "${unit}")
  string(REPLACE "/usr/share/" "${prefix}/share/" unit "${unit}")
  string(REPLACE "/etc/muster/" "${settings}/" unit "${unit}")
  file(WRITE "${muster_made}/${name}" "${unit}")
  file(INSTALL DESTINATION "${prefix}/lib/systemd/system" TYPE FILE
    FILES "${muster_made}/${name}")
endforeach()
# What an operator has changed stays.
if(NOT EXISTS "$ENV{DESTDIR}${settings}/application.yml")
  file(INSTALL DESTINATION "${settings}" TYPE FILE
    FILES "${muster_source}/conf/application.yml")
endif()
