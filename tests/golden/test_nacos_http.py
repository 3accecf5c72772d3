"""Replays Nacos' HTTP exchanges, one sequence after the other on one node."""

from collections.abc import Iterator
from functools import partial

import pytest

from golden.recordings import HERE, read_sequences
from golden.replay_http import Differences, Replay, over_http1, over_http2
from harness.support.stopping import CheckedServer

SEQUENCES = read_sequences("nacos-http.jsonl")
DIFFERENCES = Differences(sorted(HERE.glob("http_differences/*.json")))


@pytest.fixture(scope="module")
def address(pytestconfig: pytest.Config) -> Iterator[str]:
    if given := pytestconfig.getoption("at"):
        yield given
    else:
        with CheckedServer(name="golden-http") as node:
            yield node.address


@pytest.mark.parametrize("name", SEQUENCES)
def test_sequence(address: str, name: str, pytestconfig: pytest.Config) -> None:
    transport = over_http2 if pytestconfig.getoption("http2") else over_http1
    problems = Replay(partial(transport, address), DIFFERENCES).run(SEQUENCES[name])
    assert not problems, "\n".join(problems)


def test_every_listed_difference_applies() -> None:
    for lines in SEQUENCES.values():
        for line in lines:
            DIFFERENCES.expected(line)
    listed = dict(enumerate(DIFFERENCES.rules)) | DIFFERENCES.steps
    assert [each for key, each in listed.items() if key not in DIFFERENCES.used] == []
