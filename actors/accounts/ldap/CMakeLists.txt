# Free of actors: who may wait logs users in by it.
muster_optimize_less()
muster_library(muster_ldap DEPS muster_breakers muster_core muster_resolver PkgConfig::LDAP)
