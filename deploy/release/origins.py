"""Finds the installed Debian packages that files come from."""

import subprocess
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True, order=True)
class Package:
    source: str
    source_version: str
    name: str


def output_of(*command: str | Path) -> str:
    """Runs the command, and exits with its message if it fails."""
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"error: {command[0]} failed: {done.stderr.strip() or done.stdout.strip()}")
    return done.stdout


def _owners(files: set[Path]) -> dict[Path, str]:
    # Debian 12 records some files below /lib, although that is a link to /usr/lib.
    spellings = {name: file for file in files
                 for name in (str(file), str(file).removeprefix("/usr"))}
    # dpkg-query fails for the spellings that it does not know, and still prints the others.
    found = subprocess.run(["dpkg-query", "--search", *spellings], capture_output=True,
                           text=True, check=False).stdout
    owners = {}
    for line in found.splitlines():
        packages, _, name = line.partition(": ")
        first = packages.split(", ")[0]
        # A line about a diversion has a sentence in place of the package.
        if name in spellings and " " not in first:
            owners[spellings[name]] = first
    return owners


def packages_of(files: Iterable[Path]) -> dict[Path, Package]:
    """Exits if a file belongs to no package, because its license would be unknown."""
    real = {file: file.resolve() for file in files}
    owners = _owners(set(real.values()))
    if unknown := sorted(set(real.values()) - set(owners)):
        sys.exit(f"error: the license of {unknown[0]} is unknown, because no Debian package "
                 "contains this file; build with Debian's libraries only")
    fields = "${binary:Package} ${source:Package} ${source:Version} ${Package}\n"
    lines = output_of("dpkg-query", "--show", "--showformat", fields, *set(owners.values()))
    packages = {owner: Package(*rest) for owner, *rest in map(str.split, lines.splitlines())}
    return {file: packages[owners[path]] for file, path in real.items()}
