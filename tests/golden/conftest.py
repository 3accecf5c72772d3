"""Options for the replays of Nacos' recordings."""

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--at", metavar="HOST:PORT", help="replay to this running, empty node")
    parser.addoption("--http2", action="store_true", help="replay over HTTP/2, with libcurl")
