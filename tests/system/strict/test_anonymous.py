"""In strict mode no route, gRPC method or DNS query gives or changes data without credentials.

The requests come from the server's own tables, so a new one must refuse, or be listed in PUBLIC.
"""

import contextlib
import functools
import re
import socket
import time
import uuid
from collections.abc import Mapping

from apis.apollo.clients import signature
from apis.apollo.shared import USER, Portal
from harness.interfaces import schemas
from harness.interfaces.check import printed_by
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.consul_api import Api
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import Response
from harness.support.server import wait_until
from system.strict.fixtures import (
    MANAGEMENT,
    NAME,
    PASSWORD,
    FullNode,
    default_node,
    has_mark,
    log_in,
    query_dns,
    strict_node,
)
from system.strict.refusals import grpc_status, is_refusal

NACOS = "(http|console|mcp)"
# Patterns over "API METHOD PATH". The manual has the same list.
PUBLIC = (
    # Health probes and landing pages.
    rf"{NACOS} GET /nacos/v[123]/(console/health|admin/core/(state|ops))/(liveness|readiness)",
    rf"{NACOS} GET /nacos/(actuator/health|v1/cs/health|v3/console/health(/detailed)?)",
    rf"{NACOS} GET /(health(/live|/ready)?|v0/(ping|health)|nacos/?|)",
    r"conflux GET /api/v1/(health|ready)",
    r"memquorum GET /(api/v1/memory/health|actuator/health(/liveness|/readiness)?)",
    r"apollo GET /health",
    r"consul GET /v1/status/leader",
    # Logins, and what their pages read.
    rf"{NACOS} POST /nacos/v[13]/auth/(users?/)?login",
    rf"{NACOS} GET /nacos/v3/auth/oauth/(providers|(login|callback)/\{{provider\}})",
    rf"{NACOS} GET /nacos/v[13]/console/server/(state|guide|announcement)",
    r"conflux POST (/api)?/v1/(login|auth/login|auth/refresh)",
    r"consul POST /v1/acl/login",
    r"console (GET /ui/\{file...\}|\w+ /ui/api/(session|consul-token))",
    # The console forwards these to other routes, which decide.
    r"console POST /ui/api/(call|may|watch)",
    # The addresses of Apollo's servers.
    r"apollo (GET|POST) (/envs/\{env\})?(/|//?services/config)",
)
PUBLIC_MESSAGES = {"ServerCheckRequest", "ConnectionSetupRequest", "HealthCheckRequest"}
PUBLIC_METHODS = {"HealthCheck"}
PATH_VALUES = {"env": "DEV", "cluster": "default", "clusterName": "default",
               "namespace": "application", "namespaceName": "application"}
QUERY = (f"?dataId={NAME}&group=DEFAULT_GROUP&groupName=DEFAULT_GROUP&serviceName={NAME}"
         f"&appId={NAME}&cluster=default&onlyStatus=false&notifications="
         "%5B%7B%22namespaceName%22:%22application%22,%22notificationId%22:-1%7D%5D")
GRPC_UNAUTHENTICATED = "16"
A, TXT = 1, 16
DNS_NAMES = (f"{NAME}.svc.muster.local", f"_{NAME}._tcp.svc.batata.local", f"{NAME}.service.consul",
             f"{NAME}.node.consul", "1.60.0.127.in-addr.arpa", "2.60.0.127.in-addr.arpa")

Route = tuple[str, str, str]


@functools.cache
def listed() -> list[list[str]]:
    return [line.partition("\t")[0].split() for line in printed_by(strict_node().server.binary)]


def http_routes() -> list[Route]:
    routes = [(words[0], words[1], words[2]) for words in listed()
              if len(words) == 3 and words[2].startswith("/")]
    assert {api for api, *_ in routes} == set(strict_node().ports) - {"mcp", "dns"}
    # The side ports have copies of some of the main port's routes.
    for side, pattern in (("console", ".*/(console|auth)/"), ("mcp", "/v0")):
        routes += [(side, method, path) for api, method, path in routes
                   if api == "http" and re.match(pattern, path)]
    return routes


