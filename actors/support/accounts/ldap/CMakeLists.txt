# Has no actors. Its calls block, so callers run them on threads that may wait.
muster_optimize_less()
muster_library(muster_ldap DEPS muster_breakers muster_core muster_external muster_resolver
  PkgConfig::LDAP)
