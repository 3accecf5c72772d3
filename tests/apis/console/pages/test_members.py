"""The members of the cluster come, go and rest."""

import contextlib
import json
import re
from typing import Any

from playwright.sync_api import Browser, Locator, expect

from apis.console.cluster import MAX_WAIT_S, Cluster, Node, running
from apis.console.desk import Desk, Look
from apis.console.variants import daily_task, without_accounts
from harness.support.server import wait_until

MEMBERS = "/muster/v1/cluster/members"


def members(cluster: Cluster) -> dict[str, Any]:
    return {one["address"]: one for one in cluster.api("GET", MEMBERS, node=0)["members"]}


def remarks(desk: Desk) -> Locator:
    return desk.main.get_by_role("status")


def row_of(desk: Desk, address: str) -> Locator:
    table = desk.main.get_by_role("table", name=desk.t("Members"))
    return table.get_by_role("row").filter(has_text=address)


def partitions(desk: Desk) -> Locator:
    return desk.main.get_by_role("table", name=desk.t("Partitions"))


def links(desk: Desk, address: str) -> Locator:
    """The row with this member's fitness and its links to all members."""
    table = desk.main.get_by_role("table", name=desk.t("Fitness and links"))
    return table.get_by_role("row").filter(has=desk.page.get_by_role("rowheader", name=address))


def roles(desk: Desk, address: str, *names: str) -> Locator:
    """The cells of the partitions in which this member has one of these roles."""
    cells = partitions(desk).get_by_role("row").filter(has_text=address).get_by_role("cell")
    return cells.filter(has_text=re.compile("|".join(map(desk.t, names))))


@daily_task(language_with_accounts="en")
def test_drain_and_reactivate_a_member(desk: Desk) -> None:
    cluster = desk.cluster
    before = members(cluster)
    address = max((node.address for node in cluster.nodes[1:]), key=lambda at: before[at]["leads"])
    desk.open("cluster")
    row = row_of(desk, address)
    expect(roles(desk, address, "Leader", "Voter")).to_have_count(before[address]["votes"])
    expect(partitions(desk).locator(".leader")).to_have_count(3)
    expect(desk.main).not_to_contain_text(desk.t("No leader"))
    expect(links(desk, address).get_by_text(desk.t("Fit"), exact=True)).to_be_visible()
    expect(links(desk, address).get_by_role("cell", name=desk.t("Direct"))).to_have_count(2)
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
        expect(roles(desk, address, "Leader", "Voter")).to_have_count(0)
        expect(roles(desk, address, "Learner").first).to_be_visible()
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


def test_a_fourth_node_joins_and_leaves(browser: Browser) -> None:
    with (running(is_guarded=False) as cluster,
          contextlib.closing(Node({**cluster.settings, "muster.zone": "east"})) as fourth,
          Desk(browser, cluster, Look()) as desk):
        address = fourth.address
        desk.open("cluster")
        desk.button("Add a node").click()
        desk.enter({"Address": cluster.nodes[1].address})
        desk.button("Add node", desk.dialog).click()
        expect(desk.dialog.get_by_role("alert")).to_have_text("This node is already a member.")
        desk.enter({"Address": address})
        fourth.args += desk.dialog.locator("[data-start]").inner_text().split()[-4:]
        desk.inspect()
        desk.confirm("Add node")
        expect(remarks(desk)).to_contain_text(f"{address} has not joined yet. Start it with --join")
        expect(row_of(desk, address).get_by_role("button")).to_have_text(["Remove"])
        fourth.start()
        expect(desk.button("Drain", row_of(desk, address))).to_be_visible()
        expect(remarks(desk)).to_be_empty()
        assert members(cluster)[address]["votes"] > 0
        expect(partitions(desk).get_by_role("rowgroup").last).to_contain_text(f"east{address}")
        expect(desk.main).to_contain_text("these partitions lose their majority: 0, 1, 2")
        expect(partitions(desk).get_by_role("columnheader", name="Majority in one zone")
               ).to_have_count(3)
        with desk.other("") as there:
            there.page.goto(f"{fourth.console}/#/cluster")
            there.button("Remove", row_of(there, address)).click()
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
    expect(row_of(desk, third.address)).to_contain_text("Down")
    expect(row_of(desk, third.address).get_by_role("button")).to_have_text(["Drain", "Remove"])
    expect(roles(desk, third.address, "Voter")).to_have_count(3)
    expect(desk.main).to_contain_text(f"No member that responds reaches {third.address}.")
    for node in (first, second):
        expect(row_of(desk, node.address).get_by_role("button")).to_have_count(0)
    second.kill9()
    expect(links(desk, first.address)).to_contain_text("No majority")
    expect(remarks(desk)).to_contain_text("Partitions without a leader since")
    expect(partitions(desk).get_by_role("columnheader", name="No leader")).to_have_count(3)
    expect(desk.main.get_by_role("button")).to_have_count(0)


