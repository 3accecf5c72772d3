"""The same directory gives the same responses with Consul's agent and with Muster's."""

import contextlib
import dataclasses
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import dns.message
import dns.query
import dns.rcode
import pytest

from apis.consul import real
from apis.consul.agent.agents import LOGS, MUSTERCTL, one_node
from apis.consul.agent.config_dirs import DIRECTORIES, write_files
from apis.consul.tolerated import NEWER, OF_OLDER_VERSIONS, V14, V20, Tolerated
from golden.consul_compare import ABSENT, compare_json
from harness.support.consul_api import MAX_WAIT_S, Api, ConsulPorts
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import free_port, wait_until

pytestmark = [pytest.mark.long, pytest.mark.process("beside consul")]

VOLATILE = ["CreateIndex", "ModifyIndex", "ContentHash", "order:/Checks"]
# Consul does not update an alias when a node check changes, but only after this time.
ALIAS_REFRESH_S = 60
TTL_CHECKS = {"warmed-up", "nightly job", "service:removed"}  # Nothing gives them an output.
TOLERATED = [
    *OF_OLDER_VERSIONS,
    Tolerated("", "**TaggedAddresses", NEWER, ABSENT, '{"consul-virtual": {[^}]*}}$', V14),
    Tolerated("", "**/Upstreams/*/Config **/Upstreams/*/Datacenter", "now omitted if empty",
              "(null)?$", ABSENT, V14),
    Tolerated("", "**/Output", "a passing check no longer replaces an alias's warning text",
              "All checks passing", "Aliased check", V20),
    Tolerated("", "**/Output", "an alias passes either way if its service has no checks",
              "No checks found", "All checks passing"),
    Tolerated("", "**/Type", "Consul has no type for a file's top-level checks", "$",
              "(script|alias|ttl)$"),
]


class StatusFromPath(MockHandler):
    def do_GET(self) -> None:
        self.respond(int(self.path[1:]), self.headers.get("X-Probe", "").encode())


@dataclasses.dataclass(frozen=True)
class Host:
    """An agent, and the server that it has joined."""

    agent: Api
    dns_port: int
    server: Api

    def resolve(self, name: str, record_type: str) -> dict[str, Any]:
        response = dns.query.udp(dns.message.make_query(name, record_type), "127.0.0.1",
                                 MAX_WAIT_S, self.dns_port)
        # The version is in TXT records, and differs.
        answer, additional = (
            sorted(line for records in section for line in records.to_text().splitlines()
                   if "consul-version=" not in line)
            for section in (response.answer, response.additional))
        return {"code": dns.rcode.to_text(response.rcode()), "answer": answer,
                "additional": additional}


@dataclasses.dataclass(frozen=True)
class Servers:
    consul: Api
    muster: Api
    muster_for_agents: str


@pytest.fixture(scope="module")
def servers(program: real.Program) -> Iterator[Servers]:
    with (real.server(program, "-hcl=connect{enabled=true}") as consul,
          one_node("beside-consul") as (_, ports, (for_agents,))):
        yield Servers(consul, ports.api, for_agents)


@contextlib.contextmanager
def running_agent(command: list[str], directory: Path, data: Path, server: Api) -> Iterator[Host]:
    with (contextlib.closing(ConsulPorts()) as ports,
          (LOGS / f"beside-consul-{data.name}.log").open("ab") as log,
          subprocess.Popen([*command, f"-config-dir={directory}", f"-data-dir={data}",
                            f"-http-port={ports.api.port}", f"-dns-port={ports.dns_port}",
                            '-hcl=check_update_interval="0s" disable_update_check=true'],
                           stdin=subprocess.DEVNULL, stdout=log, stderr=log) as process):
        def is_ready() -> bool:
            assert process.poll() is None, f"the agent has exited; see {log.name}"
            return ports.api.has_leader()

        try:
            wait_until(is_ready, MAX_WAIT_S, "the agent has joined")
            yield Host(ports.api, ports.dns_port, server)
        finally:
            process.kill()


@contextlib.contextmanager
def both_agents(program: real.Program, servers: Servers,
                directory: Path) -> Iterator[tuple[Host, Host]]:
    gossip_port = servers.consul.get("/v1/agent/self")["Member"]["Port"]
    theirs = [program.path, "agent", f"-retry-join=127.0.0.1:{gossip_port}",
              f"-serf-lan-port={free_port()}"]
    ours = [str(MUSTERCTL), "agent", f"-cluster={servers.muster_for_agents}"]
    with (running_agent(theirs, directory, directory.with_name("theirs"), servers.consul) as consul,
          running_agent(ours, directory, directory.with_name("ours"), servers.muster) as muster):
        yield consul, muster


def targets_of(node: str, services: dict[str, Any]) -> Iterator[str]:
    yield from ("/v1/agent/services", "/v1/agent/checks", f"/v1/catalog/node/{node}",
                f"/v1/health/node/{node}")
    for service_id, service in services.items():
        name = service["Service"]
        yield from (f"/v1/agent/service/{service_id}", f"/v1/agent/health/service/id/{service_id}",
                    f"/v1/catalog/service/{name}", f"/v1/health/service/{name}",
                    f"/v1/health/service/{name}?passing", f"/v1/health/connect/{name}")


