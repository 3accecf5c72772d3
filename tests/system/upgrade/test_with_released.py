"""Runs the released servers themselves beside today's."""


import functools
from contextlib import closing

import pytest

from apis.bridge.support import eventually
from apis.bridge.test_consul import consul_and_muster, keys, passing, ports_of, register
from harness.support.cluster import READY_S, Cluster
from harness.support.consul_api import Api
from harness.support.server import Server, wait_until
from system.cluster.test_damage import expect_own_copy, expect_repair, fill, flip_bits
from system.upgrade import (
    RELEASES,
    bridges,
    changes,
    fixtures,
    held_numbers,
    integrations,
    mixed_heartbeats,
    mixed_links,
    mixed_writes,
)
from system.upgrade.fixtures import TODAY, Fixture, matching, released

pytestmark = pytest.mark.usefixtures("own_network")
for_each = functools.partial(pytest.mark.parametrize, "fixture", ids=str)


@for_each(matching(lambda each: each.size > 1 and each.release == RELEASES[-1]))
def test_mixed_versions_serve_all(fixture: Fixture) -> None:
    """After each step of a rolling upgrade, old and new nodes give the recorded responses."""
    with (fixtures.unpacked(fixture) as directory,
          fixtures.serving(fixtures.servers(fixture, directory,
                                            released(fixture.release))) as nodes):
        for upgraded in nodes:
            fixtures.stop([upgraded])
            upgraded.binary = str(TODAY)
            upgraded.start()
            for node in nodes:
                fixtures.expect_responses(fixture, node)


@for_each(matching(lambda each: each.size > 1 and each.release == RELEASES[-1]))
def test_mixed_versions_stay_linked(fixture: Fixture) -> None:
    """A linked cluster is upgraded node by node, and the other datacenter after it. Its bridges,
    policies and rollouts work at every step."""
    old = released(fixture.release)
    with (fixtures.unpacked(fixture) as directory,
          fixtures.serving([*fixtures.servers(fixture, directory, old),
                            fixtures.server(fixture, directory, integrations.WEST, old)]) as nodes):
        for step, upgraded in enumerate(nodes):
            fixtures.stop([upgraded])
            upgraded.binary = str(TODAY)
            upgraded.start()
            members, tag = range(fixture.size), fixtures.TAGS[step % 2]
            integrations.expect_link(members, tag, f"step {step}")
            bridges.expect_copying(members, tag, f"step {step}")
            changes.expect_in_force(members, tag)
        changes.finish(0, fixtures.TAGS)


@for_each([Fixture(RELEASES[-1], 3)])
def test_mixed_versions_accept_writes(fixture: Fixture) -> None:
    mixed_writes.upgrade_while_writing(released(fixture.release))


@for_each([Fixture(RELEASES[1], 1, encrypted=True)])
def test_first_release_refuses_encrypted_data(fixture: Fixture) -> None:
    """It knows only disk format 1. Today's server has opened the directory last."""
    with fixtures.unpacked(fixture) as directory:
        with fixtures.serving(fixtures.servers(fixture, directory)) as nodes:
            fixtures.stop(nodes)
        first = Fixture(RELEASES[0], 1)
        (old,) = fixtures.servers(first, directory, released(first.release))
        before = len(old.log_text())
        with closing(old):
            assert old.start(wait=False).process.wait(fixtures.READY_S) > 0
        assert "2 is newer" in old.log_text()[before:], old.log_tail()


@for_each([Fixture(RELEASES[-1], 1)])
def test_links_work_between_versions(fixture: Fixture) -> None:
    mixed_links.upgrade_one_datacenter(released(fixture.release))


@for_each([Fixture(RELEASES[-1], 3)])
def test_heartbeats_keep_checks_passing(fixture: Fixture) -> None:
    mixed_heartbeats.upgrade_and_go_back(released(fixture.release))


def test_clients_keep_their_numbers() -> None:
    held_numbers.upgrade_under_clients(released("b8b66f4e"))


def test_administrators_and_the_backup_age_wait_for_the_upgrade() -> None:
    settings = {"storage.partitions": 1}
    with Cluster([Server(settings={**settings, "backup.max-age": 3600}, ready_s=READY_S),
                  Server(binary=released("b8b66f4e"), settings=settings,
                         ready_s=READY_S)]) as cluster:
        new, old = cluster.nodes
        api = Api(new.port)

        def wait_for_warning(words: str) -> None:
            wait_until(lambda: words in api.call("GET", "/muster/v1/cluster/status").text,
                       READY_S, f"the status says: {words}")

        wait_for_warning("backups cannot be recorded until all members")
        for method, path in (("PUT", "backup/last"), ("POST", "administrators?username=ann")):
            assert "needs all members" in api.call(method, f"/muster/v1/{path}").text
        old.binary = str(TODAY)
        old.restart()
        wait_for_warning("no backup has been recorded")


def test_damage_is_repaired_from_released_members() -> None:
    old = released(RELEASES[-1])
    with Cluster([Server(binary=binary, settings={"storage.partitions": 4}, ready_s=READY_S)
                  for binary in (old, TODAY, old)]) as cluster:
        healthy, sick, _ = cluster.nodes
        fill(cluster.nodes)
        sick.restart()
        expect_repair(sick, healthy, flip_bits(sick, "tables/*.sst"))
        expect_own_copy(cluster, sick)


def test_bridge_to_consul_changes_the_form_of_its_copies() -> None:
    """Released versions gave each copy a new ID, and put all of Muster's on one node."""
    def ids(side: Api) -> list[str]:
        listed = [service["ID"] for service in passing(side)]
        assert set(ports_of(side)) == {1, 2}
        return listed

    with consul_and_muster(released(RELEASES[-1])) as sides:
        register(sides.old, 1)
        register(sides.new, 2)
        sides.old.put("/v1/kv/a", "1")
        sides.bridge.add(sides.settings)
        eventually(lambda: (ports_of(sides.old), ports_of(sides.new), list(keys(sides.new))),
                   ([1, 2], [1, 2], ["a"]))
        fixtures.stop([sides.server])
        sides.server.binary = str(TODAY)
        sides.server.start()
        sides.bridge.wait_for(state="running")
        eventually(lambda: (ids(sides.old), ids(sides.new)), (["web1", "web2"],) * 2)
        eventually(lambda: sides.new.call("PUT", "/v1/kv/a", "1").status, 500)
        eventually(sides.bridge.differences, [])
        sides.bridge.remove(force="true")
        assert (ports_of(sides.old), ports_of(sides.new)) == ([1], [2])
        assert len(sides.old.get("/v1/catalog/nodes")) == 1
