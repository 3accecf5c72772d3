"""On a cluster whose ACLs deny by default: logins, and revoked permissions."""

import contextlib
import json
import time
from collections.abc import Iterator

import pytest

from apis.consul.acls import MANAGEMENT, SETTINGS, Issuer, known, token_with
from apis.consul.consul_cluster import ConsulCluster, register, three_nodes
from clients.support.accounts import ask
from harness.support.assertions import becomes, same
from harness.support.consul_api import Api
from harness.support.consul_waiting import hold
from harness.support.http_client import Response, receive

pytestmark = pytest.mark.process("access control")


@pytest.fixture(scope="module")
def cluster() -> Iterator[ConsulCluster]:
    with three_nodes("acl", SETTINGS, MANAGEMENT) as running:
        yield running


def test_jwt_login_and_logout(cluster: ConsulCluster) -> None:
    issuer, admin = Issuer(), cluster.apis[0]
    admin.put("/v1/acl/auth-method",
              {"Name": "teams", "Type": "jwt", "MaxTokenTTL": "1h", "Config": issuer.config})
    admin.put("/v1/acl/binding-rule", {"AuthMethod": "teams", "BindType": "service",
                                       "BindName": "of-${value.team}",
                                       "Selector": 'value.team == "blue"'})

    def login(jwt: str) -> Response:
        return cluster.apis[1].but(token="").call("POST", "/v1/acl/login",
                                                  {"AuthMethod": "teams", "BearerToken": jwt})

    logins = [login(issuer.jwt()) for _ in range(2)]
    assert all(each.status == 200 for each in logins), logins
    token, second = (each.json for each in logins)
    same((token["AuthMethod"], "ExpirationTime" in token), ("teams", True))
    for what, jwt in {"another key": Issuer().jwt(), "unsigned": issuer.jwt("none"),
                      "expired": issuer.jwt(exp=int(time.time()) - 3600),
                      "audience": issuer.jwt(aud="other"), "issuer": issuer.jwt(iss="other"),
                      "no rule": issuer.jwt(team="red"), "no JWT": "a.b"}.items():
        assert (answer := login(jwt)).status >= 400, f"{what}: {answer}"
    same(len(admin.get("/v1/acl/tokens?authmethod=teams")), 2)
    user = cluster.apis[2].but(token=token["SecretID"])
    register(user, "of-blue")
    same(user.call("PUT", "/v1/agent/service/register", {"Name": "of-red"}).status, 403)
    user.ok("POST", "/v1/acl/logout")
    known(cluster, token, False)
    known(cluster, second, True)
    admin.ok("DELETE", "/v1/acl/auth-method/teams")
    known(cluster, second, False)


@pytest.mark.parametrize("name", ["deleted", "narrowed"])
def test_waiting_queries_lose_revoked_rights(cluster: ConsulCluster, name: str) -> None:
    admin = cluster.apis[0]
    config = f"/v1/kv/nacos/public/G/{name}"

    def write(value: str) -> None:
        admin.put(f"/v1/kv/{name}", value)
        admin.put(config, value)
        admin.put(f"/v1/kv/{name}/{value}")
        register(admin, name, Tags=[value])

    write("before")
    token = token_with(cluster, name, "\n".join(f'{rule} {{ policy = "read" }}' for rule in (
        f'key_prefix "{name}"', 'key_prefix "nacos/"', f'service "{name}"', 'node_prefix ""')))
    user = cluster.apis[2].but(token=token["SecretID"])
    targets = [f"/v1/kv/{name}?raw", f"/v1/kv/{name}/?keys", f"{config}?raw",
               f"/v1/health/service/{name}", "/v1/catalog/services"]
    becomes(lambda: [each for each in targets if "before" not in user.ok("GET", each).text], [])
    waiting = {target: hold(user, target, "5s") for target in targets}
    if name == "narrowed":
        admin.put(f"/v1/acl/policy/{token['Policies'][0]['ID']}", {"Name": name, "Rules": ""})
    else:
        admin.ok("DELETE", f"/v1/acl/token/{token['AccessorID']}")
    becomes(lambda: user.call("GET", targets[0]).status, 403)
    write("afterwards")
    for target, query in waiting.items():
        assert "afterwards" not in (answer := receive(query)).text, f"{target}: {answer}"


def test_deleted_token_ends_the_log_stream(cluster: ConsulCluster) -> None:
    token = token_with(cluster, "log", 'agent_prefix "" { policy = "read" }')
    user = cluster.apis[2].but(token=token["SecretID"])
    with contextlib.closing(user.send("GET", "/v1/agent/monitor?loglevel=error")) as connection:
        stream = connection.getresponse()
        same(stream.status, 200)
        cluster.apis[0].ok("DELETE", f"/v1/acl/token/{token['AccessorID']}")
        stream.read()  # times out if the stream stays open


def test_only_rules_for_configs_open_them(cluster: ConsulCluster) -> None:
    def user(name: str, rules: str) -> Api:
        return cluster.apis[1].but(token=token_with(cluster, name, rules)["SecretID"])

    ask(cluster.nodes[0], "POST", "/v1/cs/configs", dataId="ruled", group="G", content="secret")
    key = "/v1/kv/nacos/public/G/ruled?raw"
    reader = user("configs", 'key_prefix "nacos/public/" { policy = "read" }')
    broad = user("all-keys", 'key_prefix "" { policy = "write" }')
    becomes(lambda: reader.ok("GET", key).text, "secret")
    same([broad.call(method, key).status for method in ("GET", "DELETE")], [403, 403])
    same([each.call("PUT", key, "x").status for each in (reader, broad)], [403, 403])
    assert "ruled" not in broad.call("GET", "/v1/kv/nacos/public/G/?recurse").text


def test_dns_shows_what_anonymous_may_read(cluster: ConsulCluster) -> None:
    admin, anonymous = cluster.apis[0], "/v1/acl/token/00000000-0000-0000-0000-000000000002"
    for name in ("veiled", "shown"):
        register(admin, name, Address="127.0.40.1")
    admin.put("/v1/acl/policy", {"Name": "dns", "Rules": json.dumps({
        "service": {"shown": {"policy": "read"}}, "node_prefix": {"": {"policy": "read"}}})})
    admin.put(anonymous, {"Policies": [{"Name": "dns"}]})
    try:
        becomes(lambda: cluster.dig(2, "shown.service.consul"), ["127.0.40.1"])
        same(cluster.dig(2, "veiled.service.consul"), [])
    finally:
        admin.put(anonymous, {})
    becomes(lambda: cluster.dig(2, "shown.service.consul"), [])
