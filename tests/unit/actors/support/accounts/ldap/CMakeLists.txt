# One file includes <ldap.h>, whose struct has the name of our namespace.
muster_test(ldap_test BATCH 1 DEPS muster_ldap LABELS fast)
