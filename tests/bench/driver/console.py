"""The console in Chromium: its first page, and lists of 100,000 configs and services."""

import statistics
import sys
import time
from collections.abc import Iterator

from playwright.sync_api import Browser

from apis.console import crowd
from apis.console.cluster import Cluster, running
from apis.console.desk import Desk, Look, chromium

from . import loadgen
from .main import parser_for, show_and_report
from .resources import Row

WATCH_S = 10
# By the page's own clock, from the navigation to the frame after which a row has data.
NOTE_FIRST_ROW = """new MutationObserver((_, watcher) => {
  if (!document.querySelector("tbody td bdi")) return;
  watcher.disconnect();
  requestAnimationFrame(() => (window.shownAt = performance.now()));
}).observe(document, { childList: true, subtree: true });"""
SENT_BYTES = """() => ["navigation", "resource"]
  .flatMap((kind) => performance.getEntriesByType(kind))
  .reduce((sum, one) => sum + one.transferSize, 0)"""
SCROLL = """async (view, pixels) => {
  const frames = [];
  for (let before = await new Promise(requestAnimationFrame); frames.length < 300; ) {
    view.scrollTop += pixels;
    const now = await new Promise(requestAnimationFrame);
    frames.push(now - before);
    before = now;
  }
  return frames; }"""


def opened(desk: Desk, address: str) -> float:
    desk.page.add_init_script(NOTE_FIRST_ROW)
    # A new profile starts processes of its own, which is not the page's time.
    time.sleep(1)
    desk.page.goto(f"{desk.cluster.nodes[0].console}/#/{address}")
    return desk.page.wait_for_function("() => window.shownAt", polling=200).json_value()


def load_of(cluster: Cluster, name: str) -> Row:
    before = loadgen.cpu_seconds(cluster.nodes[0].pid)
    time.sleep(WATCH_S)
    used = loadgen.cpu_seconds(cluster.nodes[0].pid) - before
    return Row(name, 100 * used / WATCH_S, "% of a core")


def first_page(browser: Browser, cluster: Cluster) -> Iterator[Row]:
    took = []
    for _ in range(11):
        with Desk(browser, cluster, Look()) as desk:
            took.append(opened(desk, ""))
            size = desk.page.evaluate(SENT_BYTES)
    yield Row("first page with its data, empty cache", statistics.median(took), "ms", 300,
              note=f"slowest of {len(took)}: {max(took):.0f} ms")
    yield Row("first page, as sent", size / 1000, "KB", 200)


def long_list(browser: Browser, cluster: Cluster, area: str) -> Iterator[Row]:
    with Desk(browser, cluster, Look()) as desk:
        yield Row(f"{area}: first rows", opened(desk, area), "ms")
        for name, pixels in (("wheel", 100), ("dragging the bar", 12_000)):
            frames = desk.main.locator(".long").evaluate(SCROLL, pixels)
            yield Row(f"{area}: frame p95, {name}", statistics.quantiles(frames, n=20)[-1], "ms",
                      34, note=f"median {statistics.median(frames):.1f} ms")
        yield load_of(cluster, f"{area}: node while the list is open")


def measure(count: int) -> Iterator[Row]:
    with chromium() as browser:
        with running(False) as cluster:
            yield from first_page(browser, cluster)
        with running(False, 1) as cluster:
            crowd.fill(cluster.nodes[0], count)
            yield load_of(cluster, "node while no page is open")
            for area in ("configs", "services"):
                yield from long_list(browser, cluster, area)


def main() -> int:
    parser = parser_for("--console", __doc__)
    parser.add_argument("--rows", type=int, default=100_000, help="default 100000")
    options = parser.parse_args()
    rows = list(measure(options.rows))
    return show_and_report(rows, vars(options))


if __name__ == "__main__":
    sys.exit(main())
