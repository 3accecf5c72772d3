#!/usr/bin/env python3
"""Runs the released servers themselves beside today's. Arguments as for open_released.py."""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from system.upgrade import (
    RELEASES,
    fixtures,
    integrations,
    mixed_heartbeats,
    mixed_links,
    mixed_writes,
)
from system.upgrade.fixtures import TODAY, Fixture
from system.upgrade.open_released import Check, run_on_fixtures


def released(commit: str) -> Path:
    return Path(fixtures.run(ROOT / "tests/system/upgrade/released_server", commit).strip())


def mixed_versions_serve_all(fixture: Fixture) -> None:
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


def mixed_versions_stay_linked(fixture: Fixture) -> None:
    """A linked cluster is upgraded node by node, and the other datacenter after it."""
    old = released(fixture.release)
    with (fixtures.unpacked(fixture) as directory,
          fixtures.serving([*fixtures.servers(fixture, directory, old),
                            fixtures.server(fixture, directory, integrations.WEST, old)]) as nodes):
        for step, upgraded in enumerate(nodes):
            fixtures.stop([upgraded])
            upgraded.binary = str(TODAY)
            upgraded.start()
            integrations.expect_link(range(fixture.size), fixtures.TAGS[step % 2], f"step {step}")


def mixed_versions_accept_writes(fixture: Fixture) -> None:
    mixed_writes.upgrade_while_writing(released(fixture.release))


def heartbeats_keep_checks_passing(fixture: Fixture) -> None:
    mixed_heartbeats.upgrade_and_go_back(released(fixture.release))


def links_work_between_versions(fixture: Fixture) -> None:
    mixed_links.upgrade_one_datacenter(released(fixture.release))


def first_release_refuses_encrypted_data(fixture: Fixture) -> None:
    """It knows only disk format 1. Today's server has opened the directory last."""
    with fixtures.unpacked(fixture) as directory:
        with fixtures.serving(fixtures.servers(fixture, directory)) as nodes:
            fixtures.stop(nodes)
        first = Fixture(RELEASES[0], 1)
        (old,) = fixtures.servers(first, directory, released(first.release))
        before = len(old.log_text())
        try:
            assert old.start(wait=False).process.wait(fixtures.READY_S) > 0
        finally:
            old.kill9()
        assert "2 is newer" in old.log_text()[before:], old.log_tail()


if __name__ == "__main__":
    CHECKS: list[tuple[Check, Fixture]] = [
        (mixed_versions_serve_all, fixture) for release in RELEASES
        for fixture in fixtures.of_release(release) if fixture.size > 1]
    CHECKS += [(mixed_versions_stay_linked, fixture) for _, fixture in CHECKS if fixture.integrated]
    CHECKS += [(mixed_versions_accept_writes, Fixture(release, 3)) for release in RELEASES[1:]]
    CHECKS.append((first_release_refuses_encrypted_data, Fixture(RELEASES[1], 1, True)))
    CHECKS.append((links_work_between_versions, Fixture("d838a99e", 1)))
    CHECKS.append((heartbeats_keep_checks_passing, Fixture("d838a99e", 3)))
    sys.exit(run_on_fixtures(CHECKS))
