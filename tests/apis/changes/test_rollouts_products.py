"""Staged rollouts of Apollo releases and Conflux versions, and of their Nacos copies."""

import pytest

from apis.apollo.shared import path_of
from apis.changes.fleet import (
    FOREVER_S,
    HELD,
    QUICK,
    as_client,
    fleet,
    nacos_reader,
    plan,
    reaches,
    started,
)
from apis.changes.reviewing import Team, require_approval, reviewed_node
from apis.changes.support import Namespace, fresh, rejected
from apis.changes.test_apollo import new_app
from apis.changes.test_nacos import by_migration
from apis.changes.test_requests_conflux import CONFIG, Tenant
from apis.conflux.shared import ok
from apis.conflux.test_releases import canary as canary_of
from harness.support.assertions import becomes
from harness.support.http_client import fetch


def test_apollo(team: Team) -> None:
    node = reviewed_node()[0]
    app = new_app(node)
    main, policy = path_of(app.name), team.policy(f"DEV/{app.name}", "apollo")
    app.portal.release(main, {"pool": "old"})
    policy.set(rollout=QUICK)
    rejected(app.try_release(main, {"pool": "crash"}), "needs a change request")

    def notice() -> int:
        return int(fetch("GET", f"{node.url}/notifications/v2", query={
            "appId": app.name, "cluster": "default",
            "notifications": '[{"namespaceName": "application", "notificationId": -1}]',
        }).ok().json[0]["notificationId"])

    with fleet(node.server, lambda ip: app.served(query=f"?ip={ip}")["pool"]).running() as apps:
        change = started(team.admin, policy, "default/application")
        reaches(team.admin, change, "ROLLED_BACK", 1)
        assert apps.histories() == [["old"]] * 4 + [["old", "crash"]]
        assert apps.read(apps.holders("crash")[0]) == "old"

        app.portal.put(main, {"pool": "held"})
        change = started(team.admin, policy, "default/application", rollout={
            "stages": [{"percent": 20, "bakeSeconds": 3600}, {"percent": 100, "bakeSeconds": 1}]})
        becomes(lambda: len(apps.holders("held")), 1)
        app.portal.do("POST", f"{main}/branches?operator=apollo")
        before = notice()
        team.admin.act("abort", change).ok()
        assert notice() > before

        app.portal.put(main, {"pool": "new"})
        reaches(team.admin, started(team.admin, policy, "default/application"), "COMPLETED")
        becomes(lambda: len(apps.holders("new")), 4)
        assert app.portal.do("GET", f"{main}/releases/latest")["configurations"] == {"pool": "new"}


@pytest.mark.parametrize(("program", "state"), [("curl/8", "RUNNING"), ("Java/17", "ROLLED_BACK")])
def test_only_the_application_can_be_in_a_crash_loop(team: Team, program: str, state: str) -> None:
    """An Apollo client confirms a release only at its next refresh, which is minutes away."""
    node = reviewed_node()[0]
    app = new_app(node)
    app.portal.release(path_of(app.name), {"pool": "old"})
    app.portal.put(path_of(app.name), {"pool": "new"})
    url = f"{node.url}/configs/{app.name}/default/application"
    old_key = fetch("GET", url).ok().json["releaseKey"]
    updated: set[str] = set()

    def refresh(address: str) -> object:
        if address not in updated and fetch("GET", url, headers={"User-Agent": "Java/17"}, query={
                "ip": address, "releaseKey": old_key}).status != 304:
            updated.add(address)
        return "new" if address in updated else "old"

    with fleet(node.server, refresh).running() as apps:
        change = started(team.admin, team.policy(f"DEV/{app.name}", "apollo"),
                         "default/application", rollout=HELD)
        becomes(lambda: len(apps.holders("new")), 1)

        def outcome() -> object:
            for _ in range(10):
                fetch("GET", url, headers={"User-Agent": program},
                      query={"ip": apps.holders("new")[0]}).ok()
            shown = team.admin.show(change)
            has_baked = shown["rollout"]["evidence"]["bakedSeconds"] > baked + 1
            return shown["state"] if has_baked or shown["state"] != "RUNNING" else None

        baked = team.admin.show(change)["rollout"]["evidence"]["bakedSeconds"]
        becomes(outcome, state)
        team.admin.act("abort", change)


