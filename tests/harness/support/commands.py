"""Runs programs."""

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from typing import Any


def attempt(*command: object, code: int | None = None, timeout_s: float | None = None,
            **options: Any) -> subprocess.CompletedProcess[str]:
    """Checks the exit code if `code` is given. `options` are those of subprocess.run."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False,
                          timeout=timeout_s, **options)
    assert code in (None, done.returncode), (
        f"{' '.join(done.args)}: exit code {done.returncode}:\n{done.stdout}{done.stderr}")
    return done


def run(*command: object, **options: Any) -> str:
    """It must succeed. Returns the standard output."""
    return attempt(*command, code=0, **options).stdout


@contextlib.contextmanager
def spawned(command: Sequence[Any], **options: Any) -> Iterator[subprocess.Popen[Any]]:
    """Kills the process at the end of the block."""
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.kill()
