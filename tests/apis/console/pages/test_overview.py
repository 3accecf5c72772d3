"""The cluster at a glance, also when it is in trouble."""

import os
import re
from unittest import mock

from playwright.sync_api import Browser, expect

from apis.console.cluster import running
from apis.console.crowd import FOR_AN_HOUR
from apis.console.desk import Desk, Look
from apis.console.variants import daily_task


@daily_task(language_with_accounts="zh")
def test_a_healthy_cluster_is_shown(desk: Desk) -> None:
    desk.open()
    nodes = desk.main.get_by_role("table", name=desk.t("Nodes"), exact=True)
    rows = [nodes.get_by_role("row").filter(has_text=node.address) for node in desk.cluster.nodes]
    for row in rows:
        expect(row).to_contain_text(desk.t("up"))
        expect(row).to_contain_text(desk.t("Fit"))
        expect(row).to_contain_text(re.compile(r"\d / 3"))
    expect(nodes.get_by_text(desk.t("leader"), exact=True)).to_have_count(1)
    expect(rows[0]).to_contain_text(desk.t("this node"))
    configs = desk.main.get_by_role("link", name=desk.t("Configs")).locator("strong")
    # The page shows a dash while the node's count times out.
    before = int(configs.filter(has_text=re.compile(r"\d")).inner_text().replace(",", ""))
    for _ in range(5):
        desk.cluster.api("POST", "/nacos/v3/admin/cs/config",
                         {"dataId": desk.name("load"), "groupName": "OVERVIEW", "content": "x"})
    expect(configs).to_have_text(f"{before + 5:,}")
    # They went to another node than the one that serves the page.
    requests = desk.main.get_by_role("img", name=desk.t("HTTP requests"))
    expect(requests).to_have_attribute("aria-label", re.compile(r"[1-9][\d.,]*/"))
    desk.inspect()
    desk.link("Show the exposure report").click()
    exposure = desk.main.get_by_role("table", name=desk.t("Exposure of this node"))
    expect(exposure).to_contain_text(f"Nacos HTTP, {desk.cluster.nodes[0].address}")
    desk.inspect()


def test_problems_are_shown_while_they_last(browser: Browser) -> None:
    with running(False) as cluster, Desk(browser, cluster, Look()) as desk:
        first, second, third = cluster.nodes
        desk.open()
        status = desk.main.get_by_role("status")
        expect(status).not_to_be_empty()
        cluster.api("POST", "/nacos/v3/admin/ns/service", {"serviceName": "idle"})
        cluster.api("POST", "/nacos/v3/admin/core/namespace",
                    {"namespaceId": "shop", "namespaceName": "Shop"})
        for name, more in (("sick", {"ephemeral": "false"}), ("well", {"metadata": FOR_AN_HOUR})):
            cluster.api("POST", "/nacos/v3/admin/ns/instance", {
                "namespaceId": "shop", "serviceName": name, "ip": "127.0.0.1", "port": 9, **more})
        expect(status).to_contain_text("Services without a healthy instance: 1")
        cause = status.get_by_role("link", name="Show in Shop (shop)").first
        figure = desk.main.get_by_role("link", name="Unhealthy instances")
        expect(figure).to_have_attribute("href", cause.get_attribute("href") or "")
        cause.click()
        expect(desk.row("sick")).to_be_visible()
        expect(desk.row("well")).to_have_count(0)
        desk.open()
        third.kill9()
        expect(status).to_contain_text(f"{third.address} is down.")
        expect(desk.link("Show the cluster", status).first).to_have_attribute("href", "#/cluster")
        expect(status).not_to_contain_text("no leader")
        second.kill9()
        expect(status).to_contain_text("these partitions have no leader: 0, 1, 2")
        desk.inspect()
        first.kill9()
        stale = desk.page.get_by_text("This page may be out of date")
        expect(stale).to_be_visible()
        for node in cluster.nodes:
            node.start(wait=False)
        expect(stale).to_be_hidden()
        expect(status).not_to_contain_text(re.compile("is down|no leader|starting"))


def test_warnings_of_nodes_are_shown_as_text(browser: Browser) -> None:
    """The image's entrypoint sets this variable, and the warning quotes it."""
    with (mock.patch.dict(os.environ, CONTAINER_TEMPORARY_STORAGE="in <b>memory</b>"),
          running(False, 1) as cluster,
          Desk(browser, cluster, Look()) as desk):
        desk.open()
        status = desk.main.get_by_role("status")
        expect(status).to_contain_text("Warning: the data directory")
        expect(status).to_contain_text(f"{cluster.nodes[0].address} is in <b>memory</b>")
        expect(status).to_contain_text("troubleshooting/warnings.md#data_not_persistent")
        expect(status).not_to_contain_text("No problems detected.")
        desk.inspect()
