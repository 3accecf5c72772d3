"""Runs functions that check something, one after the other, and counts them."""

import importlib
import subprocess
import sys
import traceback
import unittest
from collections.abc import Callable, Sequence
from pathlib import Path


class SkipError(unittest.SkipTest):
    """This machine cannot run the check. The message says how to get what is missing."""


def from_conda(program: str) -> str:
    """The reason for a skip."""
    return f"needs {program}, which tools/test gets from conda-forge if micromamba is on the PATH"


def run_checks(checks: Sequence[Callable[[], None]], skipped: int = 0) -> int:
    """Those that the command line names, or all. The exit code: 1 if one has failed."""
    if unknown := set(sys.argv[1:]) - {check.__name__ for check in checks}:
        sys.exit(f"no such check: {', '.join(sorted(unknown))}")
    chosen = [check for check in checks if not sys.argv[1:] or check.__name__ in sys.argv[1:]]
    passed = failed = 0
    for check in chosen:
        try:
            check()
            passed += 1
            print(f"ok: {check.__name__}", flush=True)
        except SkipError as reason:
            skipped += 1
            print(f"SKIP: {check.__name__}: {reason}", flush=True)
        except (AssertionError, OSError, subprocess.TimeoutExpired) as problem:
            failed += 1
            where = traceback.extract_tb(problem.__traceback__)[-1]
            print(f"FAIL: {check.__name__}: {str(problem) or where.line} (line {where.lineno})",
                  flush=True)
    print(f"{passed} passed, {failed} failed, {skipped} skipped")
    return 1 if failed else 0


def run_modules(folder: Path, *last: Callable[[], None]) -> int:
    """The list CHECKS of every module there; or the modules and checks that are named.
    The checks in `last` always run, at the end."""
    modules = sorted(file.stem for file in folder.glob("*.py") if file.stem != "run")
    package = f"{folder.parent.name}.{folder.name}"
    named = sys.argv[1:]
    only_modules = bool(named) and set(named) <= set(modules)
    checks = [check for module in (named if only_modules else modules)
              for check in getattr(importlib.import_module(f"{package}.{module}"), "CHECKS", [])
              if not named or module in named or check.__name__ in named]
    if unknown := set(named) - set(modules) - {check.__name__ for check in checks}:
        sys.exit(f"no such module or check: {', '.join(sorted(unknown))}")
    del sys.argv[1:]
    return run_checks([*checks, *last])
