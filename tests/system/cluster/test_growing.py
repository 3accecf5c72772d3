"""One node with data becomes three; members move to other addresses, one and all."""

import contextlib
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support.nacos_payload import varint
from harness.support.server import Server, free_port, wait_until
from system.cluster.growing import READY_S, members, musterctl, publish, shows

KEYS = 40


class Place:
    """Ports and a data directory; who runs there changes."""

    def __init__(self, folder: str, name: str) -> None:
        self.name = name
        self.data = Path(folder) / name
        self.data.mkdir()
        self.port = free_port()
        self.node: Server | None = None

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def move(self) -> str:
        """To other ports; the setting that says so."""
        before = self.address
        self.port = free_port()
        return f"{before}={self.address}"

    def start(self, *arguments: str) -> Server:
        self.node = Server(port=self.port, data=self.data, args=arguments,
                           ready_s=READY_S, name=f"growing-{self.name}")
        self.node.start(wait=False)
        return self.node

    def running(self) -> Server:
        assert self.node, f"{self.name} was never started"
        return self.node

    def close(self) -> None:
        if self.node:
            self.node.close()


def wait_for_all_at(node: Server, addresses: set[str], contents: dict[str, str]) -> None:
    node.wait_ready()
    wait_until(lambda: set(members(node)) == addresses, READY_S,
               lambda: f"{node.address} shows {addresses}, not {set(members(node))}")
    left = dict(contents)

    def shown() -> bool:
        for name, content in list(left.items()):
            if shows(node, name, content):
                del left[name]
        return not left
    wait_until(shown, READY_S, lambda: f"{node.address} shows {sorted(left)}")


def all_are_there(places: list[Place], contents: dict[str, str]) -> None:
    for place in places:
        wait_for_all_at(place.running(), {each.address for each in places}, contents)


def refusal(place: Place, *arguments: str) -> str:
    """The last words of a start that fails."""
    node = place.start(*arguments)
    code = node.process.wait(READY_S)
    assert code > 0, f"{place.name} ended with {code}"
    return node.log_tail(3)


def knows_all(place: Place, places: list[Place]) -> bool:
    """Whether the note about the cluster has these main ports (a field with a varint)."""
    note = (place.data / "CLUSTER").read_bytes()
    return all(b"\x10" + varint(each.port) in note for each in places)


def all_have_written(places: list[Place]) -> None:
    """Once the directories know where the members are, --moved is no longer needed."""
    wait_until(lambda: all(knows_all(place, places) for place in places), READY_S,
               "all have written down where the members are")


def grow(places: list[Place], contents: dict[str, str]) -> None:
    """With the commands that the refusal names."""
    first, *others = places
    node = first.start()
    node.wait_ready()
    for name, content in contents.items():
        publish(node, name, content)
    node.stop()
    said = refusal(first, "--members", ",".join(place.address for place in places))
    assert f"--members {first.address}," in said and "musterctl member add" in said, said
    node = first.start("--members", first.address)
    node.wait_ready()
    wait_until((first.data / "CLUSTER").exists, READY_S, "the first is a cluster of one")
    for place in others:
        place.start("--members", f"{first.address},{place.address}")
        musterctl(node, "add", place.address)
        place.running().wait_ready()
    all_are_there(places, contents)
    # That comes last, once all vote for good: the first one may go.
    wait_until(lambda: [int(each["leads"]) >= 5 for each in members(node).values()] == [True] * 3,
               READY_S, lambda: f"all lead their share: {members(node)}")
    node.kill9()
    publish(others[0].running(), "without", "the first")
    contents["without"] = "the first"
    first.start().wait_ready()
    all_are_there(places, contents)


@pytest.fixture(scope="module")
def contents() -> dict[str, str]:
    """The configs that the cluster must have. Tests add those that they publish."""
    return {f"key-{number}": f"content {number}" for number in range(KEYS)}


@pytest.fixture(scope="module")
def places(contents: dict[str, str]) -> Iterator[list[Place]]:
    """Three members that have grown from a standalone node."""
    with contextlib.ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory(prefix="muster-growing-"))
        grown = [stack.enter_context(contextlib.closing(Place(folder, name)))
                 for name in ("n1", "n2", "n3")]
        grow(grown, contents)
        yield grown


def test_a_standalone_node_grows_to_three(places: list[Place], contents: dict[str, str]) -> None:
    all_are_there(places, contents)


def test_one_member_changes_its_address(places: list[Place], contents: dict[str, str]) -> None:
    first, _second, third = places
    third.running().kill9()
    change = third.move()
    assert "--moved" in refusal(third), "it is another member's directory, or has moved"
    third.start("--moved", change).wait_ready()
    publish(first.running(), "moved", "one")
    contents["moved"] = "one"
    all_are_there(places, contents)
    all_have_written(places)


def test_all_members_change_their_addresses(places: list[Place], contents: dict[str, str]) -> None:
    all_have_written(places)
    for place in places:
        place.running().kill9()
    changes = ",".join([place.move() for place in places])
    for place in places:
        place.start("--moved", changes)
    all_are_there(places, contents)
    publish(places[1].running(), "moved", "all")
    contents["moved"] = "all"
    all_have_written(places)
    for place in places:
        place.running().kill9()
    for place in places:
        place.start()
    all_are_there(places, contents)
