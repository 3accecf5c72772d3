"""What only Consul's catalog knows: services without a port, and checks that warn."""

from playwright.sync_api import expect

from apis.console.cluster import MAX_WAIT_S
from apis.console.desk import Desk
from apis.console.pages.services import HERE, named
from apis.console.variants import with_accounts
from harness.support.server import wait_until


def register(desk: Desk, node: str, name: str, port: int, status: str) -> None:
    service_id = f"{name}-{port}"
    desk.cluster.consul.put(
        "/v1/catalog/register",
        {
            "Node": node,
            "Address": HERE,
            "Service": {"ID": service_id, "Service": name, "Port": port},
            "Check": {
                "CheckID": service_id,
                "Name": "Queue",
                "ServiceID": service_id,
                "Status": status,
                "Output": "912 messages are waiting",
            },
        },
    )


@with_accounts
def test_workers_and_warnings_are_shown(desk: Desk) -> None:
    node = desk.name("rack")
    mailer, billing, cron = (f"{node}-{name}" for name in ("mailer", "billing", "cron"))
    for name, port, status in (
        (mailer, 0, "critical"),
        (cron, 0, "passing"),
        (billing, 9000, "warning"),
        (billing, 9001, "warning"),
    ):
        register(desk, node, name, port, status)
    desk.open()
    expect(desk.main.get_by_role("status")).to_contain_text("Instances with a warning: 2")

    def counts_the_worker() -> bool:
        shared = desk.cluster.api("GET", "/muster/v1/cluster/status").get("instancesUnhealthy", 0)
        return f"Unhealthy instances: {shared + 1}" in desk.main.inner_text()

    wait_until(counts_the_worker, MAX_WAIT_S, "the overview counts the worker")
    desk.link("Show in public").first.click()
    expect(desk.row(mailer).locator(".bad")).to_have_text("0 of 1")
    expect(desk.row(billing).locator(".warn")).to_have_text("0 of 2, 2 warning")
    expect(desk.row(cron)).to_have_count(0)
    desk.open(f"services?search={node}")
    expect(desk.row(cron).locator(".good")).to_have_text("1 of 1")
    desk.inspect()
    named(desk, mailer).click()
    desk.button("Checks", desk.row("Critical")).click()
    expect(desk.dialog).to_contain_text("912 messages are waiting")
    register(desk, node, billing, 9001, "passing")
    desk.open(f"services/service?name={billing}&unhealthy=true")
    expect(desk.row(HERE)).to_have_count(1)
    expect(desk.row(":9000")).to_contain_text("Warning")
    assert desk.cluster.consul.but(token="").get("/v1/internal/ui/services?unshared") == []
    with desk.other("nacos") as tokenless:
        tokenless.open(f"services?search={node}")
        expect(tokenless.row(billing)).to_contain_text("1 of 2, 1 warning")
        expect(tokenless.main.get_by_text("Without a Consul token")).to_be_visible()
    desk.cluster.consul.put("/v1/catalog/deregister", {"Node": node})
