"""One agent on a standalone node: its files, its API and DNS, its checks and its restarts."""

import contextlib
import http.client
import json
import shutil
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from apis.consul.agent.agents import (
    MUSTERCTL,
    Agent,
    checks_on,
    expect_alive,
    hosts,
    one_node,
    services_on,
    warning_codes,
)
from apis.consul.consul_cluster import passing, register
from harness.support.assertions import becomes, same
from harness.support.commands import run
from harness.support.consul_api import ConsulPorts
from harness.support.consul_target import Target
from harness.support.consul_waiting import hold
from harness.support.http_client import receive
from harness.support.server import Server

Node = tuple[Server, ConsulPorts, list[str]]


@pytest.fixture(scope="module")
def node() -> Iterator[Node]:
    with one_node("agent-host") as running:
        yield running


def test_files_are_served_and_checked_on_the_host(node: Node, tmp_path: Path) -> None:
    server, ports, servers = node
    exit_code = tmp_path / "code"
    exit_code.write_text("0")
    with Target() as target, Agent("web-1", servers, {"web.hcl": f"""
            enable_local_script_checks = true
            node_meta {{ rack = "r1" }}
            encrypt = "c2VjcmV0"
            service {{
              name = "web"
              port = 8080
              tags = ["v1"]
              check {{
                http = "http://localhost:{target.port}/health"
                interval = "1s"
              }}
            }}
            check {{
              id = "disk"
              name = "Disk"
              args = ["sh", "-c", "echo nearly full; exit $(cat {exit_code})"]
              interval = "1s"
            }}"""}, address="127.0.70.1") as agent:
        assert "encrypt" in agent.log_text()
        becomes(lambda: passing(ports.api, "web"), ["127.0.70.1"])
        same(ports.api.get("/v1/catalog/node/web-1")["Node"]["Meta"]["rack"], "r1")
        same(agent.resolve("v1.web.service.consul"), ["127.0.70.1"])
        same(agent.resolve("web.service.consul", "SRV", "+tcp"),
             ["1 1 8080 web-1.node.dc1.consul."])
        assert "NXDOMAIN" in agent.dig("none.service.consul")
        assert "REFUSED" in agent.dig("example.invalid")
        listed = json.loads(run(MUSTERCTL, "host", "--node", server.address, "list", "-o", "json"))
        assert [(host["name"], host["status"]) for host in listed
                                        if host["name"] == "web-1"] == [("web-1", "alive")]

        exit_code.write_text("1")
        target.status = 500
        becomes(lambda: checks_on(ports.api, "web-1"),
                {"serfHealth": "passing", "disk": "warning", "service:web": "critical"})
        same(agent.api.get("/v1/agent/checks")["disk"]["Output"], "nearly full\n")
        same(agent.resolve("web.service.consul"), [])

        marker = tmp_path / "ran"
        script = {"Name": "remote", "Args": ["touch", str(marker)], "Interval": "1s"}
        assert "Scripts are disabled" in agent.api.call(
            "PUT", "/v1/agent/check/register", script).text
        assert not marker.exists()


def test_reload_keeps_the_last_good_state(node: Node) -> None:
    _, ports, servers = node
    with Agent("reloaded", servers, {"a.json": {"service": {"name": "first"}}}) as agent:
        register(agent.api, "by-api")
        agent.write("a.json", {"service": {"name": "second"}})
        agent.write("b.hcl", 'service {\n  name = "third"\n  check { ttl = "1s"\n')
        refused = agent.api.call("PUT", "/v1/agent/reload")
        assert refused.status == 500 and "b.hcl:" in refused.text, refused
        agent.write("b.hcl", '\nservice {\n  name = "third"\n  check { tcp = "a:1" }\n}')
        assert "b.hcl:2: Invalid check" in agent.api.call("PUT", "/v1/agent/reload").text
        same(sorted(agent.api.get("/v1/agent/services")), ["by-api", "first"])
        (agent.config / "b.hcl").unlink()
        agent.send_signal(signal.SIGHUP)
        becomes(lambda: services_on(ports.api, "reloaded"), ["by-api", "second"])


