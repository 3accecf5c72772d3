"""Every route of the Open API, asked by every kind of caller. A route without a case fails."""

import base64
import dataclasses
import json
import re
import subprocess
from typing import Any

from apis.apollo.callers import (
    administrator,
    give,
    guarded,
    manage,
    new_consumer,
    new_user,
    token_of,
)
from apis.apollo.shared import RUNNING, USER, Portal, fresh, path_of
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.http_client import Response

Who = frozenset[str]


def who(names: str) -> Who:
    return frozenset(names.split())


# `elsewhere` has all roles, but in another application, environment, cluster or namespace.
# `plain` has all that Nacos' permissions can give. Tokens are the administrator's, but `of-plain`.
ROOTS = who("admin-token administrator")
USERS = ROOTS | who("plain master modifier releaser cluster-modifier cluster-releaser elsewhere")
CONSUMERS = who("c:plain c:master c:namespace c:system c:elsewhere")
HERE = who("t:all t:of-plain t:read t:modify t:release t:structure t:roles t:system")
TOKENS = HERE | who("t:other-app t:other-env t:other-name")
KNOWN = USERS | CONSUMERS | TOKENS
ALL = KNOWN | who("nobody stranger")
SCOPES: dict[str, dict[str, Any]] = {
    "all": {}, "read": {"operations": ["config:read"]},
    "modify": {"operations": ["config:modify"], "appIds": ["APP"], "envs": ["DEV"]},
    "release": {"operations": ["config:release"], "namespaces": [
        {"appId": "APP", "clusterName": "default", "namespaceName": "application"}]},
    "structure": {"operations": ["namespace:create", "namespace:delete", "cluster:create",
                                 "app:create"]},
    "roles": {"operations": ["app:manage-role"]},
    "system": {"operations": ["system:admin", "user:manage"]},
    "other-app": {"appIds": ["OTHER"]}, "other-env": {"envs": ["PRO"]},
    "other-name": {"namespaces": [{"appId": "APP", "namespaceName": "side"}]}}

SUPER = ROOTS | who("t:all t:system")
SEE = KNOWN - who("t:other-app")
READ = USERS | CONSUMERS | who("t:all t:of-plain t:read")
READ_RELEASES = READ - who("c:plain c:system c:elsewhere")
BOTH = ROOTS | who("c:master c:namespace t:all")
MODIFY = BOTH | who("modifier cluster-modifier t:modify")
RELEASE = BOTH | who("releaser cluster-releaser t:release")
MASTERS = ROOTS | who("master c:master t:all")
BUILD = MASTERS | who("t:structure")
APP_ADMINS = MASTERS | who("t:roles t:system")
CREATE_APPS = USERS | who("c:system t:all t:of-plain t:structure")
MANAGE_USERS = SUPER | who("c:system")
SEE_ROLES = USERS | CONSUMERS | APP_ADMINS
SEE_SYSTEM = USERS | CONSUMERS | SUPER


@dataclasses.dataclass(frozen=True)
class Case:
    who: Who
    query: str = ""
    body: Any = None
    # Values of the path that are not the scene's.
    at: dict[str, str] = dataclasses.field(default_factory=dict)
    # A list leaves out what is not for its reader; this is in it for the others.
    shows: str = ""
    # For the first admitted caller; the others may find it done.
    status: int = 200


APP = "/apps/{appId}"
CLUSTER = "/envs/{env}/apps/{appId}/clusters/{clusterName}"
NS = CLUSTER + "/namespaces/{namespaceName}"
BRANCH = NS + "/branches/{branchName}"
IN_CLUSTER = APP + "/envs/{env}/clusters/{clusterName}"
IN_NS = IN_CLUSTER + "/namespaces/{namespaceName}"
ALL_ENVS = APP + "/namespaces/{namespaceName}"
ONE_ENV = APP + "/envs/{env}/namespaces/{namespaceName}"
KEYS = APP + "/envs/{env}/accesskeys"
LINKS = "/envs/{env}/apps/{appId}/nacos-links"
CREATORS = "/system/roles/create-application"
CONFIG_DB = "/server/envs/{env}/config-db/config"
AUDIT = "/apollo/audit"

