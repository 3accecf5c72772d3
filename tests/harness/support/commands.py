"""Runs programs."""

import contextlib
import subprocess
from collections.abc import Iterator, Sequence
from typing import Any


def run(*command: object, timeout_s: float | None = None, **options: Any) -> str:
    """It must succeed. Returns the standard output. `options` are those of subprocess.run."""
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False,
                          timeout=timeout_s, **options)
    assert done.returncode == 0, (f"{' '.join(done.args)}: exit code {done.returncode}:\n"
                                  f"{done.stdout}{done.stderr}")
    return done.stdout


@contextlib.contextmanager
def spawned(command: Sequence[Any], **options: Any) -> Iterator[subprocess.Popen[Any]]:
    """Kills the process at the end of the block."""
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.kill()