def test_registrations_outlive_a_crash_and_the_loss_of_the_catalog(node: Node) -> None:
    _, ports, servers = node
    with Agent("kept", servers) as agent:
        register(agent.api, "kept", Check={"TTL": "1h"})
        same(services_on(ports.api, "kept"), ["kept"])
        agent.api.put("/v1/agent/check/pass/service:kept")
        session = agent.api.put("/v1/session/create")["ID"]
        same(agent.api.put(f"/v1/kv/kept?acquire={session}", "held"), True)
        same(ports.api.get(f"/v1/session/info/{session}")[0]["Node"], "kept")
        before = ports.api.ok("GET", "/v1/health/service/kept").index
        for number in (signal.SIGKILL, signal.SIGTERM):
            agent.stop(number)
            agent.start()
            register(agent.api, "marker")
            agent.api.put("/v1/agent/service/deregister/marker")
            same(ports.api.ok("GET", "/v1/health/service/kept").index, before)
            same(agent.api.get("/v1/kv/kept")[0]["Session"], session)

        ports.api.put("/v1/catalog/deregister", {"Node": "kept"})
        becomes(lambda: passing(ports.api, "kept"), ["127.0.0.1"])
        waiting = hold(agent.api, "/v1/catalog/service/kept")
        agent.api.put("/v1/agent/leave")
        with contextlib.suppress(OSError):
            receive(waiting)
        assert agent.process and agent.process.wait(60) == 0
        assert "kept" not in hosts(ports.api)


def test_takes_over_the_data_directory_of_consul(node: Node) -> None:
    _, ports, servers = node
    node_id = "5a2d7c0e-91b3-4f68-8c47-0e5a3b9d2f61"
    agent = Agent("adopted", servers, {"a.json": {"service": {"name": "filed", "port": 81}}})
    files = {
        "services/1": {"Token": "", "Source": "remote", "Service": {
            "ID": "pay-1", "Service": "pay", "Tags": ["v1"], "Port": 80, "Meta": None,
            "Weights": {"Passing": 3, "Warning": 1}, "Proxy": {"Mode": ""}, "CreateIndex": 0}},
        "services/2": {"Source": "local", "Service": {"ID": "old", "Service": "old"}},
        "checks/1": {"Check": {"CheckID": "pay-ttl", "Name": "TTL", "ServiceID": "pay-1"},
                     "ChkType": {"TTL": 3_600_000_000_000, "HTTP": "", "ScriptArgs": None}},
        "checks/2": {"Check": {"CheckID": "script", "Name": "Script"},
                     "ChkType": {"ScriptArgs": ["true"], "Interval": 1_000_000_000}},
        "checks/state/1": {"CheckID": "pay-ttl", "Status": "passing", "Expires": 2**33},
        "checks/4": {"Check": {"CheckID": "pay-tcp", "Name": "TCP", "ServiceID": "pay-1"},
                     "ChkType": {"TCP": ports.api.address, "Interval": 3_600_000_000_000}},
        "checks/3": {"Check": {"CheckID": "_node_maintenance", "Name": "Node Maintenance Mode"},
                     "ChkType": None, "Source": "local"},
        "services/5": {"Source": "remote", "Service": {"ID": "filed", "Service": "filed"}},
        "checks/5": {"Check": {"CheckID": "_service_maintenance:filed", "ServiceID": "filed",
                               "Name": "Service Maintenance Mode"},
                     "ChkType": None, "Source": "local"},
        "checks/6": {"Check": {"CheckID": "filed-ttl", "Name": "TTL", "ServiceID": "filed"},
                     "ChkType": {"TTL": 3_600_000_000_000}, "Source": "remote"}}
    for name, content in files.items():
        (agent.data / name).parent.mkdir(parents=True, exist_ok=True)
        (agent.data / name).write_text(json.dumps(content))
    (agent.data / "services/3").touch()
    (agent.data / "node-id").write_text(node_id)
    with agent:
        becomes(lambda: services_on(ports.api, "adopted"), ["filed", "pay-1"])
        same(checks_on(ports.api, "adopted"), {"serfHealth": "passing", "pay-ttl": "passing",
                                               "pay-tcp": "passing", "filed-ttl": "critical",
                                               "_service_maintenance:filed": "critical",
                                               "_node_maintenance": "critical"})
        listed = ports.api.get("/v1/catalog/node/adopted")
        same((listed["Node"]["ID"], listed["Services"]["filed"]["Port"]), (node_id, 81))
        same(listed["Services"]["pay-1"]["Weights"]["Passing"], 3)
        assert "services/3" in agent.log_text() and "checks/2" in agent.log_text()

        # Consul's agent runs in between, and an application registers with it.
        agent.stop()
        (agent.data / "services/4").write_text(json.dumps({"Service": {"Service": "later"}}))
        agent.start()
        becomes(lambda: services_on(ports.api, "adopted"), ["filed", "later", "pay-1"])


