"""Long lists cost the browser what is in sight. How fast they are: tools/bench --console."""

import os

from playwright.sync_api import Browser, expect

from apis.console import crowd
from apis.console.cluster import running
from apis.console.desk import Desk, Look

COUNT = 100_000 if os.environ.get("MUSTER_TEST_LONG") == "1" else 20_000


def scroll_through(desk: Desk, area: str, label: str, search: str) -> None:
    calls: list[str] = []
    desk.page.on("request", lambda sent: calls.append(sent.url))
    desk.open(area)
    rows = desk.main.get_by_role("table", name=label)
    expect(rows).to_have_attribute("aria-rowcount", str(COUNT + 1))
    view = desk.main.get_by_role("group", name=label)
    calls.clear()
    # A drag of the bar: each frame shows other rows.
    view.evaluate("""async (view) => {
      for (let step = 1; step <= 60; ++step) {
        view.scrollTop = step * view.scrollHeight / 120;
        await new Promise(requestAnimationFrame);
      } }""")
    middle = rows.locator(f"[aria-rowindex='{COUNT // 2 + 5}']")
    expect(middle).to_contain_text("many-")
    expect(middle).to_be_in_viewport()
    assert sum(url.endswith("/call") for url in calls) <= 62, "over one request a frame"
    view.press("End")
    last = rows.locator(f"[aria-rowindex='{COUNT + 1}']")
    expect(last).to_contain_text("many-")
    expect(last).to_be_in_viewport(ratio=0.9)
    expect(rows.get_by_role("columnheader").first).to_be_in_viewport()
    assert rows.get_by_role("row").count() < 50
    if area == "configs":
        # Sorting the loaded rows alone would show a wrong order.
        desk.button("Data ID").click()
        expect(desk.page.get_by_text("Lists of up to 2,000 rows can be sorted.")).to_be_visible()
        expect(rows.locator("[aria-sort]")).to_have_count(0)
        desk.field("Select all").click()
        expect(desk.main).to_contain_text("Selected: 2,000")
    desk.field(search).fill("many-01777")
    expect(rows).to_have_attribute("aria-rowcount", "11")
    expect(desk.row("many-017779")).to_be_in_viewport()
    if area == "configs":
        desk.field(search).fill("many-017")
        expect(rows).to_have_attribute("aria-rowcount", "1001")
        for first in ("many-017000", "many-017999"):
            desk.button("Data ID").click()
            expect(rows.locator("[aria-rowindex='2']")).to_contain_text(first)
        desk.open("configs/compare")
        expect(desk.main).to_contain_text("Up to 10,000 configs can be compared.")


def test_long_lists_of_configs_and_services_scroll(browser: Browser) -> None:
    with running(False, 1) as cluster:
        crowd.fill(cluster.nodes[0], COUNT)
        for list_of in (("configs", "Configs", "Data ID"), ("services", "Services", "Name")):
            with Desk(browser, cluster, Look()) as desk:
                scroll_through(desk, *list_of)
