"""Releases, rollback, gray branches and their history, by the Open API."""

import json
from typing import Any

from apis.apollo.callers import give, new_consumer
from apis.apollo.releasing import BY, Space, setting
from apis.apollo.shared import USER, fresh, path_of

NOTE = {"releaseTitle": "a title", "releasedBy": USER}


def test_releases_are_listed_read_and_compared() -> None:
    space = Space()
    portal, path = space.portal, space.path
    assert space.is_empty(f"{path}/releases/latest")
    first = space.release(z="1", gone="x", same="s")
    portal.do("DELETE", f"{path}/items/gone?{BY}")
    portal.put(path, {"z": "2", "new": "中"})
    made = portal.do("POST", f"{path}/releases?{BY}", {"releaseTitle": "t", "releaseComment": "c"})
    assert list(made["configurations"].items()) == [("z", "2"), ("same", "s"), ("new", "中")]
    assert (made["name"], made["comment"], made["dataChangeCreatedBy"]) == ("t", "c", USER)
    assert portal.do("GET", f"/envs/dev/releases/{made['id']}") == made
    ids = [space.release() for _ in range(4)][::-1] + [made["id"], first]
    assert (space.active(""), space.active("page=1&size=4")) == (ids[:5], ids[4:])
    comparison = "/envs/DEV/releases/comparison?baseReleaseId={}&toCompareReleaseId={}"
    assert portal.do("GET", comparison.format(first, made["id"]))["changes"] == [
        {"changeType": "DELETED", "key": "gone", "oldValue": "x"},
        {"changeType": "ADDED", "key": "new", "oldValue": "", "newValue": "中"},
        {"changeType": "MODIFIED", "key": "z", "oldValue": "1", "newValue": "2"}]
    for pair, kind in (((0, first), "ADDED"), ((first, 0), "DELETED")):
        changes = portal.do("GET", comparison.format(*pair))["changes"]
        assert [one["changeType"] for one in changes] == [kind] * 3
    portal.refused(404, "releaseId:987654321", "GET", comparison.format(first, 987654321))
    portal.refused(400, "toCompareReleaseId", "GET", comparison.format(first, ""))
    portal.refused(404, "release not found", "GET", f"/envs/PRO/releases/{first}")
    portal.refused(400, "whole number", "GET", "/envs/DEV/releases/one")
    portal.refused(400, "size", "GET", f"{path}/releases/active?size=0")
    for words, body in (("payload can not be empty", None), ("releaseTitle", {"releasedBy": USER}),
                        ("at most", {**NOTE, "releaseComment": "c" * 1025}),
                        ("true or false", {**NOTE, "isEmergencyPublish": "perhaps"})):
        portal.refused(400, words, "POST", f"{path}/releases", body)
    portal.refused(404, "namespace not found", "POST", f"{path}-not/releases", NOTE)
    assert space.active() == ids


def test_a_rollback_starts_from_the_release_in_effect() -> None:
    space, other = Space(), Space().release(k="foreign")
    portal = space.portal
    one, two, three, four = (space.release(k=str(n)) for n in range(1, 5))

    def back(release: int, to: object = "", env: str = "DEV") -> str:
        return f"/envs/{env}/releases/{release}/rollback?{BY}&toReleaseId={to}"

    for words, target in (("is not in effect", back(two)), ("is not in effect", back(three, one)),
                          ("equal to target", back(four, four)), ("not one of", back(four, other)),
                          ("release not found", back(four, env="PRO"))):
        portal.refused(400, words, "PUT", target)
    portal.do("PUT", back(four, -1), b"null")
    assert (space.latest(), space.active()) == ({"k": "3"}, [three, two, one])
    assert portal.do("GET", f"{space.path}/items/k")["value"] == "4"
    portal.refused(400, "release is not active", "PUT", back(four))
    portal.refused(400, "release is not active", "PUT", back(three, four))
    portal.do("PUT", back(three, one))
    assert (space.latest(), space.active()) == ({"k": "1"}, [one])
    portal.refused(400, "only one active release", "PUT", back(one))
    assert [(line["operation"], line["releaseId"], line["previousReleaseId"],
             line["isReleaseAbandoned"]) for line in space.history("size=3")] == [
        (1, one, three, False), (1, three, four, True), (0, four, three, True)]
    [oldest] = space.history("page=1&size=5")
    assert oldest["configuration"] == [{"firstEntity": "k", "secondEntity": "1"}], oldest
    assert oldest["operationContext"] == {"isEmergencyPublish": False}, oldest


