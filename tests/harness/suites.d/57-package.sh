# about: the Debian packages: their contents, the unit, and a start from them
# needs: package
# cpu: 0.9
# seconds: 15
# minutes: 15
# covers: tests/deploy/package/ tests/harness/manual/pages.py deploy/ conf/ README.md LICENSE
exec python3 "$ROOT/tests/deploy/package/check.py"
