#!/usr/bin/env python3
"""Writes the manual's tables of Nacos' APIs anew, from the tables of MUSTERD and nacos.txt."""

import itertools
import os
import re
import subprocess
import sys
from fnmatch import fnmatchcase
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "deploy/docs/reference/nacos-endpoints.md"
KNOWN = Path(__file__).with_name("nacos.txt")
HTTP_HEAD = "## HTTP\n\n| path | methods | state |\n|---|---|---|\n"
GRPC_HEAD = "\n## gRPC\n\n| request | state |\n|---|---|\n"
IS_SERVED = {"yes": True, "partly": True, "refuses": True, "absent": False, "sent": False}
# A path and its method, or a message and "grpc".
Request = tuple[str, str]


def known() -> dict[Request, str]:
    """What Nacos has, each with its state here."""
    out = {}
    for line in KNOWN.read_text().splitlines():
        if not line or line.startswith("#"):
            continue
        request, _, state = line.partition(" = ")
        methods, pattern = request.split()
        choices = [part.split("|") for part in re.split(r"[()]", pattern)]
        for method, *parts in itertools.product(methods.split(","), *choices):
            out["".join(parts), method] = state or "yes"
    return out


def served(listed: list[str]) -> set[Request]:
    out = set()
    for line in listed:
        match line.split():
            case ["grpc", name]:
                out.add((name, "grpc"))
            case ["http", method, path] if path.startswith(("/nacos/", "/v0")):
                out.add((path.removeprefix("/nacos"), method))
    return out


def untrue(listed: list[str]) -> list[str]:
    """Where nacos.txt and this `--list-interfaces` disagree."""
    here = served(listed)
    out = []
    for (pattern, method), state in known().items():
        is_served = any(method in (verb, "*") and fnmatchcase(name, pattern) for name, verb in here)
        if is_served != IS_SERVED[state.partition(":")[0]]:
            out.append(f"{method} {pattern} is {'' if is_served else 'not '}served, "
                       f"but {KNOWN.name} says: {state}")
    return out


def page(listed: list[str]) -> str:
    """The words that the page has, and below them the tables of this `--list-interfaces`."""
    methods: dict[tuple[str, str], list[str]] = {}
    messages = []
    for (name, method), state in sorted((dict.fromkeys(served(listed), "yes") | known()).items()):
        if method == "grpc":
            messages.append(f"| `{name}` | {state} |\n")
        else:
            methods.setdefault((name, state), []).append(method.replace("*", "all"))
    routes = [f"| `{path}` | {', '.join(those)} | {state} |\n"
              for (path, state), those in methods.items()]
    words = PAGE.read_text().partition(HTTP_HEAD)[0]
    return "".join([words, HTTP_HEAD, *routes, GRPC_HEAD, *messages])


if __name__ == "__main__":
    program = os.environ.get("MUSTERD", str(ROOT / "build/release/musterd"))
    printed = subprocess.check_output([program, "--list-interfaces"], text=True, timeout=20)
    if problems := untrue(printed.splitlines()):
        sys.exit("\n".join(problems))
    PAGE.write_text(page(printed.splitlines()))