def test_a_branch_follows_its_namespace_until_it_is_merged() -> None:
    space = Space()
    portal, path = space.portal, space.path
    space.release(a="1", b="1", c="1")
    assert space.is_empty(f"{path}/branches")
    name, branch = space.branch(a="gray", d="gray")
    portal.refused(400, "namespace not exist", "POST", f"{path}/branches?{BY}")
    portal.refused(400, "is a gray branch", "POST",
                   f"{path_of(space.app, cluster_name=name)}/branches?{BY}")
    shown = portal.do("GET", f"{path}/branches?extendInfo=true")
    assert (shown["clusterName"], [one["key"] for one in shown["items"]]) == (name, ["a", "d"])
    made = portal.do("POST", f"{branch}/releases", NOTE)
    assert made["configurations"] == {"a": "gray", "b": "1", "c": "1", "d": "gray"}
    portal.refused(400, "grayDelKeys", "POST", f"{branch}/gray-del-releases", NOTE)
    portal.do("POST", f"{branch}/gray-del-releases", {**NOTE, "grayDelKeys": ["c"]})
    space.release(a="2")  # which the branch hides: it needs no new release
    newest = space.release(b="2")
    assert space.latest(name) == {"a": "gray", "b": "2", "d": "gray"}
    portal.do("PUT", f"/envs/DEV/releases/{newest}/rollback?{BY}")
    assert space.latest(name) == {"a": "gray", "b": "1", "d": "gray"}
    portal.refused(400, "master has modified items", "POST", f"{branch}/merge", NOTE)
    portal.put(path, {"b": "1"})
    kept = portal.do("POST", f"{branch}?deleteBranch=false", NOTE)
    assert kept["configurations"] == {"a": "gray", "b": "1", "c": "1", "d": "gray"}
    assert portal.do("GET", f"{path}/items/d")["value"] == "gray"
    portal.do("POST", f"{branch}/merge", NOTE)
    assert space.is_empty(f"{path}/branches")
    lines = space.history()
    assert [line["operation"] for line in lines] == [8, 4, 4, 6, 1, 5, 0, 0, 2, 2, 0], lines
    assert lines[1]["operationContext"]["sourceBranch"] == name
    assert lines[-2]["operationContext"]["branchReleaseKeys"] == ["a", "d"]
    portal.refused(400, "branch not exist", "POST", f"{branch}/merge", NOTE)


