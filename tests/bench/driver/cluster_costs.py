"""What a write and a read cost on three nodes, beside etcd and Consul."""

import os
import statistics
from collections.abc import Iterator
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from harness.support.consul_api import MAX_WAIT_S, ConsulPorts
from harness.support.server import CLUSTER_OFFSET, ROOT, wait_until
from system.cluster import network

from . import loadgen
from .charts import draw_lines
from .clusters import CONSUL, GROUPS, NODES, EtcdCluster, MusterCluster, wait_until_balanced
from .peers import Consul
from .rates import KEYS, OTHER_BUILD
from .resources import Figure, Row, Sizes, checked

ROUND_TRIP_S = 0.001
CURVE_RATES = (200, 500, 1000, 2000, 4000, 8000, 16_000)
READ_KEYS = 1000
DELAY_RULES = """
table ip delayed {
  chain outgoing {
    type nat hook output priority -100
    ip saddr 127.0.0.254 return
    %s
  }
}
"""


@dataclass(frozen=True)
class Side:
    """A cluster under load. `addresses` has those of the nodes, for the generator's `flag`."""

    name: str
    flag: str
    addresses: list[str]
    pids: list[int]

    def loadgen_addresses(self) -> list[str]:
        return [self.flag, ",".join(self.addresses)]

    def through(self, address: str) -> Side:
        return Side(self.name, self.flag, [address], self.pids)


def run_load(side: Side, work: str, seconds: float, **load: Any) -> Figure:
    """A lone client uses each node in turn, because leaders respond sooner than followers."""
    entries = [side.through(each) for each in side.addresses] if load["conns"] == 1 else [side]
    loadgen.settle(*side.pids, within_s=2)
    before = [loadgen.cpu_seconds(pid) for pid in side.pids]
    runs = [checked(loadgen.run(entry, work, seconds=seconds / len(entries),
                                pid=",".join(map(str, side.pids)), **load), f"{side.name} {work}")
            for entry in entries]
    used = [loadgen.cpu_seconds(pid) - then for pid, then in zip(side.pids, before, strict=True)]
    figure = {key: statistics.mean(run[key] for run in runs)
              for key in ("rps", "p50_us", "p99_us", "cpu_us")}
    return figure | {"busiest_us": figure["cpu_us"] * max(used) / sum(used)}


def take_turns(turns: dict[str, tuple[Side, str]], sizes: Sizes, **load: Any) -> dict[str, Figure]:
    """Runs each side's work in every round, and returns the medians."""
    rounds: dict[str, list[Figure]] = {name: [] for name in turns}
    for number in range(sizes["rounds"]):
        for name in reversed(turns) if number % 2 else turns:
            rounds[name].append(run_load(*turns[name], sizes["seconds"], **load))
    return {name: {key: statistics.median(run[key] for run in runs) for key in runs[0]}
            for name, runs in rounds.items()}


def figure_rows(label: str, figures: dict[str, Figure]) -> Iterator[Row]:
    for name, figure in figures.items():
        yield Row(f"{label} {name}", figure["rps"], "/s",
                  note=f"p50 {figure['p50_us'] / 1000:.2f} ms, p99 {figure['p99_us'] / 1000:.2f} "
                       f"ms, {figure['cpu_us']:.0f} µs of CPU, {figure['busiest_us']:.0f} µs of "
                       "it on the busiest node")


def new_clusters(stack: ExitStack, sizes: Sizes, **options: Any) -> list[MusterCluster]:
    """This build and the one of `--against`. They have not been started."""
    own = os.environ.get("MUSTERD") or ROOT / "build/release/musterd"
    clusters = []
    for name, binary in {"muster": own, OTHER_BUILD: sizes["against"]}.items():
        if binary:
            cluster = MusterCluster.of(binary=Path(binary).absolute(), **options)
            stack.callback(cluster.close)
            cluster.name = name
            clusters.append(cluster)
    return clusters


def started_side(cluster: MusterCluster) -> Side:
    wait_until_balanced(cluster.start())
    return Side(cluster.name, "-http", [node.address for node in cluster.nodes], cluster.pids())


def delay_ports(stack: ExitStack, ports: list[int]) -> None:
    """Sends all connections to these ports through relays."""
    targets = Side("relay", "-http", [f"127.0.0.1:{port}" for port in ports], [])
    relays = stack.enter_context(loadgen.staged(targets, "delay", seconds=ROUND_TRIP_S / 2))[0]
    rules = [f"tcp dport {port} dnat to 127.0.0.1:{relays[f'127.0.0.1:{port}']}" for port in ports]
    network.run("nft", "-f", "-", text=DELAY_RULES % "\n    ".join(rules))
    stack.callback(network.run, "nft", "delete", "table", "ip", "delayed")


