"""Host agents, and the nodes that they connect to."""

import contextlib
import json
import os
import signal
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, Self

from apis.consul.consul_cluster import SETTINGS, ConsulCluster
from harness.support.assertions import becomes
from harness.support.cluster import Cluster
from harness.support.commands import attempt, run
from harness.support.consul_api import MAX_WAIT_S, Api, ConsulPorts, consul_node
from harness.support.http_client import fetch
from harness.support.server import ROOT, SDK_OFFSET, PortFamily, Server, free_port, wait_until
from system.cluster.network import Loopback

MUSTERCTL = Path(os.environ.get("MUSTERCTL") or ROOT / "build/release/musterctl")
LOGS = Path(os.environ.get("MUSTER_TEST_LOGS", ROOT / "build/test-logs"))
ALIVE, FAILED = 1, 4


class Agent:
    """One `musterctl agent`, with its own ports and directories.

    `servers` are `HOST:PORT` of agent ports. `files` are written to its configuration directory:
    a text as it is, and anything else as JSON.
    """

    def __init__(self, name: str, servers: Sequence[str], files: Mapping[str, Any] | None = None,
                 *flags: str, address: str = "127.0.0.1") -> None:
        self.name, self.servers, self.address, self.flags = name, servers, address, list(flags)
        self._folder = tempfile.TemporaryDirectory(prefix="muster-test-")
        self._ports = PortFamily()
        self.config, self.data = Path(self._folder.name, "conf"), Path(self._folder.name, "data")
        self.config.mkdir()
        self.api = Api(self._ports.port)
        self.dns_port = self._ports.port + SDK_OFFSET
        LOGS.mkdir(parents=True, exist_ok=True)
        self.log_path = LOGS / f"agent-{name}-{self.api.port}.log"
        self.log_path.unlink(missing_ok=True)
        self.prefix: list[str] = []
        self.process: subprocess.Popen[bytes] | None = None
        for file, content in (files or {}).items():
            self.write(file, content)

    def write(self, file: str, content: Any) -> None:
        (self.config / file).write_text(
            content if isinstance(content, str) else json.dumps(content))

    def command(self) -> list[str]:
        return [*self.prefix, str(MUSTERCTL), "agent", f"-config-dir={self.config}",
                f"-data-dir={self.data}", f"-node={self.name}", f"-advertise={self.address}",
                f"-http-port={self.api.port}", f"-dns-port={self.dns_port}",
                f"-cluster={','.join(self.servers)}", *self.flags]

    def start(self, joined: bool = True) -> Self:
        """With `joined`, waits until it has connected to a member."""
        connections = self.log_text().count("connected to the member")
        with self.log_path.open("ab") as log:
            self.process = subprocess.Popen(self.command(), stdin=subprocess.DEVNULL, stdout=log,
                                            stderr=log, env={"PATH": os.environ["PATH"]})

        def is_ready() -> bool:
            assert self.process and self.process.poll() is None, self.log_text()
            if joined:
                return self.log_text().count("connected to the member") > connections
            with contextlib.suppress(OSError):
                return bool(self.api.call("PUT", "/v1/agent/self"))
            return False

        wait_until(is_ready, MAX_WAIT_S, lambda: f"the agent starts:\n{self.log_text()}")
        return self

    def refusal(self) -> str:
        """The output of a start that must fail."""
        return attempt(*self.command(), code=1, timeout_s=MAX_WAIT_S).stderr

    def send_signal(self, number: signal.Signals) -> None:
        assert self.process
        self.process.send_signal(number)

    def stop(self, number: signal.Signals = signal.SIGTERM) -> int:
        assert self.process
        self.send_signal(number)
        return self.process.wait(MAX_WAIT_S)

    def log_text(self) -> str:
        return self.log_path.read_text(errors="replace") if self.log_path.exists() else ""

    def wait_for_log(self, text: str) -> None:
        wait_until(lambda: text in self.log_text(), MAX_WAIT_S,
                   lambda: f"{text!r} is logged:\n{self.log_text()}")

    def connected_to(self) -> str:
        return self.api.get("/v1/agent/self")["Stats"]["consul"]["connected_to"]

    def dig(self, *words: str) -> str:
        return run("dig", "@127.0.0.1", "-p", self.dns_port, "+time=15", *words)

    def resolve(self, name: str, kind: str = "A", *options: str) -> list[str]:
        return sorted(self.dig("+short", *options, name, kind).splitlines())

    def close(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait(MAX_WAIT_S)
        self._ports.release()
        self._folder.cleanup()

    def __enter__(self) -> Self:
        try:
            return self if self.process else self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *_: object) -> None:
        self.close()


def agent_settings(port: int) -> dict[str, object]:
    return {"agents.enabled": "true", "agents.port": port}


@contextlib.contextmanager
def one_node(name: str, settings: Mapping[str, object] | None = None
             ) -> Iterator[tuple[Server, ConsulPorts, list[str]]]:
    """Also yields the `servers` for its agents."""
    port = free_port()
    with consul_node(name, {**agent_settings(port), **(settings or {})}) as (node, ports):
        yield node, ports, [f"127.0.0.1:{port}"]


@contextlib.contextmanager
def three_nodes(label: str, settings: Mapping[str, object] | None = None, token: str = ""
                ) -> Iterator[tuple[ConsulCluster, list[str]]]:
    """Also yields the `servers` for its agents, in the order of the nodes."""
    with contextlib.ExitStack() as stack:
        network = stack.enter_context(contextlib.closing(Loopback(3)))
        ports = [stack.enter_context(contextlib.closing(ConsulPorts())) for _ in range(3)]
        agent_ports = [free_port() for _ in ports]
        members = Cluster.on_network(network, f"agents-{label}")
        stack.callback(members.close)
        for node, own, port in zip(members.nodes, ports, agent_ports, strict=True):
            named = {**own.settings, **SETTINGS, **agent_settings(port), "storage.partitions": 1,
                     **(settings or {})}
            node.args += [f"--{name}={value}" for name, value in named.items()]
        cluster = ConsulCluster(members, ports, token)
        cluster.revive()
        yield cluster, [f"127.0.0.1:{port}" for port in agent_ports]


def hosts(api: Api) -> dict[str, int]:
    """The Serf status of each host that has an agent."""
    return {member["Name"]: member["Status"] for member in api.get("/v1/agent/members")
            if member["Tags"]["role"] == "node"}


def services_on(api: Api, node: str) -> list[str]:
    return sorted((api.get(f"/v1/catalog/node/{node}") or {}).get("Services", {}))


def checks_on(api: Api, node: str) -> dict[str, str]:
    return {check["CheckID"]: check["Status"] for check in api.get(f"/v1/health/node/{node}")}


def warnings_of(node: Server) -> list[dict[str, str]]:
    status = fetch("GET", node.url("/muster/v1/cluster/status", context="")).ok().json
    return [warning for member in status["figures"] for warning in member.get("warnings", [])]


def warning_codes(node: Server) -> list[str]:
    return [warning["code"] for warning in warnings_of(node)]


def expect_alive(api: Api, *names: str) -> None:
    becomes(lambda: {name: hosts(api).get(name) for name in names}, dict.fromkeys(names, ALIVE))
