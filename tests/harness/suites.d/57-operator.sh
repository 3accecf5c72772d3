# shellcheck shell=bash
# about: the operator on a real Kubernetes API server: upgrades, failures, volumes and backups
# needs: release kubernetes test-venv
# cpu: 0.5
# seconds: 60
# minutes: 20
# covers: deploy/helm/ tests/deploy/operator/ tests/deploy/helm/ tests/harness/kubernetes/ tools/musterctl/ protocols/apis/k8s/client/
exec "$ROOT/tools/pytest" tests/deploy/operator "$@"
