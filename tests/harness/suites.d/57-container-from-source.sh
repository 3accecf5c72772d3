# about: the checks of the suite container, for an image that is built from source
# lane: long
# needs: container-from-source nacos-sdks test-venv
# cpu: 0.6
# seconds: 30
# minutes: 20
# covers: tests/deploy/container/ deploy/container/
export MUSTER_TEST_IMAGE=$ROOT/build/container-from-source/image.tar
exec "$ROOT/tools/pytest" tests/deploy/container/test_image.py "$@"
