muster_test(aws_test DEPS muster_aws LABELS fast)