def test_newcomer_does_not_displace_a_live_host(node: Node) -> None:
    server, ports, servers = node
    with (Agent("original", servers, address="127.0.71.1") as original,
          contextlib.closing(Agent("original", servers, address="127.0.71.2")) as namesake,
          contextlib.closing(Agent("clone", servers, address="127.0.71.3")) as clone,
          contextlib.closing(Agent("elsewhere", servers, {}, "-datacenter=dc9")) as elsewhere):
        expect_alive(ports.api, "original")
        shutil.copytree(original.data, clone.data)
        for agent, reason in ((namesake, "in use by the agent at 127.0.71.1"),
                              (clone, "delete the file node-id"),
                              (elsewhere, 'this cluster is "dc1"')):
            agent.start(joined=False).wait_for_log(reason)
        assert "agents_refused" in warning_codes(server)
        same(ports.api.get("/v1/catalog/node/original")["Node"]["Address"], "127.0.71.1")
        assert not {"clone", "elsewhere"} & set(hosts(ports.api))
        assert "another agent uses the data directory" in original.refusal()


@pytest.mark.long
def test_damaged_state_file_does_not_stop_the_start(node: Node) -> None:
    _, ports, servers = node
    with Agent("damaged", servers, {"a.json": {"service": {"name": "filed"}}}) as agent:
        register(agent.api, "by-api")
        agent.stop(signal.SIGKILL)
        state = agent.data / "muster-agent.state"
        state.write_bytes(state.read_bytes()[:-3])
        agent.start().wait_for_log("is damaged")
        becomes(lambda: services_on(ports.api, "damaged"), ["filed"])


@pytest.mark.long
def test_read_only_data_directory_does_not_stop_a_restart(node: Node) -> None:
    server, ports, servers = node
    with Agent("frozen", servers) as agent:
        register(agent.api, "kept", Check={"TTL": "1h", "Status": "passing"})
        agent.stop(signal.SIGKILL)
        script = 'mount --bind -o ro "$0" "$0" && exec "$@"'
        agent.prefix = ["unshare", "--map-root-user", "--mount", "sh", "-c", script,
                        str(agent.data)]
        agent.start().wait_for_log("cannot save the agent's state")
        becomes(lambda: "agent_state_not_saved" in warning_codes(server), True)
        # The saved status may be outdated.
        becomes(lambda: checks_on(ports.api, "frozen")["service:kept"], "critical")
        agent.api.put("/v1/agent/check/pass/service:kept")
        same(agent.resolve("kept.service.consul"), ["127.0.0.1"])
        same(agent.api.call("PUT", "/v1/agent/service/register", {"Name": "new"}).status, 500)
        becomes(lambda: services_on(ports.api, "frozen"), ["kept", "new"])


@pytest.mark.long
def test_blocking_queries_reuse_their_connections(node: Node) -> None:
    _, ports, servers = node

    def connections() -> set[str]:
        assert agent.process
        listed = run("ss", "-Htnp", "state", "established", f"dport = :{ports.api.port}")
        return {line.split()[2] for line in listed.splitlines()
                if f"pid={agent.process.pid}," in line}

    def start_round() -> list[http.client.HTTPConnection]:
        index = ports.api.ok("GET", "/v1/kv/reused").headers["X-Consul-Index"]
        return [agent.api.send("GET", f"/v1/kv/reused?raw&index={index}") for _ in range(40)]

    ports.api.put("/v1/kv/reused", "0")
    with Agent("reusing", servers) as agent:
        waiting = start_round()
        becomes(lambda: len(connections()), 40)
        first = connections()
        for value in ("1", "2"):
            ports.api.put("/v1/kv/reused", value)
            same({receive(query).text for query in waiting}, {value})
            assert first <= connections()
            waiting = start_round()
        # A query ends with its client.
        for query in waiting:
            query.close()
        becomes(lambda: len(connections()) < 40, True)