AN_APP = {"appId": "{appId}", "name": "x", "orgId": "TEST1", "ownerName": USER}
ITEM = {"key": "{key}", "value": "2", "dataChangeCreatedBy": USER, "dataChangeLastModifiedBy": USER}
TEXT = {"namespaceId": "{namespaceId}", "format": "properties", "configText": "kept = 3"}
PLACE = {"appId": "{appId}", "env": "DEV", "clusterName": "default"}
SYNC = {"syncToNamespaces": [{**PLACE, "namespaceName": "application"}], "syncItems": [ITEM]}
TITLE = {"releaseTitle": "t", "releasedBy": USER}
NAMED = "appId={appId}&clusterName=default&namespaceName=application"
FOR_USER = "userId={userId}"
SPARE = {"namespaceName": "spare"}
MODIFIER, IN_A_CLUSTER = {"roleType": "ModifyNamespace"}, {"roleType": "ModifyNamespacesInCluster"}


def each(case: Case, method: str, front: str, *ends: str) -> list[tuple[str, Case]]:
    return [(f"{method} {front}{end}", case) for end in ends or [""]]


# In an order in which each finds what it needs.
CASES: list[tuple[str, Case]] = [
    *each(Case(KNOWN), "GET", "", "/envs", "/organizations", "//organizations", "/apps/authorized",
          "/apps/by-self"),
    *each(Case(SEE, shows="{appId}"), "GET", "", "/apps", "/appnamespaces"),
    ("GET /apps/search/by-appid-or-name", Case(SEE - CONSUMERS, "query={appId}", shows="{appId}")),
    ("GET /apps/search/by-text", Case(SEE - CONSUMERS, "query={appId}", shows="{appId}")),
    ("GET /apps/search/by-text", Case(READ - CONSUMERS, "query=THE+SECRET", shows="{appId}")),
    (f"GET {NS}/details", Case(READ - CONSUMERS, shows="the secret")),
    *each(Case(SEE), "GET", APP, "", "/envclusters", "/env-cluster-info", "/miss-envs",
          "/appnamespaces", "/namespaces/releases/status"),
    *each(Case(SEE), "GET",
          APP + "/appnamespaces/{namespaceName}", "", "/usage"),
    ("POST /apps", Case(CREATE_APPS, body={"app": {**AN_APP, "appId": "{new}"}})),
    ("POST /apps/envs/{env}", Case(CREATE_APPS, body={**AN_APP, "appId": "{new}"})),
    (f"PUT {APP}", Case(APP_ADMINS, body=AN_APP)),
    *each(Case(READ), "GET", "", CLUSTER, IN_CLUSTER + "/missing-namespaces", IN_NS + "/usage",
          LINKS),
    (f"GET {CLUSTER}/namespaces", Case(READ, shows="the secret")),
    ("GET /envs/{env}/appnamespaces/{namespaceName}/instances",
     Case(READ, at={"namespaceName": "{public}"}, shows="{appId}")),
    *each(Case(READ), "GET", NS, "", "/items", "/items/{key}", "/encodedItems/{encodedKey}",
          "/lock", "/branches", "/branches/{branchName}/items", "/branches/{branchName}/rules"),
    (f"GET {NS}/associated-public-namespace", Case(READ, at={"namespaceName": "{public}"})),
    *each(Case(READ - CONSUMERS), "GET", IN_NS, "/commits", "/items/export"),
    *each(Case(READ_RELEASES), "GET", "", NS + "/releases/latest", NS + "/releases/active",
          NS + "/instances", IN_NS + "/releases/histories", "/envs/{env}/releases/{releaseId}"),
    ("GET /envs/{env}/releases/comparison",
     Case(READ_RELEASES, "baseReleaseId=0&toCompareReleaseId={releaseId}")),
    *each(Case(READ_RELEASES, NAMED + "&releaseId={releaseId}&releaseIds={releaseId}"), "GET",
          "/envs/{env}/instances/by-", "release", "namespace", "namespace-and-releases-not-in"),

    (f"POST {NS}/items", Case(MODIFY, body={**ITEM, "key": "{new}"})),
    *each(Case(MODIFY, body=ITEM), "PUT", NS, "/items/{key}", "/encodedItems/{encodedKey}"),
    (f"DELETE {NS}/items/{{key}}", Case(MODIFY)),
    *[(f"POST {NS}/items/{{action}}", Case(may, body=body, at={"action": action}))
      for action, may, body in [("diff", READ, SYNC), ("synchronize", MODIFY, SYNC),
                                ("validation", MODIFY, TEXT), ("revocation", MODIFY, None)]],
    (f"DELETE {NS}/encodedItems/{{encodedKey}}", Case(MODIFY)),
    (f"PUT {NS}/items", Case(MODIFY, body=TEXT)),
    (f"POST {IN_NS}/items/import", Case(MODIFY - CONSUMERS, status=400)),
    (f"PUT {BRANCH}/rules",
     Case(MODIFY | who("releaser cluster-releaser"), body={"ruleItems": []})),
    *each(Case(RELEASE, body={**TITLE, "grayDelKeys": ["x"]}), "POST", "", NS + "/releases",
          BRANCH + "/releases", BRANCH + "/gray-del-releases"),
    *each(Case(RELEASE, "deleteBranch=false", TITLE), "POST", BRANCH, "", "/merge"),
    (f"DELETE {BRANCH}", Case(RELEASE)),
    (f"POST {NS}/branches", Case(MODIFY - who("c:namespace"))),
    (f"GET {NS}/gray", Case(READ)),
    (f"PUT {NS}/gray/merge", Case(RELEASE)),
    (f"POST {NS}/gray", Case(MODIFY - who("c:namespace"), body={"rules": []}, status=201)),
    (f"DELETE {NS}/gray", Case(MODIFY | RELEASE)),
    (f"DELETE {NS}/lock", Case(MODIFY)),
    (f"POST {NS}/lock", Case(MODIFY)),
    ("PUT /envs/{env}/releases/{releaseId}/rollback",
     Case(RELEASE, at={"releaseId": "{latest}"})),

    ("POST /envs/{env}/apps/{appId}/clusters",
     Case(BUILD, body={"appId": "{appId}", "name": "{new}", "dataChangeCreatedBy": USER})),
    (f"DELETE {CLUSTER}", Case(SUPER | who("c:master"), at={"clusterName": "west"})),
    (f"POST {APP}/appnamespaces", Case(BUILD, body={
        "appId": "{appId}", "name": "{new}", "format": "properties", "dataChangeCreatedBy": USER})),
    (f"DELETE {IN_NS}", Case(BUILD, at=SPARE)),
    ("POST /namespaces", Case(BUILD, body=[{**PLACE, "appNamespaceName": "spare"}])),
    (f"POST {IN_CLUSTER}/missing-namespaces", Case(BUILD)),
    (f"DELETE {APP}/appnamespaces/{{namespaceName}}", Case(BUILD, at=SPARE)),
    # It takes the permission to read the config, too.
    (f"PUT {LINKS}/{{namespaceName}}",
     Case(ROOTS, at=SPARE, body={"dataId": "none.properties"}, status=404)),
    (f"DELETE {LINKS}/{{namespaceName}}", Case(BUILD, at=SPARE, status=404)),
    *[(f"{method} {KEYS}{end}", Case(APP_ADMINS)) for method, end in [
        ("GET", ""), ("POST", ""), ("PUT", "/{accessKeyId}/activation"),
        ("PUT", "/{accessKeyId}/deactivation"), ("DELETE", "/{accessKeyId}")]],
    (f"GET {APP}/accesskeys", Case(APP_ADMINS)),
    *[(f"{method} {APP}/accesskeys/{{accessKeyId}}{end}",
       Case(APP_ADMINS, body={"enabled": False}, at={"accessKeyId": "{otherKeyId}"}))
      for method, end in [("GET", ""), ("PUT", "/enable"), ("DELETE", "")]],
    (f"GET {IN_CLUSTER}/export", Case(APP_ADMINS - CONSUMERS)),
    (f"POST {IN_CLUSTER}/import", Case(APP_ADMINS - CONSUMERS, status=400)),

    *[(f"GET {front}{end}", Case(SEE_ROLES, FOR_USER))
      for front in (APP, ALL_ENVS, ONE_ENV, IN_CLUSTER + "/namespaces")
      for end in ("/role-users", "/permissions/{permissionType}")],
    *each(Case(APP_ADMINS), "POST", "", ALL_ENVS + "/permission-init",
          IN_CLUSTER + "/namespaces/permission-init"),
    *[(f"{method} {front}/roles/{{roleType}}", Case(may, FOR_USER, at=at))
      for front, may, at in [(ALL_ENVS, APP_ADMINS, MODIFIER), (ONE_ENV, APP_ADMINS, MODIFIER),
                             (IN_CLUSTER, APP_ADMINS, IN_A_CLUSTER),
                             (APP, APP_ADMINS - CONSUMERS, {"roleType": "Master"})]
      for method in ("POST", "DELETE")],
    *each(Case(SUPER, FOR_USER, ["{userId}"]), "POST", "", APP + "/roles/master", CREATORS),
    *each(Case(SUPER, FOR_USER), "DELETE", "", APP + "/roles/master", CREATORS),
    *each(Case(SEE_SYSTEM, FOR_USER), "GET", "", "/permissions/root", CREATORS,
          "/system/role/manage-app-master"),

    ("GET /user", Case(USERS | TOKENS)),
    *each(Case(USERS | MANAGE_USERS), "GET", "/users", "", "/{userId}"),
    ("POST /users", Case(MANAGE_USERS, body={"username": "{userId}", "email": "a@b.c"})),
    ("PUT /users/enabled", Case(MANAGE_USERS, body={"username": "{userId}", "enabled": 1})),
    *each(Case(TOKENS), "GET", "/user-tokens", "/current", "/current/capabilities", "/whoami"),
    *each(Case(USERS), "GET", "/user-tokens", "", "/capabilities"),
    ("POST /user-tokens", Case(USERS, body={"name": "x"})),
    # For all but its owner, it does not exist.
    *each(Case(USERS, status=404), "POST", "/user-tokens/{id}", "/rotate", "/revoke"),
    ("DELETE /user-tokens/{id}", Case(USERS, status=404)),
    ("GET /user-tokens/admin", Case(ROOTS)),
    ("POST /user-tokens/admin/{id}/revoke", Case(ROOTS)),
    ("DELETE /user-tokens/admin/{id}", Case(ROOTS)),
    ("POST /consumers", Case(SUPER, body={**AN_APP, "token": "{appId}"})),
    ("POST /consumers/{token}/assign-role",
     Case(SUPER, "type=AppRole", AN_APP, at={"token": "{appId}"})),
    *each(Case(SUPER, "appId={appId}"), "GET", "", "/consumers", "/consumer-tokens/by-appId"),
    ("DELETE /consumers/by-appId", Case(SUPER, "appId={appId}")),

    (f"GET {AUDIT}/properties", Case(USERS | TOKENS)),
    *each(Case(SUPER, "opName=POST+/openapi/v1/apps&traceId=1&query=x"), "GET", AUDIT, "/logs",
          "/logs/opName", "/trace", "/logs/by-name-or-type-or-operator"),
    (f"GET {AUDIT}/logs/dataInfluences/field", Case(SUPER, status=400)),
    *[(f"{method} {front}", Case(SUPER, f"key={key}&cluster=default", {"key": key, "value": value}))
      for front, key, value in [("/server/portal-db/config", "user.token.maxExpireDays", "365"),
                                (CONFIG_DB, "item.key.length.limit", "128")]
      for method in ("POST", "DELETE")],
    *each(Case(SUPER, "envs=DEV&key=kept"), "GET", "", CREATORS + "/role-users", "/system-info",
          "/server/portal-db/config/find-all-config", CONFIG_DB + "/find-all-config",
          "/configs/export", "/global-search/item-info/by-key-or-value"),
    ("POST /server/notification-ids/shorten", Case(SUPER)),
    ("GET /system-info/health", Case(SUPER, "instanceId=none", status=400)),
    *each(Case(SUPER, "envs=DEV", {}, status=400), "POST", "", "/import", "/configs/import",
          "/envs/{env}/migration", "/envs/{env}/migration/comparison"),
    (f"GET {APP}/clients", Case(SEE)),
    ("GET /metrics/clients", Case(SUPER)),
    ("POST /metrics/clients/cleanup", Case(SUPER)),
    # Late, because the new keys are enabled and restrict who can read the application.
    (f"POST {APP}/accesskeys", Case(APP_ADMINS, "env=PRO", status=201)),
    (f"DELETE {APP}", Case(SUPER)),
]


