"""Restores of a running node, and the integrations that they suspend."""

import json
import shutil
import tempfile
from pathlib import Path

from harness.support.commands import run
from harness.support.server import Server, wait_until

MAX_WAIT_S = 120


def musterctl(server: Server, *words: str | Path, token: str = "") -> str:
    with tempfile.TemporaryDirectory() as home:
        return run(Path(server.binary).with_name("musterctl"), *words, timeout_s=MAX_WAIT_S,
                   env={"HOME": home, **({"MUSTER_TOKEN": token} if token else {})})


def replace_by_backup(server: Server, *flags: str, token: str = "") -> None:
    """Stops the node, and replaces its data with a restored backup of it."""
    with tempfile.TemporaryDirectory() as folder:
        archive = Path(folder, "archive")
        musterctl(server, "backup", archive, "--node", server.address, token=token)
        assert server.stop(MAX_WAIT_S) == 0
        shutil.rmtree(server.data)
        musterctl(server, "restore", archive, "--data", server.data, *flags)


def resume(server: Server, *names: str) -> str:
    return musterctl(server, "resume", *names, "--node", server.address)


def suspension_warnings(server: Server) -> list[str]:
    status = json.loads(musterctl(server, "status", "--node", server.address, "--output", "json"))
    return [each for each in status["warnings"] if "`musterctl resume`" in each]


def wait_for_suspension(server: Server, names: str) -> None:
    """Waits until the status names exactly these integrations. An empty text means none."""
    def listed() -> list[str]:
        return [each.split("suspended: ")[1].split(".")[0] for each in suspension_warnings(server)]

    wait_until(lambda: listed() == ([names] if names else []), MAX_WAIT_S,
               lambda: f"the status lists {names!r} as suspended, not {listed()}", 0.1)
