"""Two linked datacenters: the delay of a change, the cost of a link, and a long outage."""

import contextlib
import statistics
import sys
import time
from collections.abc import Iterator

from harness.support.connection import Connection
from harness.support.grpc_pushes import PushedConnection
from system.cluster.network import enter_own_network
from system.datacenters.world import Node, World, becomes, datacenters

from . import loadgen
from .resources import Row
from .shared_port import Side, Sizes, bench

CHANGES, DELAY_MS, WAIT_S = 300, 30, 30
OUTAGE_WRITES = 200_000


class Publisher(Side):
    """A node in a network namespace, for the load generator. Its name is its host."""

    def loadgen_addresses(self) -> list[str]:
        return ["-http", f"{self.name}:{self.port}"]


def publisher_of(node: Node) -> Publisher:
    return Publisher(node.server.host, node.server.port, node.server.pid)


def push_times(home: Node, listener: Node, of_configs: bool) -> list[float]:
    """From the acknowledgement of a change until the listener's push, in milliseconds."""
    took = []
    client = PushedConnection(listener.server.host, listener.server.sdk_port, WAIT_S,
                              "config" if of_configs else "naming")
    with contextlib.closing(client), contextlib.closing(Connection(home.server.address)) as writer:
        for number in range(CHANGES):
            name = f"{listener.place}-{number}"
            if of_configs:
                client.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
                    {"group": "g", "dataId": name, "md5": ""}]})
            else:
                client.call("SubscribeServiceRequest", {
                    "namespace": "public", "groupName": "DEFAULT_GROUP", "clusters": "",
                    "serviceName": name, "subscribe": True})
        loadgen.wait_until_calm(home.server.pid, listener.server.pid)
        client.wait(0)
        for number in range(CHANGES):
            name = f"{listener.place}-{number}"
            client.pushes.clear()
            if of_configs:
                writer.call("POST", "/nacos/v1/cs/configs", group="g", dataId=name, content=name)
            else:
                writer.call("POST", "/nacos/v1/ns/instance", serviceName=name, ip="127.0.1.1",
                            port=9)
            began = time.monotonic()
            while not any(name in (body.get("dataId"), body.get("serviceInfo", {}).get("name"))
                          for _, body in client.pushes):
                client.pushes.clear()
                client.wait(WAIT_S)
                assert client.pushes, "the listener was not told"
            took.append((time.monotonic() - began) * 1000)
    return took


def delays() -> Iterator[Row]:
    with datacenters({"dc1": 1, "dc2": 1}, has_relay=True) as world:
        world.link_all()
        world["dc1"].federation("export", "--configs", "public", "--services", "public")
        becomes(world["dc2"].homes, {"public": "dc1"})
        world.network.relay.delay_s = (DELAY_MS / 1000, DELAY_MS / 1000)
        for what, of_configs in (("config", True), ("service", False)):
            local, remote = (push_times(world["dc1"], world[name], of_configs)
                             for name in ("dc1", "dc2"))
            yield Row(f"a {what} reaches a remote listener, p99 beyond the line's {DELAY_MS} ms",
                      statistics.quantiles(remote, n=100)[98] - DELAY_MS, "ms", 50,
                      note=f"p50 {statistics.median(remote) - DELAY_MS:.1f} ms; a local listener's "
                           f"p99 is {statistics.quantiles(local, n=100)[98]:.1f} ms")


def ratio_of_rates(world: World, sizes: Sizes, case: str) -> Row:
    """dc3 has no link. The rounds alternate, because the machine's speed varies."""
    ratios, cpu = [], []
    for _ in range(sizes["rounds"]):
        alone, linked = (publisher_of(world[name]).load(
            "http-publish", conns=sizes["connections"], seconds=sizes["seconds"], keys=100)
            for name in ("dc3", "dc1"))
        ratios.append(linked["rps"] / alone["rps"])
        cpu.append(linked["cpu_us"] / alone["cpu_us"])
    return Row(f"publishes {case} / without a link", statistics.median(ratios), "x", 0.9, True,
               note=f"{statistics.median(cpu):.2f} times the home's CPU for each")


def costs(sizes: Sizes) -> Iterator[Row]:
    with datacenters({"dc1": 1, "dc2": 1, "dc3": 1}) as world:
        home, copy = world["dc1"], world["dc2"]
        copy.federation("add", home.federation("token").strip())
        home.federation("export", "--configs", "public", "--services", "public")
        becomes(copy.homes, {"public": "dc1"})
        yield ratio_of_rates(world, sizes, "with a link")
        world.isolate("dc2")
        copy.wait_for_link("dc1", "stale")
        yield ratio_of_rates(world, sizes, "with a link that is down")
        extra = []
        for keys in (OUTAGE_WRITES, 2 * OUTAGE_WRITES):
            for name in ("dc1", "dc3"):
                publisher_of(world[name]).load("fill-configs", keys=keys, count=keys, value=20)
            extra.append((home.server.rss_bytes() - world["dc3"].server.rss_bytes()) / 2**20)
        yield Row(f"memory beyond an unlinked node's, {2 * OUTAGE_WRITES:,} configs into an outage",
                  extra[1], "MiB", 64, note=f"{extra[0]:.0f} MiB after half of them")


def measure(sizes: Sizes) -> Iterator[Row]:
    enter_own_network()
    yield from delays()
    yield from costs(sizes)


if __name__ == "__main__":
    sys.exit(bench("--federation", __doc__, measure))
