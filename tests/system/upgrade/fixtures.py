"""The packed data directories of released versions, and how nodes are started on them."""

import base64
import contextlib
import dataclasses
import hashlib
import http.client
import json
import lzma
import os
import tarfile
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from harness.support import commands
from harness.support.cluster import Cluster, start_all
from harness.support.server import ROOT, Server, wait_until
from system.cluster import clocks
from system.upgrade import RELEASES, bridges, changes, contents, every_api, integrations
from system.upgrade.exchanges import PORT_STEP, Json, Read, port

READY_S = 60
# The outcomes of forwarded proposals. Every start of a cluster adds other rows to it.
PROPOSALS_TABLE = 32
JOIN_TOKEN = "not a secret: test join token"
# The tags of the two sets of data: one is in table files, and the other only in the Raft log.
TAGS = ("flushed", "logged")
TODAY = Path(os.environ.get("MUSTERD") or ROOT / "build/release/musterd").absolute()


@dataclasses.dataclass(frozen=True)
class Fixture:
    release: str
    size: int
    # Only the last node has a key file, since encrypted directories do not compress.
    encrypted: bool = False

    @property
    def every_api(self) -> bool:
        """The first release had only Nacos' API; contents.py has its data."""
        return self.release != RELEASES[0]

    @property
    def integrated(self) -> bool:
        """It has the state of integrations.py, and its cluster was founded with a join token."""
        return self.release not in RELEASES[:2]

    @property
    def has_changes(self) -> bool:
        """It has the state of changes.py and bridges.py, which needs disk format 3."""
        return self.release not in RELEASES[:3]

    @property
    def folder(self) -> Path:
        return Path(__file__).parent / (self.release if self.every_api else "format-1")

    @property
    def name(self) -> str:
        return {1: "alone", 3: "three"}[self.size] + ("-encrypted" if self.encrypted else "")

    def __str__(self) -> str:
        return f"{self.release}/{self.name}"

    def file(self, ending: str) -> Path:
        return self.folder / f"{self.name}{ending}"

    def load(self, part: str = "") -> Any:
        """One of the listings beside the packed directory."""
        if self.every_api:
            return json.loads(lzma.decompress(self.file(f"{part}.json.xz").read_bytes()))
        return json.loads(self.file(f"{part}.json").read_text())

    def store(self, part: str, listing: Any) -> None:
        text = json.dumps(listing, indent=1, ensure_ascii=False, sort_keys=True) + "\n"
        self.file(f"{part}.json.xz").write_bytes(lzma.compress(text.encode()))


def of_release(release: str) -> list[Fixture]:
    if Fixture(release, 1).integrated:
        # These two cover plain and encrypted data. The second release has all four combinations.
        return [Fixture(release, 1), Fixture(release, 3, encrypted=True)]
    modes = (False,) if release == RELEASES[0] else (False, True)
    return [Fixture(release, size, encrypted) for encrypted in modes for size in (1, 3)]


def matching(condition: Callable[[Fixture], bool]) -> list[Fixture]:
    """The fixtures of all releases that meet the condition."""
    return [each for release in RELEASES for each in of_release(release) if condition(each)]


# -- nodes --------------------------------------------------------------------------

def node_directory(directory: Path, number: int) -> Path:
    return directory / f"node{number + 1}"


def number_of(node: Server) -> int:
    return (node.port - port("nacos", 0)) // PORT_STEP


def key_file(directory: Path, name: str) -> Path:
    """The key is derived from a public text, and protects nothing."""
    key = hashlib.sha256(f"not a secret: test key {name}".encode()).digest()
    path = directory / f"{name}.keys"
    path.write_text(f"test: {base64.b64encode(key).decode()}\n")
    path.chmod(0o600)
    return path


def recorded_clock(fixture: Fixture, directory: Path) -> dict[str, str]:
    """Tokens, history and audit records expire. With this environment a node's time of day is
    the time at which the responses were recorded, whatever today's date is."""
    clock = directory / "clock"
    if not clock.exists():
        clock.write_text(f"{fixture.load()['time'] - int(time.time()):+d}\n")
    return clocks.environment(clock)


def settings_of(fixture: Fixture, directory: Path, number: int) -> dict[str, Any]:
    if not fixture.every_api:
        return {}
    if fixture.integrated and number == integrations.WEST:
        return integrations.west_settings()
    settings = every_api.settings(number)
    settings["conflux.encryption.key-file"] = key_file(directory, "conflux")
    if fixture.encrypted and number == fixture.size - 1:
        settings["config.encryption.key-file"] = key_file(directory, f"node{number + 1}")
    if fixture.integrated:
        settings |= integrations.east_settings(number, fixture.size, directory)
        if not (directory / "kubeconfig").exists():
            integrations.write_kubeconfig(directory)
    if fixture.has_changes:
        settings |= changes.SETTINGS | bridges.SETTINGS
    if fixture.integrated and fixture.size > 1:
        settings |= {
            "cluster.join": ",".join(f"127.0.0.1:{port('nacos', n)}" for n in range(fixture.size)),
            "cluster.bootstrap-expect": fixture.size, "cluster.join-token": JOIN_TOKEN}
    return settings


def server(fixture: Fixture, directory: Path, number: int, binary: Path = TODAY,
           real_clock: bool = False) -> Server:
    """The node with this number and its data below the directory; not started.

    Members are known by their addresses, so they come back at the same ones. The test has a
    network of its own, where nobody else listens."""
    environment = {"TZ": "UTC"}
    if fixture.every_api and not real_clock:
        environment |= recorded_clock(fixture, directory)
    data = node_directory(directory, number)
    data.mkdir(exist_ok=True)
    return Server(port=port("nacos", number), data=data, binary=binary, ready_s=READY_S,
                  name=f"upgrade-{fixture.release}-{fixture.name}-{data.name}",
                  settings=settings_of(fixture, directory, number), env=environment)


