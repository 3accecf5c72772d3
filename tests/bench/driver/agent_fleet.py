"""Thousands of simulated host agents on three nodes with default settings."""

import contextlib
import time
from collections.abc import Iterator, Sequence

from apis.consul.agent.agents import agent_settings, checks_on
from apis.consul.consul_cluster import ConsulCluster
from harness.support.assertions import same
from harness.support.cluster import Cluster
from harness.support.consul_api import MAX_WAIT_S, Api, ConsulPorts
from harness.support.http_client import metric
from harness.support.server import Server, free_port, wait_until
from system.cluster.network import Loopback

from .clusters import NODES
from .loadgen import cpu_seconds, settle
from .resources import MIB, Row
from .simulated_agents import CHECK_TYPES, HEARTBEAT_S, Fleet

REGISTERED_WITHIN_S = 300
# Longer than the time that agents get after a fault of the cluster, plus a host's timeout.
AFTER_KILL_S = 25
LOG_ENTRIES = "muster_log_entries_total"


def start_cluster(stack: contextlib.ExitStack) -> tuple[ConsulCluster, list[int]]:
    """Also returns the agent ports."""
    members = Cluster.on_network(stack.enter_context(contextlib.closing(Loopback(NODES))), "fleet")
    stack.callback(members.close)
    ports = [stack.enter_context(contextlib.closing(ConsulPorts())) for _ in members.nodes]
    agent_ports = [free_port() for _ in ports]
    for node, own, port in zip(members.nodes, ports, agent_ports, strict=True):
        del node.env["MUSTER_CLUSTER_COMPARE_EVERY"]
        node.args += [f"--{name}={value}"
                      for name, value in (own.settings | agent_settings(port)).items()]
    cluster = ConsulCluster(members, ports, "")
    cluster.revive()
    return cluster, agent_ports


def live_hosts(api: Api) -> set[tuple[str, int]]:
    """Names with the index of their `serfHealth`, which also shows a failure that is over."""
    return {(check["Node"], check["ModifyIndex"])
            for check in api.get("/v1/health/state/passing?consistent&filter=CheckID==serfHealth")
            if check["Node"].startswith("host-")}


def cpu_times(nodes: Sequence[Server]) -> list[float]:
    return [cpu_seconds(node.pid) for node in nodes]


def core_percents(nodes: Sequence[Server], seconds: float) -> list[float]:
    before, began = cpu_times(nodes), time.monotonic()
    time.sleep(seconds)
    return [100 * (now - then) / (time.monotonic() - began)
            for now, then in zip(cpu_times(nodes), before, strict=True)]


def registration(cluster: ConsulCluster, fleet: Fleet) -> Iterator[Row]:
    used, began = sum(cpu_times(cluster.nodes)), time.monotonic()
    entries = metric(cluster.nodes[0], LOG_ENTRIES)
    wait_until(lambda: all(agent.fingerprint for agent in fleet.agents), REGISTERED_WITHIN_S,
               lambda: f"all agents have registered: {dict(fleet.counts)}", 0.1)
    yield Row(f"{len(fleet.agents):,} agents register", time.monotonic() - began, "s",
              note=f"{sum(cpu_times(cluster.nodes)) - used:.1f} s of CPU on all nodes, "
                   f"{metric(cluster.nodes[0], LOG_ENTRIES) - entries:,.0f} log entries, "
                   f"{dict(fleet.counts)}")
    checks = cluster.apis[0].get("/v1/health/state/passing?consistent")
    same(sum(check["Type"] in CHECK_TYPES for check in checks),
         len(fleet.agents) * len(CHECK_TYPES))


