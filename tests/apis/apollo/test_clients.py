"""What clients ask: the meta service, configs, files, access keys; and their instances."""

import json
import time
from typing import Any

from apis.apollo.clients import associate, homepages, read, signature, status, values
from apis.apollo.releasing import setting
from apis.apollo.shared import SETTINGS, USER, Portal, cluster, fresh, path_of, single
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.http_client import metric
from harness.support.server import wait_until


def gray(portal: Portal, app: str, name: str, rule: dict[str, Any], **changes: str) -> str:
    """The name of the branch."""
    main = path_of(app, name)
    branch = str(portal.do("POST", f"{main}/branches?operator={USER}")["clusterName"])
    portal.put(path_of(app, name, branch), changes)
    portal.do("PUT", f"{main}/branches/{branch}/rules?operator={USER}", {"ruleItems": [rule]})
    portal.do("POST", f"{main}/branches/{branch}/releases",
              {"releaseTitle": "gray", "releasedBy": USER})
    return branch


def test_the_meta_service_names_this_node(node: Node) -> None:
    own = f"{node.url}/"
    assert node.ask("POST", "/services/config").json == [
        {"appName": "apollo-configservice", "instanceId": own, "homepageUrl": own}]
    for host, url in (("host.example:81", "http://host.example:81/"), ("a/b@c", None)):
        named = node.ask("GET", "/services/config", headers={"Host": host}).json[0]["homepageUrl"]
        assert named == url if url else named.endswith(f":{node.http_port}/"), named
    for front, below in (("", ""), ("/envs/prod", "envs/PRO/")):
        for path in ("/services/config", "//services/config"):
            assert homepages(node, front + path) == [own + below]
        assert [each["appName"] for each in read(node, f"{front}/")] == [
            "apollo-configservice", "apollo-adminservice"]
        for method in ("GET", "POST"):
            assert len(node.ask(method, f"{front}/services/config").json) == 1
            assert node.ask(method, f"{front}/services/admin").json[0]["homepageUrl"] == own
            assert node.ask(method, f"{front}/services/meta").json == []
        assert "hostIP" in node.ask("GET", f"{front}/apollo/net").text
        assert ("PRO" if front else "DEV") in node.ask("GET", f"{front}/apollo/server").text
        assert node.ask("GET", f"{front}/apollo/version").text.startswith("muster-")
    unknown = node.ask("GET", "/envs/UAT/services/config")
    assert unknown.status == 404 and "apollo.envs" in unknown.text, unknown
    assert read(node, "/health") == {"status": "UP"}


def test_the_meta_service_names_all_members() -> None:
    for node in cluster():
        wait_until(lambda at=node: len(homepages(at)) == 3, MAX_WAIT_S, "three are named")
        named = homepages(node)
        assert named[0] == f"{node.url}/"
        assert {url.rsplit(":", 1)[1] for url in named} == {f"{n.http_port}/" for n in cluster()}


def test_the_meta_service_can_name_a_load_balancer() -> None:
    settings = {**SETTINGS, "conflux.enabled": "true",
                "apollo.config-service.url": "https://a.example/x, http://b.example/"}
    with nodes(1, settings, name="apollo-url") as (node,):
        assert homepages(node) == ["https://a.example/x/", "http://b.example/"]
        assert homepages(node, "/envs/PRO/services/config")[1] == "http://b.example/envs/PRO/"
        assert status(node, "/health") == 200


def test_a_config_is_read_in_any_spelling(node: Node, portal: Portal, app: str) -> None:
    path = f"/configs/{app}/default/application"
    portal.put(path_of(app), {"z": "1"})
    assert status(node, path) == 404
    portal.release(path_of(app), {"a": 'two\nlines "中文"'})
    portal.release(path_of(app, env="PRO"), {"z": "pro"})
    answer = read(node, f"/configs/{app.upper()}/elsewhere/Application.PROPERTIES")
    key = answer.pop("releaseKey")
    assert list(answer.pop("configurations").items()) == [("z", "1"), ("a", 'two\nlines "中文"')]
    assert answer == {"appId": app.upper(), "cluster": "default",
                      "namespaceName": "Application.PROPERTIES"}
    same = node.ask("GET", f"{path}?releaseKey={key}&messages=nonsense")
    assert (same.status, same.text) == (304, "")
    assert values(node, f"/envs/pro{path}", releaseKey=key) == {"z": "pro"}
    assert values(node, path, messages=json.dumps({"details": {"a": 2**62}}))["z"] == "1"
    assert status(node, "/configs/no%20name/default/application") == 400
    for wrong in (f"/configs/{app}/default/%FF", f"/configs/{app}/default/.properties",
                  f"/envs/UAT{path}", "/configs/ApolloNoAppIdPlaceHolder/default/application"):
        assert status(node, wrong) == 404, wrong


