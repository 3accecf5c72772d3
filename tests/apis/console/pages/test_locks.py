"""The page of the Nacos locks."""

import json

from playwright.sync_api import expect

from apis.console.cluster import MAX_WAIT_S
from apis.console.desk import HOSTILE, Desk
from apis.console.routes import ask
from apis.console.variants import with_accounts, without_accounts
from harness.support.server import wait_until

LOCK = "/nacos/v3/client/lock"


def acquire(desk: Desk, space: str, key: str, owner: str) -> None:
    desk.cluster.api("POST", LOCK,
                     {"namespaceId": space, "key": key, "owner": owner, "ttlMs": 600_000})


@without_accounts
def test_a_lock_is_listed_and_released(desk: Desk) -> None:
    space = desk.name("locks")
    report = {"namespaceId": space, "key": "report"}
    acquire(desk, space, "report", "host-1")
    acquire(desk, space, "odd", HOSTILE)
    desk.open(f"locks?namespace={space}")
    expect(desk.row("odd")).to_contain_text("onerror")
    desk.inspect()
    desk.field("Key or holder").fill("HOST")
    expect(desk.row("odd")).to_have_count(0)

    # The lock changes hands while the dialog is open.
    desk.button("Unlock").click()
    expect(desk.dialog).to_contain_text(space)
    desk.cluster.api("DELETE", LOCK, {**report, "owner": "host-1"})
    acquire(desk, space, "report", "host-2")
    desk.expect_refusal("Unlock", "held by 'host-2'")
    desk.button("Cancel", desk.dialog).click()
    desk.perform("Unlock", "Unlock", row="host-2")
    expect(desk.row("report")).to_have_count(0)
    assert desk.cluster.api("GET", LOCK, report)["state"] == "free"


@with_accounts
def test_permissions_apply_and_a_release_is_audited(desk: Desk) -> None:
    space, user, node = desk.name("locks"), desk.name("locker"), desk.cluster.nodes[0]
    desk.cluster.add_user(user, {f"{space}:DEFAULT_GROUP:lock/mine": "rw"})
    with desk.other(user) as other:
        other.open(f"locks?namespace={space}")
        expect(other.main).to_contain_text("You do not have permission")
        for key, status in (("mine", 200), ("theirs", 403)):
            acquire(desk, space, key, "host")
            call = {"method": "DELETE",
                    "target": f"{LOCK}?namespaceId={space}&key={key}&owner=host"}
            assert ask(node, "call", call).status == 403
            assert ask(node, "call", call, other.token).status == status, key

    def recorded() -> set[tuple[str, str]]:
        lines = (node.data / "audit/audit.log").read_text().split("\n")[:-1]
        return {(one.get("resource"), one["outcome"]) for one in map(json.loads, lines)
                if one.get("user") == user}
    wanted = {(f"{space}:DEFAULT_GROUP:lock/mine", "ok"),
              (f"{space}:DEFAULT_GROUP:lock/theirs", "denied")}
    wait_until(lambda: wanted <= recorded(), MAX_WAIT_S, lambda: str(recorded()))