def start_writers(stack: ExitStack, sizes: Sizes, name: str) -> dict[str, tuple[Side, str]]:
    if not EtcdCluster.available():
        raise RuntimeError("etcd is not on PATH")
    is_delayed, tls = name.endswith("-delay"), name.endswith("-tls")
    if is_delayed:
        if missing := network.missing_for_namespaces():
            raise RuntimeError(missing)
        network.enter_own_network()
    clusters = new_clusters(stack, sizes, tls=tls)
    if name.endswith("-together"):
        for node in clusters[0].nodes:
            node.args.append("--cluster.leaders=together")
    etcd = stack.enter_context(closing(EtcdCluster(tls)))
    if is_delayed:
        delay_ports(stack, [node.port + CLUSTER_OFFSET for each in clusters for node in each.nodes]
                    + [member.peer_port for member in etcd.servers])
    turns = {each.name: (started_side(each), "http-publish") for each in clusters}
    etcd.start()
    addresses = [f"127.0.0.1:{member.port}" for member in etcd.servers]
    return turns | {"etcd": (Side("etcd", "-grpc", addresses, etcd.pids()), "etcd-put")}


def writes(sizes: Sizes, name: str) -> Iterator[Row]:
    """The goals apply to plain connections without a delay."""
    loads = {"64 connections": ({"conns": 64}, {"cpu_us": 1.3}),
             "200/s": ({"conns": 12, "rate": 200}, {"cpu_us": 1.2}),
             "one client": ({"conns": 1}, {"p50_us": 1.1})}
    measures = {"cpu_us": "CPU", "busiest_us": "busiest node", "p50_us": "p50"}
    with ExitStack() as stack:
        turns = start_writers(stack, sizes, name)
        for label, (load, goals) in loads.items():
            figures = take_turns(turns, sizes, keys=KEYS, groups=GROUPS, **load)
            yield from figure_rows(f"{name} {label}", figures)
            for peer in list(figures)[1:]:
                for key, measure in measures.items():
                    has_goal = not name.endswith(("-tls", "-delay")) and peer == "etcd"
                    yield Row(f"{name} {label} / {peer} by {measure}",
                              figures[peer][key] / figures["muster"][key], "x",
                              goals.get(key) if has_goal else None, at_least=True)


def latency_curve(sizes: Sizes, name: str) -> Iterator[Row]:
    """A cluster's curve ends at the first rate that it cannot sustain."""
    curves: dict[str, list[tuple[float, float]]] = {}
    with ExitStack() as stack:
        turns = start_writers(stack, sizes, name)
        for rate in CURVE_RATES:
            figures = take_turns(turns, sizes, keys=KEYS, groups=GROUPS, conns=255, rate=rate)
            yield from figure_rows(f"{name} at {rate}/s", figures)
            turns = {side: turn for side, turn in turns.items()
                     if figures[side]["rps"] >= 0.95 * rate}
            for side in turns:
                for quantile in ("p50", "p99"):
                    curves.setdefault(f"{side}, {quantile}", []).append(
                        (rate, figures[side][f"{quantile}_us"] / 1000))
    draw_lines(ROOT / "build/bench/cluster-latency.svg", curves,
               ("Writes per second on three nodes", "Latency in milliseconds"))


def start_consul(stack: ExitStack) -> Side:
    servers = [stack.enter_context(closing(Consul(f"consul-{number}"))) for number in range(NODES)]
    ports = [stack.enter_context(closing(ConsulPorts())) for _ in servers]
    for server, own_ports in zip(servers, ports, strict=True):
        server.launch(Consul.program(), own_ports, {"bootstrap_expect": NODES,
                                                    "retry_interval": "1s",
                                                    "retry_join": [servers[0].gossip_address()]})
    wait_until(lambda: all(each.api.has_leader() for each in ports), MAX_WAIT_S, "Consul's leader")
    return Side("consul", "-http", [each.api.address for each in ports],
                [pid for server in servers for pid in server.pids()])


def reads(sizes: Sizes, name: str) -> Iterator[Row]:
    """Reads of one key in Consul's default consistency mode, and with `?stale`."""
    with ExitStack() as stack:
        sides = [started_side(each) for each in new_clusters(stack, sizes, settings=CONSUL)]
        if Consul.program():
            sides.append(start_consul(stack))
        turns: dict[str, tuple[Side, str]] = {}
        for side in sides:
            checked(loadgen.run(side, "consul-put", keys=READ_KEYS, count=READ_KEYS), "filling")
            turns |= {side.name: (side, "consul-get"),
                      f"{side.name}, stale": (side, "consul-get-stale")}
        for connections, goal in ((256, None), (64, 1.4), (3, None)):
            label = f"{name} {connections} connections"
            figures = take_turns(turns, sizes, keys=READ_KEYS, conns=connections)
            yield from figure_rows(label, figures)
            own_us = figures["muster"]["cpu_us"]
            yield Row(f"{label} CPU / stale", own_us / figures["muster, stale"]["cpu_us"], "x",
                      goal)
            for side in sides[1:]:
                yield Row(f"{label} / {side.name} by CPU", figures[side.name]["cpu_us"] / own_us,
                          "x")


# The delay comes last, because this process then stays in a network namespace.
CLUSTER_COSTS = {"cluster-writes": writes, "cluster-writes-together": writes,
                 "cluster-writes-tls": writes, "cluster-latency": latency_curve,
                 "cluster-consul-reads": reads, "cluster-writes-delay": writes}
