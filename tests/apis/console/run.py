"""The console in a real browser, before clusters of three.

    run.py [PART] [WORD...]      only tests of that part whose line has all of these words

The parts are --open, --guarded and --alone; each is a suite.

A module of pages/ lists functions that take a `Desk`:
  TASKS     what people do every day; each runs with accounts in one language and without in the
            other one; with MUSTER_TEST_LONG=1 in all four ways
  OPEN      run once, without accounts
  GUARDED   run once, with accounts and Consul's ACLs
  ALONE     take the browser instead, and start nodes of their own
With MUSTER_CONSOLE_SOURCES=1 the page's files come from the sources, and not from musterd.
"""

import contextlib
import functools
import importlib
import os
import sys
import time
import traceback
from collections.abc import Callable, Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])

from playwright.sync_api import Browser

from apis.console.cluster import Cluster, running
from apis.console.desk import Desk, Look, chromium

# Each width and each theme meets each language.
LOOKS = {False: (Look(), Look("zh", 390, "dark")),
         True: (Look("en", 390, "light"), Look("zh", 1280, "dark"))}
PARTS = {"--open", "--guarded", "--alone"}
IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
Test = tuple[str, Callable[[], None]]


def at_a_desk(work: Callable[[Desk], None], browser: Browser, cluster: Callable[[], Cluster],
              look: Look) -> None:
    with contextlib.closing(Desk(browser, cluster(), look)) as desk:
        try:
            work(desk)
        except Exception:
            print(f"  the page then: {desk.screenshot(work.__name__)}")
            raise


def listed(kind: str) -> Iterator[tuple[str, Callable[..., None]]]:
    for file in sorted((HERE / "pages").glob("*.py")):
        if any(word.endswith(":") and word != f"{file.stem}:" for word in sys.argv[1:]):
            continue
        for work in getattr(importlib.import_module(f"apis.console.pages.{file.stem}"), kind, ()):
            yield f"{file.stem}: {work.__name__}", work


def started(stack: contextlib.ExitStack, is_guarded: bool) -> Cluster:
    return stack.enter_context(running(is_guarded))


def tests(browser: Browser, parts: set[str]) -> Iterator[Test]:
    for is_guarded, looks in LOOKS.items():
        kind = "GUARDED" if is_guarded else "OPEN"
        if f"--{kind.lower()}" not in parts:
            continue
        wanted = [(name, work, look) for turn, (name, work) in enumerate(listed("TASKS"))
                  for look in (looks if IS_LONG else [looks[(turn + is_guarded) % 2]])]
        wanted += [(name, work, Look()) for name, work in listed(kind)]
        with contextlib.ExitStack() as stack:
            # Started by the first test that needs it.
            cluster = functools.cache(functools.partial(started, stack, is_guarded))
            for name, work, look in wanted:
                yield (f"{name} ({kind.lower()} {look.language} {look.width})",
                       functools.partial(at_a_desk, work, browser, cluster, look))
    if "--alone" in parts:
        yield from ((name, functools.partial(work, browser)) for name, work in listed("ALONE"))


def main() -> int:
    passed = failed = 0
    parts = PARTS.intersection(sys.argv) or PARTS
    sys.argv[1:] = [word for word in sys.argv[1:] if word not in PARTS]
    with chromium() as browser:
        for name, test in tests(browser, parts):
            if not all(word in name for word in sys.argv[1:]):
                continue
            began = time.monotonic()
            try:
                test()
                passed += 1
                print(f"ok: {name} {time.monotonic() - began:.1f} s", flush=True)
            except Exception as problem:
                failed += 1
                print(f"FAIL: {name}: {str(problem).splitlines()[0] if str(problem) else ''}")
                print(traceback.format_exc(), flush=True)
    print(f"{passed} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
