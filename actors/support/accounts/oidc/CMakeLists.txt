# Free of actors and of the network.
muster_check_closely()
muster_optimize_less()
muster_library(muster_oidc PCH json DEPS muster_accounts)
