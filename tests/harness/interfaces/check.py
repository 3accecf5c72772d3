#!/usr/bin/env python3
"""What clients could call at a released version can be called today.

`released/COMMIT.txt` lists it: `musterd --list-interfaces`, the same of musterctl, the gRPC and
GraphQL schemas, and the metrics of a running node. More may be there than it says, never less.
With --list the list of this build is printed instead.

It also checks that the generated pages in deploy/docs/reference match the programs. With --update
it rewrites those pages instead of comparing them.
Environment: MUSTERD = the program (default build/release/musterd).
"""

import argparse
import contextlib
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from harness.interfaces import reference, schemas  # noqa: E402
from harness.interfaces.probes import MAX_WAIT_S, Node, node_with_everything  # noqa: E402
from harness.support.server import wait_until  # noqa: E402
from system.upgrade import RELEASES  # noqa: E402

RELEASED = Path(__file__).parent / "released"
# The newest list must have lines of each of these kinds.
KINDS = {"http", "grpc", "consul", "apollo", "conflux", "memquorum", "console", "rpc", "field",
         "graphql", "setting", "known", "flag", "command", "argument", "metric", "label"}


def printed_by(program: str | Path) -> list[str]:
    done = subprocess.run([program, "--list-interfaces"], capture_output=True, text=True,
                          timeout=MAX_WAIT_S, check=False)
    assert done.returncode == 0, f"{program} --list-interfaces: {done.stderr.strip()}"
    return done.stdout.splitlines()


def declared(node: Node, printed: list[str]) -> set[str]:
    """All but the metrics. The manual's remarks on Consul's routes are cut off."""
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


def gone(node: Node, released: set[str], here: set[str]) -> list[str]:
    """A node leaves out a metric that it cannot count in time, so missing ones are awaited."""
    missing = released - here

    def has_all_metrics() -> bool:
        missing.difference_update(node.metrics())
        return not any(line.split()[0].endswith(("metric", "label")) for line in missing)
    with contextlib.suppress(AssertionError):
        wait_until(has_all_metrics, MAX_WAIT_S, "all metrics", 0.5)
    return sorted(missing)


def is_served(node: Node, line: str) -> bool:
    """True also for a line that is no request."""
    match line.split():
        case ["rpc", method, *_]:
            return node.serves_grpc(method)
        case [api, method, pattern] if api in node.ports and pattern.startswith("/"):
            return node.serves_http(api, method, pattern)
    return True


def blind_spots(node: Node, newest: set[str]) -> list[str]:
    """Ways in which this test could pass without checking anything."""
    absent = [f"{api} GET {path}" for api in node.ports if api != "rpc"
              for path in ("/no/such/path", "/v1/no/such/path", "/openapi/v1/no/such/path")]
    absent += ["rpc conflux.v1.ConfigService/NoSuchMethod", "http PATCH /nacos/v1/cs/configs",
               "consul PATCH /v1/kv/key", "apollo PATCH /openapi/v1/apps",
               "conflux PATCH /api/v1/graphql", "memquorum PATCH /api/v1/memory/get",
               "console GET /ui/api/no-such-call", "console GET /ui/api/call"]
    return ([f"counts as served, but does not exist: {line}" for line in absent
             if is_served(node, line)]
            + [f"the newest list has no line of the kind {kind}"
               for kind in sorted(KINDS - {line.split()[0] for line in newest})])


def stale_pages(node: Node, printed: list[str], update: bool) -> list[str]:
    problems = []
    for page, generate in reference.generators(node, printed).items():
        try:
            reference.refresh(page, generate, update)
        except AssertionError as problem:
            problems.append(f"{page.name}: {problem}")
    return problems


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--list", action="store_true")
    mode.add_argument("--update", action="store_true")
    options = parser.parse_args()
    with node_with_everything() as node:
        node.use()
        printed = printed_by(node.server.binary)
        here = declared(node, printed)
        if options.list:
            print("\n".join(sorted(here | set(node.metrics()))))
            return 0
        lists = [set((RELEASED / f"{each}.txt").read_text().splitlines()) for each in RELEASES]
        released = set().union(*lists)
        missing = gone(node, released, here)
        wrong = [f"is gone: {line}" for line in missing]
        # Before the probes below, whose requests create more metrics.
        wrong += stale_pages(node, printed, options.update)
        wrong += [f"is listed, but not served: {line}" for line in sorted(released)
                  if not is_served(node, line)]
        wrong += blind_spots(node, lists[-1])
    for line in wrong:
        print(f"FAIL: {line}")
    print(f"{len(released) - len(missing)} passed, {len(wrong)} failed, 0 skipped")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
