#!/usr/bin/env python3
"""Apollo's own clients against one node and against three, both at the same time."""

import concurrent.futures
import contextlib
import sys
import traceback
from collections.abc import Callable
from pathlib import Path

# In place of this folder, whose modules would hide those of the same name elsewhere.
sys.path[0] = str(Path(__file__).resolve().parents[2])

from apis.apollo import shared
from clients.apollo.leader_kill import LeaderKill
from clients.apollo.open_api import OpenApi
from clients.apollo.programs import Programs
from clients.apollo.readers import Readers
from clients.support.adapter import Adapter, SdkError
from harness.support.api_nodes import Node


def run_in_order(site: str, checks: list[Callable[[], None]]) -> list[bool]:
    """Up to the first that fails: the others need what it leaves."""
    for done, check in enumerate(checks):
        try:
            check()
        except (AssertionError, OSError, SdkError) as problem:
            where = traceback.extract_tb(problem.__traceback__)[-1]
            print(f"FAIL: {site}: {check.__name__}: {str(problem) or where.line}\n", end="")
            return [True] * done + [False]
        print(f"ok: {site}: {check.__name__}\n", end="", flush=True)
    return [True] * len(checks)


def run_site(site: str, nodes: list[Node], programs: Programs, library: Adapter) -> list[bool]:
    readers = Readers(site, nodes, programs)
    outcomes = run_in_order(site, OpenApi(site, nodes, library).checks())
    kill = LeaderKill(readers).checks() if len(nodes) > 1 else []
    return outcomes + run_in_order(site, readers.checks() + kill)


def main() -> int:
    with shared.RUNNING, contextlib.ExitStack() as stack:
        programs = Programs(stack)
        sites = {"one": [shared.single()], "three": shared.cluster()}
        library = programs.java("openapi", "openapi.Caller", shared.single().url, {})
        with concurrent.futures.ThreadPoolExecutor(len(sites)) as pool:
            runs = [pool.submit(run_site, *site, programs, library) for site in sites.items()]
            outcomes = [outcome for run in runs for outcome in run.result()]
    print(f"{outcomes.count(True)} passed, {outcomes.count(False)} failed, 0 skipped")
    return 0 if all(outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
