# Has no actors and no network code. Callers run it on threads that may block.
muster_check_closely()
muster_library(muster_oidc PCH json DEPS muster_accounts)
