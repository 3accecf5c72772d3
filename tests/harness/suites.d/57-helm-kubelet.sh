# shellcheck shell=bash
# about: the chart and the operator with the real image and a real kubelet, on IPv6 and dual stack
# lane: long
# needs: container-image kubernetes kubelet test-venv
# cpu: 0.4
# seconds: 600
# minutes: 40
# covers: deploy/helm/ deploy/container/ tests/deploy/helm/ tests/harness/kubernetes/ tools/musterctl/operator/
MUSTER_TEST_LONG=1 exec "$ROOT/tools/pytest" tests/deploy/helm/test_complete.py "$@"
