"""The test runner behind tools/test. See deploy/docs/internals/testing.md."""
