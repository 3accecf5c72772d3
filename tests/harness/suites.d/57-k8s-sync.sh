# shellcheck shell=bash
# about: the two-way sync of services and configs with a real Kubernetes API server, and scripted ones
# lane: full
# needs: release kubernetes xds-venv nacos-sdks
# cpu: 0.6
# seconds: 70
# minutes: 20
# covers: protocols/apis/k8s/ actors/core/model/sync/ tools/musterctl/k8s/ deploy/helm/ tests/apis/k8s/ tests/harness/kubernetes/
# covers: tests/apis/changes/support.py
# asan: long
# tsan: yes
exec "$ROOT/tools/pytest" tests/apis/k8s "$@"
