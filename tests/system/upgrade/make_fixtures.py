#!/usr/bin/env python3
"""Makes the fixtures of a release with the programs of that release. Needs root.

    make_fixtures.py COMMIT BUILD

BUILD is the folder build/release of that commit, with musterd, musterctl and stored_rows built.
Never make fixtures again with a later version: they show what the release left on disk.
"""

import argparse
import ctypes
import dataclasses
import json
import lzma
import re
import socket
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from apis.memquorum.kafka.rdkafka import Topic, mock_cluster
from harness.support.server import Server, wait_until
from system.cluster.network import enter_own_network
from system.upgrade import RELEASES, bridges, changes, every_api, fixtures, integrations
from system.upgrade.exchanges import TIMEOUT_S, Client, Json, Read
from system.upgrade.fixtures import Fixture

CLONE_NEWUTS = 0x04000000


def hide_host_name() -> None:
    """RocksDB writes it into its files."""
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWUTS):
        raise OSError(ctypes.get_errno(), "unshare")
    socket.sethostname("muster")


def declared_tables(commit: str) -> dict[int, str]:
    """Every table in the sources of the release, with the file that declares it."""
    def grep(pattern: str, path: str) -> list[tuple[str, str]]:
        found = fixtures.run(Path("git"), "-C", ROOT, "grep", "-oE", pattern, commit, "--", path)
        return re.findall(r"^\w+:(\S+?):.*?(\d+)[},]$", found, re.MULTILINE)
    places = grep(r"table_id( \w+)?\{[0-9]+\}", "actors/core/model")
    places += grep(r"^  \w+ = [0-9]+,", "actors/core/model/state_view.hpp")
    return dict(sorted((int(number), path) for path, number in places))


def write_set(node: int, tag: str, topic: Topic) -> list[Read]:
    reads = every_api.write(node, tag)
    topic.produce([(0, f"user:{tag}:kafka".encode(), b"from Kafka")])
    api = Client("shared", node, reads,
                 headers={"Authorization": f"Bearer {every_api.log_in(node)}"})
    path = f"/api/v1/memory/users/{tag}/keys/kafka"
    api.wait_for("from Kafka", path)
    api.read("from Kafka", path)
    return reads


def write(fixture: Fixture, musterd: Path) -> list[Read]:
    """One set of data is in the table files, since the nodes are stopped after it. The second
    is only in the log, since they are killed."""
    reads: list[Read] = []
    with fixtures.scratch() as directory, mock_cluster(1) as kafka:
        topic = kafka.topic("memquorum-input", 1)
        nodes = fixtures.servers(fixture, directory, musterd, real_clock=True)
        west = fixtures.server(fixture, directory, integrations.WEST, musterd, real_clock=True)
        properties = directory / "kafka.properties"
        properties.write_text("session.timeout.ms=6000\nheartbeat.interval.ms=500\n")
        for node in nodes:
            node.args += ["--memquorum.kafka.enabled=true",
                          f"--memquorum.kafka.bootstrap-servers={topic.servers}",
                          f"--memquorum.kafka.properties-file={properties}"]
        for count, (tag, number) in enumerate(zip(fixtures.TAGS, (0, fixture.size - 1),
                                                  strict=True), 1):
            with (integrations.kubernetes(directory, fixtures.TAGS[:count], 1),
                  fixtures.serving([*nodes, west])):
                if count == 1:
                    every_api.create_admin(0)
                reads += integrations.write(number, nodes[number], west, tag)
                reads += write_set(number, tag, topic)
                reads += bridges.write(number, tag)
                reads += changes.write(number, tag)
                if count == 1:
                    fixtures.stop([*nodes, west])
        fixtures.pack(fixture, directory)
    return reads


def record(read: Read, node: int) -> Json:
    response: Json = {}

    def shows_data() -> bool:
        response.clear()
        response.update(read.response(node))
        return read.expected_in(response)
    wait_until(shows_data, TIMEOUT_S, lambda: f"{read.call} has {read.contains!r}: {response}", 0.2)
    return {"read": dataclasses.asdict(read), "response": response}


def store_applied_rows(fixture: Fixture, node: Server) -> None:
    """The listing and the archive come from one backup, since a rollout keeps changing its row."""
    with fixtures.scratch() as directory:
        archive = directory / "archive"
        fixtures.back_up(node, archive)
        fixture.store("-applied", fixtures.archived_rows(Path(node.binary), archive))
        if fixture == Fixture(fixture.release, 1):
            fixture.file(".archive.xz").write_bytes(lzma.compress(archive.read_bytes()))


def make(fixture: Fixture, musterd: Path) -> None:
    reads = write(fixture, musterd)
    with (fixtures.unpacked(fixture) as directory,
          fixtures.serving(fixtures.servers(fixture, directory, musterd, True)) as nodes):
        # The rows come first, because some reads change them.
        store_applied_rows(fixture, nodes[-1])
        exchanges = [record(read, read.node or 0) for read in reads]
        fixture.store("", {"time": int(time.time()), "exchanges": exchanges})
    if not fixture.encrypted:
        with fixtures.unpacked(fixture) as directory:
            last = fixtures.node_directory(directory, fixture.size - 1)
            fixture.store("-rows", fixtures.stored_rows(musterd, last))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("commit", choices=RELEASES[-1:])
    parser.add_argument("build", type=Path)
    parser.add_argument("--only", help="the name of one fixture, such as three-encrypted")
    options = parser.parse_args()
    enter_own_network()
    hide_host_name()
    for fixture in fixtures.of_release(options.commit):
        if options.only in (None, fixture.name):
            fixture.folder.mkdir(exist_ok=True)
            tables = json.dumps(declared_tables(options.commit), indent=1)
            (fixture.folder / "tables.json").write_text(tables + "\n")
            make(fixture, options.build.absolute() / "musterd")
            print(f"made {fixture}", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
