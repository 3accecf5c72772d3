# about: the Debian packages: their contents, the unit, and a start from them
# needs: release unit-tests
# cpu: 0.9
# seconds: 40
# minutes: 15
# covers: tests/package/ tests/manual/pages.py deploy/ conf/ README.md LICENSE
# It runs ninja in the release build, and would otherwise wait for the unit tests' build.
exec python3 "$ROOT/tests/package/check.py"
