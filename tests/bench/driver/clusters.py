"""Clusters of three and more nodes on this machine, and what they cost."""

import os
import subprocess
import tempfile
import time
from contextlib import ExitStack

from harness.support.http_client import metric
from harness.support.cluster import Cluster
from system.cluster.network import Loopback
from harness.support.server import ROOT, wait_until
from harness.support.stored_bytes import total_size

from . import loadgen
from .peers import READY_S, Etcd, Rnacos
from .resources import KIB, Row, checked

NODES = 3
# As many as the default number of partitions: writes find all leaders.
GROUPS = 64
# For so long the CPU of nodes that do nothing is added up.
IDLE_S = 20
# Of the contents that fill a cluster, about what Nacos allows.
VALUE_KIB = 64
JOIN_S = 300
# The placement acts every second while it has something to move.
STABLE_S = 2.5
# This serves the Consul API on the main port, so that a node needs no further free port.
CONSUL = {"consul.enabled": "true", "consul.on-main-port": "true", "consul.port": 0,
          "consul.unix-socket.path": "consul.sock"}


def addresses_of(servers):
    """The generator's address options for several servers of one kind."""
    options = [dict(zip(*[iter(each.loadgen_addresses())] * 2)) for each in servers]
    return [word for name in options[0] for word in (name, ",".join(each[name] for each in options))]


class ClusterOf:
    """Servers that are loaded as one."""

    def __init__(self, name, servers):
        self.name = name
        self.servers = servers

    def loadgen_addresses(self):
        return addresses_of(self.servers)

    def pids(self) -> list[int]:
        return [pid for each in self.servers for pid in each.pids()]

    def close(self):
        for each in self.servers:
            each.close()


class Through:
    """Directs a load at some of Muster's nodes."""

    name = "muster"

    def __init__(self, nodes):
        self._nodes = nodes

    def loadgen_addresses(self):
        return ["-http", ",".join(node.address for node in self._nodes),
                "-grpc", ",".join(f"{node.host}:{node.sdk_port}" for node in self._nodes)]


class MusterCluster(Cluster):
    name = "muster"

    @classmethod
    def of(cls, nodes=NODES, spares=0, settings=None, binary=None, tls=False):
        network = Loopback(nodes + spares)
        cluster = cls.on_network(network, "bench", binary, tls, spares)
        cluster._network = network
        for node in cluster.nodes + cluster.spares:
            # Tests compare the replicas' tables much more often than the default does.
            del node.env["MUSTER_CLUSTER_COMPARE_EVERY"]
            node.args += [f"--{key}={value}" for key, value in (settings or {}).items()]
        return cluster

    def start(self):
        super().start()
        return self

    def loadgen_addresses(self):
        return Through(self.nodes).loadgen_addresses()

    @property
    def servers(self):
        return self.nodes

    def pids(self) -> list[int]:
        return [node.pid for node in self.nodes]

    def cpu_seconds(self):
        return [loadgen.cpu_seconds(node.pid) for node in self.nodes]

    def counted(self, name):
        """A metric, added up over its labels and the nodes."""
        return sum(metric(node, name) for node in self.nodes)

    def disk_bytes(self):
        return [total_size(node.data) for node in self.nodes]

    def close(self):
        super().close()
        self._network.close()


class EtcdCluster(ClusterOf):
    def __init__(self, tls=False):
        super().__init__("etcd", [Etcd(f"etcd-{n}", tls) for n in range(NODES)])

    def start(self):
        members = ",".join(each.as_member() for each in self.servers)
        for each in self.servers:
            each.launch(members)
        for each in self.servers:
            each.wait()
        return self

    @staticmethod
    def available():
        return Etcd.available()


class RnacosCluster(ClusterOf):
    """The first one begins, the others join it."""

    def __init__(self):
        super().__init__("r-nacos", [Rnacos(f"r-nacos-{n}") for n in range(NODES)])

    def start(self):
        first = self.servers[0]
        for number, each in enumerate(self.servers, 1):
            each.args += ["--node-id", str(number)]
            if each is first:
                each.start()
            else:
                each.args += ["--join", f"127.0.0.1:{first.sdk_port}"]
                each.start_once()
        wait_until(lambda: first.is_write_visible("whole", *self.servers[1:]), READY_S,
                   "r-nacos is a cluster")
        return self

    @staticmethod
    def available():
        return Rnacos.available()


def started(stack, nodes=NODES, spares=0, settings=None):
    cluster = MusterCluster.of(nodes, spares, settings)
    stack.callback(cluster.close)
    return cluster.start()


def balanced(stack, nodes=NODES, settings=None):
    """A started cluster whose leaders have stopped moving."""
    return wait_until_balanced(started(stack, nodes, settings=settings))


def wait_until_balanced(cluster):
    cluster.wait_all_up()
    previous = None

    def is_unchanged():
        nonlocal previous
        members = cluster.members(cluster.nodes[0])
        before, previous = previous, {at: (m["votes"], m["leads"]) for at, m in members.items()}
        return members and before == previous
    wait_until(is_unchanged, JOIN_S, "votes and leaders stop moving", pause_s=STABLE_S)
    loadgen.settle(*cluster.pids())
    return cluster


