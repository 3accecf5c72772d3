"""Who may call the Open API: consumers, users, their tokens and roles, and the audit log."""

import contextlib
import datetime
import functools
import re
import urllib.parse
from collections.abc import Iterator
from typing import Any

from apis.apollo.callers import (
    ADMINISTRATOR,
    PASSWORD,
    administrator,
    by_password,
    consumer_body,
    give,
    guarded,
    manage,
    new_consumer,
    new_user,
    token_of,
)
from apis.apollo.shared import ADMIN_TOKEN, USER, Portal, cluster, fresh, path_of, single
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.server import wait_until


@functools.cache
def ann() -> tuple[str, Portal]:
    """For checks that give her roles in applications of their own."""
    return new_user()


def status(who: Portal, path: str = "/envs") -> int:
    return who.ask("GET", path).status


def may_modify(who: Portal, namespace: str) -> bool:
    answer = who.ask("POST", f"{namespace}/items?operator={USER}",
                     {"key": fresh("key"), "value": "1", "dataChangeCreatedBy": USER})
    assert answer.status in (200, 403), answer
    return answer.status == 200


def app_body(app: str, owner: str = USER, **more: object) -> dict[str, object]:
    return {"app": {"appId": app, "name": app, "orgId": "TEST1", "ownerName": owner}, **more}


def new_cluster(app: str, name: str) -> None:
    guarded().do("POST", f"/envs/DEV/apps/{app}/clusters", {"appId": app, "name": name})


def names(people: Any) -> list[str]:
    return [one["userId"] for one in people]


@contextlib.contextmanager
def portal_setting(key: str, value: str) -> Iterator[None]:
    guarded().do("POST", "/server/portal-db/config", {"key": key, "value": value})
    try:
        yield
    finally:
        guarded().do("DELETE", f"/server/portal-db/config?key={key}")


def test_one_request_creates_the_first_consumer() -> None:
    with nodes(1, {"apollo.enabled": "true", "storage.partitions": 1}, name="apollo-open") as made:
        node = made[0]
        for page in ({"Origin": "http://other.example"}, {"Origin": "null"},
                     {"Sec-Fetch-Site": "same-site"}):
            answer = node.ask("POST", "/openapi/v1/consumers", consumer_body(), headers=page)
            assert answer.status == 401, page
        assert node.ask("GET", "/openapi/v1/consumers", headers={"Origin": node.url}).json == []
        nobody = Portal(node, "")
        assert status(nobody, "/apps") == 401 and status(Portal(node, "wrong"), "/consumers") == 401
        assert nobody.do("GET", "/user")["userId"] == USER
        script = new_consumer(nobody, allowCreateApplication=True, allowManageUsers=True,
                              ownerName="any name")
        namespace = path_of(script.new_app())
        item = {"key": "a", "value": "1", "dataChangeCreatedBy": "any name"}
        script.do("POST", f"{namespace}/items", item)
        script.do("POST", f"/users?isCreate=true&operator={USER}",
                  {"username": "eve", "password": PASSWORD})
        script.refused(400, "user not exists for userName:any name", "POST", f"{namespace}/items",
                       {**item, "key": "b"})
        script.do("POST", f"{namespace}/items", {**item, "key": "b", "dataChangeCreatedBy": "eve"})
        # Anybody could have made her, or given her roles.
        assert status(Portal(node, by_password("eve").token)) == 401
        assert node.server.stop(MAX_WAIT_S) == 0
        node.server.args += ["--apollo.admin-token=from-now-on"]
        node.server.start()
        assert status(nobody, "/consumers") == 401 and may_modify(script, namespace)


def test_credentials_are_distinct() -> None:
    node = guarded().node
    script = new_consumer(guarded())
    for token in (ADMIN_TOKEN, f"Bearer {ADMIN_TOKEN}", script.token, administrator().token,
                  by_password(ADMINISTRATOR).token):
        assert status(Portal(node, token)) == 200, token
    for token in ("", ADMIN_TOKEN[:-1], f"Bearer {script.token}", script.token.upper(), "Bearer",
                  "Basic", "Basic !!", "Basic bm9jb2xvbg==", "Basic /zr/", "\xff\xfe",
                  by_password(ADMINISTRATOR, "wrong").token):
        answer = Portal(node, token).ask("GET", "/envs")
        assert (answer.status, answer.body) == (401, b""), f"{token}: {answer}"
    Portal(node, "Bearer apollo_pat_a_b").refused(401, "Unauthorized user token", "GET", "/envs")
    assert status(Portal(single(), ""), "/consumers") == 401


