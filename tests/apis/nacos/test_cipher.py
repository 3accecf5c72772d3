"""Encryption at rest as an operator uses it, on one node and on three."""

import base64
import contextlib
import hashlib
import signal
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from harness.support.assertions import becomes
from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.http_client import fetch, metric
from harness.support.server import Server, wait_until
from harness.support.stored_bytes import files_with
from system.backup.shell import MAX_WAIT_S, Shell
from system.cluster.network import Loopback

# No four bytes of it come twice, so compression leaves it to be found.
SECRET = "Zq8xW3vK7pLm2RtY"
CONFIGS = "/nacos/v1/cs/configs"
# More than the log keeps for a member that is behind.
FAR_BEHIND = 5600
WRITERS = 16
LOAD_PAUSE_S = 0.005


def key(name: str) -> str:
    return base64.b64encode(hashlib.sha256(name.encode()).digest()).decode()


class KeyFile:
    def __init__(self, shell: Shell, first: str) -> None:
        self.path = shell.folder / f"{first}.keys"
        self.argument = f"--config.encryption.key-file={self.path}"
        self.write(first)

    def write(self, *names: str) -> None:
        """As an editor on Windows does."""
        lines = ["\ufeff# newest first", "", *(f"{name}: {key(name)} " for name in names)]
        self.path.write_bytes("\r\n".join(lines).encode())


def reload(node: Server, says: str) -> None:
    before = len(node.log_text())
    node.process.send_signal(signal.SIGHUP)
    wait_until(lambda: says in node.log_text()[before:], MAX_WAIT_S, node.log_tail)


def settles(node: Server) -> None:
    wait_until(lambda: metric(node, "muster_encryption_pending") == 0, MAX_WAIT_S,
               node.log_tail, 0.1)
    assert metric(node, "muster_encryption_key_needed") == 1
    assert not files_with(node.data, SECRET.encode())


def refuses(node: Server, says: str) -> None:
    before = len(node.log_text())
    assert node.start(wait=False).process.wait(MAX_WAIT_S) > 0
    assert says in node.log_text()[before:], node.log_tail()


def publish(link: Connection, name: str) -> None:
    answer = link.call("POST", CONFIGS, dataId=name, group="g", content=f"{name}={SECRET}")
    assert answer == (200, "true"), answer


def publish_all(node: Server, names: list[str]) -> None:
    with contextlib.closing(Connection(node.address, MAX_WAIT_S)) as link:
        for name in names:
            publish(link, name)


def has(link: Connection, name: str) -> bool:
    return link.call("GET", CONFIGS, dataId=name, group="g") == (200, f"{name}={SECRET}")


def shows(node: Server, names: list[str]) -> None:
    with contextlib.closing(Connection(node.address, MAX_WAIT_S)) as link:
        wait_until(lambda: all(has(link, name) for name in names), MAX_WAIT_S, "all configs")


