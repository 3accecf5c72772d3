# Free of actors and of the network.
muster_check_closely()
muster_library(muster_oidc PCH json DEPS muster_accounts)
