# shellcheck shell=bash
# about: the Helm chart on a real Kubernetes API server: scaling and upgrades under load, and backups
# needs: release kubernetes test-venv
# cpu: 0.5
# seconds: 100
# minutes: 20
# covers: deploy/container/entrypoint protocols/apis/admin/health.cpp
# covers: deploy/helm/ tests/deploy/helm/ tests/harness/kubernetes/ tests/system/cluster/network.py tools/musterctl/ actors/node/
exec "$ROOT/tools/pytest" tests/deploy/helm/test_{listening,manifests,lifecycle}.py "$@"
