"""Hosts, agents and members fail. A stopped process stands for a machine that is gone."""

import contextlib
import signal
from collections.abc import Iterator

import pytest

from apis.consul.agent.agents import (
    ALIVE,
    FAILED,
    MUSTERCTL,
    Agent,
    expect_alive,
    hosts,
    services_on,
    three_nodes,
    warning_codes,
    warnings_of,
)
from apis.consul.consul_cluster import ConsulCluster, holder, locked, passing, register
from harness.support.assertions import becomes, same
from harness.support.commands import run
from harness.support.consul_waiting import hold
from harness.support.http_client import receive

Nodes = tuple[ConsulCluster, list[str]]


@pytest.fixture
def nodes() -> Iterator[Nodes]:
    with three_nodes("failures") as running:
        yield running


@contextlib.contextmanager
def fleet(nodes: Nodes, count: int) -> Iterator[list[Agent]]:
    """Host N has the address 127.0.80.N, an instance of `web`, and the lock `host-N`."""
    cluster, servers = nodes
    with contextlib.ExitStack() as stack:
        agents = [stack.enter_context(Agent(f"host-{number}", servers,
                                            {"a.json": {"service": {"name": "web", "port": 80}}},
                                            address=f"127.0.80.{number}"))
                  for number in range(1, count + 1)]
        for agent in agents:
            locked(agent.api, agent.name)
        expect_alive(cluster.living()[0], *(agent.name for agent in agents))
        yield agents


def outlast_a_failure(nodes: Nodes) -> None:
    """Returns once the cluster has failed a host that fell silent only now. Any wrong verdict
    about an earlier event has then been made."""
    cluster, servers = nodes
    api = cluster.living()[0]
    with Agent("witness", servers) as witness:
        expect_alive(api, "witness")
        witness.stop(signal.SIGKILL)
        becomes(lambda: hosts(api)["witness"], FAILED)
    api.put("/v1/agent/force-leave/witness")


def expect_locks(agents: list[Agent]) -> None:
    for agent in agents:
        assert holder(agent.api, agent.name), f"{agent.name} has lost its session"


def test_dead_host_fails_while_others_outlive_their_member(nodes: Nodes) -> None:
    cluster, servers = nodes
    with fleet(nodes, 3) as (survivor, dead, stopped):
        lost = servers.index(survivor.connected_to())
        other = (lost + 1) % 3
        api = cluster.apis[other]
        api.put("/v1/kv/awaited", "old")
        waiting = hold(survivor.api, "/v1/kv/awaited?raw")
        dead.send_signal(signal.SIGSTOP)
        same(stopped.stop(), 0)
        with cluster.nodes[lost].paused():
            same(len(survivor.resolve("host-1.node.consul")), 1)
            assert receive(waiting).status in (200, 500)
            becomes(lambda: hosts(api), {"host-1": ALIVE, "host-2": FAILED})
            same(survivor.resolve("web.service.consul"), ["127.0.80.1"])
            becomes(lambda: cluster.nacos_ips(other, "web"), ["127.0.80.1"])
            becomes(lambda: holder(api, "host-2"), None)
            expect_locks([survivor])
        dead.send_signal(signal.SIGCONT)
        becomes(lambda: passing(api, "web"), ["127.0.80.1", "127.0.80.2"])


@pytest.mark.long
def test_clean_stop_outlasts_the_member_that_it_was_announced_to(nodes: Nodes) -> None:
    cluster, servers = nodes
    with fleet(nodes, 1) as [agent]:
        lost = servers.index(agent.connected_to())
        same(agent.stop(), 0)
        with cluster.without(lost):
            becomes(lambda: hosts(cluster.living()[0]), {})


@pytest.mark.long
def test_member_that_does_not_serve_agents_warns(nodes: Nodes) -> None:
    cluster, _ = nodes
    node = cluster.nodes[0]
    node.args[node.args.index("--agents.enabled=true")] = "--agents.enabled=false"
    node.restart()
    cluster.revive()
    assert "agents_not_enabled" not in warning_codes(node)
    with fleet(nodes, 1) as [agent]:
        becomes(lambda: warning_codes(node).count("agents_not_enabled"), 1)
        assert any(f"{node.address} has agents.enabled=false" in warning["message"]
                   for warning in warnings_of(cluster.nodes[1]))
        agent.api.put("/v1/agent/leave")
        becomes(lambda: "agents_not_enabled" in warning_codes(node), False)


