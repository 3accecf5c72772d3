"""Regenerates the manual's pictures, of a cluster with an invented shop in it."""

import itertools
import json
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[0] = str(HERE.parents[1])

from playwright.sync_api import Browser, expect

from apis.apollo.shared import path_of
from apis.console import crowd
from apis.console.cluster import Cluster, running
from apis.console.desk import Desk, Look, chromium
from apis.console.pages.apollo_apps import desk_with_apollo

IMAGES = HERE.parents[2] / "deploy/docs/images"
CONFIG = "/nacos/v3/admin/cs/config"
ORDERS = """# Orders: limits and partners
server:
  port: 8080
  shutdown: graceful
orders:
  max-items: 50
  currencies: [EUR, CNY, USD]
  payment:
    url: "http://payment.service.consul"
    timeout-ms: 2000
"""


def stock(cluster: Cluster) -> None:
    for space in ("staging", "production"):
        cluster.api("POST", "/nacos/v3/admin/core/namespace",
                    {"namespaceId": space, "namespaceName": space})
    for space, group, name in itertools.product(
            ("public", "staging", "production"), ("shop", "billing", "search"),
            ("orders.yaml", "limits.yaml", "flags.json", "logging.properties")):
        kind = name.partition(".")[2]
        content = {"yaml": ORDERS, "json": "{}"}.get(kind, "level=info")
        cluster.api("POST", CONFIG, {"namespaceId": space, "groupName": group, "dataId": name,
                                     "type": kind, "content": content})
    for host in range(11, 15):
        cluster.api("POST", "/nacos/v3/admin/ns/instance", {
            "serviceName": "orders", "ip": f"127.0.1.{host}", "port": 8080,
            "weight": 1 + host % 2,
            "metadata": json.dumps({"zone": "a", **json.loads(crowd.FOR_AN_HOUR)})})
    for host, status in ((21, "passing"), (22, "critical")):
        cluster.consul.put("/v1/catalog/register", json.dumps({
            "Node": f"rack-{host}", "Address": f"127.0.1.{host}",
            "Service": {"Service": "orders", "Port": 8080, "Meta": {"zone": "b"}},
            "Check": {"Name": "Disk", "ServiceID": "orders", "Status": status}}))


def shoot(desk: Desk, name: str) -> None:
    desk.settle()
    desk.page.screenshot(path=IMAGES / f"{name}.png")


def shoot_apollo(browser: Browser) -> None:
    with desk_with_apollo(browser, True, Look(width=1366)) as (desk, portal):
        app = portal.new_app()
        path = path_of(app, env="PRO")
        portal.release(path, {"orders.max-items": "50", "payment.timeout-ms": "2000",
                              "payment.url": "http://payment.service.consul"})
        portal.put(path, {"payment.timeout-ms": "3500", "payment.retries": "3"})
        desk.open(f"apollo/items?app={app}&env=PRO")
        expect(desk.row("payment.retries")).to_be_visible()
        shoot(desk, "apollo")


def main() -> None:
    with chromium() as browser, running(True) as cluster:
        stock(cluster)
        with Desk(browser, cluster, Look(width=1366)) as desk:
            desk.open()
            curve = desk.main.locator("polyline").first
            while (curve.get_attribute("points") or "").count(" ") < 20:
                for node in range(3):
                    cluster.api("POST", CONFIG, {"namespaceId": "staging", "groupName": "shop",
                                                 "dataId": "load", "content": desk.name("n")},
                                node=node)
            shoot(desk, "overview")
            desk.open("configs?namespace=production")
            expect(desk.row("orders.yaml")).to_have_count(3)
            shoot(desk, "configs")
            desk.row("orders.yaml").first.get_by_role("link").first.click()
            desk.overwrite(desk.main.locator(".cm-content"), ORDERS.replace("2000", "3500"))
            desk.button("Review and publish").click()
            expect(desk.dialog).to_contain_text("The syntax is valid.")
            expect(desk.dialog.locator("ins")).to_be_visible()
            shoot(desk, "publish")
        with Desk(browser, cluster, Look("zh", 1366, "dark")) as desk:
            desk.open("services")
            desk.row("orders").get_by_role("link").first.click()
            expect(desk.row("127.0.1.22")).to_be_visible()
            shoot(desk, "service")
        shoot_apollo(browser)


if __name__ == "__main__":
    main()