def test_clusters_fall_back(node: Node, portal: Portal, app: str) -> None:
    for name in ("own", "centre", "unreleased"):
        portal.new_cluster(app, name)
    for name in ("own", "centre", "default"):
        portal.release(path_of(app, cluster_name=name), {"from": name})
    for asked, centre, found in (("own", "centre", "own"), ("unreleased", "centre", "centre"),
                                 ("default", "centre", "centre"), ("unreleased", "no", "default")):
        answer = read(node, f"/configs/{app}/{asked}/application", dataCenter=centre)
        assert (answer["cluster"], answer["configurations"]) == (found, {"from": found}), answer


def test_own_values_override_public_ones(node: Node, portal: Portal) -> None:
    owner, app = portal.new_app(), portal.new_app()
    name = portal.new_namespace(owner, fresh("shared"), public=True)
    private = portal.new_namespace(owner, fresh("private"))
    portal.release(path_of(owner, private), {"a": "secret"})
    assert status(node, f"/configs/{app}/default/{private}") == 404
    portal.release(path_of(owner, name), {"a": "1", "b": "2"})
    public = read(node, f"/configs/ApolloNoAppIdPlaceHolder/any/{name.upper()}")
    assert (public["cluster"], public["configurations"]) == ("any", {"a": "1", "b": "2"})
    associate(portal, app, name)
    portal.release(path_of(app, name), {"c": "3", "a": "own"})
    path = f"/configs/{app}/default/{name}"
    both = read(node, path)
    assert list(both["configurations"].items()) == [("a", "own"), ("b", "2"), ("c", "3")]
    assert both["releaseKey"].split("+")[1] == public["releaseKey"]
    assert status(node, path, releaseKey=both["releaseKey"]) == 304
    gray(portal, owner, name, {"clientAppId": app.upper(), "clientLabelList": ["*"]}, b="gray")
    assert values(node, path)["b"] == "gray"
    assert values(node, f"/configs/{owner}/default/{name}")["b"] == "2"


def test_gray_rules_choose_clients(node: Node, portal: Portal, app: str) -> None:
    portal.release(path_of(app), {"k": "main"})
    branch = gray(portal, app, "application", {
        "clientAppId": app, "clientIpList": ["10.0.0.7"], "clientLabelList": ["blue"]}, k="gray")
    path = f"/configs/{app}/default/application"
    assert read(node, path, ip="10.0.0.7")["cluster"] == branch
    assert values(node, path, ip="10.0.0.8", label="blue") == {"k": "gray"}
    assert values(node, path, ip="10.0.0.8", label="Blue") == {"k": "main"}
    behind = node.ask("GET", f"/configfiles/json/{app}/default/application",
                      headers={"X-Forwarded-For": "10.0.0.7, 10.0.0.1"})
    assert behind.json == {"k": "gray"}


def test_files_come_in_three_forms(node: Node, portal: Portal, app: str) -> None:
    name = portal.new_namespace(app, "file", "yml")
    empty = portal.new_namespace(app, "empty", "txt")
    portal.release(path_of(app, empty))
    assert status(node, f"/configfiles/raw/{app}/default/{empty}") == 404
    for front, env in (("", "DEV"), ("/envs/PRO", "PRO")):
        portal.release(path_of(app, env=env), {"k": f" {env}=\n"})
        portal.release(path_of(app, name, env=env), {"content": "a: 1\n"})
        for form, of, kind, text in (
                ("", "application", "text/plain", f"k=\\ {env}\\=\\n\n"),
                ("/raw", "application", "text/plain", f"k=\\ {env}\\=\\n\n"),
                ("/json", "application", "application/json", f'{{"k":" {env}=\\n"}}'),
                ("", name, "text/plain", "content=a\\: 1\\n\n"),
                ("/raw", name, "application/yaml", "a: 1\n")):
            answer = node.ask("GET", f"{front}/configfiles{form}/{app}/default/{of}?&label=")
            assert answer.text == text, answer
            assert answer.headers["Content-Type"] == f"{kind};charset=UTF-8"
            assert status(node, f"{front}/configfiles{form}/{app}/default/none") == 404