def test_consumers_are_created_and_deleted() -> None:
    root = guarded()
    body = consumer_body(token=fresh("kept"), allowManageUsers="true", orgName="测试")
    made = root.do("POST", "/consumers?expires=20980203040506", body)
    assert made["token"] == body["token"] and made["orgName"] == "测试"
    assert made["allowManageUsers"] and not made["allowCreateApplication"]
    named = f"?appId={made['appId'].upper()}"
    shown = root.do("GET", f"/consumer-tokens/by-appId{named}")
    assert (shown["token"], shown["expires"]) == (made["token"], "2098-02-03T04:05:06.000+0000")
    assert re.fullmatch("[0-9a-f]{64}", new_consumer(root).token)
    listed = root.do("GET", "/consumers?size=1000")
    assert {key: value for key, value in made.items() if key != "token"} in listed
    assert root.do("GET", "/consumers?page=1&size=1") == listed[1:2]
    for words, query, wrong in [
            ("Consumer already exist", "", {"appId": made["appId"].upper()}),
            ("another consumer already uses this token", "", {"token": made["token"]}),
            ("without spaces", "", {"token": "a b"}),
            ("apollo_pat_", "", {"token": "apollo_pat_x"}),
            ("admin-token", "", {"token": ADMIN_TOKEN}), ("appId can not", "", {"appId": " "}),
            ("user not exists", "", {"ownerName": "nobody"}), ("orgId can not", "", {"orgId": ""}),
            ("rate limit", "", {"rateLimitEnabled": True}), ("longer", "", {"name": "x" * 513}),
            ("in the future", "20010101000000", {}), ("must be a time", "20981301000000", {})]:
        root.refused(400, words, "POST", f"/consumers?expires={query}", consumer_body(**wrong))
    assert root.do("GET", "/consumers?size=1000") == listed

    script, app = Portal(root.node, made["token"]), root.new_app()
    assign = f"/consumers/{script.token}/assign-role?type="
    root.refused(400, "Token is Illegal", "POST", "/consumers/x/assign-role?type=AppRole",
                 {"appId": app})
    for words, query, of in [
            ("App's role does not", "AppRole", {"appId": "none"}),
            ("Namespace's role does not", "NamespaceRole", {"appId": app, "namespaceName": "no"}),
            ("not a valid name", "NamespaceRole",
             {"appId": app, "namespaceName": "application+DEV"}),
            ("invalid env", "NamespaceRole&envs=DEV,X", {"appId": app, "namespaceName": "a"}),
            ("type must be", "Master", {"appId": app})]:
        root.refused(400, words, "POST", assign + query, of)
    assert [one["roleName"] for one in give(script, app.upper(), "Application", "prod")] == [
        f"ModifyNamespace+{app}+application+PRO", f"ReleaseNamespace+{app}+application+PRO"]
    assert may_modify(script, path_of(app, env="PRO")) and not may_modify(script, path_of(app))
    assert [one["appId"] for one in script.do("GET", "/apps/authorized")] == [app]
    root.do("DELETE", f"/consumers/by-appId{named}")
    assert status(script) == 401 and not root.ask("GET", f"/consumer-tokens/by-appId{named}").body
    root.refused(400, "ConsumerApp not exist", "DELETE", f"/consumers/by-appId{named}")


