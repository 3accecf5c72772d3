"""Fixtures of the backup tests."""

from collections.abc import Iterator

import pytest

from system.backup.shell import Shell


@pytest.fixture
def shell() -> Iterator[Shell]:
    with Shell() as entered:
        yield entered
