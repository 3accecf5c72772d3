"""Change requests for Apollo's releases and gray branches."""

import dataclasses

import pytest

from apis.apollo.shared import USER, Portal, path_of
from apis.changes.reviewing import ROLE, Team, User, refused, require_approval, reviewed_node
from apis.changes.support import Policy, rejected
from apis.changes.test_apollo import NOTE, App, new_app
from harness.support.assertions import becomes

CONFIG = "default/application"


@dataclasses.dataclass(frozen=True)
class Protected:
    app: App
    policy: Policy
    author: User
    release: int

    @property
    def main(self) -> str:
        return path_of(self.app.name)

    def pending(self, **body: object) -> str:
        return self.author.pending(self.policy, CONFIG, **body)


@pytest.fixture
def it(team: Team) -> Protected:
    app = new_app(reviewed_node()[0])
    app.portal.release(path_of(app.name), {"pool": "0"})
    release = app.portal.release(path_of(app.name), {"pool": "1"})
    policy = team.policy(f"DEV/{app.name}", "apollo")
    require_approval(policy)
    author = team.user(f"apollo/ReleaseNamespace+{app.name}+application+DEV")
    return Protected(app, policy, author, release["id"])


def test_no_route_skips_the_approval(it: Protected) -> None:
    portal, name = it.app.portal, it.app.name
    rejected(it.app.try_release(it.main, {"pool": "2"}),
             f"musterctl change create application --apollo DEV/{name} --cluster default")
    for method, path in (
            ("PUT", f"/envs/DEV/releases/{it.release}/rollback"), ("DELETE", f"/apps/{name}"),
            ("DELETE", f"/apps/{name}/envs/DEV/clusters/default/namespaces/application")):
        rejected(portal.ask(method, f"{path}?operator={USER}"), "needs approval")
    portal.new_cluster(name, "east")
    rejected(it.app.try_release(path_of(name, cluster_name="east"), {"pool": "2"}), "east/")
    assert it.app.served() == {"pool": "1"}
    it.app.try_release(path_of(name, env="PRO"), {"pool": "2"}).ok()


def test_cluster_with_a_release_cannot_be_deleted(team: Team, it: Protected) -> None:
    portal, name = it.app.portal, it.app.name
    portal.new_cluster(name, "east")
    portal.put(path_of(name, cluster_name="east"), {"pool": "2"})
    team.complete(it.author.pending(it.policy, "east/application"))
    rejected(portal.ask("DELETE", f"/envs/DEV/apps/{name}/clusters/east?operator={USER}"), "east/")


def test_change_freezes_the_items(team: Team, it: Protected) -> None:
    it.app.portal.put(it.main, {"pool": "2", "note": "a\nadmin = true"})
    change = it.pending()
    it.app.portal.put(it.main, {"pool": "unreviewed"})
    assert team.first.diff(change) == {
        "release": ("pool = 1\n", "pool = 2\nnote = a\\nadmin = true\n")}
    team.complete(change)
    assert it.app.served()["pool"] == "2"
    assert it.app.portal.do("GET", f"{it.main}/items/pool")["value"] == "unreviewed"
    it.author.act("revert", change).ok()
    assert it.app.served() == {"pool": "1"}
    team.complete(it.pending(action="ROLL_BACK"))
    assert it.app.served()["pool"] == "2"


def test_editors_cannot_approve(team: Team, it: Protected) -> None:
    adder, deleter = (team.user(f"apollo/ModifyNamespace+{it.app.name}+application", ROLE)
                      for _ in range(2))
    Portal(it.app.portal.node, f"Bearer {adder.token}").put(it.main, {"size": "2"})
    Portal(it.app.portal.node, f"Bearer {deleter.token}").do("DELETE", f"{it.main}/items/pool")
    change = it.pending()
    assert team.first.show(change)["editors"] == sorted([adder.name, deleter.name])
    for editor in (adder, deleter):
        refused(editor.act("approve", change), 403, "you have edited")
    team.complete(change)
    Portal(it.app.portal.node, f"Bearer {deleter.token}").put(it.main, {"pool": "2"})
    it.app.portal.put(it.main, {"pool": "3"})
    change = it.pending()
    refused(deleter.act("approve", change), 403, "you have edited")
    adder.act("approve", change).ok()
    assert it.app.served() == {"size": "2", "pool": "3"}


def test_gray_branch(team: Team, it: Protected) -> None:
    portal = it.app.portal
    refused(it.author.request(it.policy, CONFIG, gray=True), 409, "no gray branch")
    name = portal.do("POST", f"{it.main}/branches?operator={USER}")["clusterName"]
    branch, items = f"{it.main}/branches/{name}", path_of(it.app.name, cluster_name=name)

    def set_rules(address: str) -> int:
        rules = {"ruleItems": [{"clientAppId": it.app.name, "clientIpList": [address]}]}
        return portal.ask("PUT", f"{branch}/rules?operator={USER}", rules).status

    def pools() -> list[str]:
        return [it.app.served(query=f"?ip=10.0.0.{last}")["pool"] for last in (1, 2)]

    portal.put(items, {"pool": "2"})
    assert set_rules("10.0.0.1") == 200
    rejected(portal.ask("POST", f"{branch}/releases", NOTE), "needs approval")
    change = it.pending(gray=True)
    # The reviewers have seen one address, so the release must not go to all.
    assert set_rules("*") == 200
    refused(team.first.act("approve", change), 409, "STALE")
    assert set_rules("10.0.0.1") == 200
    team.complete(it.pending(gray=True))
    assert (set_rules("*"), pools()) == (400, ["2", "1"])
    rejected(portal.ask("DELETE", f"{branch}?operator={USER}"), "needs approval")
    rejected(portal.ask("POST", f"{branch}/merge", NOTE), "needs approval")
    team.complete(it.pending(grayIps=["10.0.0.2"]))
    assert pools() == ["1", "2"]
    change = it.pending(action="MERGE")
    portal.put(items, {"pool": "unreviewed"})
    refused(team.first.act("approve", change), 409, "STALE")
    portal.put(items, {"pool": "2"})
    team.complete(it.pending(action="MERGE"))
    assert pools() == ["2", "2"]


def test_apollo_permissions_apply(team: Team, it: Protected) -> None:
    it.app.portal.put(it.main, {"pool": "2"})
    change = it.pending()
    outsider = team.permitted("*:*:*", "rw")
    assert outsider.request(it.policy, CONFIG).status == 403
    assert outsider.call("GET", f"/changes/{change}").status == 403
    refused(it.author.request(it.policy, CONFIG, action="DELETE"), 403, "no permission to delete")
    refused(it.author.request(it.policy, CONFIG, content="pool=2"), 400, "current items")
    assert it.author.pending(it.policy, "DEFAULT/Application.properties") == change
    proposals = reviewed_node()[0].ask("GET", "/api/v1/proposals", token=team.admin.token).ok()
    assert it.app.name not in proposals.text


def test_deletion_of_a_namespace(team: Team, it: Protected) -> None:
    team.complete(team.admin.pending(it.policy, CONFIG, action="DELETE"))
    assert it.app.portal.node.ask("GET", f"/configs/{it.app.name}/{CONFIG}").status == 404


def test_trusted_copies_need_no_approval(team: Team, it: Protected) -> None:
    copies = dataclasses.replace(team.namespace(), name="apollo")
    require_approval(copies.policy, trustedSources=["apollo"])
    it.app.portal.put(it.main, {"pool": "2"})
    team.complete(it.pending())
    becomes(lambda: "pool=2" in str(
        copies.read("application.properties", f"{it.app.name}:default")), True)
    copies.policy.remove()
