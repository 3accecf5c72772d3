# about: the Debian packages: their contents, the unit, and a start from them
# needs: package test-venv
# cpu: 0.9
# seconds: 15
# minutes: 15
# covers: tests/deploy/package/ tests/harness/manual/pages.py deploy/ conf/ README.md LICENSE
exec "$ROOT/tools/pytest" tests/deploy/package "$@"
