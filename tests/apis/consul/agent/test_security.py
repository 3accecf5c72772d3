"""Agents of a cluster with ACLs and TLS."""

import contextlib
import signal
import socket
import ssl
from pathlib import Path

import pytest

from apis.consul.acls import MANAGEMENT, SETTINGS
from apis.consul.agent.agents import (
    FAILED,
    MUSTERCTL,
    Agent,
    checks_on,
    expect_alive,
    hosts,
    one_node,
    services_on,
    three_nodes,
    warning_codes,
)
from apis.consul.consul_cluster import register
from harness.support.assertions import becomes, same
from harness.support.commands import run
from harness.support.consul_api import Api
from harness.support.http_client import fetch
from harness.support.server import free_port


def token_for(admin: Api, **grants: object) -> dict[str, str]:
    return admin.put("/v1/acl/token", grants)


def node_token(admin: Api, name: str) -> str:
    return token_for(admin, NodeIdentities=[{"NodeName": name, "Datacenter": "dc1"}])["SecretID"]


def test_tokens_limit_the_agent_and_its_callers() -> None:
    with one_node("agent-acls", SETTINGS) as (node, ports, servers):
        admin = ports.api.but(token=MANAGEMENT)
        becomes(lambda: admin.call("GET", "/v1/acl/token/self").status, 200)
        shop = token_for(admin, ServiceIdentities=[{"ServiceName": "shop"}])
        config = {"acl": {"tokens": {"agent": node_token(admin, "own"), "dns": shop["SecretID"]}},
                  "service": {"name": "tokenless"}}
        with (Agent("own", servers, {"a.json": config}) as agent,
              contextlib.closing(Agent("other", servers, {"a.json": config})) as impostor):
            impostor.start(joined=False).wait_for_log("lacks permission 'node:write' on \"other\"")
            agent.wait_for_log('refused the service "tokenless"')
            same(list(hosts(admin)), ["own"])
            becomes(lambda: "agent_registrations_refused" in warning_codes(node), True)

            as_shop = agent.api.but(token=shop["SecretID"])
            for api, name in ((agent.api, "shop"), (as_shop, "bank"),
                              (agent.api.but(token="unknown"), "shop")):
                same(api.call("PUT", "/v1/agent/service/register", {"Name": name}).status, 403)
            register(as_shop, "shop", Check={"TTL": "1h", "Status": "passing"})
            same(services_on(admin, "own"), ["shop"])
            same(agent.api.get("/v1/agent/services"), {})
            same(agent.resolve("shop.service.consul"), ["127.0.0.1"])
            for route in ("leave", "reload", "maintenance?enable=true"):
                same(as_shop.call("PUT", f"/v1/agent/{route}").status, 403)
            same(as_shop.call("PUT", "/v1/kv/key", "value").status, 403)
            as_admin = agent.api.but(token=MANAGEMENT)
            same(as_admin.put("/v1/kv/key", "value"), True)

            # A service must not stay healthy because its token is gone.
            admin.ok("DELETE", f"/v1/acl/token/{shop['AccessorID']}")
            as_admin.put("/v1/agent/check/fail/service:shop")
            same(checks_on(admin, "own")["service:shop"], "critical")
            assert "agents_refused" not in warning_codes(node)
            assert "SERVFAIL" in agent.dig("shop.service.consul")
            assert "agents_refused" in warning_codes(node)
            for is_drained in (True, False):
                as_admin.put(f"/v1/agent/service/maintenance/shop?enable={str(is_drained).lower()}")
                same("_service_maintenance:shop" in checks_on(admin, "own"), is_drained)

            as_admin.put("/v1/agent/token/config_file_service_registration", {"Token": MANAGEMENT})
            becomes(lambda: services_on(admin, "own"), ["shop", "tokenless"])
            becomes(lambda: "agent_registrations_refused" in warning_codes(node), False)
            assert MANAGEMENT not in agent.log_text()


@pytest.mark.long
def test_host_is_served_and_repaired_after_its_token_is_gone() -> None:
    with one_node("agent-revoked", SETTINGS) as (node, ports, servers):
        admin = ports.api.but(token=MANAGEMENT)
        becomes(lambda: admin.call("GET", "/v1/acl/token/self").status, 200)
        own = token_for(admin, NodeIdentities=[{"NodeName": "own", "Datacenter": "dc1"}])
        shop = token_for(admin, ServiceIdentities=[{"ServiceName": "shop"}])["SecretID"]
        admin.put("/v1/catalog/register", {"Node": "far", "Address": "127.0.0.9",
                                           "Service": {"Service": "shop"}})
        tokens = {"agent": own["SecretID"], "dns": shop}
        with Agent("own", servers, {"a.json": {"acl": {"tokens": tokens}}}) as agent:
            expect_alive(admin, "own")
            admin.ok("DELETE", f"/v1/acl/token/{own['AccessorID']}")
            becomes(lambda: hosts(admin)["own"], FAILED)
            assert "agents_refused" in warning_codes(node)

            as_admin = agent.api.but(token=MANAGEMENT)
            same(agent.resolve("shop.service.consul"), ["127.0.0.9"])
            same(as_admin.put("/v1/kv/key", "value"), True)
            replacement = {"Token": node_token(admin, "own")}
            for secret in (shop, "unknown", own["SecretID"]):
                same(agent.api.but(token=secret).call("PUT", "/v1/agent/token/agent",
                                                      replacement).status, 403)
            as_admin.put("/v1/agent/token/agent", replacement)
            expect_alive(admin, "own")

            # A token that changes in a file replaces one from the API.
            as_admin.put("/v1/agent/token/dns", {"Token": "unknown"})
            assert "SERVFAIL" in agent.dig("shop.service.consul")
            agent.write("a.json", {"acl": {"tokens": {**tokens, "dns": MANAGEMENT}}})
            as_admin.put("/v1/agent/reload")
            same(agent.resolve("shop.service.consul"), ["127.0.0.9"])
            becomes(lambda: "agents_refused" in warning_codes(node), False)

            # After a crash, the host gets another name, and a token for only that name.
            agent.stop(signal.SIGKILL)
            agent.name = "renamed"
            agent.write("a.json", {"acl": {"tokens": {"agent": node_token(admin, "renamed")}}})
            agent.start().wait_for_log("remove that node with `musterctl host remove`")
            assert "agents_refused" in warning_codes(node)
            admin.put("/v1/agent/force-leave/own?prune")
            expect_alive(admin, "renamed")


