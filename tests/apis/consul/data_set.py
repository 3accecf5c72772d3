"""Clients of both APIs on one cluster.

Nacos' Java SDK is at the first node; consul/api writes at the second and reads at the third.
"""

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from typing import Any

from apis.consul.consul_cluster import ConsulCluster, addresses
from clients.consul.programs import adapter
from clients.support.accounts import User
from clients.support.adapter import Adapter
from harness.support.assertions import becomes

GROUP = "DEFAULT_GROUP"
CONFIGS = f"nacos/public/{GROUP}"
NOBODY = User("", "")


def instance(ip: str, **more: object) -> dict[str, object]:
    return {"ip": ip, "port": 80, "weight": 1, "healthy": True, "enabled": True,
            "ephemeral": True, "cluster": "DEFAULT", "metadata": {}, **more}


@dataclass(frozen=True)
class Ends:
    cluster: ConsulCluster
    sdk: Adapter
    go: Adapter

    def add_client(self, name: str, node: int, namespace: str = "", user: User = NOBODY) -> None:
        """The SDK gives up early on a call that comes while it still connects."""
        self.nacos("account", client=name, server=self.cluster.nodes[node].address,
                   namespace=namespace, username=user.name, password=user.password)
        becomes(partial(self.nacos, "list", client=name, service="none"), [])

    def connect(self, user: User = NOBODY) -> None:
        for node, name in enumerate(("main", "second")):
            self.add_client(name, node, user=user)
        becomes(lambda: self.nacos("publish", dataId="first", content="x"), True)

    def nacos(self, op: str, group: str = GROUP, **members: Any) -> Any:
        return self.sdk.call(op, group=group, **members)

    def consul(self, op: str, node: int = 1, **members: Any) -> Any:
        return self.go.call(op, server=self.cluster.apis[node].address, **members)

    def by_nacos(self, service: str, ip: str, client: str = "main", **more: object) -> None:
        self.nacos("register", client=client, service=service, instance=instance(ip, **more))

    def by_consul(self, name: str, host: str, **more: object) -> None:
        self.consul("register", host=host,
                    service={"Name": name, "Address": host, "Port": 80, **more})

    def in_nacos(self, service: str, field: str = "ip") -> list[Any]:
        hosts = sorted(self.nacos("list", service=service), key=lambda host: host["ip"])
        return [host[field] for host in hosts]

    def in_consul(self, service: str) -> list[Any]:
        return self.consul("health", 2, name=service, on=True)

    def both_list(self, service: str, *ips: str) -> None:
        becomes(lambda: self.in_nacos(service), list(ips))
        becomes(lambda: addresses(self.in_consul(service)), list(ips))


@contextlib.contextmanager
def both_ends(cluster: ConsulCluster, user: User = NOBODY) -> Iterator[Ends]:
    with (adapter("java3", cluster.nodes[0].address) as sdk,
          adapter("consul/api", cluster.apis[1].address) as go):
        ends = Ends(cluster, sdk, go)
        ends.connect(user)
        yield ends