def status_of(size: int, count: int) -> dict[str, Any]:
    """The status of a cluster in three zones. Partition 5 has all its voters in one of them."""
    addresses = [f"10.100.200.{100 + at}:8848" for at in range(size)]
    voters = [[addresses[(number + step * (3 if number == 5 else 1)) % size] for step in range(3)]
              for number in range(count)]
    figures = []
    for address in addresses:
        leads = [number for number in range(count) if voters[number][0] == address]
        figures.append({
            "address": address, "leads": leads,
            "replicas": [0, *(number for number in range(count) if address in voters[number])],
            "voters": [{"partition": number, "voters": voters[number],
                        **({"criticalZone": "zone-2"} if number == 5 else {})}
                       for number in leads]})
    return {"partitions": count, "figures": figures, "members": [
        {"address": address, "zone": f"zone-{at % 3}", "state": "UP"}
        for at, address in enumerate(addresses)]}


def draw_status(desk: Desk, status: dict[str, object]) -> None:
    """Replaces the cluster page's content with the cards of this status."""
    desk.open("cluster")
    expect(partitions(desk)).to_be_visible()
    desk.page.evaluate("""async (json) => {
      const { statusCards } = await import("/ui/pages/cluster/index.js");
      const page = { watch: (_, take) => take(JSON.parse(json)) };
      document.querySelector("main").replaceChildren(...statusCards(page));
    }""", json.dumps(status))


@without_accounts
def test_many_partitions_fit_the_screen(desk: Desk) -> None:
    """Thirty nodes are too many to start, so only the layout is tested at this size."""
    draw_status(desk, status_of(30, 64))
    expect(partitions(desk).locator(".leader")).to_have_count(64)
    partitions(desk).get_by_role("columnheader", name="Partition").scroll_into_view_if_needed()
    expect(partitions(desk).get_by_role("columnheader", name="63")).to_be_in_viewport(ratio=1)


@without_accounts
def test_sick_members_and_links_are_named(desk: Desk) -> None:
    status = status_of(30, 8)
    addresses = [member["address"] for member in status["members"]]
    left, relay, right, slow, *_, older, dead = addresses
    status["figures"].pop()
    for report in status["figures"][:-1]:
        is_slow = report["address"] == slow
        report["fitness"] = {"cause": "slow_disk" if is_slow else "", "stepsAside": is_slow}
        report["links"] = [
            {"address": to, "route": "relayed", "via": relay}
            if {report["address"], to} == {left, right}
            else {"address": to, "route": "none" if to == dead else "direct", "via": ""}
            for to in addresses if to != report["address"]]
    draw_status(desk, status)
    expect(links(desk, slow)).to_contain_text("Slow disk")
    relayed = links(desk, left).get_by_role("cell").nth(addresses.index(right))
    expect(relayed).to_have_text(f"2Through {relay}")
    expect(links(desk, left).get_by_role("cell", name="Not reached")).to_be_in_viewport(ratio=1)
    expect(links(desk, older).get_by_role("cell", name="Unknown")).to_have_count(29)
    expect(desk.main.locator(".links + * .notice")).to_have_text([
        f"No member that responds reaches {dead}.",
        f"{right} reaches {left} only through {relay}.",
        f"{left} reaches {right} only through {relay}."])


def test_a_standalone_node(browser: Browser) -> None:
    with (running(is_guarded=False, size=1) as cluster,
          Desk(browser, cluster, Look(width=390)) as desk):
        desk.open("cluster")
        expect(desk.main).to_contain_text(f"--join {cluster.nodes[0].address}")
        expect(desk.main.get_by_role("button")).to_have_count(0)
        desk.inspect()
        desk.open("accounts")
        desk.perform("Create administrator", "Create administrator",
                     {"Password": "First-admin-1", "Confirm password": "First-admin-1"})
        expect(desk.row("nacos")).to_be_visible()
        expect(desk.button("Create administrator")).to_have_count(0)
