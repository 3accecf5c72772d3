"""What Muster adds to the Open API for its console: conditional writes, details and a search."""


from apis.apollo.callers import guarded, manage, new_user
from apis.apollo.shared import Portal, cluster, fresh, path_of
from harness.support.assertions import in_parallel


def test_an_outdated_revision_changes_nothing(portal: Portal, app: str) -> None:
    path = path_of(app)
    name = portal.do("POST", f"{path}/branches")["clusterName"]
    read = portal.do("GET", f"{path}/details")
    for changed in (path, path_of(app, cluster_name=name)):
        portal.put(changed, {"a": "theirs"})
    before = portal.do("GET", f"{path}/details")
    item, title = {"key": "a", "value": "mine"}, {"releaseTitle": "t"}
    for method, below, body in [
            ("PUT", "items/a", item), ("DELETE", "items/a", None), ("POST", "releases", title),
            ("PUT", "items", {"items": [item]}), ("POST", "items/revocation", None)]:
        portal.refused(409, "has changed", method,
                       f"{path}/{below}?expectedRevision={read['revision']}", body)
    query = f"?expectedBranchRevision={read['branch']['revision']}"
    for method, below in [("POST", "/releases"), ("POST", "/merge"), ("PUT", "/rules"),
                          ("DELETE", "")]:
        portal.refused(409, "has changed", method, f"{path}/branches/{name}{below}{query}",
                       {**title, "ruleItems": []})
    target = {"env": "PRO", "clusterName": "default", "namespaceName": "application"}
    portal.refused(409, "DEV/default", "POST", f"{path}/items/synchronize", {
        "syncItems": [item], "syncToNamespaces": [
            target, {**target, "env": "DEV", "expectedRevision": read["revision"]}]})
    portal.refused(400, "appears twice", "PUT", f"{path}/items", {"items": [item, item]})
    assert portal.do("GET", f"{path}/details") == before
    assert portal.do("GET", path_of(app, env="PRO"))["items"] == []


def test_only_one_of_concurrent_conditional_writes_succeeds() -> None:
    portals = [Portal(node) for node in cluster()] * 2
    path = path_of(portals[0].new_app())
    revision = portals[0].do("GET", f"{path}/details")["revision"]

    def write(number: int) -> int:
        return portals[number].ask("PUT", f"{path}/items?expectedRevision={revision}",
                                   {"configText": f"writer = {number}"}).status

    statuses = in_parallel(write, range(len(portals)), threads=len(portals))
    assert sorted(statuses) == [200] + [409] * 5, statuses
    assert portals[0].do("GET", f"{path}/items/writer")["value"] == str(statuses.index(200))


def test_the_search_ignores_case_and_is_limited(portal: Portal) -> None:
    word, path = fresh("Needle"), path_of(portal.new_app())
    search = f"/apps/search/by-text?query={word.upper()}"
    portal.put(path, {word: word, "by-value": word, "other": "1"})
    found = portal.do("GET", search)
    assert [hit["key"] for hit in found["items"]] == [word, "by-value"], found
    assert not found["hasMoreData"]
    portal.do("PUT", f"{path}/items",
              {"items": [{"key": f"k{number}", "value": word} for number in range(51)]})
    found = portal.do("GET", search)
    assert len(found["items"]) == 50 and found["hasMoreData"], found


def test_details_and_the_search_hide_what_a_key_protects() -> None:
    root, secret = guarded(), fresh("secret")
    app = root.new_app()
    root.release(path_of(app), {"password": secret})
    root.do("POST", f"/envs/DEV/apps/{app}/clusters", {"appId": app, "name": "east"})
    name, user = new_user()
    manage("POST", "/role", role=f"apollo/ModifyNamespacesInCluster+{app}+DEV+east", username=name)
    reads = [f"/apps/search/by-text?query={secret}", f"{path_of(app, cluster_name='east')}/details"]
    assert all("password" in str(user.do("GET", path)) for path in reads)
    assert root.ask("POST", f"/apps/{app}/accesskeys").status == 201
    assert not any("password" in str(user.do("GET", path)) for path in reads)