def test_tokens_expire_and_are_limited() -> None:
    root = guarded()
    for limited in (new_consumer(root, rateLimitEnabled=True, rateLimit=2),
                    token_of(root, rateLimit="2")):
        assert status(limited) == status(limited) == 200

        def is_refused(who: Portal = limited) -> bool:
            answer = who.ask("GET", "/envs")
            return answer.status == 429 and "the flow is limited" in answer.text

        wait_until(lambda: any(is_refused() for _ in range(5)), MAX_WAIT_S, "the limit holds")
    free = new_consumer(root)
    assert all(status(free) == 200 for _ in range(20))

    def short_lived() -> list[Portal]:
        """None if the machine was too slow to make them in time."""
        soon = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=0.5)
        made = (root.ask("POST", "/user-tokens", {"name": "brief", "expires": soon.isoformat()}),
                root.ask("POST", f"/consumers?expires={int(soon.timestamp() * 1000)}",
                         consumer_body()))
        if any(one.status != 200 for one in made):
            return []
        return [Portal(root.node, made[0].json["tokenValue"]),
                Portal(root.node, made[1].json["token"])]

    brief = next(filter(None, (short_lived() for _ in range(20))))
    wait_until(lambda: all(status(one) == 401 for one in brief), MAX_WAIT_S, "they end")
    assert root.do("GET", "/user-tokens/admin?status=EXPIRED")[0]["name"] == "brief"


def test_roles_are_granted_and_listed() -> None:
    root, (name, user) = guarded(), ann()
    app = root.new_app()
    for at, below, kind, where in [
            ("/namespaces/application", "", "Namespace", {"namespaceName": "application"}),
            ("/envs/dev/namespaces/application", "", "Namespace",
             {"namespaceName": "application", "env": "DEV"}),
            ("/envs/DEV/clusters/default", "/namespaces", "NamespacesInCluster",
             {"env": "DEV", "cluster": "default"})]:
        role = f"/apps/{app}{at}/roles/Modify{kind}?userId={name}"
        holders = f"/apps/{app}{at}{below}/role-users"
        asks = f"/apps/{app}{at}{below}/permissions/%s{kind}?userId={name}"
        root.do("POST", role, name.encode())
        root.refused(400, f"{name} already authorized", "POST", role)
        assert root.do("GET", holders) == {
            "appId": app, **where, "releaseRoleUsers": [],
            "modifyRoleUsers": [{"userId": name, "name": name, "email": "", "enabled": 1}]}
        assert root.do("GET", asks % "Modify") == {"hasPermission": True}
        assert root.do("GET", asks % "Release") == {"hasPermission": False}
        assert may_modify(user, path_of(app.upper(), "APPLICATION"))
        assert may_modify(user, path_of(app, env="PRO")) == ("env" not in where)
        root.do("DELETE", role)
        assert not may_modify(user, path_of(app))
        assert not root.do("GET", holders)["modifyRoleUsers"]
    of_app = f"/apps/{app}/namespaces/application"
    root.refused(400, "invalid roleType format:Master", "POST", f"{of_app}/roles/Master?userId=a")
    root.refused(400, "user not exists", "POST", f"{of_app}/roles/ModifyNamespace?userId=none")
    root.refused(400, "user not exists", "POST", f"{of_app}/roles/ModifyNamespace?userId=%ff")
    root.refused(400, "userId is required", "POST", f"{of_app}/roles/ModifyNamespace")
    root.refused(400, "not a valid name", "POST",
                 f"{of_app}%2BDEV/roles/ModifyNamespace?userId={name}")
    root.refused(404, "role not found", "POST", f"/apps/none/roles/Master?userId={name}")
    root.do("POST", f"{of_app}/permission-init")
    root.refused(400, "cluster not exist", "POST",
                 f"/apps/{app}/envs/DEV/clusters/none/namespaces/permission-init")
    for who, is_root in ((name, False), (ADMINISTRATOR, True), (USER, True), ("none", False)):
        assert root.do("GET", f"/permissions/root?userId={who}") == {"hasPermission": is_root}


