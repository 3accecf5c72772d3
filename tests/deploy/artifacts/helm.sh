# shellcheck shell=bash
# Sets HELM to the program that the suites use (tests/harness/kubernetes/programs.py), or to nothing.
HELM=$(command -v "${HELM:-helm}" || command -v "$ROOT/build/kubernetes/bin/helm" || true)
export HELM
