"""Every route of the API, asked by everybody. A route without a case here fails."""

import contextlib
import dataclasses
import functools
import json
import re
import subprocess
import urllib.parse
from collections.abc import Callable
from typing import Any

from apis.conflux.grpc_calls import call
from apis.conflux.shared import Config, create, fresh, guarded, nacos, ok
from apis.conflux.stubs import pb
from apis.conflux.tenants import make_tenant, member
from apis.conflux.watches import grpc_watch
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_stubs import code_of
from harness.support.http_client import Response

Who = frozenset[str]
SUPER_ADMINS = frozenset({"administrator", "super_admin"})
ADMINS = SUPER_ADMINS | {"admin"}
WRITERS = ADMINS | {"developer"}
READERS = WRITERS | {"viewer"}
CLUSTER_ADMINS = SUPER_ADMINS | {"cluster_admin"}
OPERATORS = CLUSTER_ADMINS | {"cluster_operator"}
OBSERVERS = OPERATORS | {"cluster_viewer"}
# `wild` has all that Nacos' permissions can give.
USERS = READERS | OBSERVERS | {"no roles", "wild", "another admin"}
ALL = USERS | {"nobody"}

CONTENT = {"content": "n = 2\n"}
RULE = {"resource": "/tenants/{tenant}/apps/other/*", "action": "read"}
KEY = "{tenant}/shop/prod/app.toml"


@dataclasses.dataclass(frozen=True)
class Case:
    """`{word}` in any text is filled in by `Scene`."""
    who: Who
    body: Any = None
    query: str = ""
    # What it answers those who may, if that is no success.
    status: int = 0
    # An answer without this text has shown or done nothing, whatever its status.
    shows: str = ""
    # It uses up the config.
    deletes: bool = False
    # How it refuses, beside 401 and 403.
    hides: bool = False


def of_a_config(at: str) -> dict[str, Case]:
    return {
        f"GET {at}": Case(READERS),
        f"PUT {at}": Case(WRITERS, {"schema": "{}"}),
        f"PATCH {at}": Case(WRITERS, {"schema": None}),
        f"DELETE {at}": Case(ADMINS, deletes=True),
        f"GET {at}/versions": Case(READERS),
        f"POST {at}/versions": Case(WRITERS, CONTENT),
        f"GET {at}/versions/{{version_id}}": Case(READERS),
        f"GET {at}/releases": Case(READERS),
        f"PUT {at}/releases": Case(WRITERS, [{"labels": {}, "version_id": 1, "priority": 0}]),
        f"POST {at}/publish": Case(WRITERS, CONTENT),
        f"POST {at}/rollback": Case(WRITERS, {"version_id": 1}),
        f"GET {at}/resolve": Case(READERS),
    }


def of_proposals(at: str) -> dict[str, Case]:
    return {
        f"GET {at}": Case(READERS, query="tenant={tenant}&config_id={approved}", shows="prop-"),
        f"GET {at}/{{id}}": Case(READERS),
        f"POST {at}/{{id}}/approve": Case(WRITERS, {}),
        f"POST {at}/{{id}}/reject": Case(WRITERS, {}),
        # Only its proposer can.
        f"POST {at}/{{id}}/cancel": Case(frozenset({"proposer"}), {}),
    }


NAME = "{tenant}/{app}/{env}/{name}"
NEW = {"namespace": {"tenant": "{tenant}", "app": "shop", "env": "prod"}, "name": "{new}",
       **CONTENT}
