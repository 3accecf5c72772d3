#!/usr/bin/env python3
"""Writes the manual's table of Consul's endpoints anew, from the route table of MUSTERD."""

import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE = ROOT / "deploy/docs/reference/consul-endpoints.md"
HEAD = "| path | methods | right | waits | state |\n|---|---|---|---|---|\n"


def page(listed: list[str]) -> str:
    """The words that the page has, and below them the table of this `--list-interfaces`."""
    methods: dict[tuple[str, ...], list[str]] = {}
    for line in listed:
        if line.startswith("consul "):
            _, method, rest = line.split(" ", 2)
            methods.setdefault(tuple(rest.replace("...}", "}").split("\t")), []).append(method)
    rows = [f"| `{path}` | {', '.join(those)} | {right} | {waits} | {remark or 'yes'} |\n"
            for (path, right, waits, remark), those in sorted(methods.items())]
    return PAGE.read_text().partition(HEAD)[0] + HEAD + "".join(rows)


if __name__ == "__main__":
    program = os.environ.get("MUSTERD", str(ROOT / "build/release/musterd"))
    printed = subprocess.check_output([program, "--list-interfaces"], text=True, timeout=20)
    PAGE.write_text(page(printed.splitlines()))
