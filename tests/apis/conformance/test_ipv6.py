"""Reports a skip if the other tests cannot use IPv6."""

import pytest

from apis.conformance.endpoints import HOST


def test_peers_with_ipv6_addresses() -> None:
    if ":" not in HOST:
        pytest.skip("this kernel has no IPv6, so the other tests use 127.0.0.1")