def test_owners_and_masters_begin_as_in_apollo() -> None:
    root, (name, user) = guarded(), ann()
    owned, joined = fresh(), fresh()
    root.do("POST", "/apps", app_body(owned, name))
    root.do("POST", "/apps", app_body(joined, admins=[name]))
    assert may_modify(user, path_of(owned)) and not may_modify(user, path_of(joined))
    assert names(root.do("GET", f"/apps/{joined}/role-users")["masterUsers"]) == [name]
    assert may_modify(user, path_of(joined, user.new_namespace(joined, "hers")))
    masters = f"/apps/{joined}/roles/Master?userId={ADMINISTRATOR}"
    creators = "/system/roles/create-application"
    user.do("POST", masters)
    with (portal_setting("role.manage-app-master.enabled", "true"),
          portal_setting("role.create-application.enabled", "true")):
        assert user.do("GET", "/system/role/manage-app-master") == {
            "isManageAppMasterPermissionEnabled": True}
        user.refused(403, "denied", "DELETE", masters)
        user.refused(403, "denied", "POST", "/apps", app_body(fresh()))
        root.refused(400, "user not exists", "POST", creators, [name, "none"])
        assert root.do("GET", f"{creators}/role-users") == []
        root.do("POST", f"/apps/{joined}/roles/master?userId={name}")
        root.do("POST", creators, [name])
        user.do("DELETE", masters)
        user.do("POST", "/apps", app_body(fresh()))
        assert root.do("GET", f"{creators}/role-users") == [name]
        root.do("DELETE", f"{creators}?userId={name}")
        assert root.do("GET", f"{creators}?userId={name}") == {
            "hasCreateApplicationPermission": False}
    with portal_setting("configView.memberOnly.envs", "pro"):
        assert status(user, path_of(foreign := root.new_app(), env="PRO") + "/items") == 403
        assert status(user, f"{path_of(foreign)}/items") == 200
        assert status(user, path_of(joined, env="PRO") + "/items") == 200


def test_a_role_in_a_cluster_covers_its_branch() -> None:
    root, (name, user) = guarded(), ann()
    app = root.new_app()
    new_cluster(app, "east")
    ours, theirs = (root.do("POST", f"{path_of(app, cluster_name=each)}/branches")["clusterName"]
                    for each in ("east", "default"))
    root.do("POST", f"/apps/{app}/envs/DEV/clusters/east/roles/ModifyNamespacesInCluster"
                    f"?userId={name}")
    for who in (user, token_of(root, namespaces=[{"appId": "*", "clusterName": "east"}])):
        assert may_modify(who, path_of(app, cluster_name=ours))
        assert not may_modify(who, path_of(app, cluster_name=theirs))


def test_deletion_removes_permissions() -> None:
    root, (name, user) = guarded(), ann()
    app, script = root.new_app(), new_consumer(guarded())
    root.do("POST", "/apps", app_body(f"{app}0"))
    give(script, f"{app}0")
    root.new_namespace(app, "db")
    new_cluster(app, "east")
    give(script, app, "db")
    # As a directory's groups would give them.
    for role in (f"modifynamespace+{app.upper()}+DB+dev",
                 f"ModifyNamespacesInCluster+{app}+DEV+East", f"MASTER+{app}"):
        manage("POST", "/role", role=f"apollo/{role}", username=name)
    db, east = path_of(app, "db"), path_of(app, cluster_name="east")
    assert may_modify(user, db) and may_modify(script, db) and may_modify(user, east)
    assert names(root.do("GET", f"/apps/{app}/role-users")["masterUsers"]) == [name]
    root.do("DELETE", f"/apps/{app}/appnamespaces/db")
    root.new_namespace(app, "db")
    assert not may_modify(user, db) and not may_modify(script, db) and may_modify(user, east)
    root.do("DELETE", f"/envs/DEV/apps/{app}/clusters/east")
    new_cluster(app, "east")
    assert not may_modify(user, east)
    give(script, app)
    root.do("DELETE", f"/apps/{app}")
    root.do("POST", "/apps", app_body(app))
    assert not may_modify(script, path_of(app)) and may_modify(script, path_of(f"{app}0"))
    assert status(user, f"/apps/{app}/envs/DEV/accesskeys") == 403
    wait_until(lambda: f"MASTER+{app}" not in str(manage(
        "GET", "/role/list", username=name, pageNo="1", pageSize="100")), MAX_WAIT_S,
        "the accounts show it")


