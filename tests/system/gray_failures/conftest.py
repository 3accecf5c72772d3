"""The options of the test of gray failures."""

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--faults", metavar="FAULT[+FAULT],...",
                     help="the episodes, instead of those that the seed draws")
    parser.addoption("--hold", type=float, metavar="SECONDS", help="the least time of an episode")
