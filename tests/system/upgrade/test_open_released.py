"""Opens data directories and archives of released versions and compares everything in them.

The listings beside the fixtures say what has to be there. Later versions may know more, never
less.
Environment: MUSTERD = the program (default build/release/musterd).
"""

import functools
import json
import lzma
import subprocess

import pytest

from harness.support.server import Server, wait_until
from harness.support.stored_bytes import files_with
from system.upgrade import (
    RELEASES,
    bridges,
    changes,
    contents,
    every_api,
    fixtures,
    held_numbers,
    integrations,
)
from system.upgrade.fixtures import TODAY, Fixture, matching

pytestmark = pytest.mark.usefixtures("own_network")
for_each = functools.partial(pytest.mark.parametrize, "fixture", ids=str)

# Conflux' releases that are not yet copied to Nacos, unfinished writes to the AI registries, and
# quota reservations. A row lasts for milliseconds.
TRANSIENT_TABLES = {155, 232, 240}
# A running node adds its identity to the row of its datacenter, and its progress to that of a link.
# `test_integrations_resume` shows that the certificates and addresses in them still work.
LINK_TABLES = {204, 205}
# A running node stores the evidence of rollouts with their changes, and its attempts with the
# notices and queues of webhooks. The recorded responses show what else is in those rows.
PROGRESS_TABLES = {141, 148, 152, 219}
# The waiters for a lock, which last only as long as their connections.
WAITER_TABLES = {123, 124}
# The suspended integrations. Only a restored or recovered cluster has that row.
SUSPENSION_TABLE = 220
# Members and forwarded proposals. A standalone node has neither.
CLUSTER_TABLES = {24, fixtures.PROPOSALS_TABLE}
# Members, Apollo's ports, the datacenter's identity, the claims of bridges and the epoch of
# rollouts. An archive leaves them out, so only plain fixtures can show them.
UNARCHIVED_TABLES = {24, 183, 213, 227, 236}


def expect_rows(wanted: dict[str, str], rows: dict[str, str]) -> None:
    lost = [place for place, checksum in wanted.items() if rows.get(place) != checksum]
    assert wanted and not lost, f"{len(lost)} of {len(wanted)} rows are gone or changed: {lost[:5]}"


def expect_format_3(node: Server, is_encrypted: bool) -> None:
    """A cluster with links gets an identity, which needs the new format."""
    identity = node.data / "IDENTITY"
    wait_until(lambda: "\nformat 3\n" in identity.read_text(), fixtures.READY_S, identity.read_text)
    assert identity.read_text().endswith(f"encrypted {'yes' if is_encrypted else 'no'}\n")


@for_each(matching(lambda _: True))
def test_serves_all_stored_data(fixture: Fixture) -> None:
    """Each node has all of it, and again after a restart; writes are accepted."""
    with fixtures.unpacked(fixture) as directory:
        nodes = fixtures.servers(fixture, directory)
        with fixtures.serving(nodes):
            # The rows come first, because some reads change them.
            if fixture.every_api:
                changing = LINK_TABLES | (PROGRESS_TABLES if fixture.has_changes else set())
                wanted = {place: checksum for place, checksum in fixture.load("-applied").items()
                          if fixtures.table_of(place) not in changing}
                expect_rows(wanted, fixtures.applied_rows(nodes[-1]))
            for node in nodes:
                fixtures.expect_responses(fixture, node)
                if fixture.integrated:
                    expect_format_3(node, fixture.encrypted and node is nodes[-1])
            fixtures.stop(nodes)
        with fixtures.serving(nodes):
            for node in nodes:
                fixtures.expect_responses(fixture, node)
            if fixture.every_api:
                every_api.write(0, "added")
            else:
                contents.write([node.address for node in nodes], contents.config_writes())


@for_each(matching(lambda each: not each.encrypted))
def test_rows_are_unchanged(fixture: Fixture) -> None:
    """One node's tables and log by themselves, as the storage library reads them."""
    with fixtures.unpacked(fixture) as directory:
        last = fixtures.node_directory(directory, fixture.size - 1)
        expect_rows(fixture.load("-rows"), fixtures.stored_rows(TODAY, last))


@for_each(matching(lambda each: each.size > 1 and not each.encrypted))
def test_any_two_members_serve_all_data(fixture: Fixture) -> None:
    """Whichever member is lost for good, the other two directories hold everything."""
    for lost in range(fixture.size):
        with fixtures.unpacked(fixture) as directory:
            nodes = fixtures.servers(fixture, directory)
            del nodes[lost]
            with fixtures.serving(nodes):
                for node in nodes:
                    fixtures.expect_responses(fixture, node)