class Scene:
    """An application with something of everything, and all callers."""

    def __init__(self) -> None:
        self.root = root = guarded()
        self.line = root.node.connect()
        RUNNING.callback(self.line.close)
        self.app, self.other = app, _ = root.new_app(), root.new_app()
        self.namespace = namespace = path_of(app)
        public = root.new_namespace(self.other, fresh("public"), public=True)
        root.do("POST", "/namespaces", [{**PLACE, "appId": app, "appNamespaceName": public}])
        for name in ("spare", "side", fresh("public")):
            root.new_namespace(app, name, public=name.startswith("public"))
        for name in ("east", "west"):
            root.do("POST", f"/envs/DEV/apps/{app}/clusters", {"appId": app, "name": name})
        name, bystander = new_user()
        self.words = {
            "appId": app, "env": "DEV", "clusterName": "default", "namespaceName": "application",
            "public": public, "permissionType": "AssignRole",
            "key": "kept", "encodedKey": base64.b64encode(b"kept").decode(), "userId": name,
            "releaseId": root.release(namespace, {"kept": "the secret"})["id"],
            "namespaceId": root.do("GET", f"{namespace}?extendInfo=true")
            ["items"][0]["extendInfo"]["namespaceId"],
            "branchName": root.do("POST", f"{namespace}/branches")["clusterName"],
            "accessKeyId": root.do("POST", f"/apps/{app}/envs/DEV/accesskeys")["id"],
            "otherKeyId": root.do("POST", f"/apps/{app}/envs/PRO/accesskeys")["id"],
            "id": bystander.do("POST", "/user-tokens", {"name": "x"})["id"]}
        self.callers = {"nobody": Portal(root.node, ""), "stranger": Portal(root.node, "unknown"),
                        "admin-token": root, "administrator": administrator()}
        self.add_users()
        self.add_consumers()
        self.add_tokens()
        assert set(self.callers) == ALL

    def add_users(self) -> None:
        app = self.app
        for kind, roles in {
                "plain": [], "master": [f"Master+{app}"],
                "modifier": [f"ModifyNamespace+{app}+application"],
                "releaser": [f"ReleaseNamespace+{app}+application+DEV"],
                "cluster-modifier": [f"ModifyNamespacesInCluster+{app}+DEV+default"],
                "cluster-releaser": [f"ReleaseNamespacesInCluster+{app}+DEV+default"],
                "elsewhere": [f"Master+{self.other}", "Master+*", f"ManageAppMaster+{app}", *(
                    act + where for act in ("Modify", "Release") for where in (
                        f"Namespace+{app}+side", f"Namespace+{app}+application+PRO",
                        f"NamespacesInCluster+{app}+DEV+east",
                        f"NamespacesInCluster+{app}+PRO+default"))]}.items():
            name, self.callers[kind] = new_user()
            for role in roles:
                manage("POST", "/role", role=f"apollo/{role}", username=name)
            if not roles:
                manage("POST", "/role", role=f"apollo/{name}", username=name)
                manage("POST", "/permission", role=f"apollo/{name}", resource="*", action="rw")

    def add_consumers(self) -> None:
        for kind in CONSUMERS:
            self.callers[kind] = new_consumer(self.root, allowManageUsers=kind == "c:system",
                                              allowCreateApplication=kind == "c:system")
        give(self.callers["c:master"], self.app)
        give(self.callers["c:namespace"], self.app, "application", "DEV")
        give(self.callers["c:elsewhere"], self.other)
        give(self.callers["c:elsewhere"], self.app, "side")
        give(self.callers["c:elsewhere"], self.app, "application", "PRO")

    def add_tokens(self) -> None:
        for kind, scope in SCOPES.items():
            self.callers[f"t:{kind}"] = token_of(administrator(), **json.loads(
                json.dumps(scope).replace("APP", self.app).replace("OTHER", self.other)))
        self.callers["t:of-plain"] = token_of(self.callers["plain"])

    def lets_in(self, caller: str, route: str, case: Case, is_first: bool) -> bool:
        words = {**self.words, "new": fresh("new")}
        if "{latest}" in case.at.values():
            words["latest"] = self.root.do("GET", f"{self.namespace}/releases/latest")["id"]

        def fill(text: str) -> str:
            return re.sub(r"\{(\w+)\}", lambda name: str(words[name[1]]), text)

        words |= {name: fill(value) for name, value in case.at.items()}
        method, path = route.split()
        self.line.request(method, fill(f"/openapi/v1{path}?operator={USER}&{case.query}"),
                          None if case.body is None else fill(json.dumps(case.body)),
                          {"Authorization": self.callers[caller].token})
        got = self.line.getresponse()
        answer = Response(got.status, got.headers, got.read())
        if answer.status == (403 if caller in KNOWN else 401):
            return False
        later = [] if is_first or method == "GET" else [200, 400, 404, 409]
        assert answer.status in [case.status, *later], f"{route} by {caller}: {answer}"
        return fill(case.shows) in answer.text


