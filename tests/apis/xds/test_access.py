"""Tokens, passwords, permissions and TLS."""

import base64
import contextlib
import dataclasses
from pathlib import Path
from typing import Any

import grpc
import pytest

from apis.xds.grpc_clients import GrpcClients, grpc_backend
from apis.xds.nodes import Node, nodes
from apis.xds.proxies import Backend, Envoy, one_stream_per_type
from apis.xds.streams import CDS, EDS, RDS, Stream
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.connection import Connection
from harness.support.http_client import log_in
from harness.support.server import wait_until

PASSWORD = "Initial-pass-1"


def basic(password: str) -> dict[str, str]:
    return {"authorization": "Basic " + base64.b64encode(f"ann:{password}".encode()).decode()}


def rule_routes_follow_permissions(as_ann: Node) -> None:
    def explained(url: str) -> Any:
        return as_ann.call("POST", "/muster/v1/xds/explain", url=url)["service"]

    wait_until(lambda: explained("web") == "web", MAX_WAIT_S, "the permission")
    assert explained("secret") == ""
    with contextlib.closing(Connection(as_ann.server.address, MAX_WAIT_S)) as to:
        assert to.call("POST", "/muster/v1/xds/explain", url="web")[0] in (401, 403)
        status, text = to.call("POST", "/muster/v1/xds/check",
                               {"Authorization": f"Bearer {as_ann.token}"}, dataId="a", content="a")
    assert status == 403 and "public:ISTIO:config/a" in text, text


@pytest.fixture
def tls(node: Node, tmp_path: Path) -> Path:
    """A folder with a CA and a certificate for 127.0.0.1."""
    node.musterctl("tls", "init", "--dir", str(tmp_path), "--node", "127.0.0.1")
    return tmp_path


def test_a_client_sees_only_what_its_user_may_read(tls: Path) -> None:
    def permission(method: str, service: str) -> None:
        node.call(method, "/nacos/v3/auth/permission", role="mesh", action="r",
                  resource=f"public:*:naming/{service}")

    with (nodes(1, {"core.auth.enabled": "true", "security.initial-admin-password": PASSWORD,
                    "tls.cert": f"{tls}/127.0.0.1.crt", "tls.key": f"{tls}/127.0.0.1.key"})
          as (node,), Backend("web") as web, grpc_backend("rpc") as rpc):
        node.token = log_in(node.server, "nacos", PASSWORD)
        node.call("POST", "/nacos/v3/auth/user", username="ann", password=PASSWORD)
        node.call("POST", "/nacos/v3/auth/role", username="ann", role="mesh")
        for name, port in (("secret", 1), ("web", web.port), ("rpc", rpc)):
            node.define(name)
            node.register(name, port)
        permission("POST", "web")
        permission("POST", "rpc")
        for headers in ({}, basic("wrong"), {"authorization": "Bearer wrong"}):
            with Stream(node.xds_port, headers=headers) as stream:
                stream.send(CDS)
                assert stream.failure()[0] == grpc.StatusCode.UNAUTHENTICATED, headers

        # Anybody can use this node's Consul API.
        node.consul.put("/v1/config", {"Kind": "service-resolver", "Name": "web",
                                       "Redirect": {"Service": "secret"}})
        node.wait_for_problem("service-resolver/web", "anybody could have written it")
        token = log_in(node.server, "ann", PASSWORD)
        rule_routes_follow_permissions(dataclasses.replace(node, token=token))

        login = ("--user", "ann", "--ca", f"{tls}/ca.crt")
        with (Envoy(node, *login, typed=f"{PASSWORD}\n") as envoy,
              GrpcClients(node, "rpc", *login, typed=PASSWORD) as clients):
            envoy.wait_for("web", "web")
            clients.wait_for("rpc")
            assert "ssl.handshake: 1" in envoy.admin("/stats?filter=muster.ssl.handshake")
            assert envoy.get("secret") == "404"
            with Envoy(node, "--user", "ann", typed=PASSWORD,
                       edit=one_stream_per_type) as separate:
                separate.wait_for("web", "web")
            with Stream(node.xds_port, True,
                        headers={"authorization": f"Bearer {token}"}) as stream:
                for url, name in ((CDS, "secret"), (EDS, "secret.DEFAULT_GROUP.public"),
                                  (RDS, "secret_route_config")):
                    hidden = stream.ask(url, [name])
                    assert not hidden.resources and hidden.removed_resources == [name]
            permission("DELETE", "web")
            permission("DELETE", "rpc")
            envoy.wait_for("web", "404")
            clients.wait_for("UNAVAILABLE")
            permission("POST", "web")
            envoy.wait_for("web", "web")
        with Stream(node.xds_port, headers=basic(PASSWORD)) as stream:
            stream.until(CDS, [], lambda known: list(known) == ["web"])
            node.call("DELETE", "/nacos/v3/auth/user", username="ann")
            assert stream.failure()[0] == grpc.StatusCode.UNAUTHENTICATED