def questions_of(node: str, services: dict[str, Any]) -> Iterator[tuple[str, str]]:
    yield from ((f"{node}.node.consul", "A"), (f"{node}.node.dc1.consul", "TXT"),
                ("old.service.consul", "A"))
    for service in services.values():
        for prefix in ("", *(f"{tag}." for tag in service["Tags"] or [])):
            for record_type in ("A", "AAAA", "SRV"):
                yield f"{prefix}{service['Service']}.service.consul", record_type


def differences(version: real.Version, node: str, consul: Host, muster: Host) -> list[str]:
    services = consul.agent.get("/v1/agent/services")
    found = []
    for target in targets_of(node, services):
        asked = [(consul.agent, muster.agent)]
        if not target.startswith("/v1/agent/"):
            asked.append((consul.server, muster.server))
        for apis in asked:
            expected, got = (api.call("GET", target) for api in apis)
            if expected.status != got.status:
                found.append(f"{target}: expected {expected}, got {got}")
                continue
            found += [f"{target} {difference.describe(200)}"
                      for difference in compare_json(expected.json, got.json, "", VOLATILE)
                      if not any(rule.covers(version, target, difference) for rule in TOLERATED)]
    for question in questions_of(node, services):
        found += [f"{question} {difference.describe(200)}" for difference in compare_json(
            consul.resolve(*question), muster.resolve(*question), "", [])]
    return sorted(set(found))


def has_result(check: dict) -> bool:
    """An alias quotes the output of the failing check, which is empty before its first run."""
    return bool(check["Output"]) and not check["Output"].endswith("failing: ")


def wait_until_alike(version: real.Version, node: str, consul: Host, muster: Host,
                     service_ids: set[str]) -> None:
    def has_settled() -> bool:
        """Otherwise, both catalogs could agree because they are empty or unchecked."""
        catalog = consul.server.get(f"/v1/catalog/node/{node}")
        return bool(catalog) and set(catalog["Services"]) == service_ids and all(
            has_result(check) or check["CheckID"] in TTL_CHECKS
            for check in consul.server.get(f"/v1/health/node/{node}"))

    wait_until(has_settled, MAX_WAIT_S + ALIAS_REFRESH_S,
               "Consul has the services and their checks' results", 0.2)
    found: list[str] = []

    def are_alike() -> bool:
        found[:] = differences(version, node, consul, muster)
        return not found

    wait_until(are_alike, MAX_WAIT_S, lambda: "\n".join(found), 1)


@pytest.mark.parametrize(("node", "service_ids"), [
    ("package", {"web-1", "worker-1", "worker-2"}),
    ("ansible", {"db", "cache-1", "cron"}),
    ("mesh", {"api", "api-sidecar-proxy", "billing"})])
def test_same_responses(program: real.Program, servers: Servers, tmp_path: Path, node: str,
                        service_ids: set[str]) -> None:
    directory = tmp_path / "consul.d"
    with MockServer(StatusFromPath) as web:
        write_files(directory, DIRECTORIES[node], web.address, f"127.0.0.1:{free_port()}")
        with both_agents(program, servers, directory) as hosts:
            wait_until_alike(program.version, node, *hosts, service_ids)


def test_same_responses_after_reloads(program: real.Program, servers: Servers,
                                      tmp_path: Path) -> None:
    directory = tmp_path / "consul.d"

    def write(**files: str) -> None:
        write_files(directory, {f"{name}.hcl": text for name, text in files.items()}, "", "")

    write(agent="""node_name = "reloaded", bind_addr = "127.0.0.5"
                   node_id = "bbbbbbbb-2222-3333-4444-555555555555" """,
          kept='service { name = "kept", port = 1, check { ttl = "1h" } }',
          removed='service { name = "removed", port = 2, check { ttl = "1h" } }')
    with both_agents(program, servers, directory) as hosts:
        for host in hosts:
            host.agent.ok("PUT", "/v1/agent/check/pass/service:kept?note=fine")
            host.agent.ok("PUT", "/v1/agent/service/register", {"Name": "by-api", "Port": 3})
        wait_until_alike(program.version, "reloaded", *hosts, {"kept", "removed", "by-api"})

        write(removed="",
              kept='service { name = "kept", port = 4, tags = ["new"], check { ttl = "1h" } }',
              added='service { name = "added", port = 5 }')
        for host in hosts:
            host.agent.ok("PUT", "/v1/agent/reload")
        wait_until_alike(program.version, "reloaded", *hosts, {"kept", "added", "by-api"})

        write(added="", broken='service {\n  name = "broken"\n  port = \n}')
        responses = [host.agent.call("PUT", "/v1/agent/reload") for host in hosts]
        assert [response.status for response in responses] == [500, 500]
        assert "broken.hcl:4: " in responses[1].text
        wait_until_alike(program.version, "reloaded", *hosts, {"kept", "added", "by-api"})
