"""Runs functions that check something, one after the other, and counts them."""

import subprocess
import sys
import traceback
import unittest
from collections.abc import Callable, Sequence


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
