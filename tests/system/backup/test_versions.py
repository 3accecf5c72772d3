"""Commands and data of a newer version: in a log, in a data directory and in an archive."""

import base64
import re
import subprocess

from harness.support.server import wait_until
from system.backup import archives
from system.backup.recovery import (
    REFUSED_EXIT_CODE,
    cluster_id,
    cluster_with_configs,
    has_configs,
    offline,
)
from system.backup.shell import MAX_WAIT_S, MUSTERD, Node, Shell, files_in

SIZE = "--storage.partitions=1"
NEEDS_NEWER = "needs command set 99, but this version supports only sets up to"
# Both are a pb.Command. The first names its set, and the second is of packed domain 127.
NEWER_COMMANDS = {bytes([5 << 3, 99]): NEEDS_NEWER,
                  b"\x8a\x05\x02\x08\x7f": "this version does not know the command"}


def append_entry(node: Node, command: bytes) -> None:
    subprocess.run([MUSTERD.with_name("musterd-change-row"), "--append", node.data, "1"],
                   input=command, check=True, timeout=MAX_WAIT_S)


def exits_with(node: Node, text: str, code: int = 1) -> None:
    before = len(node.log_text())
    process = node.start(wait=False).process
    wait_until(lambda: not node.running(), MAX_WAIT_S, lambda: f"the exit\n{node.log_tail()}")
    assert process.returncode == code, node.log_tail()
    logged = node.log_text()[before:]
    assert text in logged and "run a newer version" in logged, logged


def identity(node: Node) -> str:
    return (node.data / "IDENTITY").read_text()


def test_a_standalone_node_stops_at_an_unknown_command(shell: Shell) -> None:
    for command, message in NEWER_COMMANDS.items():
        node = shell.node(SIZE).start()
        assert node.publish("group", "kept")
        node.kill9()
        # Every version refuses a command without a body, and goes on.
        append_entry(node, b"\x08\x01")
        assert node.start().config("group") == "kept"
        node.kill9()
        append_entry(node, command)
        # The second start shows that the first one did not pass the entry.
        for _ in range(2):
            exits_with(node, message)
        assert "\nformat 1\n" in identity(node)


def test_a_member_and_its_recovery_stop_at_an_unknown_command(shell: Shell) -> None:
    (node,) = cluster_with_configs(shell, 1, SIZE)
    node.kill9()
    former = cluster_id(offline(node, "--recovery-report"))
    record = (node.data / "CLUSTER").read_bytes()
    append_entry(node, next(iter(NEWER_COMMANDS)))
    assert NEEDS_NEWER in offline(node, "--force-new-cluster", former, code=1)
    assert (node.data / "CLUSTER").read_bytes() == record
    assert not (node.data / "RECOVERY").exists()
    exits_with(node, "partition 1: cannot apply log entry")


def test_the_active_set_follows_the_data(shell: Shell) -> None:
    keys = shell.folder / "keys"
    keys.write_text(f"one: {base64.b64encode(bytes(range(32))).decode()}\n")
    (node,) = cluster_with_configs(shell, 1, SIZE, f"--config.encryption.key-file={keys}")
    shell.does("backup", "before", "--node", node.address)
    node.kill9()
    offline(node, "--force-new-cluster", cluster_id(offline(node, "--recovery-report")))
    node.start()
    assert "\nformat 2\n" in identity(node)
    shell.does("resume", "--node", node.address)
    assert "\nformat 3\n" in identity(node) and identity(node).endswith("encrypted yes\n")
    shell.does("backup", "after", "--node", node.address)
    node.kill9()
    has_configs(node.start())
    node.kill9()

    for archive, number in (("before", 1), ("after", 3)):
        shell.does("restore", archive, "--data", f"{archive}-data")
        restored = shell.node(SIZE, data=f"{archive}-data")
        assert f"\nformat {number}\n" in identity(restored)
    has_configs(restored.start())

    newer = re.sub(r"command-set \d+", "command-set 99", identity(node))
    (node.data / "IDENTITY").write_text(newer)
    before = files_in(node.data)
    exits_with(node, NEEDS_NEWER, REFUSED_EXIT_CODE)
    assert NEEDS_NEWER in offline(node, "--recovery-report", code=1)
    assert files_in(node.data) == before


def test_newer_rows_in_an_archive_are_refused(shell: Shell) -> None:
    """The manifest is too old to say so, as when a member is upgraded during the backup."""
    row = b"\x08\xdd\x01" + archives.field(2, b"active") + archives.field(3, (99).to_bytes(8))
    rows = archives.field(2, row) + b"\x18\1"
    part = archives.field(1, rows) + b"\x15" + archives.crc32c(rows).to_bytes(4, "little")
    (shell.folder / "a").write_bytes(
        b"".join(archives.framed(archives.MANIFEST, archives.part(), part)))
    shell.fails("restore", "a", "--data", "new", says=NEEDS_NEWER)
