"""The Consul writes of mixed_writes.py."""

from typing import Any

from harness.support.consul_api import Api
from harness.support.http_client import Response
from harness.support.server import wait_until
from system.upgrade.exchanges import TIMEOUT_S, port

TOKEN = "5c0f3f6e-8a41-4d0b-b7c2-6e1d9a7f4b30"
METHOD = {"Type": "jwt", "Config": {"JWKSURL": "https://127.0.0.1:1/keys"}}
SIDECAR = {"SidecarService": {"Check": {"TTL": "1h"}}}
UNDECIDED = ("No cluster leader", "may or may not", "ACL not found")


def settings(node: int) -> dict[str, object]:
    return {"consul.enabled": "true", "consul.port": port("consul", node),
            "consul.acl.enabled": "true", "consul.acl.tokens.initial-management": TOKEN}


def call(node: int, method: str, path: str, body: Any = None) -> Response:
    """Repeats a request that met a change of leader, or came before the token was stored."""
    answers: list[Response] = []

    def is_decided() -> bool:
        answers.append(Api(port("consul", node)).but(token=TOKEN).call(method, f"/v1{path}", body))
        return not any(text in answers[-1].text for text in UNDECIDED)
    wait_until(is_decided, TIMEOUT_S, lambda: f"{path}: {answers[-1]}", 0.1)
    return answers[-1]


def ok(node: int, method: str, path: str, body: Any = None, or_else: str = "") -> Response:
    """`or_else` is the error of a repeated request whose first attempt succeeded."""
    answer = call(node, method, path, body)
    assert answer.status == 200 or (or_else and or_else in answer.text), f"{path}: {answer}"
    return answer


def query(name: str) -> dict[str, Any]:
    return {"Name": name, "Service": {"Service": "web"}}


def write(node: int, name: str) -> None:
    link = [{"Name": name}]
    ok(node, "PUT", "/acl/policy", {"Name": name}, "already exists")
    ok(node, "PUT", "/acl/role", {"Name": name, "Policies": link}, "already exists")
    ok(node, "PUT", "/acl/token", {"Description": name, "Roles": link})
    ok(node, "PUT", "/acl/auth-method", {"Name": name, **METHOD})
    ok(node, "PUT", "/acl/binding-rule", {"AuthMethod": name, "BindType": "role", "BindName": name})
    ok(node, "POST", "/query", query(name), "aliases")
    ok(node, "PUT", f"/connect/intentions/exact?source={name}&destination=db", {"Action": "allow"})
    ok(node, "PUT", "/agent/service/register",
       {"Name": name, "Port": 80, "Check": {"TTL": "1h"}, "Connect": SIDECAR})


def expect(node: int, names: list[str]) -> None:
    def values(path: str, member: str) -> set[str]:
        return {each[member] for each in ok(node, "GET", path).json}

    for path, member in (("/acl/policies", "Name"), ("/acl/roles", "Name"), ("/query", "Name"),
                         ("/acl/tokens", "Description"), ("/acl/binding-rules", "AuthMethod"),
                         ("/connect/intentions", "SourceName")):
        assert values(path, member) >= set(names), path
    for name in (names[0], names[-1]):
        assert "already exists" in call(node, "PUT", "/acl/policy", {"Name": name}).text
        assert "aliases" in call(node, "POST", "/query", query(name)).text
    proxies = [ok(node, "GET", f"/health/connect/{name}").json[0] for name in names]
    places = {(each["Node"]["Node"], each["Service"]["Port"]) for each in proxies}
    addresses = {each["Service"]["TaggedAddresses"]["consul-virtual"]["Address"]
                 for each in proxies}
    assert len(places) == len(addresses) == len(names), (places, addresses)


def delete_all(nodes: int, names: list[str]) -> None:
    """These deletions cascade through indexes that were built from the rows of both versions."""
    for number, name in enumerate(names):
        node = number % nodes
        ok(node, "DELETE", f"/acl/auth-method/{name}", or_else="Cannot find")
        for each in ok(node, "GET", f"/catalog/service/{name}").json:
            ok(node, "PUT", "/catalog/deregister", {"Node": each["Node"], "ServiceID": name})
    for node in range(nodes):
        assert ok(node, "GET", "/acl/binding-rules").json == []
        checks = ok(node, "GET", "/health/state/any").json
        assert not {each["ServiceID"] for each in checks} & set(names), checks