def test_apollo_copy_carries_the_rollout(team: Team) -> None:
    node = reviewed_node()[0]
    app = new_app(node)
    main = path_of(app.name, env="PRO")
    app.portal.release(main, {"pool": "old"})
    copy = Namespace(node.server, "apollo-pro")
    read = nacos_reader(copy, "application.properties", f"{app.name}:default")
    becomes(lambda: read("127.9.0.1"), "pool=old\n")
    app.portal.put(main, {"pool": "new"})
    with fleet(node.server, read).running() as apps:
        change = started(team.admin, team.policy(f"PRO/{app.name}", "apollo"),
                         "default/application", rollout=HELD)
        becomes(lambda: len(apps.holders("pool=new\n")), 1)
        explained = team.admin.call(
            "GET", "/explain/config", api="nacos", scope=copy.name, ip=apps.addresses[0],
            config=f"{app.name}:default/application.properties")
        assert explained.ok().json["rollout"]["change"] == change
        team.admin.act("abort", change).ok()
        becomes(lambda: len(apps.holders("pool=old\n")), 5)


def test_other_consumers_wait_for_the_completion(team: Team) -> None:
    """The last stage selects every address, so any leak of the candidate would show."""
    node, consul, _ = reviewed_node()
    space, app, name = team.namespace(), new_app(node), "db.properties"
    space.publish(name, "pool=old", type="properties").ok()
    app.portal.do("PUT", f"/envs/DEV/apps/{app.name}/nacos-links/{app.name}.db?operator=apollo",
                  {"namespaceId": space.name, "group": "G", "dataId": name})

    def consumed() -> tuple[str, str]:
        return (consul.call("GET", f"/v1/kv/nacos/{space.name}/G/{name}?raw").ok().text,
                app.served(f"{app.name}.db")["pool"])

    change = started(team.admin, space.policy, f"G/{name}", content="pool=new",
                     rollout=plan((100, FOREVER_S), timedOnly=True))
    becomes(lambda: space.read(name), "pool=new")
    becomes(lambda: team.admin.show(change)["rollout"]["evidence"]["bakedSeconds"] > 0, True)
    assert consumed() == ("pool=old", "old")
    # An import of the same content must not drop the overlay.
    by_migration(space, consul, "pool=old", name).ok()
    assert space.read(name) == "pool=new"
    team.admin.act("approve", change, emergency="Now").ok()
    becomes(consumed, ("pool=new", "new"))


def test_conflux_and_its_copy(team: Team) -> None:
    node = reviewed_node()[0]
    policy = team.policy(fresh(), "conflux")
    it = Tenant(policy, team.user(f"conflux/{policy.scope}/admin"))
    ok(it.put("old"), 201)
    from_copy = nacos_reader(Namespace(node.server, policy.scope), "app.yml", "shop.prod")
    becomes(lambda: from_copy("127.9.0.1"), "old")

    def read(address: str) -> object:
        if address.endswith((".1", ".2")):
            return from_copy(address)
        return fetch("GET", f"{node.url}/api/v1/fetch/config/{policy.scope}/{CONFIG}",
                     token=it.author.token, headers=as_client(address)).ok().text

    def publish(content: str, status: str) -> str:
        made = ok(it.call("POST", "/publish", {"content": content}), 202)
        shown = ok(node.ask("GET", f"/api/v1/proposals/{made['proposal_id']}",
                            token=it.author.token))
        assert shown["status"] == made["approval_status"] == status
        return str(made["proposal_id"])

    with fleet(node.server, read).running() as apps:
        change = started(team.admin, policy, CONFIG, content="first", rollout=QUICK)
        reaches(team.admin, change, "COMPLETED")
        require_approval(policy, rollout=QUICK)
        change = publish("new", "PENDING")
        team.first.act("approve", change)
        shown = reaches(team.admin, change, "COMPLETED")
        assert shown["rollout"]["stages"][1]["selected"] == 5
        assert apps.histories() == [["old", "first", "new"]] * 5
        policy.set(rollout=QUICK)
        reaches(team.admin, publish("crash", "APPROVED"), "ROLLED_BACK", 1)
        (canary,) = apps.holders("crash")
        becomes(lambda: read(canary), "new")
    timed = it.call("POST", "/publish", {"content": "late", "strategy": canary_of(ring="0"),
                                         "make_default_after_mins": 1})
    assert "timed promotion" in timed.text, timed
