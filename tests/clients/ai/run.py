"""The AI calls of Java's nacos-client and nacos-maintainer-client, with accounts on."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from clients.support import java_apps
from clients.support.accounts import Admin
from harness.support.server import Server


def main() -> int:
    with Server(name="ai", ready_s=60, settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node)
        admin.create()
        return java_apps.run("ai", node.address, admin.me.name, admin.me.password)


if __name__ == "__main__":
    sys.exit(main())
