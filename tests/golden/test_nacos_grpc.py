"""Replays Nacos' gRPC exchanges. With -v it prints each step."""

import json
import re
import socket
from collections.abc import Callable, Iterator
from functools import partial

import pytest

from golden.recordings import HERE, read_sequences
from golden.replay_grpc import WINDOW_MS, Replay
from harness.support.naming_admin import Operator
from harness.support.stopping import CheckedServer

SEQUENCES = read_sequences("nacos-grpc.jsonl")
OUT_OF_SCOPE = json.loads((HERE / "grpc_scope.json").read_text())["out"]
DIFFERENCES = json.loads((HERE / "grpc_differences.json").read_text())
# These make several calls within one window. A busy machine needs a wider one for that.
WIDE_WINDOW_MS = 4000
WITHIN_WINDOW = ("naming-subscribe-merge-window", "naming-reconnect-within-window",
                 "naming-persistent", "core-stream-cancelled-by-client",
                 "live-silent-client-no-ack", "naming-persistent-health",
                 "naming-subscribe-clusters")
# An instance is pushed as it was registered only if its first probe comes after the window.
WIDE_PROBE_DELAY_MS = WIDE_WINDOW_MS + 2000
# These count patterns of the whole server or need it quiet.
ALONE = ("config-fuzzy-watch-too-many-patterns", "naming-fuzzy-watch-too-many-patterns")
# The long ones first, so that they do not stand at the end.
OTHERS = sorted((name for name in SEQUENCES if name not in (*OUT_OF_SCOPE, *WITHIN_WINDOW, *ALONE)),
                key=lambda name: -sum(step.get("after_ms", 0) for step in SEQUENCES[name]))
Player = Callable[[str], None]


def replay(config: pytest.Config, address: str, window_ms: int, name: str) -> None:
    steps = SEQUENCES[name]
    with socket.socket() as deaf:
        if name == "naming-persistent-health":  # the port that is probed has to be ours
            deaf.bind(("127.0.0.1", 0))
            steps = json.loads(re.sub(r'("port": |#)9\b', rf"\g<1>{deaf.getsockname()[1]}",
                                      json.dumps(steps)))
        player = Replay(steps, DIFFERENCES["steps"].get(name, {}), DIFFERENCES["everywhere"],
                        address, window_ms, config.get_verbosity() > 0)
        player.run()
    assert not player.problems, "\n".join(player.problems)


def start_node(config: pytest.Config, window_ms: int) -> Iterator[Player]:
    if given := config.getoption("at"):
        yield partial(replay, config, given, WINDOW_MS)
        return
    settings = {"naming.push.pushTaskDelay": window_ms}
    with CheckedServer(name="golden-grpc", settings=settings) as node:
        if window_ms == WIDE_WINDOW_MS:
            Operator(node).switch("tcpHealthParams", {
                "min": WIDE_PROBE_DELAY_MS, "max": WIDE_PROBE_DELAY_MS, "factor": 1})
        yield partial(replay, config, node.address, window_ms)


@pytest.fixture(scope="module")
def play(pytestconfig: pytest.Config) -> Iterator[Player]:
    yield from start_node(pytestconfig, WINDOW_MS)


@pytest.fixture(scope="module")
def play_with_wide_window(pytestconfig: pytest.Config) -> Iterator[Player]:
    yield from start_node(pytestconfig, WIDE_WINDOW_MS)


@pytest.mark.concurrent(limit=16)
@pytest.mark.parametrize("name", OTHERS)
def test_sequence(play: Player, name: str) -> None:
    play(name)


@pytest.mark.parametrize("name", ALONE)
def test_sequence_alone(play: Player, name: str) -> None:
    play(name)


@pytest.mark.process("wide window")
@pytest.mark.concurrent
@pytest.mark.parametrize("name", WITHIN_WINDOW)
def test_sequence_within_one_window(play_with_wide_window: Player, name: str) -> None:
    play_with_wide_window(name)


def test_listed_differences_name_replayed_steps() -> None:
    assert OUT_OF_SCOPE.keys() <= SEQUENCES.keys()
    for name, steps in DIFFERENCES["steps"].items():
        assert name not in OUT_OF_SCOPE
        assert steps.keys() <= {str(step["step"]) for step in SEQUENCES[name]}, name
        assert all(listed.get("reason") for listed in steps.values()), name