@contextlib.contextmanager
def load(node: Server) -> Iterator[list[str]]:
    """Writes and reads, of which none may fail. Gives the names that were written."""
    written: list[str] = []
    enough = threading.Event()

    def work() -> None:
        with contextlib.closing(Connection(node.address, MAX_WAIT_S)) as link:
            while not enough.wait(LOAD_PAUSE_S) and len(written) < 200_000:
                name = f"load-{len(written)}"
                publish(link, name)
                written.append(name)
                assert has(link, written[len(written) // 2])

    with ThreadPoolExecutor() as pool:
        working = pool.submit(work)
        try:
            wait_until(lambda: len(written) > 10 or working.done(), MAX_WAIT_S, "load")
            yield written
        finally:
            enough.set()
        working.result()


def cut_their_logs(nodes: list[Server]) -> None:
    """A cut follows each flush of the tables; of four new files two at least are flushes."""
    seen = {node: set(node.data.glob("tables/*.sst")) for node in nodes}
    enough = {node: len(seen[node]) + 4 for node in nodes}

    def flushed() -> bool:
        for node in nodes:
            seen[node].update(node.data.glob("tables/*.sst"))
        return all(len(seen[node]) >= enough[node] for node in nodes)

    wait_until(flushed, MAX_WAIT_S, "flushes of the tables")


def test_existing_data_is_encrypted_across_a_kill() -> None:
    with Shell() as shell:
        node = shell.node().start()
        names = [f"old-{number}" for number in range(100)]
        publish_all(node, names[:50])
        publish_all(node.restart(), names[50:])
        node.consul.put("/v1/kv/password", SECRET)
        node.kill9()
        assert "\nformat 1\n" in (node.data / "IDENTITY").read_text()
        assert all(files_with(node.data / part, SECRET.encode()) for part in ("db", "tables"))
        node.args.append(KeyFile(shell, "one").argument)
        node.start(wait=False)
        # The log comes first, then the tables.
        wait_until(lambda: not files_with(node.data / "db", SECRET.encode()), MAX_WAIT_S,
                   node.log_tail, 0.002)
        node.kill9()
        settles(node.start())
        shows(node, names)
        assert base64.b64decode(node.consul.get("/v1/kv/password")[0]["Value"]).decode() == SECRET
        assert node.stop(MAX_WAIT_S) == 0, node.log_tail()


def test_no_start_without_the_key() -> None:
    with Shell() as shell:
        keys = KeyFile(shell, "one")
        node = shell.node(keys.argument).start()
        publish_all(node, ["kept"])
        node.kill9()
        for text, says in ((f"one: {key('two')}", "a different key with that name"),
                           (f"two: {key('two')}", "needs the key one"),
                           (f"\n{key('one')}", "line 2: expected NAME: KEY"), ("", "has no key")):
            keys.path.write_text(text)
            refuses(node, says)
        keys.path.unlink()
        refuses(node, f"config.encryption.key-file: {keys.path}")
        with contextlib.closing(Server(data=node.data)) as other:
            refuses(other, "key-file is not set")
        # This line makes older servers refuse the directory, as tests/system/upgrade checks.
        assert "\nformat 2\n" in (node.data / "IDENTITY").read_text()
        keys.write("one")
        shows(node.start(), ["kept"])
        assert key("one")[:20] not in node.log_text()


def warns_of_key_file(node: Server, cause: str) -> list[bool]:
    status = fetch("GET", node.url("/muster/v1/cluster/status", "")).ok()
    assert key("two")[:20] not in status.text
    return [cause in warning["message"] for member in status.json["figures"]
            for warning in member.get("warnings", []) if "key file" in warning["message"]]


def test_keys_change_under_load_and_across_a_kill() -> None:
    with Shell() as shell:
        keys = KeyFile(shell, "one")
        node = shell.node(keys.argument).start()
        with load(node) as written:
            keys.write("two")
            reload(node, "keeping the previous keys: the data directory needs the key one")
            becomes(lambda: warns_of_key_file(node, "needs the key one"), [True])
            keys.path.write_text(key("two"))
            reload(node, "line 1: expected NAME: KEY")
            becomes(lambda: warns_of_key_file(node, "line 1: expected NAME: KEY"), [True])
            keys.write("two", "one")
            reload(node, "the key two; this node needs no other")
            becomes(lambda: warns_of_key_file(node, ""), [])
        assert metric(node, "muster_encryption_rewrapped_total") > 10
        # A running backup delays the next key change.
        with contextlib.closing(Connection(node.address, MAX_WAIT_S)) as link:
            assert link.call("POST", "/muster/v1/backup/pins?backup=1&partitions=0")[0] == 200
        keys.write("three", "two")
        reload(node, "new values are encrypted with the key three")
        publish_all(node, ["late"])
        assert metric(node, "muster_encryption_pending") == 1
        node.kill9()
        for left, missing in (("three", "two"), ("two", "three")):
            keys.write(left)
            refuses(node, f"needs the key {missing}")
        keys.write("three", "two")
        settles(node.start())
        node.kill9()
        keys.write("three")
        shows(node.start(), [*written, "late"])


def test_an_archive_is_restored_with_any_key_or_none() -> None:
    with Shell() as shell:
        node = shell.node(KeyFile(shell, "one").argument).start()
        publish_all(node, ["kept"])
        shell.does("backup", "archive", "--node", node.address)
        for name in ("plain", "sealed"):
            shell.does("restore", "archive", "--data", name)
        shows(shell.node(data="plain").start(), ["kept"])
        restored = shell.node(KeyFile(shell, "two").argument, data="sealed").start()
        settles(restored)
        shows(restored, ["kept"])


def test_members_have_their_own_keys_or_none() -> None:
    with (Shell() as shell, contextlib.closing(Loopback(3)) as network,
          contextlib.closing(Cluster.on_network(network, "sealed")) as cluster):
        sealed, plain, behind = cluster.nodes
        keys = KeyFile(shell, "one")
        sealed.args.append(keys.argument)
        behind.args.append(KeyFile(shell, "other").argument)
        for node in cluster.nodes:
            node.args += ["--storage.partitions=1", "--raft.snapshot-threshold=1"]
        cluster.start()
        settles(behind)
        assert behind.stop(MAX_WAIT_S) == 0, behind.log_tail()
        names = [f"n-{number}" for number in range(FAR_BEHIND)]
        with ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(lambda at: publish_all(sealed, names[at::WRITERS]), range(WRITERS)))
        with load(sealed) as written:
            keys.write("two", "one")
            reload(sealed, "the key two; this node needs no other")
            cut_their_logs([sealed, plain])

        def comparisons() -> float:
            return sum(metric(node, "muster_table_comparisons_total")
                       for node in cluster.nodes if node.running())

        before = comparisons()
        behind.start()
        for node in cluster.nodes:
            shows(node, [*names[::50], *written[::10]])
        assert metric(behind, "muster_snapshot_bytes_received_total") > 0
        wait_until(lambda: comparisons() >= before + 2, MAX_WAIT_S, "tables are compared", 0.1)
        assert not any(metric(node, "muster_table_differences_total") for node in cluster.nodes)
        settles(sealed)
        settles(behind)
        assert files_with(plain.data, SECRET.encode())
