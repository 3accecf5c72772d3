"""Reads the recordings, which have one JSON object a line."""

import json
from pathlib import Path

import pytest

from golden.consul_compare import Line

HERE = Path(__file__).resolve().parent


def read_lines(name: str) -> list[Line]:
    return [json.loads(line) for line in (HERE / name).read_bytes().splitlines()]


def read_sequences(name: str) -> dict[str, list[Line]]:
    sequences: dict[str, list[Line]] = {}
    for line in read_lines(name):
        sequences.setdefault(line["id"], []).append(line)
    return sequences


def exchange_id(line: Line) -> str:
    return f"{line['id']}/{line['step']}"


def selected_sequences(request: pytest.FixtureRequest) -> set[str]:
    """Those of the module's selected tests, which have the parameter `line`."""
    return {test.callspec.params["line"]["id"] for test in request.session.items
            if test.path == request.path and hasattr(test, "callspec")}
