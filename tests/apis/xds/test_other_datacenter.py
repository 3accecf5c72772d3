"""Envoy fails over to the instances of a linked datacenter."""

import contextlib

from apis.xds.nodes import nodes
from apis.xds.proxies import Backend, Envoy
from harness.support.server import free_port


def test_envoy_prefers_its_own_datacenter(stack: contextlib.ExitStack) -> None:
    linked = []
    for name in ("dc1", "dc2"):
        linked += stack.enter_context(nodes(1, {
            "federation.enabled": "true", "federation.port": free_port(),
            "muster.datacenter": name}))
    here, there = linked
    token = there.call("POST", "/muster/v1/federation/token")["token"]
    here.call("POST", "/muster/v1/federation/links", link=token)
    there.call("POST", "/muster/v1/federation/exports", services="public")
    near, far = stack.enter_context(Backend("near")), stack.enter_context(Backend("far"))
    for node in linked:
        node.define("web")
    there.register("web", far.port)
    envoy = stack.enter_context(Envoy(here))
    envoy.wait_for("web", "far")
    here.register("web", near.port)
    envoy.wait_for("web", "near")
    assert envoy.count("web", 50) == {"near": 50}
    assert f"{far.port}::priority::1" in envoy.admin("/clusters")
    here.register("web", near.port, enabled=False)
    envoy.wait_for("web", "far")
    envoy.assert_accepted_all()
