"""The members of the cluster come, go and rest."""

import contextlib
from typing import Any

from playwright.sync_api import Browser, Locator, expect

from console.cluster import MAX_WAIT_S, Cluster, Node, running
from console.desk import Desk, Look
from support.server import wait_until

MEMBERS = "/muster/v1/cluster/members"


def members(cluster: Cluster) -> dict[str, Any]:
    return {one["address"]: one for one in cluster.api("GET", MEMBERS, node=0)["members"]}


def remarks(desk: Desk) -> Locator:
    return desk.main.get_by_role("status")


def drain_and_take_back(desk: Desk) -> None:
    cluster = desk.cluster
    before = members(cluster)
    address = max((node.address for node in cluster.nodes[1:]), key=lambda at: before[at]["leads"])
    desk.open("cluster")
    row = desk.row(address)
    try:
        desk.button("Drain", row).click()
        assert f"member drain {address} --wait" in desk.line("musterctl")
        desk.confirm("Drain")
        expect(remarks(desk)).to_contain_text(
            desk.t("{address} is drained. You can stop or reactivate it.", address=address))
        now = members(cluster)[address]
        assert (now["votes"], now["leads"]) == (0, 0), now
        expect(row).to_contain_text(
            desk.t("Replicas: {held}, voter: {votes}, leader: {leads}", **now))
        desk.inspect()
        expect(row.get_by_role("button")).to_have_text([desk.t("Reactivate"), desk.t("Remove")])
        desk.button("Reactivate", row).click()
        desk.confirm("Reactivate")
        expect(desk.button("Drain", row)).to_be_visible()
        assert members(cluster)[address]["wish"] == "active"
    finally:
        cluster.api("POST", MEMBERS, {"address": address})
        wait_until(lambda: members(cluster)[address]["votes"] == before[address]["votes"],
                   MAX_WAIT_S, "it votes as before")
    expect(remarks(desk)).to_be_empty()


def a_fourth_node_comes_and_goes(browser: Browser) -> None:
    with (running(is_guarded=False) as cluster,
          contextlib.closing(Node(cluster.settings)) as fourth,
          contextlib.closing(Desk(browser, cluster, Look())) as desk):
        address = fourth.address
        desk.open("cluster")
        desk.button("Add a node").click()
        desk.enter({"Address": cluster.nodes[1].address})
        desk.button("Add node", desk.dialog).click()
        expect(desk.dialog.get_by_role("alert")).to_have_text("This node is already a member.")
        desk.enter({"Address": address})
        fourth.args += desk.dialog.locator("[data-start]").inner_text().split()[-2:]
        desk.inspect()
        desk.confirm("Add node")
        expect(remarks(desk)).to_contain_text(f"{address} has not joined yet.")
        expect(desk.row(address).get_by_role("button")).to_have_text(["Remove"])
        fourth.start()
        expect(desk.button("Drain", desk.row(address))).to_be_visible()
        expect(remarks(desk)).to_be_empty()
        assert members(cluster)[address]["votes"] > 0
        with desk.other("") as there:
            there.page.goto(f"{fourth.console}/#/cluster")
            there.button("Remove", there.row(address)).click()
            expect(there.dialog).to_contain_text("This page is served by the node being removed")
            there.confirm("Remove")
            expect(remarks(desk)).to_contain_text(f"{address} is no longer a member.")
            assert address not in members(cluster)
            expect(remarks(there)).to_contain_text("Continue in the console of another member")
            expect(there.main.get_by_role("button")).to_have_count(0)
        only_what_can_be_done_is_offered(desk)


def only_what_can_be_done_is_offered(desk: Desk) -> None:
    first, second, third = desk.cluster.nodes
    third.kill9()
    expect(desk.row(third.address)).to_contain_text("Down")
    expect(desk.row(third.address).get_by_role("button")).to_have_text(["Drain", "Remove"])
    for node in (first, second):
        expect(desk.row(node.address).get_by_role("button")).to_have_count(0)
    second.kill9()
    expect(remarks(desk)).to_contain_text("Partitions without a leader since")
    expect(desk.main.get_by_role("button")).to_have_count(0)


def a_node_that_stands_alone(browser: Browser) -> None:
    with (running(is_guarded=False, size=1) as cluster,
          contextlib.closing(Desk(browser, cluster, Look(width=390))) as desk):
        desk.open("cluster")
        expect(desk.main).to_contain_text(f"--members {cluster.nodes[0].address}")
        expect(desk.main.get_by_role("button")).to_have_count(0)
        desk.inspect()
        desk.open("accounts")
        desk.button("Create administrator").click()
        desk.enter({"Password": "First-admin-1", "Confirm password": "First-admin-1"})
        desk.confirm("Create administrator")
        expect(desk.row("nacos")).to_be_visible()
        expect(desk.button("Create administrator")).to_have_count(0)


TASKS = [drain_and_take_back]
ALONE = [a_fourth_node_comes_and_goes, a_node_that_stands_alone]
