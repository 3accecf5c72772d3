"""A second Muster plays Nacos, unless REAL_NACOS has the address of one on loopback.

Its user `nacos` needs the password in support.py.
"""

import os
from collections.abc import Iterator

import pytest

from apis.bridge.support import BRIDGING, STRICT, Registry, logged_in


@pytest.fixture(scope="module")
def nacos() -> Iterator[Registry]:
    if address := os.environ.get("REAL_NACOS"):
        yield Registry.log_in(address)
    else:
        with logged_in(STRICT) as (_, registry):
            yield registry


@pytest.fixture(scope="module")
def muster() -> Iterator[Registry]:
    with logged_in(BRIDGING) as (_, registry):
        yield registry