def test_responses_are_incremental_if_enabled(node: Node, portal: Portal, app: str) -> None:
    space, path = path_of(app, env="PRO"), f"/envs/PRO/configs/{app}/default/application"
    portal.release(space, {"same": "1", "changed": "1", "gone": "1"})
    key = read(node, path)["releaseKey"]
    portal.do("DELETE", f"{space}/items/gone?operator={USER}")
    portal.release(space, {"changed": "2", "new": ""})
    assert "configSyncType" not in read(node, path, releaseKey=key)
    with setting(portal, "config-service.incremental.change.enabled", "true"):
        answer = read(node, path, releaseKey=key)
        assert answer["configSyncType"] == "IncrementalSync" and "configurations" not in answer
        assert answer["configurationChanges"] == [
            {"key": "changed", "newValue": "2", "configurationChangeType": "MODIFIED"},
            {"key": "new", "newValue": "", "configurationChangeType": "ADDED"},
            {"key": "gone", "configurationChangeType": "DELETED"}]
        for unknown in ("", "other", f"{key}+other"):
            assert len(values(node, path, releaseKey=unknown)) == 3


def test_access_keys_guard_every_request() -> None:
    demo = "df23df3f59884980844ff3dada30fa97"
    vectors = (
        (1575018989200, "/configs/someAppId/default/application?ip=10.0.0.1", "someSecret",
         "WYjjyJFei6DYiaMlwZjew2O/Yqk="),
        (1575018989200, "/configs/someAppId/default/application", "someSecret",
         "IqII12Z8vV2GeJUXCCtQYx1k5jY="),
        (1700000000000, "/configs/demo/default/application?releaseKey=20240101000000-0123456789a"
         "bcdef%2B20240102000000-fedcba9876543210&ip=10.0.0.1", demo,
         "9I1Te+K7kT2TsYOAwUmyAmNLO4Q="),
        (1700000000000, "/notifications/v2?appId=demo&cluster=default&notifications=%5B%7B%22"
         "namespaceName%22%3A%22application%22%2C%22notificationId%22%3A-1%7D%5D", demo,
         "m4cB3zeF73PgPKbccAeU4n1DfnI="),
        (1700000000000, "/configfiles/json/demo/default/application?&ip=10.0.0.1&label=", demo,
         "YTLpXmFJvolp+7Gnla6M65HgPMk="),
        (1700000000000, "/configs/demo/default/%E4%B8%AD%E6%96%87", demo,
         "m5XcnvoO6OUDUEvpzw8xacLArBc="))
    # The server generates its secrets, so the vectors check our signer, which checks the server.
    assert all(signature(*each[:3]) == each[3] for each in vectors)
    node = single()
    portal = Portal(node)
    app = portal.new_app()
    for env in ("DEV", "PRO"):
        portal.release(path_of(app, env=env), {"k": "v"})
    keys = f"/apps/{app}/envs/PRO/accesskeys"
    first, second = (portal.do("POST", f"{keys}?operator={USER}") for _ in range(2))

    def signed(target: str, secret: str, age_s: int = 0, over: str = "") -> int:
        stamp = int((time.time() - age_s) * 1000)
        return node.ask("GET", target, headers={
            "Timestamp": str(stamp),
            "Authorization": f"Apollo any:{signature(stamp, over or target, secret)}"}).status

    targets = [f"/envs/PRO{each[1]}".replace("demo", app).replace("someAppId", app.upper())
               for each in vectors] + [f"/envs/PRO/notifications?appId={app}&cluster=default"]
    plain = targets[1]
    assert status(node, plain) == 200
    portal.do("PUT", f"{keys}/{second['id']}/activation?mode=1&operator={USER}")
    assert signed(plain, "wrong") == 200
    node.server.wait_for_log("would reject")
    portal.do("PUT", f"{keys}/{first['id']}/activation?operator={USER}")
    for target in targets:
        assert node.ask("GET", target).status == 401, target
        assert signed(target, first["secret"]) == (404 if "%E4" in target else 200), target
    assert signed(plain, second["secret"]) == 401
    assert signed(f"{plain}?label=x", first["secret"], over=plain) == 401
    assert [signed(plain, first["secret"], age) for age in (61, -120, -50)] == [401, 401, 200]
    assert status(node, plain.removeprefix("/envs/PRO")) == 200


