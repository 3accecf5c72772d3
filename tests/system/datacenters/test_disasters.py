"""Broken links, killed leaders, restores and moves of a namespace's home."""

import contextlib
import itertools
import random
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support.assertions import in_background
from harness.support.consul_api import MAX_WAIT_S
from harness.support.server import wait_until
from system.datacenters.world import IS_LONG, World, becomes, datacenters

pytestmark = pytest.mark.usefixtures("network_namespaces")

NAMES = [f"c{number}" for number in range(30)]
# No content is written twice, so equal contents mean equal versions.
CONTENTS = itertools.count()


class Writer:
    """Changes the configs of one datacenter's own namespace, and its service."""

    def __init__(self, world: World, name: str) -> None:
        self.count = 0
        self._world, self._name = world, name

    def _run(self, done: threading.Event) -> None:
        chance = random.Random(self._name)
        while not done.wait(0.01):
            with contextlib.suppress(OSError):
                node = self._world[self._name]
                node.ask(chance.choice(("POST", "DELETE")), "/nacos/v1/ns/instance", port=80,
                         serviceName=f"of-{self._name}", ephemeral="false",
                         ip=f"127.0.3.{chance.randint(1, 9)}")
                content = "" if chance.random() < 0.2 else str(next(CONTENTS))
                self.count += node.publish(self._name, chance.choice(NAMES), content)[0] == 200

    def goes_on(self) -> None:
        wanted = self.count + 20
        wait_until(lambda: self.count >= wanted, MAX_WAIT_S, f"{self._name} takes writes")

    @contextlib.contextmanager
    def running(self) -> Iterator[Writer]:
        with in_background(self._run):
            yield self


def share_everything(world: World) -> None:
    world.link_all()
    for name in world.sites:
        world[name].federation("export", "--services", "public", "--configs", name)


def wait_until_equal(world: World) -> None:
    """Each node has each home's data, with that home's name, and so nothing has looped."""
    world.wait_for_links()
    for home, other in itertools.permutations(world.sites, 2):
        at_home, service = world[home], f"of-{home}"
        assert at_home.configs(home), "nothing was written"
        for node in world.sites[other]:
            becomes(lambda node=node, home=home: node.configs(home), at_home.configs(home))
            becomes(lambda node=node, service=service: node.hosts(service),
                    [f"{one}@{home}" for one in at_home.hosts(service)])
            assert node.status()["conflicts"] == 0
        assert world[other].consul.get(f"/v1/catalog/service/of-{other}?dc={home}") == []


def kill_leaders(world: World, writers: list[Writer]) -> None:
    for name in ("dc1", "dc2"):
        world.leader(name).server.kill9()
        for writer in writers:
            writer.goes_on()
    for name in ("dc1", "dc2"):
        world.clusters[name].start(world.clusters[name].dead())


def cut_lines(world: World, writers: list[Writer]) -> None:
    for line in world.between("dc1", "dc2"):
        world.network.cut(*line)
    for line in world.between("dc3", "dc1") + world.between("dc1", "dc3"):
        world.network.weaken(*line)
    world["dc2"].wait_for_link("dc1", "stale")
    if IS_LONG:
        world.isolate("dc3")
        world["dc1"].wait_for_link("dc3", "stale")
    for writer in writers:
        writer.goes_on()
    world.network.heal()


def test_copies_equal_their_homes_after_failures() -> None:
    sizes = {"dc1": 3, "dc2": 3, "dc3": 1}
    with datacenters(sizes, {"federation.journal-keys": 20}) as world:
        share_everything(world)
        for _ in range(4 if IS_LONG else 1):
            with contextlib.ExitStack() as stack:
                writers = [stack.enter_context(Writer(world, name).running()) for name in sizes]
                for trouble in (kill_leaders, cut_lines):
                    trouble(world, writers)
            wait_until_equal(world)


def test_slow_and_torn_streams_resume() -> None:
    with datacenters({"dc1": 1, "dc2": 1}, has_relay=True) as world:
        share_everything(world)
        relay = world.network.relay
        relay.delay_s = (0.02, 0.06)
        relay.tear(0.05)
        with Writer(world, "dc1").running(), Writer(world, "dc2").running():
            wait_until(lambda: relay.torn >= (60 if IS_LONG else 8), 5 * MAX_WAIT_S, "tears")
        relay.tear(0)
        wait_until_equal(world)
        assert world["dc2"].link("dc1")["comparisons"] < relay.torn, "it never used its cursor"


