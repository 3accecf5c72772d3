"""Archives as files: their format, what is refused, and what an interruption leaves."""

import random
import signal

from system.backup.archives import FIRST_LINE, MANIFEST, framed, part
from system.backup.shell import MAX_WAIT_S, Shell

# Above RocksDB's own files, below the rows. The signal ends a process without its clean-up.
KILLED_WRITING = ("prlimit", "--core=0", "--fsize=500000")
CANNOT_WRITE = ("env", "--ignore-signal=XFSZ", *KILLED_WRITING)

PARTS = (part(b"sql.mirror", b"sqlite"), part())


def test_format_1_is_restored_without_ties_to_sql(shell: Shell) -> None:
    (shell.folder / "a").write_bytes(b"".join(framed(MANIFEST, *PARTS)))
    assert shell.does("verify", "a") == (
        "a: 2 rows, 34 bytes, as of 2023-11-14T22:13:20.000Z, Muster 0.2.0, "
        "storage.partitions=1\n")
    shell.does("restore", "a", "--data", "new")
    assert (shell.folder / "new").stat().st_mode & 0o777 == 0o700
    node = shell.node("--storage.partitions=1", data="new").start()
    # A client can hold the index of a write that came after the backup, at 5000.
    assert node.consul.call("GET", "/v1/kv/next?index=6000&wait=10m").status == 404
    node.consul.put("/v1/kv/next", "x")
    node.kill9()
    assert node.start().consul.get("/v1/kv/next")[0]["ModifyIndex"] > 10**9
    shell.does("backup", "b", "--node", node.address)
    again = (shell.folder / "b").read_bytes()
    assert b"sqlite" in again and b"sql.mirror" not in again
    assert b"\nterm 9 index " in again, "each of two starts goes on from the archive's term"


def test_bad_archives_change_nothing(shell: Shell) -> None:
    frames = framed(MANIFEST, *PARTS)
    whole = b"".join(frames)
    places = range(len(FIRST_LINE), len(whole), 3)
    cases = {
        "is not a Muster backup archive": [b"", b"\x1f\x8b" + bytes(100), b"muster archive x\n"],
        "newer musterctl": [whole.replace(b"archive 1", b"archive 3"),
                            b"".join(framed(MANIFEST.replace(b"set 4", b"set 999"), *PARTS)),
                            b"".join(framed(MANIFEST.replace(b"format 1", b"format 99"), *PARTS))],
        "end is missing": [b"".join(frames[:-1]), *(whole[:at] for at in places[::4])],
        "checksum is wrong": [
            b"".join(frames[at] for at in (0, 1, 3, 2, 4)), b"".join(frames[:2] + frames[3:]),
            *(whole[:at] + bytes([whole[at] ^ 1 << at % 8]) + whole[at + 1:] for at in places)],
        "data after its end": [whole + b"\0", b"".join(framed(MANIFEST, *PARTS, part()))],
        "rows are missing": [b"".join(framed(MANIFEST, PARTS[0]))],
        "manifest cannot be read": [b"".join(framed(b"hello", *PARTS))],
    }
    shell.fails("restore", "a", "--data", "new", says="No such file")
    for says, archives in cases.items():
        for archive in archives:
            (shell.folder / "a").write_bytes(archive)
            shell.fails("restore", "a", "--data", "new", says=says)
        shell.fails("verify", "a", says=says)
    (shell.folder / "a").write_bytes(whole)
    shell.fails("restore", "a", "--data", "a", says="Not a directory")
    shell.fails("restore", "a", "--data", "", says="cannot create the directory")
    for name in ("empty", "unused"):  # as a new file system is
        (shell.folder / name / "lost+found").mkdir(parents=True)
    # A running node would change its files while `fails` compares them.
    shell.node(data="unused").start().kill9()
    shell.does("restore", "a", "--data", "empty")
    shell.fails("restore", "a", "--data", "empty", says="is not empty")


def test_interruptions_leave_no_valid_partial_result(shell: Shell) -> None:
    node = shell.node().start()
    content = random.Random(1).randbytes(1_000_000).hex()
    assert node.publish("large", content)
    backup = ("backup", "a", "--node", node.address)
    shell.fails(*backup, wrap=CANNOT_WRITE, says="cannot write")
    assert shell.tries(*backup, wrap=KILLED_WRITING).returncode == -signal.SIGXFSZ
    (left,) = shell.folder.iterdir()
    assert left.name.startswith("a.partial-")
    shell.fails("verify", left.name, says="end is missing")
    assert shell.does(*backup) == shell.does("verify", "a")
    assert (shell.folder / "a").stat().st_mode & 0o777 == 0o600
    shell.fails(*backup, says="already exists")
    assert node.stop(MAX_WAIT_S) == 0, "with the pins of the backup that was killed"

    restore = ("restore", "a", "--data", "half")
    shell.fails(*restore, wrap=CANNOT_WRITE, says="File too large")
    assert shell.tries(*restore, wrap=KILLED_WRITING).returncode == -signal.SIGXFSZ
    half = shell.node(data="half").start(wait=False)
    assert half.process.wait(MAX_WAIT_S) > 0 and "IDENTITY" in half.log_tail(1)
    shell.fails(*restore, says="unfinished-restore")
    shell.does("restore", "a", "--data", "whole")
    assert shell.node(data="whole").start().config("large") == content
