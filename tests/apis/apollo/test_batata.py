"""The routes that Batata adds to the Open API: locks, gray releases, access keys and clients."""

import time
from typing import Any

from apis.apollo.callers import guarded, manage, new_user
from apis.apollo.clients import read, signature, status
from apis.apollo.releasing import Space, setting
from apis.apollo.shared import Portal, path_of
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until


def created(portal: Portal, path: str, body: Any = None) -> Any:
    answer = portal.ask("POST", path, body)
    assert answer.status == 201, f"{path}: {answer.status} {answer.text}"
    return answer.json


def test_a_lock_has_one_holder_and_expires() -> None:
    space = Space("PRO")
    portal, lock = space.portal, f"{space.path}/lock"
    held = portal.do("POST", lock, {"lockedBy": "ann"})
    assert held["expireTime"] - held["lockTime"] == 300_000
    assert portal.do("GET", lock) == held and held["lockedBy"] == "ann"
    portal.refused(409, "locked by ann", "POST", f"{path_of(space.app.upper(), env='PRO')}/lock",
                   {"lockedBy": "bob"})
    portal.refused(403, "locked by ann", "DELETE", f"{lock}?user=bob")
    portal.refused(400, "maximum", "POST", lock, {"lockedBy": "ann", "ttlMs": 1_800_001})
    portal.refused(404, "not found", "POST", f"{path_of(space.app, 'none')}/lock")
    portal.do("DELETE", f"{lock}?user=ann")
    portal.do("POST", lock, {"lockedBy": "bob"})
    portal.do("POST", lock, {"lockedBy": "bob", "ttlMs": 1})
    wait_until(lambda: not portal.do("GET", lock)["isLocked"], MAX_WAIT_S, "the lock expires")
    with setting(portal, "namespace.lock.switch", "true"):
        portal.put(space.path, {"a": "1"})
        portal.refused(409, "locked by apollo", "POST", lock, {"lockedBy": "ann"})


def test_users_lock_only_in_their_own_name() -> None:
    app = guarded().new_app()
    name, user = new_user()
    manage("POST", "/role", role=f"apollo/ModifyNamespace+{app}+application", username=name)
    lock = f"{path_of(app)}/lock"
    guarded().do("POST", lock, {"lockedBy": "ann"})
    user.refused(400, "your own name", "DELETE", f"{lock}?user=ann")
    guarded().do("DELETE", f"{lock}?user=ann")
    assert user.do("POST", lock)["lockedBy"] == name


def test_a_gray_release_reaches_its_clients_and_is_merged() -> None:
    space = Space()
    portal, gray = space.portal, f"{space.path}/gray"
    space.release(a="1")

    def value(**client: str) -> Any:
        path = f"/configs/{space.app}/default/application"
        return read(portal.node, path, **client)["configurations"]["a"]

    for words, invalid in [("percentage", [{"ruleType": "percentage", "value": "10"}]),
                           ("needs a value", [{"ruleType": "ip"}]), ("must be a list", None),
                           ("KiB", [{"ruleType": "label", "value": "x" * 300_000}])]:
        portal.refused(400, words, "POST", gray, {"rules": invalid})
    portal.refused(404, "no gray release", "GET", gray)
    rules = [{"ruleType": "ip", "value": "127.0.0.7"}, {"ruleType": "label", "value": "canary"}]
    made = created(portal, gray, {"branchName": "mine", "rules": rules, "createdBy": "ann"})
    assert portal.do("GET", gray) == made and made["rules"] == rules
    portal.refused(400, "already has", "POST", gray, {"rules": []})
    portal.release(path_of(space.app, cluster_name=made["branchName"]), {"a": "2"})
    assert [value(ip="127.0.0.7"), value(label="canary"), value(ip="127.0.0.8")] == ["2", "2", "1"]
    assert portal.do("PUT", f"{gray}/merge")["releaseStatus"] == "merged"
    assert value(ip="127.0.0.8") == "2"
    created(portal, gray, {"rules": rules})
    portal.do("DELETE", gray)
    portal.refused(404, "no gray release", "PUT", f"{gray}/merge")


def test_a_new_access_key_protects_the_application() -> None:
    space = Space()
    portal, keys = space.portal, f"/apps/{space.app}/accesskeys"
    space.release(a="1")
    target = f"/configs/{space.app}/default/application"
    key = created(portal, keys)
    secret, one = key.pop("secret"), f"{keys}/{key['id']}"
    assert status(portal.node, target) == 401
    now = int(time.time() * 1000)
    assert portal.node.ask("GET", target, headers={
        "Authorization": f"Apollo {space.app}:{signature(now, target, secret)}",
        "Timestamp": str(now)}).status == 200
    assert portal.do("GET", one) == key and key["env"] == "DEV"
    created(portal, f"{keys}?env=PRO")
    assert [each["env"] for each in portal.do("GET", keys)] == ["DEV", "PRO"]
    portal.refused(404, "no access key", "DELETE",
                   f"/apps/{portal.new_app()}/accesskeys/{key['id']}")
    portal.refused(400, "enabled is required", "PUT", f"{one}/enable", {"enable": True})
    for enabled, expected in [(False, 200), (True, 401)]:
        assert portal.do("PUT", f"{one}/enable", {"enabled": enabled})["enabled"] == enabled
        assert status(portal.node, target) == expected
    portal.do("DELETE", one)
    assert status(portal.node, target) == 200
    portal.refused(404, "no access key", "GET", one)


def test_clients_are_counted_and_listed(portal: Portal, app: str) -> None:
    name = portal.new_namespace(app, f"of-{app}")
    for space in ("application", name):
        portal.release(path_of(app, space), {"a": "1"})
    for space, ip in [("application", "127.0.0.7"), (name, "127.0.0.7"), (name, "127.0.0.8")]:
        read(portal.node, f"/configs/{app}/{app}/{space}", ip=ip)

    def clients() -> Any:
        return {one["ip"]: one["namespaces"] for one in portal.do("GET", f"/apps/{app}/clients")}

    wait_until(lambda: clients() == {"127.0.0.7": ["application", name], "127.0.0.8": [name]},
               MAX_WAIT_S, "both clients are recorded")
    portal.do("POST", "/metrics/clients/cleanup")
    counts = portal.do("GET", "/metrics/clients")
    assert counts["clientsByApp"][app] == counts["clientsByCluster"][app] == 2
    assert counts["namespaceWatchCounts"][name] == 2
    assert counts["totalClients"] == sum(counts["clientsByApp"].values())


def test_clients_of_a_namespace_need_its_permission() -> None:
    root = guarded()
    app = root.new_app()
    root.release(path_of(app), {"a": "1"})
    read(root.node, f"/configs/{app}/default/application", ip="127.0.0.7")
    path = f"/apps/{app}/clients"
    wait_until(lambda: root.do("GET", path), MAX_WAIT_S, "the client is recorded")
    _, user = new_user()
    assert user.do("GET", path) == root.do("GET", path)
    created(root, f"/apps/{app}/accesskeys")
    assert user.do("GET", path) == []