def servers(fixture: Fixture, directory: Path, binary: Path = TODAY,
            real_clock: bool = False) -> list[Server]:
    """One for each member of the fixture's cluster."""
    out = [server(fixture, directory, number, binary, real_clock) for number in range(fixture.size)]
    return out if fixture.integrated else Cluster(out, standalone=fixture.size == 1).nodes


@contextlib.contextmanager
def serving(nodes: list[Server]) -> Iterator[list[Server]]:
    """They are killed at the end, unless they have been stopped."""
    try:
        start_all(nodes)
        yield nodes
    finally:
        for node in nodes:
            node.kill9()


def stop(nodes: list[Server]) -> None:
    for node in nodes:
        assert node.stop(READY_S) == 0, node.log_tail()


# -- responses ----------------------------------------------------------------------

def expect_responses(fixture: Fixture, node: Server, restored: bool = False) -> None:
    """The node gives all recorded responses, once it had time to catch up with the others."""
    listing, number = fixture.load(), number_of(node)
    pending: list[Callable[[], list[str]]] = []
    if not fixture.every_api:
        pending.append(lambda: contents.losses(listing, contents.read(node.address)))
    else:
        for each in listing["exchanges"]:
            read = Read.from_json(each["read"])
            if read.node in (None, number) and (read.in_archive or not restored):
                pending.append(_comparison(read, each["response"], number))
    assert pending, f"the listing of {fixture} is empty"
    found: list[str] = []

    def differs(compare: Callable[[], list[str]]) -> bool:
        # While a leader is elected answers are refusals, not all of them in JSON.
        try:
            losses = compare()
        except (OSError, ValueError, http.client.HTTPException) as problem:
            losses = [repr(problem)]
        found.extend(losses)
        return bool(losses)

    def agrees() -> bool:
        found.clear()
        pending[:] = filter(differs, pending)
        return not pending
    wait_until(agrees, READY_S, lambda: f"{node.address} responds as recorded:\n  "
               + "\n  ".join(line[:400] for line in found[:20]), 0.25)


def _comparison(read: Read, wanted: Json, number: int) -> Callable[[], list[str]]:
    return lambda: contents.losses(wanted, read.response(number), str(read.call))


# -- rows and archives --------------------------------------------------------------

def run(program: str | Path, *words: str | Path, env: Mapping[str, str] | None = None) -> str:
    return commands.run(program, *words, env=env, timeout_s=3 * READY_S)


def released(commit: str) -> Path:
    return Path(run(ROOT / "tests/system/upgrade/released_server", commit).strip())


def stored_rows(musterd: Path, directory: Path) -> dict[str, str]:
    """What the storage library of that build reads in a node's directory: checksums by place."""
    rows = {}
    for line in run(musterd.parent / "tests/system/upgrade/stored_rows", directory).splitlines():
        place, _, value = line.rpartition(" ")
        rows[place] = hashlib.md5(bytes.fromhex(value)).hexdigest()[:12]
    return rows


def table_of(place: str) -> int | None:
    """None for an entry of the log."""
    kind, _, table, *_ = place.split()
    return int(table) if kind == "row" else None


def back_up(node: Server, archive: Path) -> None:
    run(Path(node.binary).with_name("musterctl"), "backup", archive, "--node", node.address,
        env={"HOME": str(archive.parent), "CONSUL_HTTP_TOKEN": every_api.CONSUL_TOKEN,
             "MUSTER_TOKEN": every_api.log_in(number_of(node))})


def restore(musterd: Path, archive: Path, data: Path) -> None:
    run(musterd.with_name("musterctl"), "restore", archive, "--data", data)


def archived_rows(musterd: Path, archive: Path) -> dict[str, str]:
    with scratch() as directory:
        restore(musterd, archive, directory / "data")
        rows = stored_rows(musterd, directory / "data")
    return {place: checksum for place, checksum in rows.items()
            if table_of(place) not in (None, PROPOSALS_TABLE)}


def applied_rows(node: Server) -> dict[str, str]:
    """The rows of a running node's tables, with its log applied and its values decrypted."""
    with scratch() as directory:
        back_up(node, directory / "archive")
        return archived_rows(Path(node.binary), directory / "archive")


# -- packed directories -------------------------------------------------------------

@contextlib.contextmanager
def scratch() -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="muster-upgrade-") as directory:
        yield Path(directory)


def pack(fixture: Fixture, directory: Path) -> None:
    """Without RocksDB's own logs, which tell of the machine, and without the key files."""
    def wanted(info: tarfile.TarInfo) -> tarfile.TarInfo | None:
        if Path(info.name).name.startswith("LOG"):
            return None
        info.uid = info.gid = 0
        info.uname = info.gname = ""
        return info
    with tarfile.open(fixture.file(".tar.xz"), "w:xz") as out:
        for data in sorted(filter(Path.is_dir, directory.glob("node*"))):
            out.add(data, data.name, filter=wanted)


@contextlib.contextmanager
def unpacked(fixture: Fixture) -> Iterator[Path]:
    """A copy that goes away with everything that was done to it."""
    with scratch() as directory:
        with tarfile.open(fixture.file(".tar.xz")) as archive:
            archive.extractall(directory, filter="data")
        yield directory
