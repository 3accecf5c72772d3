#!/usr/bin/env python3
"""standalone.py [PREFIX…]: checks that each source file compiles outside its unity batch.

In a batch, a file can depend on what an earlier file included. This compiles each file alone,
with clang and for syntax only. The core does without a precompiled header, so it must include
its standard headers too. With arguments, only files whose paths start with one are checked.
"""

import os
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import clang_units
from clang_units import ROOT, Headers, Unit


def first_error(source: Path, unit: Unit, headers: Headers) -> str | None:
    passed = clang_units.marker("standalone", (str(source), *unit.flags),
                                (*unit.inputs, Path(__file__).resolve()))
    if passed.exists():
        return None
    pch = [] if unit.target == "muster_core" else headers.flags(unit)
    done = subprocess.run([clang_units.CLANG, *clang_units.FLAGS, *unit.flags, *pch, "-w",
                           "-fsyntax-only", source], capture_output=True, text=True, check=False)
    if done.returncode == 0:
        passed.touch()
        return None
    errors = [line for line in done.stderr.splitlines() if "error:" in line]
    error = errors[0] if errors else f"the compiler ended with status {done.returncode}"
    return f"{source}: {error}".replace(f"{ROOT}/", "")


def main() -> int:
    prefixes = tuple(sys.argv[1:]) or ("",)
    files = [(source, unit) for unit in clang_units.units() if unit.is_batch()
             for source in unit.sources() if str(source.relative_to(ROOT)).startswith(prefixes)]
    failed = 0
    with tempfile.TemporaryDirectory() as name, ThreadPoolExecutor(os.cpu_count()) as pool:
        headers = Headers(Path(name), with_own=False)
        for error in pool.map(lambda file: first_error(file[0], file[1], headers), files):
            if error:
                failed += 1
                print(f"FAIL: {error}", flush=True)
    print(f"{len(files) - failed} passed, {failed} failed, 0 skipped")
    return 1 if failed or not files else 0


if __name__ == "__main__":
    sys.exit(main())
