"""A small file system for a test that fills it."""

import errno
import os
import shutil
import subprocess
from pathlib import Path

from harness.support.checks import SkipError

MOUNT = 'mount -t tmpfs -o size="$1"m small "$0" && echo mounted && exec cat'


def missing_for_volumes() -> str:
    """Why there can be none here, or ''."""
    if os.geteuid() != 0:
        return "file systems of their own need root"
    for program in ("nsenter", "unshare"):
        if not shutil.which(program):
            return f"there is no {program}"
    return ""


class SmallVolume:
    """So many MiB at `directory`, with what is there now. Only programs that are started
    by `inside` see it; it is gone with this object, or with this process."""

    def __init__(self, directory: Path, mib: int) -> None:
        if reason := missing_for_volumes():
            raise SkipError(reason)
        self._directory = directory
        self._holder = subprocess.Popen(
            ["unshare", "--mount", "sh", "-c", MOUNT, str(directory), str(mib)],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self._holder.stdout
        if self._holder.stdout.readline() != b"mounted\n":
            self.close()
            raise AssertionError(f"no file system can be mounted at {directory}")
        self.inside = ("nsenter", "--target", str(self._holder.pid), "--mount")
        self.path = Path(f"/proc/{self._holder.pid}/root{directory.resolve()}")
        self._filler = self.path / "filler"
        shutil.copytree(directory, self.path, dirs_exist_ok=True)

    def fill(self) -> None:
        """Until nothing fits any more, not a single byte."""
        with self._filler.open("ab", buffering=0) as filler:
            for size in (1 << 20, 1 << 12):
                try:
                    while True:
                        filler.write(bytes(size))
                except OSError as problem:
                    if problem.errno != errno.ENOSPC:
                        raise

    def free(self) -> None:
        """The space is there again."""
        self._filler.unlink()

    def move_back(self) -> None:
        """What is on it takes the place of what was at `directory` before."""
        for each in self._directory.iterdir():
            if each.is_dir():
                shutil.rmtree(each)
            else:
                each.unlink()
        shutil.copytree(self.path, self._directory, dirs_exist_ok=True)

    def close(self) -> None:
        """Programs that use it have ended."""
        assert self._holder.stdin and self._holder.stdout
        self._holder.stdin.close()
        self._holder.stdout.close()
        self._holder.wait(10)
