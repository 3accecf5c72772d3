"""Lists the source files of a clone, or of a source archive without a history."""

import subprocess
import tempfile
from pathlib import Path


def source_files(root: Path) -> list[str]:
    """Paths relative to `root`, including new files, and without those that git ignores."""
    with tempfile.TemporaryDirectory() as empty:
        git = ["git", "-C", str(root)]
        if not (root / ".git").exists():
            subprocess.run(["git", "init", "--quiet", "--bare", empty], check=True)
            git += ["--git-dir", empty, "--work-tree", str(root)]
        listed = subprocess.run([*git, "ls-files", "-z", "-co", "--exclude-standard"],
                                capture_output=True, text=True, check=True).stdout
    return sorted(name for name in listed.split("\0") if name and (root / name).is_file())
