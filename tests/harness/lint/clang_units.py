"""The release build's translation units, with commands that clang accepts."""

import functools
import hashlib
import json
import os
import re
import shlex
import subprocess
import threading
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
BUILD = ROOT / "build/release"
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "muster"
CLANG = "clang++-22"
# Clang must read the standard library of the GCC that builds the release, and not Debian's.
GCC_FOLDER = Path(subprocess.check_output(["g++", "-print-libgcc-file-name"], text=True)).parent
# GCC's -Wconversion leaves signs alone, and doctest uses __COUNTER__.
FLAGS = ("-std=c++23", "-Wall", "-Wextra", "-Wpedantic", "-Wconversion", "-Wshadow",
         "-Wnon-virtual-dtor", "-Wno-sign-conversion", "-Wno-overlength-strings",
         "-Wno-c2y-extensions", f"--gcc-install-dir={GCC_FOLDER.resolve()}")
# dtl 1.20 has an error in a template that we do not use.
TARGET_FLAGS = {"muster_ctl": ["-fdelayed-template-parsing"]}
BATCH = re.compile(r"_batch_\d+\.cpp$")
OWN_INCLUDE = re.compile(r"^#include <(?:actors|muster|protocols)/.*$", re.M)


@dataclass
class Unit:
    """One compiler run of the build: a source file or a unity batch."""
    target: str
    file: Path
    # Include paths and macros.
    flags: list[str]
    # The target of its precompiled header, if it has one.
    pch: str | None
    # Everything it reads, without the system's headers. Empty if it is not built.
    inputs: list[Path]

    def is_batch(self) -> bool:
        return bool(BATCH.search(self.file.name))

    def sources(self) -> list[Path]:
        """The repository's .cpp files in it."""
        return [path for path in self.inputs
                if path.suffix == ".cpp" and not path.is_relative_to(BUILD)]


def _inputs_of_objects() -> dict[str, list[Path]]:
    listed = subprocess.run(["ninja", "-C", BUILD, "-t", "deps"], capture_output=True, text=True,
                            check=True).stdout
    objects: dict[str, list[Path]] = {}
    inputs: list[Path] = []
    for line in listed.splitlines():
        if not line.startswith("    "):
            inputs = objects.setdefault(line.partition(":")[0], [])
        elif not line.startswith("    /usr/"):
            path = Path(os.path.normpath(BUILD / line.strip()))
            if path.is_relative_to(ROOT) and "cmake_pch" not in path.name:
                inputs.append(path)
    return objects


@functools.cache
def _all_units() -> list[Unit]:
    inputs = _inputs_of_objects()
    found = []
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        output = words[words.index("-o") + 1]
        flags = [word for before, word in zip(["", *words], words, strict=False)
                 if word.startswith(("-I", "-D", "-isystem")) or before == "-isystem"]
        pch = re.search(r"(muster_pch_\w+)\.dir/cmake_pch", entry["command"])
        target = output.partition(".dir/")[0].rpartition("/")[2]
        flags += TARGET_FLAGS.get(target, [])
        read = inputs.get(output, [])
        if read and pch:
            read = read + inputs.get(f"CMakeFiles/{pch[1]}.dir/cmake_pch.hxx.gch", [])
        found.append(Unit(target, Path(entry["file"]),
                          [flag for flag in flags if "_FORTIFY_SOURCE" not in flag],
                          pch[1] if pch else None, read))
    return found


def units() -> list[Unit]:
    """The units that have been built and contain our own code."""
    return [unit for unit in _all_units() if unit.sources()]


class Headers:
    """Precompiles the build's headers for clang, each on first use."""

    def __init__(self, folder: Path, with_own: bool) -> None:
        self._folder = folder
        self._with_own = with_own
        self._lock = threading.Lock()

    def flags(self, unit: Unit) -> list[str]:
        if not unit.pch:
            return []
        made = self._folder / f"{unit.pch}.pch"
        with self._lock:
            if not made.exists():
                owner = next(each for each in _all_units() if each.target == unit.pch)
                text = (BUILD / f"CMakeFiles/{unit.pch}.dir/cmake_pch.hxx").read_text()
                header = made.with_suffix(".hxx")
                header.write_text(text if self._with_own else OWN_INCLUDE.sub("", text))
                subprocess.run([CLANG, *FLAGS, *owner.flags, "-w", "-fpch-instantiate-templates",
                                "-x", "c++-header", "-o", made, header], check=True)
        return ["-include-pch", str(made)]


@functools.cache
def _digest(path: Path) -> bytes:
    return hashlib.sha256(path.read_bytes()).digest()


def marker(check: str, words: Iterable[str], inputs: Iterable[Path]) -> Path:
    """The file that records a passed check. Its name is a digest of all that the result depends
    on, so it cannot go stale: the given words and files, the compiler and the libraries."""
    key = hashlib.sha256("\0".join((CLANG, *FLAGS, *words)).replace(str(ROOT), "").encode())
    tools = ("tests/harness/lint/clang_units.py", "tools/lib/packages.txt",
             "tools/lib/packages-checks.txt", "tools/cmake/MusterDependencies.cmake")
    for path in sorted({*inputs, *(ROOT / name for name in tools)}):
        key.update(f"\0{path.relative_to(ROOT)}\0".encode() + _digest(path))
    (CACHE / check).mkdir(parents=True, exist_ok=True)
    return CACHE / check / key.hexdigest()
