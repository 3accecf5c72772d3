muster_test(scheduler_test DEPS muster_scheduler PCH actors)
