"""storage.py FOLDER: prints the container storage driver that works in the folder."""

import subprocess
import sys
import tempfile
from pathlib import Path


def driver(folder: Path) -> str:
    """overlay does not work on all file systems, such as the root of another container."""
    with tempfile.TemporaryDirectory(dir=folder) as scratch:
        for name in ("lower", "upper", "work", "merged"):
            Path(scratch, name).mkdir()
        done = subprocess.run(
            ["unshare", "--mount", "mount", "-t", "overlay", "overlay", "-o",
             "lowerdir=lower,upperdir=upper,workdir=work", "merged"],
            cwd=scratch, capture_output=True, check=False)
    return "vfs" if done.returncode else "overlay"


if __name__ == "__main__":
    print(driver(Path(sys.argv[1])))
