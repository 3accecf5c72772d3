"""A restart that nobody notices: lists of ephemeral instances through kill -9 and SIGTERM.

Clients register over HTTP (by heart-beats) and over gRPC (by connection) and come back
after a restart as SDKs do: a little later. Pollers list all the while: as fast as answers
come during a restart, and at intervals between restarts. No answer may lack a living
instance, show it twice or as unhealthy; clients that died with the server have to be gone
in time. The same for three nodes that end at once.
"""

import json
import os
import random
import threading
import time
from collections.abc import Callable
from contextlib import closing

import pytest

from harness.support.cluster import Cluster
from harness.support.connection import Connection
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import Server, wait_until

SERVICES = 6
BEAT_EVERY_S = 1.0
DELETE_S = 14
# A client that has just missed the servers' return tries again after up to 4 s.
METADATA = {"preserved.heart.beat.interval": "1000", "preserved.heart.beat.timeout": "10000",
            "preserved.ip.delete.timeout": str(1000 * DELETE_S)}
# Java's client looks for a server each 0.1 s to 5 s and registers again within 3 s.
BACK_AFTER_S = (0.1, 4.0)
# Of a client by connection that does not come back, and what a loaded machine may add.
LOST_S, LATE_S = 40, 6
LISTS_AFTER = 100
# The pause of a poller between restarts, and while its node does not serve.
REST_S = 0 if os.environ.get("MUSTER_TEST_LONG") == "1" else 0.1
AGAIN_S = 0.003


def service_name(number: int) -> str:
    return f"restart-{number}"


class Client(threading.Thread):
    """One instance. Ends by `end`, without a word to the server."""

    def __init__(self, cluster: Cluster, service: int, ip: str, beats: bool, seed: float):
        super().__init__(name=ip, daemon=True)
        self.cluster, self.service, self.ip, self.beats = cluster, service, ip, beats
        self.rng = random.Random(seed)
        self.registered = threading.Event()
        self.ended = threading.Event()

    def run(self) -> None:
        live = self._live_by_beats if self.beats else self._live_by_connection
        while not self.ended.is_set():
            try:
                live()
            except (OSError, ValueError):
                self.ended.wait(self.rng.uniform(*BACK_AFTER_S))

    def _live_by_beats(self) -> None:
        beat = {"ip": self.ip, "port": 80, "cluster": "DEFAULT", "weight": 1,
                "serviceName": f"DEFAULT_GROUP@@{service_name(self.service)}",
                "metadata": METADATA, "scheduled": True}
        with closing(Connection(self.rng.choice(self.cluster.nodes).address, 5)) as connection:
            while not self.ended.is_set():
                status, _ = connection.call(
                    "PUT", f"/nacos/v1/ns/instance/beat?serviceName={beat['serviceName']}",
                    beat=json.dumps(beat))
                if status != 200:
                    raise OSError(f"a beat was answered {status}")
                self.registered.set()
                self.ended.wait(BEAT_EVERY_S)

    def _live_by_connection(self) -> None:
        node = self.rng.choice(self.cluster.nodes)
        with closing(GrpcConnection(node.host, node.sdk_port, 5, "naming")) as connection:
            _, answer = connection.call("InstanceRequest", {
                "type": "registerInstance", "namespace": "public",
                "groupName": "DEFAULT_GROUP", "serviceName": service_name(self.service),
                "instance": {"ip": self.ip, "port": 80, "weight": 1.0, "healthy": True,
                             "enabled": True, "ephemeral": True, "clusterName": "DEFAULT",
                             "metadata": {"by": "connection"}}})
            if answer.get("resultCode") != 200:
                raise OSError(f"not registered: {answer}")
            self.registered.set()
            while not self.ended.wait(0.2):
                connection.call("HealthCheckRequest", {}, "internal")


class Poller(threading.Thread):
    """Lists one service after the other. `wrong` has what no reader may see."""

    def __init__(self, server: Server, living: list[Client]):
        super().__init__(name="poller", daemon=True)
        self.server, self.living = server, living
        self.lists = 0
        self.wrong: list[str] = []
        self.hurries = threading.Event()
        self.hurries_until = 0
        self.ended = threading.Event()

    def run(self) -> None:
        while not self.ended.is_set():
            try:
                with closing(Connection(self.server.address, 5)) as connection:
                    while not self.ended.is_set():
                        for service in range(SERVICES):
                            self._check(service, hosts_of(connection, service))
                        if self.lists > self.hurries_until:
                            self.hurries.clear()
                        self.hurries.wait(REST_S)
            except OSError:
                self.hurry()
                self.ended.wait(AGAIN_S)

    def hurry(self) -> None:
        """The next LISTS_AFTER lists are requested without a pause."""
        self.hurries_until = self.lists + LISTS_AFTER
        self.hurries.set()

    def _check(self, service: int, hosts: list[dict] | None) -> None:
        if hosts is None:
            self.hurry()
            self.ended.wait(AGAIN_S)
            return  # the node says that it does not serve
        self.lists += 1
        for client in self.living:
            shown = [h["healthy"] for h in hosts if h["ip"] == client.ip]
            if client.service == service and shown != [True]:
                self.wrong.append(f"list {self.lists}: {client.ip} is shown as {shown}")