def test_instances_are_listed_by_what_they_read() -> None:
    portal = Portal(cluster()[0])
    owner, app = portal.new_app(), portal.new_app()
    name = portal.new_namespace(owner, fresh("shared"), public=True)
    space = path_of(owner, name)
    named = f"appId={owner}&clusterName=default&namespaceName={name}"
    lists = "/envs/DEV/instances"

    def ips(query: str) -> tuple[int, list[str]]:
        page = portal.do("GET", f"{lists}/{query}")
        return page["total"], [each["ip"] for each in page["instances"]]

    old = portal.release(space, {"k": "1"})["id"]
    key = read(portal.node, f"/configs/{owner}/default/{name}", ip="10.0.0.1")["releaseKey"]
    dropped = metric(portal.node.server, "muster_apollo_instances_dropped_total")
    read(portal.node, f"/configs/{app}/default/{name}", ip="1" * 200)
    assert metric(portal.node.server, "muster_apollo_instances_dropped_total") == dropped + 1
    # The config service answers from what its own node has applied.
    wait_until(lambda: status(cluster()[1], f"/configs/{app}/c/{name}", ip="10.0.0.2",
                              releaseKey=key) == 304, MAX_WAIT_S, "the second has the release")
    wait_until(lambda: status(cluster()[2], f"/configfiles/json/{app}/c/{name}", ip="10.0.0.3",
                              dataCenter="dc") == 200, MAX_WAIT_S, "the third has the release")
    wait_until(lambda: portal.do("GET", f"{space}/instances") == 3, MAX_WAIT_S, "three are seen")
    new = portal.release(space, {"k": "2"})["id"]
    read(portal.node, f"/configs/{app}/c/{name}", ip="10.0.0.2", releaseKey=key)
    wait_until(lambda: ips(f"by-release?releaseId={new}") == (1, ["10.0.0.2"]), MAX_WAIT_S,
               "one has the new release")
    assert ips(f"by-release?releaseId={old}")[0] == 2
    assert ips(f"by-namespace?{named}")[0] == 3
    assert ips(f"by-namespace?{named}&instanceAppId={app}&size=1&page=1") == (2, ["10.0.0.3"])
    not_in = f"{lists}/by-namespace-and-releases-not-in?{named}&releaseIds="
    behind = {each["ip"]: each for each in portal.do("GET", f"{not_in}{new},%20,")}
    assert set(behind) == {"10.0.0.1", "10.0.0.3"}
    one = behind["10.0.0.3"]
    assert (one["appId"], one["clusterName"], one["dataCenter"]) == (app, "c", "dc")
    assert one["configs"][0]["release"]["id"] == old
    portal.refused(400, "should not be empty", "GET", not_in)
    portal.refused(400, "comma separated numbers", "GET", f"{not_in}1,x")
    portal.refused(404, "release not found", "GET", f"{not_in}999999")
    portal.refused(404, "release not found", "GET",
                   f"/envs/PRO/instances/by-release?releaseId={new}")
    portal.refused(400, "releaseId", "GET", f"{lists}/by-release")
    portal.refused(400, "appId is required", "GET", f"{lists}/by-namespace")
    portal.refused(400, "at most", "GET", f"{lists}/by-namespace?{named}&size=10001")
    assert Portal(portal.node, "").ask("GET", f"{space}/instances").status == 401
