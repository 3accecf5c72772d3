"""How links are made and removed, and who may use them."""

import contextlib
import socket
import ssl
import struct
from pathlib import Path

import pytest

from harness.support.commands import attempt
from harness.support.config_fields import as_form, filled, stored_fields
from harness.support.consul_api import MAX_WAIT_S
from harness.support.http_client import log_in
from system.datacenters.world import LINK_PORT, Node, World, becomes, datacenters

pytestmark = pytest.mark.usefixtures("network_namespaces")

SECRET = "5f0c8a52-3d0b-4f5e-9c55-0d6f1b7e2a41"
PASSWORD = "Correct horse battery 7"


def greet(node: Node, message: bytes) -> bytes:
    """What a client without a certificate gets."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    with (contextlib.suppress(ssl.SSLError, ConnectionError),
          socket.create_connection((node.server.host, LINK_PORT), MAX_WAIT_S) as plain,
          context.wrap_socket(plain) as secure):
        secure.sendall(struct.pack("!I", len(message)) + message)
        return secure.recv(4096)
    return b""


def check_tokens(world: World) -> None:
    one, two, three = world["dc1"], world["dc2"], world["dc3"]
    token = one.federation("token").strip()
    one.refuses("add", token, says="also named dc1")
    for broken in (b"", b"hello", token[:300].encode()):
        two.refuses("add", typed=broken, says="not a whole token")
    wrapped = "\r\n".join(token[at:at + 76] for at in range(0, len(token), 76))
    assert two.federation("add", typed=wrapped.encode("utf-16")) == "dc2 is linked to dc1\n"
    two.federation("add", token)
    three.refuses("add", token, says="has expired or has been used")
    assert [link["name"] for link in one.status()["links"]] == ["dc2"]
    assert three.status()["links"] == []
    one.wait_for_link("dc2", "connected")
    assert token[-40:] not in one.server.log_text() + two.server.log_text()
    # This is the Hello with which dc2 follows.
    assert greet(one, b"\x08\x01\x12\x03dc2\x20\x01") == b""


def check_exports(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    one.refuses("export", "--services", "public", "--configs", "a b", says="a namespace ID has")
    assert one.status()["services"] == []
    for name in ("web", "private"):
        one.register(name, "127.0.1.1")
    one.federation("export", "--services", "public/w*")
    becomes(lambda: two.hosts("web"), ["127.0.1.1@dc1"])
    becomes(lambda: list(two.consul.get("/v1/catalog/services?dc=dc1")), ["web"])
    assert two.hosts("private") == []
    one.federation("unexport", "--services", "public/w*")
    becomes(lambda: two.hosts("web"), [])
    one.federation("export", "--services", "public")
    becomes(lambda: two.hosts("private"), ["127.0.1.1@dc1"])


def check_taken_namespace(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    one.write("shop", "a", "of one")
    two.write("shop", "b", "of two")
    one.federation("export", "--configs", "shop")
    becomes(lambda: "federation follow shop --home dc1" in two.run("status")[1], True)
    assert two.configs("shop") == {"b": "of two"}
    two.federation("follow", "shop", "--home", "dc1")
    becomes(lambda: two.configs("shop"), {"a": "of one"})
    (kept,) = two.call("GET", "/muster/v1/federation/conflicts")["conflicts"]
    assert two.federation("conflicts", "--show", kept["id"]) == "of two"
    key = {"tenant": "shop", "group": "a", "dataId": "a"}
    one.call("POST", "/nacos/v1/cs/configs", content="of one", **key, **as_form(filled()))
    becomes(lambda: stored_fields(two.server.address, two.token, **key), filled())


def check_removal(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    one.federation("remove", "dc2")
    one.wait_for_link("dc2", None)
    becomes(lambda: "no link to this cluster" in two.link("dc1")["error"], True)
    becomes(lambda: two.hosts("web"), ["127.0.1.1@dc1?"])
    two.federation("remove", "dc1")
    two.wait_for_link("dc1", None)
    assert two.consul.get("/v1/catalog/datacenters") == ["dc2"]
    becomes(lambda: two.hosts("web"), [])
    assert two.configs("shop") == {"a": "of one"}
    two.refuses("promote", "shop", says="--force")
    two.federation("promote", "shop", "--force")
    assert two.publish("shop", "a", "mine") == (200, "true")


def test_only_the_policy_of_the_home_applies() -> None:
    with datacenters({"dc1": 1, "dc2": 1}) as world:
        one, two = world["dc1"], world["dc2"]
        policy = ("--namespace", "prod")
        assert two.run("policy", "set", *policy) == (0, "done\n")
        one.write("prod", "a.json", "{")
        two.federation("add", one.federation("token").strip())
        one.federation("export", "--configs", "prod")
        two.wait_for_warning("federation follow prod")
        two.refuses("follow", "prod", "--home", "dc1", says="policy remove --namespace prod")
        assert two.configs("prod") == {}
        assert two.run("policy", "remove", *policy) == (0, "done\n")
        two.federation("follow", "prod", "--home", "dc1")
        assert two.run("policy", "set", *policy) == (0, "done\n")
        one.write("prod", "b.json", "[")
        becomes(lambda: two.configs("prod"), {"a.json": "{", "b.json": "["})
        two.federation("promote", "prod")
        two.write("prod", "a.json", "{}")
        assert two.publish("prod", "a.json", "{")[0] == 400
        becomes(lambda: one.configs("prod"), {"a.json": "{}", "b.json": "["})


def test_other_datacenters_wait_for_the_end_of_a_rollout(tmp_path: Path) -> None:
    with datacenters({"dc1": 1, "dc2": 1}, {"rollouts.sample-interval-ms": 100}) as world:
        one, two = world["dc1"], world["dc2"]
        assert one.ask("POST", "/nacos/v1/console/namespaces", customNamespaceId="prod",
                       namespaceName="prod") == (200, "true")
        one.write("prod", "a", "old")
        two.federation("add", one.federation("token").strip())
        one.federation("export", "--configs", "prod")
        becomes(lambda: two.configs("prod"), {"a": "old"})
        (tmp_path / "a").write_text("new")
        create = ("change", "create", "a", "-n", "prod", "-g", "a", "-f", str(tmp_path / "a"))
        code, text = one.run(*create, "--stages", "100%:1h", "--timed-only")
        assert code == 0, text
        key = {"dataId": "a", "group": "a", "tenant": "prod"}
        becomes(lambda: one.ask("GET", "/nacos/v1/cs/configs", **key), (200, "new"))
        one.write("prod", "later", "copied")
        becomes(lambda: two.configs("prod"), {"a": "old", "later": "copied"})
        assert two.ask("GET", "/nacos/v1/cs/configs", **key) == (200, "old")
        assert one.run(*create, "--emergency", "Now")[0] == 0
        becomes(lambda: two.configs("prod"), {"a": "new", "later": "copied"})
        promoted = attempt(Path(two.server.binary).with_name("musterctl"), "federation", "promote",
                           "prod", "--node", two.server.address, code=0)
        assert "has no policy in this datacenter" in promoted.stderr


def test_links_are_made_and_removed() -> None:
    with datacenters({"dc1": 1, "dc2": 1, "dc3": 1}) as world:
        for check in (check_tokens, check_exports, check_taken_namespace, check_removal):
            check(world)


def test_strict_clusters_ask_for_credentials() -> None:
    settings = {"security.mode": "strict", "security.initial-admin-password": PASSWORD,
                "consul.acl.tokens.initial-management": SECRET}
    with datacenters({"dc1": 1, "dc2": 1}, settings) as world:
        one, two = world["dc1"], world["dc2"]
        assert one.ask("POST", "/muster/v1/federation/token")[0] in (401, 403)
        for node in (one, two):
            node.token = log_in(node.server, "nacos", PASSWORD)
        one.refuses("token", says="CONSUL_HTTP_TOKEN")
        env = {"CONSUL_HTTP_TOKEN": SECRET}
        two.federation("add", one.federation("token", env=env).strip(), env=env)
        for node in (one, two):
            node.federation("export", "--services", "public", "--requests", env=env)
        two.register("web", "127.0.2.1")
        admin = one.consul.but(token=SECRET)
        becomes(lambda: admin.call("PUT", "/v1/kv/a?dc=dc2", "b").status, 200)
        becomes(lambda: len(admin.get("/v1/health/service/web?dc=dc2")), 1)
        # Tokens do not cross. The copy obeys this datacenter's, and dc2 checks its own.
        local = one.consul.but(token=admin.put("/v1/acl/token", {})["SecretID"])
        assert local.get("/v1/health/service/web?dc=dc2") == []
        for caller in (local, one.consul, one.consul.but(token="unknown")):
            assert caller.call("GET", "/v1/kv/a?dc=dc2").status == 403
        for path in ("/v1/acl/tokens", "/v1/snapshot"):
            assert "does not forward" in admin.call("GET", f"{path}?dc=dc2").text
