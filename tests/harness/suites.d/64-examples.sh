# shellcheck shell=bash
# about: the guides for Go, Python, load balancers and DNS; with --long also those for Java
# lane: full
# needs: release test-venv java-examples example-tools
# cpu: 0.3
# seconds: 80
# minutes: 15
# covers: deploy/examples/ deploy/docs/guides/connect/ deploy/docs/tutorials/secured-cluster.md
# covers: tests/clients/examples/ tests/clients/support/ tests/harness/manual/ protocols/ tools/musterctl/
exec "$ROOT/tools/pytest" tests/clients/examples "$@"
