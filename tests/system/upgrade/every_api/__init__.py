"""The data of every API that fixtures hold, and the reads that show it.

Each module writes one set of data with `tag` in its names, so a node can hold several sets.
Every address that the server could connect to is on loopback.
"""

from typing import Any

from system.upgrade.every_api import accounts, ai, apollo, conflux, consul, memquorum, nacos
from system.upgrade.exchanges import Client, Read, port

CONSUL_TOKEN = "00000000-0000-4000-8000-000000000001"
LOOPBACK = "127.0.0.0/8,::1"


def settings(node: int) -> dict[str, Any]:
    """Fixtures that are already committed are opened with these, too."""
    return {
        "storage.partitions": 3, "console.port": 0, "core.auth.enabled": "true",
        "naming.client.expired.time": nacos.DAY_MS,
        "consul.enabled": "true", "consul.port": port("consul", node),
        "consul.check-networks": LOOPBACK, "consul.acl.enabled": "true",
        "consul.acl.default-policy": "deny", "consul.acl.tokens.initial-management": CONSUL_TOKEN,
        "shared.http-port": port("shared", node), "shared.grpc-port": port("grpc", node),
        "apollo.enabled": "true", "apollo.envs": "DEV,PRO", "memquorum.enabled": "true",
        "conflux.enabled": "true", "conflux.webhooks.networks": LOOPBACK}


def create_admin(node: int) -> None:
    Client("nacos", node, []).write("POST", "/nacos/v3/auth/user/admin", password=accounts.PASSWORD)


def log_in(node: int) -> str:
    return accounts.log_in(Client("nacos", node, []), accounts.ADMIN)


def write(node: int, tag: str) -> list[Read]:
    """The reads carry the token of this login, so they also test the stored signing key."""
    reads: list[Read] = []
    main = Client("nacos", node, reads, "/nacos", {"Authorization": f"Bearer {log_in(node)}"})
    shared = main.but(api="shared", prefix="")
    nacos.write(main, tag)
    accounts.write(main, tag)
    ai.write(main, tag)
    consul.write(Client("consul", node, reads, "/v1", {"X-Consul-Token": CONSUL_TOKEN}), tag)
    apollo.write(shared, main, tag)
    conflux.write(shared, main, tag)
    memquorum.write(shared, tag)
    accounts.read_audit_log(main, tag)
    return reads