@pytest.mark.long
def test_faults_of_the_cluster_fail_no_host(nodes: Nodes) -> None:
    cluster, _ = nodes
    with fleet(nodes, 1) as agents:
        [agent] = agents
        with cluster.without(0, 1, 2):
            register(agent.api, "meanwhile", Check={"TTL": "1h"})
            agent.api.put("/v1/agent/check/pass/service:meanwhile")
            assert "No known Consul servers" in agent.api.call("GET", "/v1/kv/host-1").text
            assert "SERVFAIL" in agent.dig("web.service.consul")
        becomes(lambda: passing(cluster.apis[0], "meanwhile"), ["127.0.80.1"])
        with contextlib.ExitStack() as paused:
            for node in cluster.nodes:
                paused.enter_context(node.paused())
            becomes(agent.connected_to, "")
            assert agent.api.call("GET", "/v1/kv/host-1").status == 500
        cluster.revive()
        for number in range(3):
            cluster.nodes[number].restart()
            cluster.revive()
        outlast_a_failure(nodes)
        expect_locks(agents)


@pytest.mark.long
def test_mass_failure_is_held_until_an_operator_confirms_it(nodes: Nodes) -> None:
    cluster, _ = nodes
    api, node = cluster.apis[0], cluster.nodes[0]
    with fleet(nodes, 5) as agents:
        for agent in agents[1:]:
            agent.send_signal(signal.SIGSTOP)
        becomes(lambda: run(MUSTERCTL, "host", "--node", node.address, "list").count("held"), 4)
        assert "hosts_held" in warning_codes(node)
        same(len(passing(api, "web")), 5)
        agents[1].send_signal(signal.SIGCONT)
        becomes(lambda: run(MUSTERCTL, "host", "--node", node.address, "list").count("held"), 3)
        same(run(MUSTERCTL, "host", "--node", node.address, "remove", "--held"),
             "3 hosts were removed.\n")
        same(passing(api, "web"), ["127.0.80.1", "127.0.80.2"])
        expect_locks(agents[:2])
        becomes(lambda: "hosts_held" in warning_codes(node), False)


@pytest.mark.long
def test_idle_agents_write_nothing_and_refill_an_empty_cluster(nodes: Nodes) -> None:
    cluster, _ = nodes
    api = cluster.apis[0]

    def applied() -> int:
        api.call("GET", "/v1/kv/none?consistent")
        return int(api.get("/v1/agent/self")["Stats"]["raft"]["applied_index"])

    with fleet(nodes, 2) as agents:
        # A new cluster writes entries of its own in its first seconds.
        register(agents[0].api, "timer", Check={"TTL": "4s", "Status": "passing"})
        becomes(lambda: passing(api, "timer"), [])
        agents[0].api.put("/v1/agent/service/deregister/timer")
        register(agents[0].api, "beating", Check={"TTL": "1h", "Status": "passing"})
        register(agents[0].api, "timer", Check={"TTL": "12s", "Status": "passing"})
        agents[0].api.put("/v1/agent/check/pass/service:beating?note=first")
        before = applied()

        def beat_until_the_timer_expires() -> list[str]:
            agents[0].api.put(f"/v1/agent/check/pass/service:beating?note={applied()}")
            return passing(api, "timer")

        becomes(beat_until_the_timer_expires, [])
        assert applied() - before <= 2, "only the two checks have changed, once each"

        for node in cluster.nodes:
            cluster.members.wipe(node)
        cluster.revive()
        becomes(lambda: services_on(api, "host-1"), ["beating", "timer", "web"])
        expect_alive(api, "host-1", "host-2")


@pytest.mark.long
def test_agents_spread_out_when_a_member_returns(nodes: Nodes) -> None:
    cluster, servers = nodes
    with contextlib.ExitStack() as stack:
        with cluster.without(0):
            becomes(lambda: cluster.members.members(cluster.nodes[1])[cluster.nodes[0].address][
                "state"] != "UP", True)
            # The chance that none of them picks the member is below one in 15,000.
            agents = stack.enter_context(fleet(nodes, 24))
        becomes(lambda: servers[0] in {agent.connected_to() for agent in agents}, True)
        expect_locks(agents)