@pytest.mark.long
def test_check_with_the_id_of_maintenance_does_not_prevent_it(node: Node) -> None:
    _, ports, servers = node
    with Agent("squatted", servers) as agent:
        register(agent.api, "squatter")
        register(agent.api, "neighbor")
        agent.api.put("/v1/agent/check/register", {
            "ID": "_node_maintenance", "Name": "TTL", "ServiceID": "squatter", "TTL": "1h"})
        same(passing(ports.api, "neighbor"), ["127.0.0.1"])
        agent.api.put("/v1/agent/maintenance?enable=true")
        same(passing(ports.api, "neighbor"), [])


@pytest.mark.long
def test_script_is_killed_with_its_children(node: Node, tmp_path: Path) -> None:
    _, _, servers = node
    child = tmp_path / "child"
    check = {"name": "slow", "interval": "1s", "timeout": "1s", "status": "passing",
             "args": ["sh", "-c", f"sleep 600 & echo $! >> {child}; wait"]}
    with Agent("slow", servers, {"a.json": {"check": check}},
               "-enable-local-script-checks") as agent:
        becomes(lambda: agent.api.get("/v1/agent/checks")["slow"]["Output"],
                "Timed out (1s) running check")
        same(agent.stop(), 0)
        for process in child.read_text().split():
            becomes(lambda: Path(f"/proc/{process}/cwd").exists(), False)  # noqa: B023
        agent.flags.clear()
        assert "a.json:1: script checks are disabled" in agent.refusal()


@pytest.mark.long
def test_catalog_decides_overridden_tags_and_aliases_of_other_nodes(node: Node) -> None:
    _, ports, servers = node
    database = {"Node": "db", "Address": "127.0.72.1", "Check": {"Name": "up", "Status": "passing"}}
    ports.api.put("/v1/catalog/register", database)
    with Agent("tagged", servers) as agent:
        register(agent.api, "tagged", Tags=["replica"], EnableTagOverride=True,
                 Check={"AliasNode": "db"})
        becomes(lambda: agent.api.get("/v1/agent/checks")["service:tagged"]["Status"], "passing")
        ports.api.put("/v1/catalog/register", {
            "Node": "tagged", "Address": "127.0.0.1", "SkipNodeUpdate": True,
            "Service": {"Service": "tagged", "Port": 1, "Tags": ["primary"],
                        "EnableTagOverride": True}})
        becomes(lambda: agent.api.get("/v1/agent/service/tagged")["Tags"], ["primary"])
        stored = ports.api.get("/v1/catalog/node/tagged")["Services"]["tagged"]
        same((stored["Tags"], stored["Port"]), (["primary"], 80))
        ports.api.put("/v1/catalog/register", {**database, "Check": {"Name": "up"}})
        becomes(lambda: checks_on(ports.api, "tagged")["service:tagged"], "critical")


@pytest.mark.long
def test_other_names_go_to_the_recursors(node: Node) -> None:
    _, ports, servers = node
    ports.api.put("/v1/catalog/register", {"Node": "recursed", "Address": "127.0.73.1"})
    # The node's own DNS port, which serves the domain `consul`, plays the recursor.
    with Agent("recursing", servers, {"a.hcl": 'dns_config { node_ttl = "7s" }'},
               "-domain=inner", f"-recursor=127.0.0.1:{ports.dns_port}") as agent:
        same(agent.resolve("recursed.node.consul"), ["127.0.73.1"])
        same(agent.dig("+noall", "+answer", "recursed.node.inner").split(),
             ["recursed.node.inner.", "7", "IN", "A", "127.0.73.1"])
        register(agent.api, "named", Address="recursed.node.consul")
        same(agent.resolve("named.service.inner"), ["127.0.73.1", "recursed.node.consul."])
        same(agent.dig("+short", "-x", "127.0.73.1").strip(), "recursed.node.dc1.inner.")