def steady_state(cluster: ConsulCluster, fleet: Fleet, seconds: int,
                 unloaded: list[tuple[float, int]]) -> Iterator[Row]:
    """`unloaded` has each node's share of a core and its memory without agents."""
    nodes, leader = cluster.nodes, cluster.leader()
    wait_until(fleet.spread_evenly, MAX_WAIT_S, "each node has its share of the agents", 0.1)
    alive = live_hosts(cluster.apis[0])
    settle(*(node.pid for node in nodes))
    entries = sum(metric(node, LOG_ENTRIES) for node in nodes)
    counts, began = fleet.counts.copy(), time.monotonic()
    percents = core_percents(nodes, seconds)
    counts, took_s = fleet.counts - counts, time.monotonic() - began
    for number, (node, percent) in enumerate(zip(nodes, percents, strict=True)):
        percent_before, bytes_before = unloaded[number]
        yield Row(f"CPU of {node.name}, {'leader' if number == leader else 'follower'}", percent,
                  "% of a core", 10,
                  note=f"{metric(node, 'muster_agents_connected'):,.0f} agents, "
                       f"{node.rss_bytes() / MIB:.0f} MiB; without agents {percent_before:.1f}% "
                       f"and {bytes_before / MIB:.0f} MiB")
    yield Row("acknowledged heartbeats", counts["acks"] / took_s, "/s",
              0.98 * len(fleet.agents) / HEARTBEAT_S, at_least=True, note=str(dict(counts)))
    yield Row(f"log entries in {seconds} s",
              sum(metric(node, LOG_ENTRIES) for node in nodes) - entries, "entries", 0)
    yield Row("hosts that were not alive throughout",
              len(fleet.agents) - len(alive & live_hosts(cluster.apis[0])), "hosts", 0)


def killed_leader(cluster: ConsulCluster, fleet: Fleet) -> Iterator[Row]:
    """The leader of partition 0 is the node that judges the hosts."""
    leader = cluster.leader()
    survivors = [node for node in cluster.nodes if node is not cluster.nodes[leader]]
    alive, entries = live_hosts(cluster.apis[0]), metric(survivors[0], LOG_ENTRIES)

    def agents_elsewhere() -> int:
        links = (agent.current for agent in fleet.agents)
        return sum(link is not None and link.port != fleet.ports[leader] for link in links)

    moving, counts = len(fleet.agents) - agents_elsewhere(), fleet.counts.copy()
    began = time.monotonic()
    cluster.nodes[leader].kill9()
    wait_until(lambda: agents_elsewhere() == len(fleet.agents), MAX_WAIT_S, "all agents move", 0.05)
    yield Row("the leader is killed: its agents have moved", time.monotonic() - began, "s",
              note=f"{moving:,} agents")
    percents = core_percents(survivors, AFTER_KILL_S)
    yield Row("the leader is killed: CPU of the busier node", max(percents), "% of a core",
              note=f"the other: {min(percents):.1f}%")
    yield Row("the leader is killed: hosts that failed",
              len(fleet.agents) - len(alive & live_hosts(cluster.living()[0])), "hosts", 0,
              note=f"{metric(survivors[0], LOG_ENTRIES) - entries:,.0f} log entries")
    # A host that is held in a mass failure still passes, but its fingerprint changes.
    counts = fleet.counts - counts
    yield Row("the leader is killed: agents that sent a Sync", counts["syncs"], "agents", 0,
              note=str(dict(counts)))


def dead_host(api: Api, fleet: Fleet) -> Row:
    """Also shows that the hosts were being watched while none failed."""
    victim = fleet.agents[0]
    victim.is_dead, began = True, time.monotonic()
    wait_until(lambda: checks_on(api, victim.name)["serfHealth"] == "critical", MAX_WAIT_S,
               "the silent host fails", 0.1)
    return Row("then one host dies: it is critical", time.monotonic() - began, "s", 10)


def measure_fleet(size: int, seconds: int) -> Iterator[Row]:
    with contextlib.ExitStack() as stack:
        cluster, agent_ports = start_cluster(stack)
        settle(*(node.pid for node in cluster.nodes))
        unloaded = list(zip(core_percents(cluster.nodes, 5),
                            (node.rss_bytes() for node in cluster.nodes), strict=True))
        fleet = Fleet(size, agent_ports)
        stack.enter_context(fleet.running())
        yield from registration(cluster, fleet)
        yield from steady_state(cluster, fleet, seconds, unloaded)
        yield from killed_leader(cluster, fleet)
        yield dead_host(cluster.living()[0], fleet)