FETCH = '{ fetch(key: "' + KEY + '") { content } }'
# By their paths without /api/v1 and /v1. The one node here changes no members: 409.
CASES: dict[str, Case] = {
    "GET /health": Case(ALL), "GET /ready": Case(ALL), "GET /metrics": Case(ALL),
    "POST /login": Case(ALL, {}, status=400),
    "POST /auth/login": Case(ALL, {}, status=400),
    "POST /auth/refresh": Case(ALL, {"refresh_token": "{refresh}"}),
    f"GET /fetch/config/{NAME}": Case(READERS, hides=True),
    f"GET /fetch/configs/{NAME}": Case(READERS, hides=True),
    "GET /watch": Case(READERS, query=f"key={KEY}", hides=True),
    "GET /graphql": Case(READERS, query=f"query={FETCH}", shows="n = "),
    "POST /graphql": Case(WRITERS, {"query": 'mutation { rollback(key: "' + KEY
                                    + '", versionId: 1) { __typename } }'}, shows="Released"),
    "GET /graphql/schema": Case(USERS),
    "GET /mgt/configs": Case(READERS, query="tenant={tenant}", shows="latest_version_id"),
    "POST /mgt/configs": Case(WRITERS, NEW),
    "POST /tenants/{tenant}/configs": Case(WRITERS, NEW),
    "PUT /tenants/{tenant}/apps/{app}/envs/{env}/configs/{name}": Case(WRITERS, CONTENT),
    **of_a_config("/mgt/configs/{id}"), **of_a_config(f"/configs/{NAME}"),
    "GET /mgt/configs/{id}/nacos": Case(READERS),
    "POST /releases/canary": Case(USERS, {}, status=501),
    **of_proposals("/proposals"), **of_proposals("/mgt/proposals"),
    "POST /_config/webhooks": Case(ADMINS, {"tenant": "{idle}", "name": "{new}",
                                            "target_url": "{nowhere}"}),
    "GET /_config/webhooks": Case(ADMINS, shows="{idle}"),
    "DELETE /_config/webhooks/{id}": Case(ADMINS),
    "POST /_config/rewrap": Case(ADMINS, {"tenant": "{idle}"}),
    "POST /sa/tenants": Case(SUPER_ADMINS, {"name": "{new}"}),
    "GET /sa/tenants": Case(SUPER_ADMINS),
    "GET /sa/tenants/{tenant}": Case(SUPER_ADMINS),
    "DELETE /sa/tenants/{tenant}": Case(SUPER_ADMINS),
    "PUT /sa/tenants/{tenant}/quotas": Case(SUPER_ADMINS, {}),
    "POST /sa/tenants/{tenant}/suspend": Case(SUPER_ADMINS),
    "POST /sa/tenants/{tenant}/resume": Case(SUPER_ADMINS),
    "GET /tenants/{tenant}/status": Case(READERS),
    "GET /tenants/{tenant}/audit": Case(ADMINS, query="limit=1"),
    "GET /tenants/{tenant}/applications": Case(READERS),
    "POST /tenants/{tenant}/applications": Case(ADMINS, {"name": "{new}"}),
    "DELETE /tenants/{tenant}/applications/{app}": Case(ADMINS, status=409),
    "GET /tenants/{tenant}/users": Case(ADMINS),
    "POST /tenants/{tenant}/users": Case(ADMINS, {"username": "{user}"}),
    "GET /tenants/{tenant}/users/{user}/roles": Case(ADMINS),
    "POST /tenants/{tenant}/users/{user}/roles": Case(ADMINS, {"role": "qa"}),
    "DELETE /tenants/{tenant}/users/{user}/roles/{role}": Case(ADMINS),
    "GET /tenants/{tenant}/roles": Case(READERS),
    "GET /tenants/{tenant}/roles/{role}/permissions": Case(ADMINS),
    "POST /tenants/{tenant}/roles/{role}/permissions": Case(ADMINS, RULE),
    "DELETE /tenants/{tenant}/roles/{role}/permissions": Case(ADMINS, RULE),
    "POST /_auth/roles/{role}/permissions": Case(ADMINS, RULE),
    "POST /_auth/check": Case(ADMINS, {"user_id": "{user}", "tenant": "{tenant}", **RULE}),
    "POST /_auth/reload": Case(SUPER_ADMINS),
    "GET /_cluster/status": Case(ALL),
    "GET /_cluster/leader": Case(OBSERVERS),
    "GET /_cluster/nodes": Case(OBSERVERS),
    **{route: Case(OPERATORS, status=409) for route in (
        "POST /_cluster/nodes", "DELETE /_cluster/nodes/{node_id}", "POST /mgt/cluster/add-node",
        "POST /_cluster/leader/transfer", "POST /mgt/cluster/remove-node",
        "POST /mgt/cluster/transfer-leader")},
    **{f"POST {path}": Case(CLUSTER_ADMINS, status=501) for path in (
        "/_cluster/initialize", "/_cluster/backup", "/_cluster/restore",
        "/mgt/cluster/restore-from-backup")},
    "POST /_cluster/gc": Case(SUPER_ADMINS),
    "GET /_cluster/gc/status": Case(SUPER_ADMINS),
    "GET /_cluster/gc/configs/{id}": Case(READERS),
    "GET /_cluster/gc/configs/{id}/preview": Case(READERS),
}