def test_users_are_those_of_the_accounts() -> None:
    root, name = guarded(), fresh("bob")
    script = new_consumer(root, allowManageUsers=True)
    users, switch = f"/users?operator={USER}", f"/users/enabled?operator={USER}"
    bob = {"username": name, "password": PASSWORD, "userDisplayName": "Robert", "email": "b@b.b"}
    script.do("POST", f"{users}&isCreate=true", bob)
    user = by_password(name)
    shown = {"userId": name, "name": "Robert", "email": "b@b.b", "enabled": 1}
    assert user.do("GET", "/user") == script.do("GET", f"/users/{name}") == shown
    assert script.do("GET", "/users?keyword=ROBER") == [shown]
    assert script.do("GET", "/users?keyword=rober&offset=1") == []
    for words, wrong in [("already exists", {}), ("can not be empty", {"password": ""}),
                         ("commonly used", {"username": "x", "password": "my QWERty word 1"})]:
        script.refused(400, words, "POST", f"{users}&isCreate=true", {**bob, **wrong})
    with portal_setting("apollo.portal.auth.user-password-not-allow-list", "Acme!, winter"):
        script.refused(400, "commonly used", "POST", f"{users}&isCreate=true",
                       {**bob, "username": "x", "password": "my acme! word 1"})
    script.refused(400, "user not exists", "GET", "/users/x")
    script.refused(400, "1 or 0", "PUT", switch, {"username": name})

    token, app = token_of(user), user.new_app()
    script.do("PUT", switch, {"username": name, "enabled": 0})
    assert status(user) == status(token) == 401 and not root.do("GET", f"/users?keyword={name}")
    assert root.do("GET", f"/users?keyword={name}&includeInactiveUsers=true")[0]["enabled"] == 0
    script.do("PUT", switch, {"username": name, "enabled": 1})
    user.do("POST", "/users", {"username": name, "email": "new@b.b"})
    assert token.do("GET", "/user") == {**shown, "email": "new@b.b"}

    takeover = {"username": name, "password": "mine now 2"}
    manage("POST", "/permission", role=f"apollo/Master+{app}", resource="*", action="r")
    script.refused(403, "beyond", "POST", users, takeover)
    manage("DELETE", "/permission", role=f"apollo/Master+{app}", resource="*", action="r")
    manage("POST", "/role", role="conflux/super_admin", username=name)
    for mighty in (name, ADMINISTRATOR):
        script.refused(403, "beyond", "POST", users, {**takeover, "username": mighty})
        script.refused(403, "beyond", "PUT", switch, {"username": mighty, "enabled": 0})
    script.refused(403, "beyond", "POST", f"{users}&isCreate=true", {**bob, "username": USER})
    for apollo_only in (root, token_of(root), token_of(administrator())):
        for mighty in (name, ADMINISTRATOR):
            apollo_only.refused(403, "beyond", "POST", users, {**takeover, "username": mighty})
    assert status(user) == status(by_password(ADMINISTRATOR)) == 200
    root.do("POST", users, {"username": name, "email": "other@b.b"})
    administrator().do("POST", users, takeover)
    assert status(by_password(name, takeover["password"])) == 200
    root.do("POST", f"{users}&isCreate=true", {**bob, "username": USER})
    manage("POST", "/role", role="conflux/super_admin", username=USER)
    root.refused(403, "beyond", "POST", users, {**takeover, "username": USER})
    manage("DELETE", "/user", username=USER)
    root.refused(400, "cannot be disabled", "PUT", switch,
                 {"username": ADMINISTRATOR, "enabled": 0})
    manage("DELETE", "/user", username=name)
    new_user(name)
    assert user.do("GET", "/user")["email"] == "" and status(token) == 401
    assert not root.do("GET", f"/apps/{app}/role-users")["masterUsers"]


