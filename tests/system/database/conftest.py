"""Fixtures of the database tests."""

import pytest

from system.database.servers import Daemon, mariadb, mysql, postgres


@pytest.fixture
def server(request: pytest.FixtureRequest) -> Daemon:
    """The shared database server that the test's indirect parameter names."""
    if request.param == "postgres":
        return postgres()
    return mariadb() if request.param == "mariadb" else mysql()
