"""The readiness routes of all APIs agree with each other, and with the open ports."""

import contextlib
import fcntl
import os
import select
import socket
import subprocess
from collections.abc import Iterator

from harness.support.api_nodes import Settings, nodes
from harness.support.consul_api import Api
from harness.support.server import (
    CLUSTER_OFFSET,
    SDK_OFFSET,
    Server,
    free_port,
    is_listening,
    wait_until,
)
from system.monitoring.asking import DEADLINE_S, ask

MAIN_ROUTES = ("/health/ready", "/health", "/nacos/actuator/health", "/v3/console/health",
               "/nacos/v1/console/health/readiness", "/nacos/v2/console/health/readiness",
               "/nacos/v3/console/health/readiness", "/nacos/v3/admin/core/state/readiness")
SHARED_ROUTES = ("/ready", "/api/v1/ready", "/actuator/health/readiness", "/api/v1/memory/health")
SHARED_APIS = {"conflux.enabled": "true", "memquorum.enabled": "true", "storage.partitions": 1}


@contextlib.contextmanager
def blocked_between_ports(shared: int, consul: int) -> Iterator[tuple[Server, int]]:
    """A node that has opened its main port, and goes on only when its log is read.

    The log is a pipe with room for one line. The node logs two warnings after opening the main
    port, because the console and the MCP registry are given the port of another API.
    """
    settings = SHARED_APIS | {
        "shared.http-port": shared, "shared.grpc-port": shared + SDK_OFFSET,
        "consul.enabled": "true", "consul.port": consul,
        "dns.enabled": "true", "dns.port": consul + CLUSTER_OFFSET,
        "console.port": consul, "ai.mcp.registry.enabled": "true", "ai.mcp.registry.port": consul}
    log, log_input = os.pipe2(os.O_DIRECT | os.O_CLOEXEC)
    fcntl.fcntl(log, fcntl.F_SETPIPE_SZ, 1)
    with contextlib.closing(Server(settings=settings)) as node, os.fdopen(log, "rb", 0):
        node.process = subprocess.Popen(
            [node.binary, "--bind", node.host, "--port", str(node.port), "--data", node.data,
             *node.args], cwd=node.data, stdout=log_input, stderr=log_input,
            env={key: value for key, value in os.environ.items() if not key.startswith("MUSTER_")})
        os.close(log_input)
        while select.select([log], [], [], DEADLINE_S)[0] and not is_listening(node.port):
            assert os.read(log, select.PIPE_BUF), "the node has exited"
        assert is_listening(node.port) and not is_listening(node.sdk_port)
        yield node, log


def early_probes(is_consul_port_taken: bool) -> set[bool]:
    """Whether readiness is reported to probes that were sent before all ports were open."""
    with contextlib.ExitStack() as stack:
        shared, consul = free_port(), free_port()
        if is_consul_port_taken:
            stack.enter_context(socket.create_server(("127.0.0.1", consul)))
        node, log = stack.enter_context(blocked_between_ports(shared, consul))
        probes = []
        for port, paths in ((node.port, MAIN_ROUTES), (shared, SHARED_ROUTES)):
            for path in paths:
                probes.append(stack.enter_context(socket.create_connection((node.host, port))))
                probes[-1].sendall(f"GET {path} HTTP/1.1\r\nHost: x\r\n\r\n".encode())
        results = set()
        while probes:
            readable = select.select([log, *(each.fileno() for each in probes)], [], [],
                                     DEADLINE_S)[0]
            assert readable, "a probe got no response"
            if log in readable:
                os.read(log, select.PIPE_BUF)
            for probe in [each for each in probes if each.fileno() in readable]:
                probes.remove(probe)
                head = b""
                with contextlib.suppress(ConnectionError):
                    head = probe.recv(1024)
                results.add(head.startswith(b"HTTP/1.1 200"))
        if not is_consul_port_taken:
            assert all(map(is_listening, (node.sdk_port, consul, consul + CLUSTER_OFFSET)))
        return results


def test_ready_only_with_all_ports_open() -> None:
    assert early_probes(is_consul_port_taken=True) == {False}
    assert early_probes(is_consul_port_taken=False) == {True}


def expect_unready_from_start_of_removal(settings: Settings, routes: tuple[str, ...]) -> None:
    with nodes(3, settings, name="removal") as (staying, leaving, _):
        probes = [(leaving.server.port, path) for path in MAIN_ROUTES]
        probes += [(leaving.http_port, path) for path in routes]

        def ready() -> list[tuple[int, str]]:
            return [probe for probe in probes if ask(*probe).status == 200]

        wait_until(lambda: ready() == probes, DEADLINE_S, "all APIs are ready")
        removal = f"/muster/v1/cluster/members?address={leaving.server.address}"
        wait_until(lambda: Api(staying.server.port).call("DELETE", removal).status == 200,
                   DEADLINE_S, "the removal is accepted", 0.2)
        wait_until(lambda: "removed" in ask(leaving.server.port, "/health/ready").text,
                   DEADLINE_S, "the node knows of its removal", 0.005)
        assert (still_ready := ready()) == [], still_ready


def test_no_api_is_ready_during_removal() -> None:
    expect_unready_from_start_of_removal(SHARED_APIS, SHARED_ROUTES)
    # Conflux would take over Apollo's route.
    expect_unready_from_start_of_removal({"apollo.enabled": "true", "storage.partitions": 1},
                                         ("/health",))