def per_write(sizes, _):
    """What one write costs with one, three and five nodes."""
    for nodes in (1, 3, 5):
        with ExitStack() as stack:
            cluster = started(stack, nodes)
            cpu, syncs = sum(cluster.cpu_seconds()), cluster.counted("muster_log_syncs_total")
            sent = cluster.counted("muster_peer_messages_sent_total") if nodes > 1 else 0
            disk = sum(cluster.disk_bytes())
            run = checked(loadgen.run(cluster, "http-publish", conns=64, keys=10_000,
                                      groups=GROUPS, seconds=sizes["seconds"]), "publish")
            done = run["done"]
            cpu = (sum(cluster.cpu_seconds()) - cpu) / done * 1e6
            syncs = (cluster.counted("muster_log_syncs_total") - syncs) / done
            if nodes > 1:
                sent = (cluster.counted("muster_peer_messages_sent_total") - sent) / done
            disk = (sum(cluster.disk_bytes()) - disk) / done / nodes
        yield Row(f"publishes, {nodes} node{'s'[:nodes > 1]}", run["rps"], "/s",
                  note=f"p99 {run['p99_us'] / 1000:.1f} ms; each: {cpu:.0f} us of CPU over all "
                       f"nodes, {syncs:.2f} syncs, {sent:.2f} messages between nodes, "
                       f"{disk:.0f} bytes of disk a node")


def idle(sizes, _):
    """Three nodes that nobody uses."""
    with ExitStack() as stack:
        cluster = started(stack)
        loadgen.wait_until_calm(*(node.pid for node in cluster.nodes))
        cpu, sent = cluster.cpu_seconds(), cluster.counted("muster_peer_messages_sent_total")
        time.sleep(IDLE_S)
        cpu = [(after - before) / IDLE_S * 100
               for before, after in zip(cpu, cluster.cpu_seconds())]
        sent = (cluster.counted("muster_peer_messages_sent_total") - sent) / IDLE_S / NODES
        memory = max(node.rss_bytes() for node in cluster.nodes) / KIB / KIB
    yield Row("idle cluster, CPU of a node", max(cpu), "% of a core", 2,
              note=f"16 partitions; {sent:.0f} messages a second and node; {memory:.0f} MiB")


def join(sizes, _):
    """A fourth node gets a copy of everything while clients write."""
    count = max(1, sizes["join-mib"] * KIB // VALUE_KIB)
    # Other groups than those that are filled.
    load = {"conns": 16, "keys": 10_000, "groups": GROUPS - 1}
    with ExitStack() as stack:
        cluster = started(stack, spares=1)
        fourth, first = cluster.spares[0], cluster.nodes[0]
        checked(loadgen.run(cluster, "http-publish", conns=16, keys=count, groups=GROUPS,
                            value=VALUE_KIB * KIB, count=count), "filling")
        before = checked(loadgen.run(cluster, "http-publish", seconds=2 * sizes["seconds"],
                                     **load), "publish before")
        fourth.start(wait=False)
        with loadgen.held(cluster, "http-publish", held="true", **load) as during:
            begun = time.monotonic()
            cluster.musterctl(first, "add", fourth.address)
            wait_until(fourth.ready, JOIN_S, "the fourth node serves")
            serves = time.monotonic() - begun
            cluster.wait_for_members(
                first, "votes and leaders are even",
                lambda all: all and all[fourth.address]["votes"] > 0
                and max(m["leads"] for m in all.values())
                - min(m["leads"] for m in all.values()) <= 1)
            even = time.monotonic() - begun
        during = checked(during[0], "publish while a node joins")
        size = total_size(fourth.data)
    yield Row("fourth node joins: it serves after", serves, "s",
              note=f"{count * VALUE_KIB / KIB:.0f} MiB of configs ({size / KIB / KIB:.0f} MiB on its "
                   f"disk); votes and leaders are even after {even:.1f} s")
    yield Row("fourth node joins: p99 of publishes", during["p99_us"] / before["p99_us"], "x",
              note=f"{before['p99_us'] / 1000:.1f} ms before, {during['p99_us'] / 1000:.1f} ms "
                   f"meanwhile; {before['rps']:.0f}/s before, {during['rps']:.0f}/s meanwhile")


def fail_over(sizes, _):
    """How long writes wait when the nodes of leaders are killed one after the other."""
    with tempfile.TemporaryDirectory() as folder:
        done = subprocess.run(
            [ROOT / "tools/pytest", "--quiet", "--capture=no",
             ROOT / "tests/system/cluster/test_scenarios.py::test_scenario[cluster:kill-leaders]",
             "--minutes", str(sizes["fail-over-minutes"])],
            env={**os.environ, "MUSTER_TEST_LOGS": folder}, capture_output=True, text=True,
            check=False)
    figures = dict(word.split("=", 1) for line in done.stdout.splitlines()
                   if line.startswith("board: ") for word in line.split() if "=" in word)
    if done.returncode or "outage_ms_p99" not in figures:
        raise RuntimeError(done.stdout[-500:])
    yield Row("leader killed: outage p99", float(figures["outage_ms_p99"]), "ms", 3000,
              note=f"p50 {figures['outage_ms_p50']} ms, {figures['faults']} kills, "
                   f"{figures['interruptions']} keys interrupted")


CLUSTERS = {
    "cluster-per-write": per_write,
    "cluster-idle": idle,
    "cluster-join": join,
    "cluster-fail-over": fail_over,
}
