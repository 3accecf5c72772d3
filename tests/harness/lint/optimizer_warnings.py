#!/usr/bin/env python3
"""Compiles the files that the release build optimizes less once more, at -O2, for the warnings.

GCC finds uninitialized values and accesses out of bounds only with passes that those files do
without (MUSTER_O1 in tools/cmake/MusterOptions.cmake).
"""

import json
import os
import re
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import clang_units
from clang_units import BUILD, ROOT, Unit

FEWER_PASSES = re.compile(r" -O1 -fno-.*? -Wno-stringop-overread")


def warnings(unit: Unit, command: str) -> list[str]:
    passed = clang_units.marker("optimizer-warnings", [command],
                                (*unit.inputs, Path(__file__).resolve()))
    if passed.exists():
        return []
    words = shlex.split(command)
    words[words.index("-o") + 1] = os.devnull
    done = subprocess.run([*words, "-S", "-Werror"], cwd=BUILD, capture_output=True, text=True,
                          check=False)
    if done.returncode == 0:
        passed.touch()
        return []
    print(done.stderr)
    errors = [line for line in done.stderr.splitlines() if "error:" in line]
    return errors or [f"the compiler ended with status {done.returncode}"]


def main() -> int:
    commands = {Path(entry["file"]): FEWER_PASSES.sub("", entry["command"])
                for entry in json.loads((BUILD / "compile_commands.json").read_text())
                if FEWER_PASSES.search(entry["command"])}
    units = [unit for unit in clang_units.units() if unit.file in commands]
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        found = list(pool.map(lambda unit: warnings(unit, commands[unit.file]), units))
    for unit, lines in zip(units, found, strict=True):
        for line in lines:
            print(f"FAIL: {unit.file.name}: {line}".replace(f"{ROOT}/", ""))
    failed = sum(map(bool, found))
    print(f"{len(units) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed or not units else 0


if __name__ == "__main__":
    sys.exit(main())
