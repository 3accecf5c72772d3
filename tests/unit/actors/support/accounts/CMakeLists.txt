muster_test(accounts_test DEPS muster_accounts LABELS fast)