def test_users_manage_their_tokens() -> None:
    root, (name, user) = guarded(), new_user()
    app = root.new_app()
    scope = {"operations": ["config:modify"], "appIds": [app], "envs": ["PRO"]}
    made = user.do("POST", "/user-tokens", {"name": " ci ", **scope})
    value = made.pop("tokenValue")
    assert re.fullmatch(f"apollo_pat_{made['tokenPrefix']}_[A-Za-z0-9]{{43}}", value)
    assert user.do("GET", "/user-tokens") == [made] and made["name"] == "ci"
    lasts = (datetime.datetime.fromisoformat(made["expires"])
             - datetime.datetime.fromisoformat(made["dataChangeCreatedTime"]))
    assert round(lasts / datetime.timedelta(days=1)) == 90
    token, pro = Portal(root.node, value), path_of(app, env="PRO")
    assert not may_modify(token, pro)
    root.do("POST", f"/apps/{app}/namespaces/application/roles/ModifyNamespace?userId={name}")
    assert may_modify(token, pro) and not may_modify(token, path_of(app))
    current = token.do("GET", "/user-tokens/whoami")
    assert scope.items() <= current.items() and current["allNamespaces"]
    assert {"item.create", "app.get", "item.get"} & {one["id"] for one in current["actions"]} == {
        "item.create", "app.get"}
    assert "system:admin" not in user.do("GET", "/user-tokens/capabilities")["operations"]
    wrongs: list[tuple[str, dict[str, object]]] = [
            ("can not be blank", {"name": ""}), ("Invalid user token", {"operations": [""]}),
            ("not allowed:user:manage", {"operations": ["user:manage"]}),
            ("invalid env", {"envs": ["X"]}), ("not a valid name", {"appIds": ["a*"]}),
            ("list", {"namespaces": {"appId": app}}), ("rate limit", {"rateLimit": -1}),
            ("max allowed days:365", {"expires": "2999-01-01T00:00:00.000+0800"})]
    for words, wrong in wrongs:
        user.refused(400, words, "POST", "/user-tokens", {"name": "x", **wrong})

    its = f"/user-tokens/{made['id']}"
    root.refused(404, "user token not found", "POST", f"{its}/rotate")
    second = user.do("POST", f"{its}/rotate")
    user.refused(400, "Token is not active", "POST", f"{its}/rotate")
    successor = Portal(root.node, second["tokenValue"])
    assert status(token) == 401 and may_modify(successor, pro)
    assert second["expires"] == made["expires"] and second["envs"] == ["PRO"]
    root.do("POST", f"/user-tokens/admin/{second['id']}/revoke")
    assert status(successor) == 401
    assert [one["revokedBy"] for one in root.do(
        "GET", f"/user-tokens/admin?userId={name}&status=revoked")] == [USER, name]
    root.refused(400, "Invalid user token status", "GET", "/user-tokens/admin?status=x")
    user.do("DELETE", its)
    root.do("DELETE", f"/user-tokens/admin/{second['id']}")
    assert user.do("GET", "/user-tokens") == []
    token = token_of(user)
    spare = [user.do("POST", "/user-tokens", {"name": "x"})["id"] for _ in range(99)]
    user.refused(400, "at most 100", "POST", "/user-tokens", {"name": "x"})
    user.do("POST", f"/user-tokens/{spare[0]}/revoke")
    assert status(token_of(user)) == status(token) == 200
    root.do("POST", "/users", {"username": name, "password": "another pass word 2"})
    assert status(token) == 401


def test_access_changes_apply_on_every_node_at_once() -> None:
    roots = [Portal(node) for node in cluster()]
    app, body = roots[0].new_app(), consumer_body()
    token = roots[1].do("POST", "/consumers", body)["token"]
    give(Portal(roots[2].node, token), app)
    assert may_modify(Portal(roots[0].node, token), path_of(app))
    roots[1].do("DELETE", f"/consumers/by-appId?appId={body['appId']}")
    assert [status(Portal(node, token)) for node in cluster()] == [401] * 3


