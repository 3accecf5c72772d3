"""The files that tools/release has put into a folder."""

import re
from pathlib import Path

from harness.support.server import ROOT

LICENSES = "THIRD-PARTY-LICENSES.txt"
VERSION = re.findall(r"project\(muster VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[0]


class Files:
    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def one(self, pattern: str) -> Path:
        found = list(self.folder.glob(pattern))
        assert len(found) == 1, f"{pattern} matches {found} in {self.folder}"
        return found[0]

    def tarball(self) -> Path:
        return self.one(f"muster-{VERSION}-linux-*.tar.gz")
