"""Fixtures for the tests of the Nacos SDKs."""

from collections.abc import Iterator

import pytest

from clients.support.install import INSTALLERS


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--cluster-sdks", metavar="SDK,...", help="the SDKs of test_cluster.py")


@pytest.fixture(scope="module")
def sdks(request: pytest.FixtureRequest, clean_up_on_sigterm: None) -> list[str]:
    """The SDKs that are parameters of the module's selected tests. The others need not start."""
    parameters = [value for test in request.session.items
                  if test.path == request.path and hasattr(test, "callspec")
                  for value in test.callspec.params.values()]
    return [sdk for sdk in INSTALLERS if sdk in parameters]


@pytest.fixture(scope="module")
def no_snapshots() -> Iterator[None]:
    """Otherwise a read that has failed could look like a response of the server."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("MUSTER_TEST_NO_SNAPSHOTS", "1")
        yield