def target_of(path: str) -> str:
    return re.sub(r"\{(\w+)[^}]*\}", lambda found: PATH_VALUES.get(found[1], NAME), path) + QUERY


def send(node: FullNode, route: Route, headers: Mapping[str, str]) -> Response:
    api, method, path = route
    return node.call(api, f"{method} {target_of(path)}", None if method == "GET" else {}, headers)


def is_public(route: Route) -> bool:
    return any(re.fullmatch(pattern, " ".join(route)) for pattern in PUBLIC)


def test_http_routes_need_credentials() -> None:
    node = strict_node()
    # Neither of Consul's ways to give permissions to anonymous callers may count.
    consul = Api(node.ports["consul"], MANAGEMENT)
    consul.ok("PUT", "/v1/acl/token/00000000-0000-0000-0000-000000000002",
              {"Policies": [{"Name": "global-management"}]})
    consul.ok("PUT", "/v1/agent/token/default", {"Token": MANAGEMENT})
    routes, wrong = http_routes(), []
    for route in routes:
        tokens = ["", str(uuid.uuid4()), *(["anonymous"] if route[0] == "consul" else [])]
        for token in tokens:
            answer = send(node, route, {"Authorization": f"Bearer {token}"} if token else {})
            if has_mark(answer.body) or not (is_refusal(answer) or is_public(route)):
                wrong.append(f"{' '.join(route)} with the token '{token}': {answer}")
            elif is_public(route) and route[1] == "GET" and is_refusal(answer):
                wrong.append(f"{' '.join(route)} is listed as public: {answer}")
    wrong += [f"no route matches {pattern}" for pattern in PUBLIC
              if not any(re.fullmatch(pattern, " ".join(route)) for route in routes)]
    assert not wrong, "\n  ".join([f"{len(wrong)} faults in {len(routes)} routes", *wrong])


def test_main_port_guards_consul_and_apollo() -> None:
    node, wrong = strict_node(), []
    for route in http_routes():
        api, method, path = route
        if api in ("consul", "apollo") and path not in ("/", "/health"):
            answer = send(node, ("http", method, path), {})
            if has_mark(answer.body) or not (is_refusal(answer) or is_public(route)):
                wrong.append(f"{' '.join(route)}: {answer}")
    assert not wrong, "\n  ".join(wrong)
    for token, is_shown in (("", False), (MANAGEMENT, True)):
        answer = Api(node.ports["http"], token).call("GET", "/v1/kv/export?namespaceId=public")
        assert has_mark(answer.body) == is_shown, answer


def test_credentials_reach_the_data() -> None:
    """The requests that are refused above find data when they have credentials."""
    node = strict_node()
    token, found = log_in(node.server), set()
    for route in http_routes():
        api, method, path = route
        if method != "GET" or re.search("monitor|stream|watch|events|backup|snapshot", path):
            continue
        secret = MANAGEMENT if api == "consul" else token
        answer = send(node, route, {"Authorization": f"Bearer {secret}"})
        if has_mark(answer.body):
            found.add(api)
        assert "security.mode" not in answer.text or re.search("/(config|notif)|exposure", path), (
            f"{route}: {answer}")
    assert found == {"http", "console", "consul", "apollo", "conflux", "memquorum"}, found
    for request in ("GET /nacos/actuator/prometheus", "GET /nacos/v1/console/namespaces"):
        assert node.call("http", request, None, {"Authorization": f"Bearer {token}"}).status == 200


