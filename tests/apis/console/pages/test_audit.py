"""The audit log. The task of every day that ends in it is in accounts.py."""

import csv
import datetime
import json
import zoneinfo

from playwright.sync_api import Browser, Route, expect

from apis.console.cluster import MAX_WAIT_S, running
from apis.console.desk import HOSTILE, Desk, Look
from apis.console.variants import with_accounts
from harness.support.server import wait_until

LOGS = "/nacos/v3/console/audit/logs"
ZONE = "Asia/Kathmandu"


def leave_a_record(desk: Desk, role: str) -> None:
    """Taking a role that nobody has changes nothing else."""
    desk.cluster.api("DELETE", "/nacos/v3/auth/role", {"role": role}, node=0)


def download(desk: Desk) -> list[dict[str, str]]:
    desk.button("Download as CSV").click()
    with desk.page.expect_download() as started:
        desk.confirm("Download")
    with started.value.path().open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


@with_accounts
def test_what_users_wrote_stays_text(desk: Desk) -> None:
    formula = desk.name("=1+1")
    desk.open("audit")
    desk.field("User").fill(formula)
    expect(desk.main).to_contain_text("No records found.")
    desk.cluster.add_user(formula, {})
    desk.cluster.log_in(formula)
    expect(desk.row(formula)).to_contain_text("Login")
    record, = download(desk)
    assert (record["operator"], record["operationType"]) == (f"'{formula}", "LOGIN"), record
    desk.button("Download as CSV").click()
    for tool in ("curl", "musterctl"):
        page = json.loads(desk.run(f"{desk.line(tool)} && cat audit.json"))["data"]
        assert [one["operator"] for one in page["pageItems"]] == [formula], page
    desk.button("Cancel", desk.dialog).click()
    leave_a_record(desk, HOSTILE)
    desk.field("User").fill("")
    desk.row("<img src=x").first.get_by_role("button").click()
    expect(desk.dialog).to_contain_text("<img src=x onerror=alert(1)>")
    desk.inspect()


@with_accounts
def test_times_use_the_browsers_time_zone(desk: Desk) -> None:
    devtools = desk.context.new_cdp_session(desk.page)
    devtools.send("Emulation.setTimezoneOverride", {"timezoneId": ZONE})
    role = desk.name("timed")
    leave_a_record(desk, role)
    desk.open(f"audit?resource={role}")
    shown = datetime.datetime.fromisoformat(desk.row(role).get_by_role("button").inner_text())
    now = datetime.datetime.now(zoneinfo.ZoneInfo(ZONE)).replace(tzinfo=None)
    assert abs(now - shown) < datetime.timedelta(minutes=5), (shown, now)
    for label, seconds, rows in (("Start time", 1, 0), ("Start time", 0, 1), ("End time", -1, 0),
                                 ("End time", 0, 1)):
        typed = (shown + datetime.timedelta(seconds=seconds)).isoformat().removesuffix(":00")
        desk.field(label).fill(typed)
        expect(desk.row(role) if rows else desk.main.get_by_text("No records found.")
               ).to_be_visible()


@with_accounts
def test_truncation_is_reported(desk: Desk) -> None:
    """The node's answers are played here: it would take 100,000 changes to get them."""
    role = desk.name("many")
    leave_a_record(desk, role)
    desk.open(f"audit?resource={role}")
    expect(desk.row(role)).to_be_visible()
    older = desk.main.get_by_text("Older records were not searched.")
    expect(older).to_be_hidden()
    real = desk.cluster.api("GET", LOGS, {"resource": role, "aggregation": "true"}, node=0)
    firsts = iter(range(0, 100_000, 990))

    def next_page(route: Route) -> None:
        # Each begins with ten of the page before, as when new records have come meanwhile.
        first = next(firsts)
        items = [{**real["pageItems"][0], "id": at, "requestId": str(at)}
                 for at in range(first, first + 1000)]
        route.fulfill(json={**real, "pagesAvailable": 100, "pageItems": items})

    desk.page.route("**/api/call", next_page)
    assert [row["requestId"] for row in download(desk)] == [str(at) for at in range(10_000)]
    expect(desk.dialog).to_contain_text("The file contains the newest 10,000 records.")
    desk.button("Close", desk.dialog).click()
    event = json.dumps({"call": 0, "status": 200, "body": json.dumps({**real, "complete": False})})
    desk.page.route("**/api/watch",
                    lambda route: route.fulfill(body=f"event: answer\ndata: {event}\n\n"))
    desk.field("User").fill("nacos")
    expect(older).to_be_visible()


@with_accounts
def test_all_members_are_searched(desk: Desk) -> None:
    cluster, role = desk.cluster, desk.name("spread")
    for number, node in enumerate((0, 1, 1, 2, 0, 2, 2)):
        cluster.api("DELETE", "/nacos/v3/auth/role", {"role": f"{role}-{number}"}, node=node)
    expected = [{**record, "member": node.address} for index, node in enumerate(cluster.nodes)
                for record in cluster.api("GET", LOGS, {"resource": role}, node=index)["pageItems"]]
    expected.sort(key=lambda record: (-record["id"], record["member"]))
    query = {"resource": role, "operationType": "DELETE", "aggregation": "true", "pageSize": 3}
    for index in range(4):
        page = cluster.api("GET", LOGS, {**query, "pageNo": index + 1}, node=index % 3)
        assert page["pageItems"] == expected[3 * index:3 * index + 3], page
        assert (page["totalCount"], page["missingMembers"]) == (7, []), page
    assert cluster.ask("GET", LOGS, {"aggregation": "all"})[0] == 400
    desk.open(f"audit?resource={role}")
    expect(desk.row(f"{role}-3")).to_contain_text(cluster.nodes[2].address)
    assert [row["member"] for row in download(desk)] == [row["member"] for row in expected]


def test_missing_members_are_named(browser: Browser) -> None:
    with (running(False, 3, {"audit.enabled": "true"}) as cluster,
          Desk(browser, cluster, Look()) as desk):
        member = cluster.nodes[2]
        missing = f"The records of {member.address} are missing. The member "
        cluster.api("POST", "/nacos/v1/cs/configs", {"dataId": "a", "group": "g", "content": "x"},
                    node=1)
        assert member.stop() == 0
        desk.open("audit?resource=config/a")
        expect(desk.main).to_contain_text(missing)
        assert [row["member"] for row in download(desk)] == [cluster.nodes[1].address]
        expect(desk.dialog).to_contain_text(missing)
        desk.button("Close", desk.dialog).click()
        member.args.remove("--audit.enabled=true")
        member.start()
        expect(desk.main).to_contain_text(f"{missing}keeps no audit log")
        wait_until(cluster.is_whole, MAX_WAIT_S, "the member is back")
