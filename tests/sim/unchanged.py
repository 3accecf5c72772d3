#!/usr/bin/env python3
"""unchanged.py PROGRAM WORD...: prints the file that records a passed run of a built program.

A simulation is deterministic, so its result depends only on the program's sources, on how they
are compiled, and on the words, which describe the run. The file's name is a digest of these.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from harness.lint import clang_units
from harness.lint.clang_units import BUILD, ROOT

INCLUDE = re.compile(r'^#include "(.+)"', re.MULTILINE)


def output_of(*command: str | Path) -> str:
    done = subprocess.run(command, cwd=BUILD, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise OSError(f"{command[0]} failed: {done.stderr.strip()}")
    return done.stdout


def compiled_files(targets: list[str]) -> set[Path]:
    """The files that the compiler has read for the targets, without the system's headers."""
    objects = [name for name in output_of("ninja", "-t", "inputs", *targets).splitlines()
               if name.endswith((".o", ".gch"))]
    files: set[Path] = set()
    for record in output_of("ninja", "-t", "deps", *objects).strip().split("\n\n"):
        head, *names = record.splitlines()
        compiled = BUILD / head.partition(":")[0]
        read = [Path(os.path.normpath(BUILD / name.strip())) for name in names
                if not name.startswith("    /usr/")]
        # Otherwise the run of an outdated program would count for today's sources.
        if not head.endswith("(VALID)") or any(
                path.stat().st_mtime > compiled.stat().st_mtime for path in read):
            raise OSError(f"{compiled} is out of date; build {' '.join(targets)} first")
        files.update(read)
    # CMake's wrappers of precompiled headers can contain the path of the clone.
    return {path for path in files if path.is_relative_to(ROOT) and "cmake_pch" not in path.name}


def with_includes(sources: Iterable[Path]) -> set[Path]:
    """For sources that the build has not compiled: these and the headers that they reach."""
    found: set[Path] = set()
    pending = list(sources)
    while pending:
        path = pending.pop()
        if path not in found and path.is_file():
            found.add(path)
            pending += [folder / name for name in INCLUDE.findall(path.read_text())
                        for folder in (ROOT, path.parent, BUILD / "proto")]
    return found


def marker(check: str, outputs: Iterable[Path], words: Iterable[str],
           other_inputs: Iterable[Path] = ()) -> Path:
    """`outputs` are programs or libraries of the release build."""
    targets = [str(path.relative_to(BUILD)) for path in outputs]
    commands = sorted(output_of("ninja", "-t", "commands", *targets).splitlines())
    return clang_units.marker(check, [output_of("c++", "--version"), *commands, *words],
                              [*compiled_files(targets), *other_inputs])


if __name__ == "__main__":
    try:
        print(marker("sim", [Path(sys.argv[1]).resolve()], sys.argv[2:]))
    except OSError as problem:
        sys.exit(str(problem))
