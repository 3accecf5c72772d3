"""The console in a real browser.

A test takes `desk` with a decorator from variants.py, or takes `browser` and starts its own nodes.
With MUSTER_CONSOLE_SOURCES=1, the page's files come from the sources instead of musterd.
"""

from collections.abc import Generator, Iterator

import pytest
from playwright.sync_api import Browser

from apis.console.cluster import Cluster, running
from apis.console.desk import Desk, chromium


def pytest_configure(config: pytest.Config) -> None:
    for marker in ("accounts: uses the console's shared cluster with accounts and Consul's ACLs",
                   "no_accounts: uses the console's shared cluster without accounts",
                   "daily_task: runs on both of these clusters"):
        config.addinivalue_line("markers", marker)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """The daily tasks run before other tests fill the shared clusters with unusual data."""
    items.sort(key=lambda item: item.get_closest_marker("daily_task") is None)


@pytest.hookimpl(wrapper=True)
def pytest_pyfunc_call(pyfuncitem: pytest.Function) -> Generator[None, object, object]:
    try:
        return (yield)
    except Exception:
        if isinstance(failed := pyfuncitem.funcargs.get("desk"), Desk):
            print(f"screenshot: {failed.screenshot(pyfuncitem.originalname)}")
        raise


@pytest.fixture(scope="session")
def browser() -> Iterator[Browser]:
    with chromium() as started:
        yield started


@pytest.fixture(scope="session")
def accounts_cluster() -> Iterator[Cluster]:
    with running(True) as cluster:
        yield cluster


@pytest.fixture(scope="session")
def no_accounts_cluster() -> Iterator[Cluster]:
    with running(False) as cluster:
        yield cluster


@pytest.fixture
def desk(request: pytest.FixtureRequest, browser: Browser) -> Iterator[Desk]:
    """A new browser profile. Its teardown fails if the page had an error."""
    mode, look = request.param
    cluster = request.getfixturevalue(f"{mode}_cluster")
    with Desk(browser, cluster, look) as opened:
        yield opened