@for_each(matching(lambda each: each.integrated and each.size > 1))
def test_integrations_resume(fixture: Fixture) -> None:
    """An upgrade is not a restore: the link, the Kubernetes sync, bridges and rollouts continue by
    themselves. A new node can join with the token, and the members accept its certificate."""
    with (fixtures.unpacked(fixture) as directory,
          integrations.kubernetes(directory, fixtures.TAGS, 2),
          fixtures.serving([*fixtures.servers(fixture, directory),
                            fixtures.server(fixture, directory, integrations.WEST)])):
        for tag in fixtures.TAGS:
            integrations.expect_link(range(fixture.size), tag, "after the upgrade")
            integrations.expect_synced(integrations.administrator(0, []), tag, 2)
        if fixture.has_changes:
            for tag in fixtures.TAGS:
                bridges.expect_copying(range(fixture.size), tag, "after the upgrade")
                bridges.cut_over(0, tag)
                changes.expect_in_force(range(fixture.size), tag)
            changes.finish(0, fixtures.TAGS)
        newcomer = integrations.WEST + 1
        with fixtures.serving([fixtures.server(fixture, directory, newcomer)]):
            integrations.expect_link([newcomer], fixtures.TAGS[0], "through a new member")


@for_each([Fixture("b8b66f4e", 1)])
def test_apollo_ids_can_be_shortened(fixture: Fixture) -> None:
    with (fixtures.unpacked(fixture) as directory,
          fixtures.serving(fixtures.servers(fixture, directory))):
        held_numbers.shorten_apollo_ids(integrations.administrator(0, []), fixtures.TAGS[0])


@for_each(matching(lambda each: each.every_api))
def test_no_table_is_empty(fixture: Fixture) -> None:
    """The other checks compare the rows of these listings with the fixture."""
    declared = json.loads((fixture.folder / "tables.json").read_text())
    unused = TRANSIENT_TABLES | WAITER_TABLES | (CLUSTER_TABLES if fixture.size == 1 else set())
    listings = {"-applied": unused | UNARCHIVED_TABLES | {fixtures.PROPOSALS_TABLE}}
    if not fixture.encrypted:
        listings["-rows"] = unused | {SUSPENSION_TABLE}
    for part, exempt in listings.items():
        present = exempt | {fixtures.table_of(place) for place in fixture.load(part)}
        empty = {number: path for number, path in declared.items() if int(number) not in present}
        assert declared and not empty, f"{fixture}{part} has no rows of the tables {empty}"


@for_each(matching(lambda each: each.encrypted))
def test_is_encrypted(fixture: Fixture) -> None:
    with fixtures.unpacked(fixture) as directory:
        data = fixtures.node_directory(directory, fixture.size - 1)
        disk_format = 3 if fixture.has_changes else 2
        assert f"\nformat {disk_format}\n" in (data / "IDENTITY").read_text()
        assert not files_with(data, b"signed clients only")


@for_each(matching(lambda each: each.size == 1 and not each.encrypted and not each.integrated))
def test_changes_to_format_3(fixture: Fixture) -> None:
    """The first command of set 9 changes the format, and nothing else."""
    resume = bytes.fromhex("2809 8a0506 0813 12020801")  # a pb.Command with a pb.Resume
    with fixtures.unpacked(fixture) as directory:
        data = fixtures.node_directory(directory, 0)
        subprocess.run([TODAY.with_name("musterd-change-row"), "--append", data, "0"],
                       input=resume, check=True, timeout=fixtures.READY_S)
        assert "\nformat 1\n" in (data / "IDENTITY").read_text()
        for _ in range(2):
            with fixtures.serving(fixtures.servers(fixture, directory)) as (node,):
                assert "\nformat 3\n" in (data / "IDENTITY").read_text()
                fixtures.expect_responses(fixture, node)


@for_each([Fixture(release, 1) for release in RELEASES[1:]])
def test_archive_is_restored(fixture: Fixture) -> None:
    with fixtures.scratch() as directory:
        archive, data = directory / "archive", fixtures.node_directory(directory, 0)
        archive.write_bytes(lzma.decompress(fixture.file(".archive.xz").read_bytes()))
        fixtures.run(TODAY.with_name("musterctl"), "verify", archive)
        fixtures.restore(TODAY, archive, data)
        expect_rows(fixture.load("-applied"), fixtures.stored_rows(TODAY, data))
        with fixtures.serving(fixtures.servers(fixture, directory)) as (node,):
            fixtures.expect_responses(fixture, node, restored=True)
