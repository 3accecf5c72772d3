"""Builds and runs the load generator; reads the CPU time of a server."""

import json
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from harness.support.commands import spawned
from harness.support.server import ROOT, wait_until

SOURCES = ROOT / "tests/bench/loadgen"
PROGRAM = ROOT / "build/bench/loadgen"
# Of a core, over so long: more is work left over from a start or a load.
CALM_SHARE = 0.05
CALM_S = 2
CALM_WITHIN_S = 60


def build():
    PROGRAM.parent.mkdir(parents=True, exist_ok=True)
    subprocess.run(["go", "build", "-o", PROGRAM, "."], cwd=SOURCES, check=True)


def _command(peer, work, members):
    command = [str(PROGRAM), "-work", work, *peer.loadgen_addresses()]
    for name, value in members.items():
        command.append(f"-{name}={value}")
    return command


def _result(peer, work, output, status):
    if status:
        raise RuntimeError(f"loadgen {work} against {peer.name} ended with {status}")
    return json.loads(output)


def run(peer, work, **members):
    """The generator's JSON as a dictionary; RuntimeError if it could not work."""
    done = subprocess.run(_command(peer, work, members), stdout=subprocess.PIPE)
    return _result(peer, work, done.stdout, done.returncode)


@contextmanager
def held(peer, work, **members):
    """The load stands while the block runs; yields a list that then gets the result."""
    results = []
    with spawned(_command(peer, work, members), stdin=subprocess.PIPE,
                 stdout=subprocess.PIPE) as process:
        line = process.stdout.readline()
        if not line.startswith(b"READY"):
            raise RuntimeError(f"loadgen {work} against {peer.name} did not get ready")
        yield results
        process.stdin.close()
        results.append(_result(peer, work, process.stdout.read(), process.wait(60)))


@contextmanager
def staged(peer: Any, work: str, **members: object
           ) -> Iterator[tuple[dict[str, Any], Callable[[], dict[str, Any]]]]:
    """Runs a work that has stages. Yields the result of the first stage, and a function that
    runs the next stage and returns its result. The clients stay connected until the block ends."""
    with spawned(_command(peer, work, members), stdin=subprocess.PIPE,
                 stdout=subprocess.PIPE, bufsize=0) as process:
        def result() -> dict[str, Any]:
            line = process.stdout.readline()
            if not line:
                raise RuntimeError(f"loadgen {work} against {peer.name} ended early")
            return json.loads(line)

        def next_stage() -> dict[str, Any]:
            process.stdin.write(b"\n")
            return result()
        yield result(), next_stage


def cpu_seconds(pid):
    """Reads the clock that clock_getcpuclockid(3) returns on Linux."""
    return time.clock_gettime(~pid << 3 | 2)


def wait_until_calm(*pids, within_s=CALM_WITHIN_S, period_s=CALM_S, share=CALM_SHARE):
    """Until none of them has work left; AssertionError if that takes too long."""
    used = [float("-inf")] * len(pids)

    def is_calm():
        nonlocal used
        before, used = used, [cpu_seconds(pid) for pid in pids]
        return all(now - then < share * period_s for now, then in zip(used, before))
    wait_until(is_calm, within_s, "the servers are idle", pause_s=period_s)


def settle(*pids: int, within_s: float = 10) -> None:
    """Waits briefly and then goes on anyway, because a server with many clients may never idle."""
    with suppress(AssertionError):
        wait_until_calm(*pids, within_s=within_s, period_s=0.5, share=0.1)
