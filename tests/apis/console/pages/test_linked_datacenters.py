"""The page of the links to other datacenters."""

import contextlib
import json

from playwright.sync_api import Browser, expect

from apis.console.cluster import running
from apis.console.desk import Desk, Look
from harness.support.server import free_port


def test_links_and_homes_are_shown(browser: Browser, stack: contextlib.ExitStack) -> None:
    clusters = []
    for name in ("east", "west"):
        clusters.append(stack.enter_context(running(False, 1, {
            "federation.enabled": "true", "federation.port": free_port(),
            "muster.datacenter": name,
            "federation.stale-after-seconds": 1})))
    here, there = clusters
    desk = stack.enter_context(Desk(browser, here, Look()))
    desk.open()
    desk.link("Datacenters", desk.page.get_by_role("navigation")).click()
    expect(desk.main).to_contain_text("There are no links.")

    token = json.loads(there.ask("POST", "/muster/v1/federation/token", {})[1])["token"]
    assert here.ask("POST", "/muster/v1/federation/links", {"link": token})[0] == 200
    assert there.ask("POST", "/muster/v1/federation/exports", {"configs": "shop"})[0] == 200
    expect(desk.row("Connected")).to_contain_text("west")
    expect(desk.row("shop")).to_contain_text("westRead-only")
    desk.inspect()
    desk.button("Move here").click()
    assert desk.line("musterctl").startswith("musterctl federation promote shop --node ")
    desk.confirm("Move")
    expect(desk.row("shop")).to_contain_text("eastWritable")
    there.nodes[0].kill9()
    expect(desk.row("west")).to_contain_text("Stale")
    expect(desk.main).to_contain_text("the link to west is down")
