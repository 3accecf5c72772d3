#!/usr/bin/env python3
"""Lists the interfaces of $MUSTERD (default build/release/musterd), or updates the manual."""

import argparse
import contextlib
import re
import subprocess
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from harness.interfaces import reference, schemas
from harness.interfaces.probes import MAX_WAIT_S, Node, node_with_everything
from harness.support.server import wait_until
from system.upgrade import RELEASES

FOLDER = Path(__file__).parent / "released"
LISTS = [set((FOLDER / f"{each}.txt").read_text().splitlines()) for each in RELEASES]
RELEASED = set().union(*LISTS)


def printed_by(program: str | Path) -> list[str]:
    done = subprocess.run([program, "--list-interfaces"], capture_output=True, text=True,
                          timeout=MAX_WAIT_S, check=False)
    assert done.returncode == 0, f"{program} --list-interfaces: {done.stderr.strip()}"
    return done.stdout.splitlines()


def declared(node: Node) -> set[str]:
    """All but the metrics. The manual's remarks on Consul's routes are cut off."""
    printed = printed_by(node.server.binary)
    lines = [line.partition("\t")[0] for line in printed]
    lines += printed_by(Path(node.server.binary).with_name("musterctl"))
    # The console's files are probed by one that exists.
    lines = [line.replace("/ui/{file...}", "/ui/index.html") for line in lines]
    # The console's port also serves these routes of the main port.
    lines += [f"console {line.removeprefix('http ')}" for line in printed
              if re.match(r"http .*/(console|auth)/", line)]
    lines += schemas.grpc_lines()
    lines += schemas.graphql_lines(node.get("conflux", "/api/v1/graphql/schema"))
    return set(lines)


def gone(node: Node) -> list[str]:
    """A node leaves out a metric that it cannot count in time, so missing ones are awaited."""
    missing = RELEASED - declared(node)

    def has_all_metrics() -> bool:
        missing.difference_update(node.metrics())
        return not any(line.split()[0].endswith(("metric", "label")) for line in missing)
    with contextlib.suppress(AssertionError):
        wait_until(has_all_metrics, MAX_WAIT_S, "all metrics", 0.5)
    return sorted(missing)


def stale_pages(node: Node, update: bool) -> list[str]:
    problems = []
    for page, generate in reference.generators(node, printed_by(node.server.binary)).items():
        try:
            reference.refresh(page, generate, update)
        except AssertionError as problem:
            problems.append(f"{page.name}: {problem}")
    return problems


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    mode = parser.add_mutually_exclusive_group(required=True)
    mode.add_argument("--list", action="store_true", help="print a list for the folder released")
    mode.add_argument("--update", action="store_true", help="rewrite the generated reference pages")
    options = parser.parse_args()
    with node_with_everything() as node:
        node.use()
        if options.list:
            print("\n".join(sorted(declared(node) | set(node.metrics()))))
            return
        missing = [f"is gone: {line}" for line in gone(node)]
        if problems := missing + stale_pages(node, update=True):
            sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
