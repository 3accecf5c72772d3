"""The fixture of the tests whose nodes join by themselves."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from system.cluster.joining import Site


@pytest.fixture
def site(folder: Path, request: pytest.FixtureRequest) -> Iterator[Site]:
    made = Site(folder, request.node.name.removeprefix("test_"))
    yield made
    for node in made.nodes.values():
        node.close()
