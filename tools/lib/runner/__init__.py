"""The test runner behind tools/test. See deploy/docs/testing.md."""