@pytest.mark.long
def test_refused_agent_leaves_a_member_without_a_leader() -> None:
    files = {"a.json": {"acl": {"tokens": {"agent": "unknown"}}}}
    with (three_nodes("refused", SETTINGS, MANAGEMENT) as (cluster, servers),
          contextlib.closing(Agent("refused", servers[:1], files)) as agent):
        agent.start(joined=False).wait_for_log("token is missing, unknown or expired")
        as_admin = agent.api.but(token=MANAGEMENT)
        same(as_admin.get("/v1/agent/services"), {})
        with cluster.without(1, 2):
            agent.wait_for_log("has lost the leader")


@pytest.mark.long
def test_tls_to_the_cluster_and_on_the_host(tmp_path: Path) -> None:
    trusted, foreign = tmp_path / "trusted", tmp_path / "foreign"
    for folder in (trusted, foreign):
        run(MUSTERCTL, "tls", "init", "--dir", folder, "--node", "127.0.0.1")
    certificate, key = trusted / "127.0.0.1.crt", trusted / "127.0.0.1.key"
    https_port, socket_path = free_port(), tmp_path / "consul.sock"

    def config(authority: Path) -> dict[str, object]:
        return {"a.json": {"verify_outgoing": True, "ca_file": str(authority / "ca.crt"),
                           "cert_file": str(certificate), "key_file": str(key)}}

    with one_node("agent-tls", {"tls.cert": certificate, "tls.key": key,
                                "tls.compatibility": "true"}) as (_, ports, servers):
        files = {**config(trusted), "b.json": {"addresses": {"http": f"unix://{socket_path}"}}}
        with Agent("secure", servers, files, f"-https-port={https_port}"):
            expect_alive(ports.api, "secure")
            context = ssl.create_default_context(cafile=trusted / "ca.crt")
            context.set_alpn_protocols(["h2", "http/1.1"])
            url = f"https://127.0.0.1:{https_port}/v1/kv/secure"
            same(fetch("PUT", url, b"value", tls=context).text, "true")
            same(fetch("GET", url + "?raw", tls=context).text, "value")
            with socket.socket(socket.AF_UNIX) as local:
                local.connect(str(socket_path))
                local.sendall(b"GET /v1/kv/secure?raw HTTP/1.0\r\n\r\n")
                assert local.makefile().read().endswith("\nvalue")
        with contextlib.closing(Agent("misled", servers, config(foreign))) as misled:
            misled.start(joined=False).wait_for_log("cannot use the member")
            assert "misled" not in hosts(ports.api)


@pytest.mark.long
@pytest.mark.parametrize("is_trusted", [True, False])
def test_certificate_identifies_only_its_own_node(tmp_path: Path, is_trusted: bool) -> None:
    name = "certified.node.dc1.consul"
    run(MUSTERCTL, "tls", "init", "--dir", tmp_path, "--node", f"127.0.0.1,{name}")
    settings = {**SETTINGS, "tls.cert": tmp_path / "127.0.0.1.crt", "tls.ca": tmp_path / "ca.crt",
                "tls.key": tmp_path / "127.0.0.1.key", "tls.client-auth": "want",
                "tls.compatibility": "true", "agents.trust-certificates": str(is_trusted).lower()}
    files = {"a.json": {"verify_outgoing": True, "ca_file": str(tmp_path / "ca.crt"),
                        "cert_file": str(tmp_path / f"{name}.crt"),
                        "key_file": str(tmp_path / f"{name}.key"),
                        "check": {"name": "disk", "ttl": "1h"}, "service": {"name": "tokenless"}}}
    with (one_node("agent-certificates", settings) as (_, ports, servers),
          contextlib.closing(Agent("certified", servers, files)) as agent,
          contextlib.closing(Agent("other", servers, files)) as impostor):
        admin = ports.api.but(token=MANAGEMENT)
        impostor.start(joined=False).wait_for_log("lacks permission 'node:write'")
        agent.start(joined=False).wait_for_log(
            'refused the service "tokenless"' if is_trusted else "lacks permission 'node:write'")
        same(list(hosts(admin)), ["certified"] * is_trusted)
        same(sorted(checks_on(admin, "certified")), ["disk", "serfHealth"] * is_trusted)