def test_rules_are_kept_until_the_branch_is_abandoned() -> None:
    space = Space()
    portal = space.portal
    name, branch = space.branch()
    assert space.is_empty(f"{branch}/rules")
    rule = {"clientAppId": 'an "app"', "clientIpList": ["10.0.0.7"], "clientLabelList": []}
    portal.do("PUT", f"{branch}/rules?{BY}", {"appId": "other", "ruleItems": [
        {"clientAppId": rule["clientAppId"], "clientIpList": [" 10.0.0.7 ", ""]}]})
    bodies: dict[str, Any] = {
        "payload can not be empty": None, "ruleItems must be a list": {"rules": []},
        "needs a clientAppId": {"ruleItems": [{}]},
        "list of strings": {"ruleItems": [{**rule, "clientIpList": "10.0.0.7"}]},
        "at most": {"ruleItems": [{**rule, "clientLabelList": ["l" * 300_000]}]}}
    for words, body in bodies.items():
        portal.refused(400, words, "PUT", f"{branch}/rules?{BY}", body)
    assert portal.do("GET", f"{branch}/rules") == {
        "appId": space.app, "clusterName": "default", "namespaceName": "application",
        "branchName": name, "ruleItems": [rule]}
    # The right is asked of the namespace in the path, so another's branch is not found there.
    portal.do("POST", f"/envs/DEV/apps/{space.app}/clusters",
              {"name": "other", "appId": space.app, "dataChangeCreatedBy": USER})
    stray = f"{path_of(space.app, cluster_name='other')}/branches/{name}"
    portal.refused(404, "namespace not found", "POST", f"{stray}/releases", NOTE)
    portal.refused(400, "branch not exist", "GET", f"{stray}/rules")
    portal.refused(400, "branch not exist", "DELETE", f"{stray}?{BY}")
    portal.do("PUT", f"{branch}/rules?{BY}", {"ruleItems": []})
    portal.do("DELETE", f"{branch}?{BY}")
    assert space.is_empty(f"{space.path}/branches")
    assert [(line["operation"], line["operationContext"]) for line in space.history()] == [
        (7, {}), (3, {"rules": [], "oldRules": [rule]}), (3, {"rules": [rule]})]


def test_the_editor_needs_somebody_else_or_an_emergency() -> None:
    space = Space("PRO")
    portal, path = space.portal, space.path
    with setting(portal, "namespace.lock.switch", "true"):
        _, branch = space.branch(k="gray")
        for way in ("releases", "merge"):
            portal.refused(400, "published by yourself", "POST", f"{branch}/{way}", NOTE)
        portal.put(path, {"k": "1"})
    # The lock outlives the switch.
    portal.refused(400, "published by yourself", "POST", f"{path}/releases", NOTE)
    emergency = ("POST", f"{path}/releases", {**NOTE, "isEmergencyPublish": True})
    portal.refused(400, "Env: PRO is not supported emergency publish", *emergency)
    with setting(portal, "emergencyPublish.supported.envs", "DEV, prod", "portal-db"):
        portal.do(*emergency)
    assert space.history()[0]["operationContext"] == {"isEmergencyPublish": True}
    assert not portal.do("GET", f"{path}/lock")["isLocked"]
    script = new_consumer(portal)
    give(script, space.app)
    script.do(*emergency)  # the setting is about people


def test_old_history_goes_with_its_releases() -> None:
    space, spared = Space("PRO"), Space("PRO")
    size, key = "apollo.release-history.retention.size", "{}+default+application+default"
    first = space.release(k="0")
    with (setting(space.portal, size, "2"),
          setting(space.portal, f"{size}.override", json.dumps({key.format(spared.app): 3}))):
        ids = [space.release(k=fresh()) for _ in range(4)][::-1]
        for _ in range(4):
            spared.release()
    assert [line["releaseId"] for line in space.history()] == ids[:2]
    assert space.active() == ids[:3], "the oldest line still names the release before it"
    space.portal.refused(404, "release not found", "GET", f"/envs/PRO/releases/{first}")
    assert len(spared.history()) == 3


def test_old_commits_go_once_they_are_released() -> None:
    space, size = Space("PRO"), "apollo.commit-history.retention.size"
    route = f"/apps/{space.app}/envs/PRO/clusters/default/namespaces/application/commits"
    space.portal.refused(400, "must be -1 or a whole number", "POST",
                         f"/server/envs/PRO/config-db/config?{BY}", {"key": size, "value": "0"})
    with setting(space.portal, size, "2"):
        for value in "abcd":
            space.portal.put(space.path, {"k": value})
        unreleased = space.portal.do("GET", route)
        assert len(unreleased) == 4
        space.release()
        assert space.portal.do("GET", route) == unreleased[:2]