class Scene:
    """A tenant with its people, and things to ask for."""

    def __init__(self) -> None:
        self.node, self.root = node, root = guarded()
        self.tenant = tenant = make_tenant(node, root, max_versions_per_config=0)
        # Its webhooks are never called.
        self.idle = make_tenant(node, root)
        self.people = {role: member(tenant, role) for role in (
            "admin", "developer", "viewer", "super_admin", "cluster_admin", "cluster_operator",
            "cluster_viewer", "no_roles", "wild")}
        self.people["another admin"] = member(make_tenant(node, root), "admin")
        self.people["no roles"] = self.people.pop("no_roles")
        self.people["proposer"] = member(tenant, "developer")
        self.send("DELETE", f"/tenants/{tenant}/users/{self.people['no roles'][0]}/roles/no_roles")
        self.send("POST", f"/tenants/{self.idle}/users", {"username": self.people["admin"][0],
                                                          "role": "admin"})
        wild = fresh("wild")
        nacos(node, "/v3/auth/role", root, role=wild, username=self.people["wild"][0])
        for resource in ("*", "*:*:*"):
            nacos(node, "/v3/auth/permission", root, role=wild, resource=resource, action="rw")
        self.bystander = self.send("POST", f"/tenants/{tenant}/users", {"username": fresh("user")})
        self.tokens = {"nobody": "", "administrator": root,
                       **{name: token for name, (_, token) in self.people.items()}}
        self.config = create(node, tenant=tenant, token=root)
        self.approved = create(node, name="approved.toml", tenant=tenant,
                               token=self.tokens["proposer"], approval_settings={"required": True})

    def send(self, method: str, path: str, body: Any = None) -> Any:
        answer = self.node.ask(method, path, body, token=self.root)
        assert answer.status < 300, answer
        return answer.json

    @functools.cached_property
    def refresh(self) -> str:
        return str(self.send("POST", "/login", self.bystander)["refresh_token"])

    def proposal(self) -> str:
        made = ok(self.approved.ask("POST", "/rollback", {"version_id": 1}), 202)
        return str(made["proposal_id"])

    def webhook(self) -> int:
        return int(self.send("POST", "/_config/webhooks", {
            "tenant": self.idle, "name": fresh(), "target_url": self.node.url})["id"])

    def words(self, path: str, case: Case) -> dict[str, object]:
        """Good for one request that is admitted, and any number before it that are not."""
        config: Config = self.config
        if case.deletes:
            config = create(self.node, name=fresh(), tenant=self.tenant, token=self.root)
        makers: dict[str, Callable[[], object]] = {"/proposals": self.proposal,
                                                   "/webhooks": self.webhook}
        return {"id": next((make() for part, make in makers.items() if part in path), config.id),
                "tenant": make_tenant(self.node, self.root) if "/sa/" in path else self.tenant,
                "app": "shop", "env": "prod", "name": config.name, "version_id": 1, "node_id": 1,
                "user": self.bystander["username"], "role": "qa", "new": fresh("new"),
                "idle": self.idle, "approved": self.approved.id, "nowhere": self.node.url,
                "refresh": self.refresh}

    def ask(self, who: str, method: str, target: str, body: Any) -> Response:
        if "/watch" not in target:
            return self.node.ask(method, target, body, token=self.tokens[who])
        with contextlib.closing(self.node.connect()) as line:
            line.request(method, target, headers={"Authorization": f"Bearer {self.tokens[who]}"})
            with line.getresponse() as endless:
                return Response(endless.status, endless.headers, b"")


def is_admitted(scene: Scene, who: str, route: str, case: Case, words: dict[str, object]) -> bool:
    def fill(text: str) -> str:
        return re.sub(r"\{(\w+)\}", lambda word: str(words[word[1]]), text)

    method, path = route.split()
    query = urllib.parse.quote(fill(case.query), safe="=&")
    answer = scene.ask(who, method, fill(path) + (f"?{query}" if query else ""),
                       json.loads(fill(json.dumps(case.body))))
    if answer.status == (401 if who == "nobody" else 403) or (case.hides and answer.status == 404):
        return False
    assert answer.status == case.status if case.status else answer.status < 300, (
        f"{route} by {who}: {answer}")
    return fill(case.shows) in answer.text


def verdicts_of_grpc(scene: Scene) -> list[tuple[str, str, bool, bool]]:
    """Method, who, whether they may, and whether they were admitted."""
    config = scene.config

    def watch(token: str) -> None:
        stream = grpc_watch(scene.node, [config.path], token)
        next(stream)
        stream.cancel()

    methods: dict[str, tuple[Who, Callable[[str], object]]] = {
        "Watch": (READERS, watch),
        "FetchConfig": (READERS, lambda token: call(config, "Fetch", token=token)),
        "PublishConfig": (WRITERS, lambda token: call(config, "Publish", token=token, version=1)),
        "RollbackConfig": (WRITERS, lambda token: call(config, "Rollback", token=token, version=1))}
    services = pb.DESCRIPTOR.services_by_name.values()
    assert set(methods) == {method.name for service in services for method in service.methods}
    return [(name, who, who in may, code_of(ask, scene.tokens[who]) == "OK")
            for name, (may, ask) in methods.items() for who in sorted(ALL)]


def test_every_route_allows_only_the_expected_roles() -> None:
    listed = subprocess.run([guarded()[0].server.binary, "--list-interfaces"], capture_output=True,
                            text=True, check=True, timeout=MAX_WAIT_S).stdout
    routes = {route: re.sub(r" (/api)?/v1/", " /", route)
              for route in re.findall(r"(?m)^conflux (\w+ /.*)$", listed)}
    assert set(routes.values()) == set(CASES), set(routes.values()) ^ set(CASES)
    scene = Scene()
    verdicts = verdicts_of_grpc(scene)
    for route, key in routes.items():
        case = CASES[key]
        words = scene.words(route, case)
        for who in [*sorted(ALL - case.who), *sorted(case.who)]:
            was_admitted = is_admitted(scene, who, route, case, words)
            verdicts.append((route, who, who in case.who, was_admitted))
            if was_admitted and not route.startswith("GET"):
                words = scene.words(route, case)
    admitted = [(route, who) for route, who, may, was in verdicts if was and not may]
    denied = [(route, who) for route, who, may, was in verdicts if may and not was]
    print(f"board: access_cases={len(verdicts)} wrongly_let_in={len(admitted)}")
    assert not admitted and not denied, f"admitted: {admitted}; denied: {denied}"