def test_an_access_key_limits_reading_to_members() -> None:
    root, (name, user) = guarded(), new_user()
    app, other = root.new_app(), root.new_app()
    private, public = path_of(app), path_of(app, root.new_namespace(app, fresh("ns"), public=True))
    release = root.release(private, {"password": "s3cret"})["id"]
    open_releases = [root.release(path, {"a": "1"})["id"] for path in (public, path_of(other))]
    reads = [private, f"{private}/items", f"{private}/items/password",
             f"/apps/{app}/envs/DEV/clusters/default/namespaces/application/items/export",
             f"{private}/releases/latest", f"{private}/releases/active", path_of(app.upper()),
             f"/envs/DEV/releases/{release}", private.removesuffix("/application"),
             f"/envs/DEV/releases/comparison?baseReleaseId=0&toCompareReleaseId={release}"]

    def leaks(who: Portal) -> list[str]:
        return [path for path in reads if "s3cret" in who.ask("GET", path).text]

    def compare_with(target: str) -> int:
        return user.ask("POST", f"{path_of(other)}/items/diff", {
            "syncItems": [{"key": "password", "value": "a guess"}],
            "syncToNamespaces": [{"appId": target, "env": "DEV", "clusterName": "default",
                                  "namespaceName": "application"}]}).status

    keys = f"/apps/{app}/envs/DEV/accesskeys"
    key = f"{keys}/{root.do('POST', keys)['id']}"
    assert leaks(user) == reads, f"a disabled key protects nothing: {leaks(user)}"
    root.do("PUT", f"{key}/activation?mode=1")
    assert leaks(user) == reads and compare_with(app) == 200, "nor does one that only observes"
    root.do("PUT", f"{key}/activation?mode=0")
    assert leaks(user) == leaks(token_of(user)) == []
    assert (compare_with(app), compare_with(other)) == (403, 200)
    for path in (f"{public}/items", f"{path_of(app, env='PRO')}/items", f"{path_of(other)}/items",
                 *(f"/envs/DEV/releases/{each}" for each in open_releases)):
        assert status(user, path) == 200, path
    assert leaks(administrator()) == reads
    assert status(new_consumer(root), f"{private}/items") == 200
    root.do("POST", f"/apps/{app}/namespaces/application/roles/ModifyNamespace?userId={name}")
    assert leaks(user) == reads


def test_the_audit_log_shows_who_did_what() -> None:
    """Before the matrix, whose refusals are more than the log tells apart in a minute."""
    root, body = guarded(), consumer_body()
    app, script = root.new_app(), Portal(root.node, root.do("POST", "/consumers", body)["token"])
    assert not may_modify(script, path_of(app))
    give(script, app)
    assert may_modify(script, path_of(app)) and status(script) == 200
    audit = "/apollo/audit"
    assert root.do("GET", f"{audit}/properties") == {"enabled": True}
    last, before = root.do("GET", f"{audit}/logs?size=2")
    assert (last["operator"], last["opType"]) == (f"consumer:{body['appId']}", "CREATE")
    assert last["description"].startswith(
        f"apollo/DEV/{app}/default/application operator={USER} key="), last
    assert f"Master+{app}" in before["description"] and script.token not in str(before)
    assert root.do("GET", f"{audit}/logs?size=1&page=1") == [before]
    whole = root.node.server.data / "audit" / "audit.log"
    wait_until(lambda: any('"denied"' in line and last["operator"] in line and app in line
                           for line in whole.read_text().splitlines()), MAX_WAIT_S,
               "the refusal is in the file")
    assert root.do("GET", f"{audit}/trace?traceId={last['traceId']}") == [{"logDTO": last}]
    assert root.do("GET", f"{audit}/logs/by-name-or-type-or-operator?query={body['appId']}") == [
        last]
    made = root.do("GET", f"{audit}/logs/opName?opName=POST+/openapi/v1/apps")[0]
    assert made["description"] == f"apollo appId={app}"
    named = f"{audit}/logs/opName?opName={urllib.parse.quote(before['opName'])}"
    assert root.do("GET", f"{named}&startDate=2020-01-01+00:00:00.0")[0] == before
    assert root.do("GET", f"{named}&endDate=2020-01-01") == []
    root.refused(400, "must be a time", "GET", f"{named}&endDate=soon")
    root.refused(400, "method and route", "GET", f"{audit}/logs/opName?opName=App.create")
    root.refused(400, "does not record field values", "GET", f"{audit}/logs/dataInfluences/field")