def hosts_of(connection: Connection, service: int) -> list[dict] | None:
    status, body = connection.call("GET", "/nacos/v1/ns/instance/list",
                                   serviceName=service_name(service))
    return json.loads(body)["hosts"] if status == 200 else None


class Run:
    def __init__(self, cluster: Cluster, rng: random.Random):
        self.rng, self.cluster = rng, cluster
        self.living = [self._client(service, "1" if beats else "2", beats)
                       for service in range(SERVICES) for beats in (True, False)]
        self.pollers = [Poller(node, self.living) for node in cluster.nodes]
        self.away: list[float] = []

    def _client(self, service: int, net: str, beats: bool) -> Client:
        return Client(self.cluster, service, f"10.{net}.0.{service}", beats, self.rng.random())

    def wrong(self) -> list[str]:
        """Since the last call."""
        found = []
        for poller in self.pollers:
            found += poller.wrong
            poller.wrong = []
        return found

    def begin(self) -> None:
        self.cluster.start()
        for client in self.living:
            client.start()
        for client in self.living:
            assert client.registered.wait(10), f"{client.ip} is not registered"
        for node in self.cluster.nodes:
            connection = Connection(node.address)
            for service in range(SERVICES):
                wait_until(lambda at=service, by=connection: len(hosts_of(by, at) or []) == 2,
                           10, "all instances are listed")
            connection.close()
        for poller in self.pollers:
            poller.start()

    def restart(self, end: Callable[[], object]) -> None:
        """Two clients die with the server."""
        dying = [self._client(0, "3", True), self._client(1, "4", False)]
        for client in dying:
            client.start()
            assert client.registered.wait(10), f"{client.ip} is not registered"
        # That takes some 50 ms: who was registered just before the end has to come back.
        wait_until(lambda: self._written([*self.living, *dying]), 10, "instances are on disk")
        for poller in self.pollers:
            poller.hurry()
        begun = time.monotonic()
        end()
        # Only now: else they would say good-bye.
        for client in dying:
            client.ended.set()
        lists = [poller.lists for poller in self.pollers]
        self.cluster.start()
        wait_until(lambda: all(poller.lists > before + LISTS_AFTER for poller, before
                               in zip(self.pollers, lists, strict=True)), 20,
                   "lists are answered again")
        self.away.append(time.monotonic() - begun)

    def _written(self, clients: list[Client]) -> bool:
        for node in self.cluster.nodes:
            try:
                records = b"".join(file.read_bytes() for file in node.data.glob("ephemeral/*"))
            except FileNotFoundError:  # another one took its place
                return False
            if not all(client.ip.encode() in records for client in clients):
                return False
        return True

    def dead_are_gone(self) -> None:
        begun = time.monotonic()
        for node in self.cluster.nodes:
            connection = Connection(node.address)

            def is_gone(ip: str, service: int, by: Connection = connection) -> bool:
                return ip not in [h["ip"] for h in hosts_of(by, service) or []]

            wait_until(lambda gone=is_gone: gone("10.3.0.0", 0), DELETE_S + LATE_S,
                       "a silent client is gone", pause_s=0.2)
            wait_until(lambda gone=is_gone: gone("10.4.0.1", 1), LOST_S + LATE_S,
                       "a client whose connection was lost is gone", pause_s=0.2)
            connection.close()
        print(f"the dead were gone {time.monotonic() - begun:.1f} s after the last start")

    def close(self) -> None:
        for poller in self.pollers:
            poller.ended.set()
        for client in self.living:
            client.ended.set()
        self.cluster.close()


@pytest.mark.parametrize("count", [1, 3], ids=["standalone", "three-nodes"])
def test_instances_stay_listed(count: int, seed: int, pytestconfig: pytest.Config) -> None:
    servers = [Server(name=f"restart-{count}-{n}", ready_s=60) for n in range(count)]
    wrong: list[str] = []
    with closing(Run(Cluster(servers, standalone=count == 1), random.Random(seed))) as run:
        try:
            run.begin()
            for end in [run.cluster.kill9, run.cluster.stop] * (pytestconfig.option.count or 3):
                run.restart(end)
                wrong += [f"after {end.__name__}: {each}" for each in run.wrong()]
            run.dead_are_gone()
            wrong += [f"until the dead were gone: {each}" for each in run.wrong()]
        finally:
            lists = sum(poller.lists for poller in run.pollers)
            print(f"board: suite=restart nodes={count} lists={lists} wrong={len(wrong)} "
                  f"away_s_max={max(run.away, default=0):.2f}", flush=True)
    assert not wrong, f"{len(wrong)} wrong lists: {wrong[:5]}"
