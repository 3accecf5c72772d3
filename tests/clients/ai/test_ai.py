"""The AI calls of Java's nacos-client and nacos-maintainer-client, with accounts on."""

from clients.support import java_apps
from clients.support.accounts import Admin
from harness.support.server import Server


def test_ai_calls() -> None:
    with Server(name="ai", ready_s=60, settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create().me
        java_apps.run("ai", node.address, admin.name, admin.password)
