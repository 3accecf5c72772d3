#!/usr/bin/env python3
"""clang-format, clang-tidy, ruff and mypy for files that are new since the first release.

Older files are not checked. Git says which files are new, so this reports a skip without the
full history. With --fix, it formats C++ and applies ruff's fixes. The versions of the tools are
in tools/lib/packages-checks.txt and tests/harness/lint/requirements.txt.
"""

import argparse
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import clang_tidy

ROOT = Path(__file__).resolve().parents[3]
FIRST_RELEASE = "cbe8889"
CLANG_FORMAT = "clang-format-16"
RULES = Path(__file__).parent
# From this commit on, moves are commits of their own, which git can follow one by one.
FOLLOW_MOVES_FROM = "2c420245"
# Older files, by their paths in that commit, that changed too much for git to pair them.
MOVED_OLDER_FILES = {
    "protocols/transport/grpc/call.hpp",
    "protocols/transport/grpc/dispatcher.cpp",
    "protocols/transport/grpc/dispatcher.hpp",
    "protocols/transport/grpc/server.cpp",
    "protocols/transport/grpc/server.hpp",
    "protocols/transport/http/server.cpp",
    "protocols/transport/http/server.hpp",
    "protocols/transport/http/session.cpp",
}


def git(*words: str) -> list[str]:
    done = subprocess.run(["git", "-C", ROOT, *words], capture_output=True, text=True,
                          check=False)
    if done.returncode:
        sys.exit(f"git {' '.join(words)}: {done.stderr.strip()}\n"
                 "0 passed, 1 failed, 0 skipped")
    return [name for name in done.stdout.split("\0") if name]


def older_files() -> set[str]:
    """Today's paths of the files of the first release."""
    added = git("diff", "-z", "--find-renames", "-l0", "--name-only", "--diff-filter=A",
                FIRST_RELEASE, FOLLOW_MOVES_FROM)
    older = set(git("ls-tree", "-rz", "--name-only", FOLLOW_MOVES_FROM)) - set(added)
    older |= MOVED_OLDER_FILES
    renames = ("-z", "--find-renames=30%", "-l0", "--name-status", "--diff-filter=R")
    moves = git("log", "--reverse", "--format=", *renames, f"{FOLLOW_MOVES_FROM}..HEAD")
    moves += git("diff", *renames, "HEAD")
    for source, target in zip(moves[1::3], moves[2::3], strict=True):
        if source in older:
            older = older - {source} | {target}
    return older


def new_files() -> list[Path]:
    """Also those that are not committed yet. A file that was moved is not new."""
    def is_shallow() -> bool:
        return git("rev-parse", "--is-shallow-repository")[0].strip() == "true"

    is_clone = (ROOT / ".git").exists()
    if is_clone and is_shallow():
        subprocess.run(["git", "-C", ROOT, "fetch", "--quiet", "--unshallow"], check=False)
    if not is_clone or is_shallow():
        print("SKIP: only a clone with the full history shows which files are new; in a shallow "
              "one, run git fetch --unshallow\n0 passed, 0 failed, 1 skipped")
        sys.exit(0)
    names = git("ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return sorted(ROOT / name for name in set(names) - older_files() if (ROOT / name).is_file())


def run(*command: str | Path) -> list[str]:
    """What a checker says, if it is not content."""
    done = subprocess.run([str(word) for word in command], cwd=ROOT, capture_output=True,
                          text=True, check=False)
    if done.returncode == 0:
        return []
    return (done.stdout + done.stderr).replace(f"{ROOT}/", "").strip().splitlines()


def clang_format(files: list[Path], fix: bool) -> list[str]:
    if fix:
        return run(CLANG_FORMAT, "-i", *files)
    wrong = {line.partition(":")[0] for line in run(CLANG_FORMAT, "--dry-run", "-Werror", *files)
             if "error:" in line}
    return [f"{file}: is formatted otherwise (--fix)" for file in sorted(wrong)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--fix", action="store_true")
    parser.add_argument("--no-tidy", action="store_true", help="leave out clang-tidy")
    fix = parser.parse_args().fix
    tidy = not parser.parse_args().no_tidy
    files = new_files()
    cpp = [file for file in files if file.suffix in (".cpp", ".hpp")]
    python = [file for file in files if file.suffix == ".py"]
    tools = Path(sys.executable).parent
    checks: list[tuple[str, list[Path], Callable[[], list[str]]]] = [
        ("clang-format", cpp, lambda: clang_format(cpp, fix)),
        ("ruff", python, lambda: run(
            tools / "ruff", "check", "--quiet", "--output-format=concise",
            "--config", RULES / "ruff.toml", *(["--fix"] if fix else []), *python)),
        ("mypy", python, lambda: run(
            tools / "mypy", "--no-error-summary", "--config-file", RULES / "mypy.ini", *python)),
    ]
    skips = [] if tidy else ["clang-tidy, because of --no-tidy"]
    if tidy:
        checks.append(("clang-tidy", cpp, lambda: clang_tidy.check(cpp)))
    if not shutil.which(CLANG_FORMAT):
        skips.append(f"the format is that of {CLANG_FORMAT}, which Debian 12 has")
        del checks[0]
    failed = 0
    for name, those, check in checks:
        findings = check() if those else []
        for line in findings:
            print(f"FAIL: {name}: {line}")
        print(f"{name}: {len(those)} files, {'findings' if findings else 'nothing found'}",
              flush=True)
        failed += bool(findings)
    for reason in skips:
        print(f"SKIP: {reason}")
    print(f"{len(checks) - failed} passed, {failed} failed, {len(skips)} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
