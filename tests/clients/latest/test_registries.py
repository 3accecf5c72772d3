"""The AI calls that Java's nacos-client 3.3 adds, with authentication on."""

import pytest

from clients.support import java_apps
from clients.support.accounts import Admin
from harness.support.server import Server


@pytest.mark.parametrize("transport", ["grpc", "http", "auto"])
def test_registries(transport: str) -> None:
    with Server(name="latest", ready_s=60, settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        java_apps.run("latest", node.address, admin.me.name, admin.me.password, admin.token(),
                      transport, main="Registries")
