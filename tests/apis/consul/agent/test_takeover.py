"""A host moves from a real Consul to Muster, as in the migration guide."""

import threading
from pathlib import Path

import pytest

from apis.consul import real
from apis.consul.agent.agents import (
    MUSTERCTL,
    Agent,
    checks_on,
    expect_alive,
    one_node,
    services_on,
)
from apis.consul.agent.config_dirs import write_files
from apis.consul.agent.test_beside_consul import running_agent
from apis.consul.consul_cluster import passing, register
from harness.support.assertions import becomes, in_background, same
from harness.support.commands import run
from harness.support.consul_target import Target
from harness.support.server import free_port

pytestmark = pytest.mark.long

HOST = "127.0.74.1"
SERVICES = ["beating", "filed", "probed"]


def test_consumers_keep_the_services_of_a_moving_host(program: real.Program,
                                                      tmp_path: Path) -> None:
    directory, data = tmp_path / "conf", tmp_path / "moving"
    with (real.server(program) as consul, Target() as target,
          one_node("agent-takeover", {"bridge.enabled": "true"}) as (node, ports, servers)):
        write_files(directory, {"host.hcl": f"""
            node_name = "moving"
            bind_addr = "{HOST}"
            service {{
              name = "filed"
              port = 80
              check {{
                http = "http://@WEB@/"
                interval = "10s"
              }}
            }}"""}, target.address, "")
        muster = ports.api
        missed: set[str] = set()

        def consume(done: threading.Event) -> None:
            while not done.is_set():
                missed.update(name for name in SERVICES if passing(muster, name) != [HOST])

        gossip_port = consul.get("/v1/agent/self")["Member"]["Port"]
        theirs = [program.path, "agent", f"-retry-join=127.0.0.1:{gossip_port}",
                  f"-serf-lan-port={free_port()}"]
        with running_agent(theirs, directory, data, consul) as old:
            register(old.agent, "beating", Check={"TTL": "10m"})
            old.agent.put("/v1/agent/check/pass/service:beating")
            register(old.agent, "probed", Check={"HTTP": f"http://{target.address}/",
                                                 "Interval": "10s"})
            register(old.agent, "drained")
            old.agent.put("/v1/agent/service/maintenance/drained?enable=true")
            run(MUSTERCTL, "--node", node.address, "bridge", "add", "old", "--consul",
                f"http://{consul.address}")
            becomes(lambda: [passing(muster, name) for name in SERVICES], [[HOST]] * 3)
            old.agent.put("/v1/agent/leave")
            becomes(lambda: consul.get("/v1/catalog/node/moving"), None)
        ours = [str(MUSTERCTL), "agent", f"-cluster={servers[0]}"]
        with in_background(consume), running_agent(ours, directory, data, muster):
            expect_alive(muster, "moving")
            becomes(lambda: [passing(consul, name) for name in SERVICES], [[HOST]] * 3)
            run(MUSTERCTL, "--node", node.address, "bridge", "remove", "old", "--force")
            same(services_on(muster, "moving"), sorted([*SERVICES, "drained"]))
            same(passing(muster, "drained"), [])
        same(missed, set())


def test_bridge_removes_its_checks_when_a_host_goes_back(program: real.Program) -> None:
    with (real.server(program) as consul,
          one_node("agent-return", {"bridge.enabled": "true"}) as (node, ports, servers),
          Agent("returning", servers, address=HOST) as agent):
        register(agent.api, "kept")
        agent.api.put("/v1/agent/service/maintenance/kept?enable=true")
        run(MUSTERCTL, "--node", node.address, "bridge", "add", "old", "--consul",
            f"http://{consul.address}")
        becomes(lambda: checks_on(consul, "returning"), {"service:kept": "critical"})
        agent.api.put("/v1/agent/leave")
        # This is all that Consul's agent can do if its token has only the node's identity.
        consul.put("/v1/catalog/register", {"Node": "returning", "Address": HOST,
                                            "Service": {"Service": "kept", "Port": 80}})
        becomes(lambda: [passing(api, "kept") for api in (consul, ports.api)], [[HOST]] * 2)
