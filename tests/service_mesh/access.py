"""Tokens, passwords, permissions and TLS."""

import base64
import tempfile
from typing import Any

import grpc
from service_mesh.grpc_clients import GrpcClients, grpc_backend
from service_mesh.nodes import SHARED, nodes
from service_mesh.proxies import Backend, Envoy
from service_mesh.streams import CDS, EDS, RDS, Stream

PASSWORD = "Initial-pass-1"


def basic(password: str) -> dict[str, str]:
    return {"authorization": "Basic " + base64.b64encode(f"ann:{password}".encode()).decode()}


def a_client_sees_only_what_its_user_may_read() -> None:
    def permission(method: str, service: str) -> None:
        node.call(method, "/nacos/v3/auth/permission", role="mesh", action="r",
                  resource=f"public:*:naming/{service}")

    def log_in(user: str) -> Any:
        return node.call("POST", "/nacos/v3/auth/user/login", username=user,
                         password=PASSWORD)["accessToken"]

    with tempfile.TemporaryDirectory() as at:
        SHARED.node.musterctl("tls", "init", "--dir", at, "--node", "127.0.0.1")
        with (nodes(1, {"core.auth.enabled": "true", "security.initial-admin-password": PASSWORD,
                        "tls.cert": f"{at}/127.0.0.1.crt", "tls.key": f"{at}/127.0.0.1.key"})
              as (node,), Backend("web") as web, grpc_backend("rpc") as rpc):
            node.token = log_in("nacos")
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

            login = ("--user", "ann", "--ca", f"{at}/ca.crt")
            with (Envoy(node, *login, typed=f"{PASSWORD}\n") as envoy,
                  GrpcClients(node, "rpc", *login, typed=PASSWORD) as clients):
                envoy.wait_for("web", "web")
                clients.wait_for("rpc")
                assert "ssl.handshake: 1" in envoy.admin("/stats?filter=muster.ssl.handshake")
                assert envoy.get("secret") == "404"
                with Stream(node.xds_port, True,
                            headers={"authorization": f"Bearer {log_in('ann')}"}) as stream:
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


CHECKS = [a_client_sees_only_what_its_user_may_read]
