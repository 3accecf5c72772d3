"""Finds the suites that a diff can affect. In doubt, a suite is selected."""

import subprocess
from collections.abc import Sequence
from pathlib import Path

from .catalog import Catalog, with_steps
from .jobs import STEP_PREFIX, Job, UsageError

BUILD_STEPS = {STEP_PREFIX + name for name in
               ("release", "unit-tests", "asan-server", "asan-tests", "tsan-server")}
# These two lists apply even if a suite names such a path in `covers`.
SHARED_SERVER_CODE = (
    "actors/", "storage/", "proto/", "tools/cmake/", "CMakeLists.txt", "CMakePresets.json",
    *(f"protocols/{name}/" for name in
      ("base", "frontend", "apis/admin", "outbound", "transport/grpc", "transport/http",
       "transport/http2", "transport/net")))
SHARED_TEST_CODE = ("tests/harness/support/", "tools/lib/", "tools/test", "tools/pytest", ".ci/",
                    "tests/conftest.py", "tests/pytest.ini", "tests/requirements.txt")
ALL_FILES = "*"


def changed_files(root: Path, revision: str) -> list[str]:
    """The files of the working tree that differ from the revision, and the untracked ones."""
    if not revision:
        try:
            revision = _git(root, "merge-base", "HEAD", "@{upstream}").strip()
        except UsageError:
            revision = "HEAD"
    names = _git(root, "diff", "-z", "--name-only", "--no-renames", "--end-of-options",
                 revision, "--")
    names += _git(root, "ls-files", "-z", "--others", "--exclude-standard")
    return sorted(set(names.split("\0")) - {""})


def _git(root: Path, *words: str) -> str:
    done = subprocess.run(["git", "-C", root, *words], capture_output=True, text=True, check=False)
    if done.returncode:
        raise UsageError(f"git {words[0]} failed: {done.stderr.strip()}")
    return done.stdout


def affected(catalog: Catalog, suites: Sequence[Job], paths: Sequence[str]) -> dict[str, list[str]]:
    """The reasons for running each affected suite, by its name."""
    known = {path for path in paths if any(_knows(job, path) for job in catalog.values())}
    reasons = {}
    for suite in suites:
        jobs = with_steps(catalog, [suite])
        found = [f"{path} {why}" for path in paths
                 if (why := _reason(suite, jobs, path, path in known))]
        if found:
            reasons[suite.name] = found
    return reasons


def _knows(job: Job, path: str) -> bool:
    """A cover as wide as `*` or `protocols/` does not show that other suites are unaffected."""
    narrow = tuple(prefix for prefix in job.covers if "/" in prefix.rstrip("/") or prefix == path)
    return path == job.file or path.startswith(narrow)


def _reason(suite: Job, jobs: Sequence[Job], path: str, known: bool) -> str:
    for job in jobs:
        if path == job.file:
            return "is its own file" if job is suite else "is a step that it needs"
        if ALL_FILES in job.covers or path.startswith(job.covers):
            return "is covered by it" if job is suite else f"is covered by {job.name}"
    if path.endswith(".md") or path.startswith("deploy/docs/"):
        return ""
    if not suite.covers:
        return "may affect it, because it declares no covers"
    if path.startswith(SHARED_TEST_CODE):
        return "is shared test code"
    if path.startswith(SHARED_SERVER_CODE):
        return "is shared server code" if any(job.name in BUILD_STEPS for job in jobs) else ""
    return "" if known else "matches no rule"