def test_every_route_allows_only_the_expected_roles() -> None:
    listed = subprocess.run([guarded().node.server.binary, "--list-interfaces"],
                            capture_output=True, text=True, check=True, timeout=MAX_WAIT_S).stdout
    routes = {" ".join(one) for one in re.findall(r"(?m)^apollo (\w+) /openapi/v1(/.*)$", listed)}
    assert routes == set(dict(CASES)), routes ^ set(dict(CASES))
    scene = Scene()
    verdicts = []
    for route, case in CASES:
        order = [*sorted(ALL - case.who), *sorted(case.who)]
        verdicts += [(route, caller, caller in case.who,
                      scene.lets_in(caller, route, case, caller == min(case.who)))
                     for caller in order]
    admitted = [(route, caller) for route, caller, may, was in verdicts if was and not may]
    denied = [(route, caller) for route, caller, may, was in verdicts if may and not was]
    print(f"board: access_cases={len(verdicts)} wrongly_let_in={len(admitted)}")
    assert not admitted and not denied, f"admitted: {admitted}; denied: {denied}"


def test_a_token_lists_what_the_matrix_allows() -> None:
    def shape(route: str) -> str:
        return re.sub(r"\{\w+\}", "{}", route.replace("/openapi/v1", ""))

    cases = {shape(route.replace("{action}", case.at.get("action", ""))): case
             for route, case in CASES}
    for action in token_of(guarded()).do("GET", "/user-tokens/current")["actions"]:
        may = cases[shape(f"{action['method']} {action['path']}")].who
        needs = set(action["requiredOperations"])
        for kind in ("read", "structure", "roles", "system"):
            is_listed = not needs or bool(needs & set(SCOPES[kind]["operations"]))
            assert is_listed == (f"t:{kind}" in may), f"{action['id']}: {kind}"
