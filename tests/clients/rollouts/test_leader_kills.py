"""Real SDKs on five nodes, while the node that directs the rollout is killed in each state."""

import contextlib
from collections.abc import Iterator

import pytest

from clients.rollouts.applications import Application
from clients.rollouts.changes import HOUR_S, Change, nacos_config, only
from clients.support.account_kill import find_leader
from harness.support.api_nodes import nodes
from harness.support.assertions import becomes, in_parallel
from harness.support.server import Server

pytestmark = [pytest.mark.long, pytest.mark.process("five nodes")]
SETTINGS = {"storage.partitions": 2, "rollouts.sample-interval-ms": 1000}
SDKS = ("go", "java3", "python-grpc", "go", "go")
BAKE_S = 10


@pytest.fixture
def five(clean_up_on_sigterm: None) -> Iterator[list[Server]]:
    with nodes(5, SETTINGS, name="rollouts-cluster") as started:
        yield [node.server for node in started]


def kill_leader(five: list[Server], change: Change) -> None:
    """It returns as a follower, once another node leads partition 0."""
    leader = find_leader(five)
    with leader.killed():
        change.server = find_leader([each for each in five if each is not leader])
        becomes(lambda: change.show()["id"], change.id)


def test_a_good_change_completes(five: list[Server]) -> None:
    config = nacos_config(five[0])
    with contextlib.ExitStack() as stack:
        canary, *others = in_parallel(
            lambda sdk: Application(stack, sdk, five).listen(config), SDKS, len(SDKS))
        change = config.roll_out("new", only(canary.address, BAKE_S), BAKE_S)
        kill_leader(five, change)  # during the roll call
        change.bakes(1)
        kill_leader(five, change)
        change.act("pause")
        kill_leader(five, change)
        shown = change.show()
        assert (shown["state"], shown["stage"]) == ("PAUSED", 1), shown
        canary.has_received("old", "new")
        for other in others:
            other.has_received("old")
        change.act("resume")
        change.bakes(2)
        kill_leader(five, change)
        change.becomes("COMPLETED")
        kill_leader(five, change)
        assert change.show()["state"] == "COMPLETED"
        for listener in (canary, *others):
            listener.has_received("old", "new")


def test_the_next_leader_rolls_back_a_crash(five: list[Server]) -> None:
    config = nacos_config(five[0])
    with contextlib.ExitStack() as stack:
        canary, *others = (Application(stack, "go", five).listen(config, exitOn="fatal")
                           for _ in range(5))
        change = config.roll_out("fatal", only(canary.address, HOUR_S))
        canary.has_received("old", "fatal")
        kill_leader(five, change)
        shown = change.becomes("ROLLED_BACK")
        assert shown["rollout"]["evidence"]["badClients"] == [canary.address], shown
        kill_leader(five, change)
        assert change.show()["state"] == "ROLLED_BACK"
        config.roll_out("new", only(others[0].address, 1)).becomes("COMPLETED")
        for other in others:
            other.has_received("old", "new")