def test_console_forwards_nothing_without_a_login() -> None:
    node, wrong, refused = strict_node(), [], 0
    for route in http_routes():
        api, method, path = route
        if api not in ("http", "consul", "apollo") or method == "PATCH":
            continue
        answer = node.call("console", "POST /ui/api/call",
                           {"method": method, "target": target_of(path)})
        refused += is_refusal(answer)
        if has_mark(answer.body) or not (
                is_refusal(answer) or is_public(route)
                or "not available through the console" in answer.text):
            wrong.append(f"{' '.join(route)}: {answer}")
    assert not wrong and refused > 100, "\n  ".join([f"{refused} were refused", *wrong])
    call = {"method": "GET", "target": target_of("/nacos/v3/console/cs/config")}
    for watched, leaks in ((node, False), (default_node(), True)):
        with contextlib.closing(Api(watched.ports["console"]).send(
                "POST", "/ui/api/watch", {"calls": [call]},
                {"Content-Type": "application/json"})) as link:
            lines = iter(link.getresponse().readline, b"")
            assert has_mark(next((one for one in lines if b'"status"' in one), b"")) == leaks
    account = {"username": "nacos", "password": PASSWORD}
    login = node.call("console", "POST /ui/api/session", account)
    cookie = {"Cookie": login.headers["Set-Cookie"].partition(";")[0]}
    assert has_mark(node.call("console", "POST /ui/api/call", call, cookie).body)


def test_nacos_messages_need_credentials() -> None:
    server = strict_node().server
    messages = {words[1] for words in listed() if words[0] == "grpc"}
    assert len(messages) > 20 and messages > PUBLIC_MESSAGES, messages
    body = {"dataId": NAME, "group": "DEFAULT_GROUP", "serviceName": NAME}
    with contextlib.closing(GrpcConnection(server.host, server.sdk_port, MAX_WAIT_S)) as client:
        for client.shown in ({}, {"accessToken": "a.b.c"}):
            for message in sorted(messages - PUBLIC_MESSAGES):
                _, response = client.call(message, body)
                assert response["errorCode"] == 403, f"{message}: {response}"
        client.shown = {"accessToken": log_in(server)}
        assert has_mark(client.call("ConfigQueryRequest", body)[1]["content"].encode())


def test_grpc_methods_need_credentials() -> None:
    methods = [line.split()[1] for line in schemas.grpc_lines() if line.startswith("rpc ")]
    assert len(methods) > 12, methods
    for method in methods:
        wanted = "0" if method.partition("/")[2] in PUBLIC_METHODS else GRPC_UNAUTHENTICATED
        for token in ("", "a.b.c"):
            assert (status := grpc_status(method, token)) == wanted, f"{method}: {status}"
    cluster_status = next(method for method in methods if method.endswith("/GetClusterStatus"))
    assert grpc_status(cluster_status, log_in(strict_node().server)) == "0"


def test_dns_gives_addresses_only() -> None:
    for node in (strict_node(), default_node()):
        for name, address in ((DNS_NAMES[0], "127.0.60.1"), (DNS_NAMES[3], "127.0.60.2")):
            wait_until(lambda node=node, name=name, address=address: socket.inet_aton(address)
                       in query_dns(node, name, A), MAX_WAIT_S, f"{name} resolves")

    def leaks(node: FullNode) -> set[tuple[str, int]]:
        return {(name, kind) for name in DNS_NAMES for kind in range(1, 256)
                if has_mark(query_dns(node, name, kind))}

    assert {kind for _, kind in leaks(default_node())} == {A, TXT, 28, 33, 255}
    assert not (found := leaks(strict_node())), found
    response = query_dns(strict_node(), DNS_NAMES[0], TXT)
    assert response[3] & 15 == 0 and response[6:10] == b"\0\0\0\1", f"not NODATA: {response!r}"


def test_apollo_clients_need_an_access_key() -> None:
    """A key that only observes is enforced too."""
    node = strict_node()
    portal = Portal(node.shared, f"Bearer {log_in(node.server)}")
    target, keys = f"/configs/{NAME}/default/application", f"/apps/{NAME}/envs/DEV/accesskeys"

    def signed(secret: str) -> Response:
        stamp = int(time.time() * 1000)
        return node.call("apollo", f"GET {target}", None, {
            "Timestamp": str(stamp),
            "Authorization": f"Apollo {NAME}:{signature(stamp, target, secret)}"})

    assert "access key" in signed("no key exists").text
    key = portal.do("POST", f"{keys}?operator={USER}")
    for mode in (1, 0):
        portal.do("PUT", f"{keys}/{key['id']}/activation?mode={mode}&operator={USER}")
        assert node.call("apollo", f"GET {target}").status == signed("wrong").status == 401
        assert has_mark(signed(key["secret"]).body)
