# Free of actors and of the network: who may wait asks the provider by it.
muster_check_closely()
muster_library(muster_oidc PCH json DEPS muster_accounts)
