# about: Spring Cloud Alibaba, Dubbo, and the Java SDK's locks and fuzzy watches
# lane: full
# needs: release test-packages
# minutes: 15
exec python3 "$ROOT/tests/clients/apps/run.py"
