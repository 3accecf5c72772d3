"""One cluster of six nodes in three zones."""

import contextlib
import itertools
import json
import signal
import threading
from functools import partial
from pathlib import Path

import pytest

from harness.support.assertions import in_background
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import wait_until
from system.datacenters.world import Node, World, becomes, datacenters

pytestmark = pytest.mark.usefixtures("network_namespaces")

ZONES = "aabbcc"
PARTITIONS = 6


def zone_of(place: int) -> dict[str, str]:
    return {"muster.zone": ZONES[place]}


def by_zone(world: World, field: str) -> dict[str, int]:
    shown = world.clusters["dc1"].members(world["dc1"].server)
    return {zone: sum(shown.get(node.server.address, {}).get(field, 0)
                      for node in world.sites["dc1"] if ZONES[node.place] == zone)
            for zone in "abc"}


def reload_all(world: World, file: Path, settings: str) -> None:
    file.write_text(settings)
    for node in world.sites["dc1"]:
        node.server.process.send_signal(signal.SIGHUP)


def lose_zone_under_load(world: World, zone: str) -> None:
    lost = [node.server for node in world.sites["dc1"] if ZONES[node.place] == zone]
    others = [node for node in world.sites["dc1"] if node.server not in lost]
    acknowledged: dict[str, str] = {}

    def write(node: Node, stop: threading.Event) -> None:
        for number in itertools.count():
            name = f"{zone}-{node.place}-{number}"
            if stop.wait(0.05) or len(acknowledged) > 400:
                return
            with contextlib.suppress(OSError):
                if node.publish(zone, name, name) == (200, "true"):
                    acknowledged[name] = name

    with in_background(*(partial(write, node) for node in world.sites["dc1"])):
        wait_until(lambda: len(acknowledged) > 60, MAX_WAIT_S, "writes before the loss")
        world.clusters["dc1"].kill9(lost)
        wanted = len(acknowledged) + 60
        wait_until(lambda: len(acknowledged) > wanted, MAX_WAIT_S, "writes after the loss")
    # The listing reads every partition.
    for node in others:
        becomes(lambda node=node: acknowledged.keys() - (node.configs(zone) or {}).keys(), set())
    world.clusters["dc1"].start(lost)


def check_near_answers(world: World) -> None:
    for number, zone in enumerate("abc", 1):
        world["dc1"].register("web", f"127.0.1.{number}", {"zone": zone})
    for node in world.sites["dc1"][::2]:
        for name in ("web.service.consul", "web.svc.muster.local"):
            becomes(lambda node=node, name=name: len(node.dig(name)), 3)
            firsts = {node.dig(name)[0] for _ in range(4)}
            assert firsts == {f"127.0.1.{node.place // 2 + 1}"}, (name, firsts)


def test_six_nodes_survive_the_loss_of_a_zone(folder: Path) -> None:
    file = folder / "application.properties"
    file.write_text("cluster.leader-zone=a\n")
    settings = {"storage.partitions": PARTITIONS, "federation.enabled": "false", "config": file}
    with datacenters({"dc1": 6}, settings, of_node=zone_of) as world:
        becomes(lambda: by_zone(world, "leads"), {"a": PARTITIONS + 1, "b": 0, "c": 0})
        # Partition 0 has five voters.
        becomes(lambda: sorted(by_zone(world, "votes").values()),
                [PARTITIONS + 1, PARTITIONS + 2, PARTITIONS + 2])
        report = json.loads(world["dc1"].run("status", "--output", "json")[1])
        assert [one["zone"] for one in report["members"]] == [f"dc1/{each}" for each in ZONES]
        check_near_answers(world)
        lose_zone_under_load(world, "a")
        reload_all(world, file, "cluster.leader-zone=b\nmemquorum.replication.factor=5\n")
        becomes(lambda: sum(by_zone(world, "votes").values()), 5 * (PARTITIONS + 1))
        becomes(lambda: by_zone(world, "leads")["b"], PARTITIONS + 1)
        lose_zone_under_load(world, "b")


def test_two_zones_get_a_warning() -> None:
    with datacenters({"dc1": 3}, of_node=zone_of) as world:
        becomes(lambda: "the loss of one zone" in world["dc1"].run("status")[1], True)