def move_under_load(world: World) -> None:
    acknowledged: dict[str, str] = {}

    def write_until_refused() -> None:
        for number in itertools.count():
            if world["dc1"].publish("shop", NAMES[number % 30], str(number))[0] != 200:
                return
            acknowledged[NAMES[number % 30]] = str(number)

    writer = threading.Thread(target=write_until_refused, daemon=True)
    writer.start()
    becomes(lambda: len(acknowledged), 30)
    assert world["dc2"].federation("promote", "shop") == "the home of shop is dc2\n"
    writer.join()
    assert world["dc2"].configs("shop") == acknowledged
    assert world["dc2"].publish("shop", "c0", "moved") == (200, "true")
    for name in ("dc1", "dc3"):
        becomes(lambda name=name: world[name].configs("shop"), acknowledged | {"c0": "moved"})
        assert world[name].conflicts() == {}


def move_by_force(world: World) -> None:
    old, new = world["dc2"], world["dc1"]
    old.register("web", "127.0.2.1")
    becomes(lambda: new.hosts("web"), ["127.0.2.1@dc2"])
    world.isolate("dc2")
    old.write("shop", "c1", "never replicated")
    old.write("shop", "c2", "")
    new.refuses("promote", "shop", says="--force")
    becomes(lambda: new.hosts("web"), ["127.0.2.1@dc2?"])
    becomes(lambda: new.consul.ok("GET", "/v1/health/service/web?dc=dc2")
            .headers["X-Consul-KnownLeader"], "false")
    assert new.metric('muster_federation_stale{datacenter="dc2"}') == 1
    assert new.metric('muster_federation_lag_seconds{datacenter="dc2"}') >= 2
    assert "the link to dc2 is down" in new.run("status")[1]
    new.federation("promote", "shop", "--force")
    new.write("shop", "c3", "after the move")
    new.write("shop", "c4", "")
    world.network.heal()
    for name in ("dc2", "dc3"):
        becomes(lambda name=name: world[name].configs("shop"), new.configs("shop"))
        assert world[name].homes() == {"shop": "dc1"}
    becomes(lambda: new.hosts("web"), ["127.0.2.1@dc2"])
    refusal = old.publish("shop", "c1", "again")
    assert "home datacenter, dc1" in refusal[1], refusal
    assert old.conflicts() == {"c1": "never replicated", "c2": ""}
    becomes(lambda: old.metric("muster_federation_conflicts"), 2)
    old.federation("conflicts", "--discard", "all")
    assert old.federation("conflicts") == "There are no conflicts.\n"


def test_a_home_moves_with_and_without_its_link() -> None:
    with datacenters({"dc1": 1, "dc2": 1, "dc3": 1}) as world:
        world.link_all()
        world["dc1"].federation("export", "--configs", "shop")
        world["dc2"].federation("export", "--services", "public")
        becomes(world["dc2"].homes, {"shop": "dc1"})
        move_under_load(world)
        move_by_force(world)


def test_restores_and_long_outages_heal(folder: Path) -> None:
    with datacenters({"dc1": 1, "dc2": 1}, {"federation.forget-after-seconds": 3}) as world:
        share_everything(world)
        restored, archive = world["dc1"], folder / "archive"
        for has_backup in (False, True):
            with Writer(world, "dc1").running() as one, Writer(world, "dc2").running() as two:
                one.goes_on()
                two.goes_on()
            wait_until_equal(world)
            if not has_backup:
                then = world["dc1"].configs("dc1")
                assert world["dc1"].run("backup", str(archive))[0] == 0
        restored.server.kill9()
        becomes(lambda: world["dc2"].consul.get("/v1/catalog/services?dc=dc1"), {})
        newest = world["dc2"].configs("dc1")
        assert newest, "configs are never forgotten"
        restored.restore(archive, "--original-is-gone")
        world["dc2"].wait_for_warning("federation confirm dc1")
        assert world["dc2"].configs("dc1") == newest
        # The writer may have created so many configs that their removal would be held.
        world["dc2"].federation("follow", "dc1", "--home", "dc1")
        world["dc2"].federation("confirm", "dc1")
        becomes(lambda: world["dc2"].configs("dc1"), then)
        assert newest.items() - (then or {}).items() <= world["dc2"].conflicts().items()
        world["dc2"].federation("conflicts", "--discard", "all")
        wait_until_equal(world)
        world["dc1"].federation("promote", "dc2")
        assert world["dc1"].publish("dc2", "c0", "moved") == (200, "true")
