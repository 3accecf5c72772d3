"""Old systems with three members. The first can have a fault, and applications use another."""

import abc
import base64
import contextlib
import json
import shutil
import typing
from collections.abc import Iterator, Mapping
from typing import Any, ClassVar, Literal

import pytest

from apis.bridge.support import MANAGEMENT, PASSWORD, STRICT, logged_in
from apis.consul import real
from clients.migration.link import Link
from clients.migration.old_systems import RealConsul
from harness.support.assertions import becomes
from harness.support.checks import from_conda
from harness.support.consul_api import Api, ConsulPorts
from harness.support.http_client import fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server
from system.cluster.network import Namespaces

Fault = Literal["cut_off", "empty", "slow", "failing"]
FAULTS: tuple[Fault, ...] = typing.get_args(Fault)
# Far below the bridge's timeout, so no request fails.
SLOW_RESPONSE_S = 3
NACOS_MEMBERS_PATH = "/nacos/v3/admin/core/cluster/node/list"


class Forwarder(MockHandler):
    protocol_version = "HTTP/1.1"
    # A link would delay the headers and the body separately.
    wbufsize = 1 << 16
    server: Member

    def forward(self) -> None:
        body = self.read_body()
        if response := self.server.own_response(self.path):
            self.respond(*response)
            return
        received = fetch(self.command, f"http://{self.server.target}{self.path}", body,
                         headers=dict(self.headers.items()))
        self.respond(received.status, received.body, **{
            name: value for name, value in received.headers.items()
            if name.lower().startswith(("x-", "content-type"))})

    def handle(self) -> None:
        # The bridge abandons requests, and a member's server may be down.
        with contextlib.suppress(OSError):
            super().handle()

    do_GET = do_PUT = do_POST = do_DELETE = forward


class Member(MockServer):
    """What the bridge reaches at one of its URLs."""

    def __init__(self, target: str, grpc_target: int = 0) -> None:
        self.target = target
        self.error = b""
        self.bodies_by_path: dict[str, bytes] = {}
        super().__init__(Forwarder)
        self.link = Link(self.port, grpc_target)

    def own_response(self, path: str) -> tuple[int, bytes] | None:
        if self.error:
            return 500, self.error
        body = self.bodies_by_path.get(path.partition("?")[0])
        return (200, body) if body else None


class OldCluster(abc.ABC):
    SYSTEM: ClassVar[str]
    CREDENTIALS: ClassVar[Mapping[str, str]]
    ERROR: ClassVar[bytes]
    # Part of what the bridge must report. Another reason would mean that the fault is not the
    # intended one.
    REASONS: ClassVar[Mapping[Fault, str]]
    members: list[Member]

    def bridge_settings(self) -> dict[str, Any]:
        """A new bridge uses the first URL."""
        urls = [member.link.address for member in self.members]
        return {"system": self.SYSTEM, "connection": {"urls": urls, **self.CREDENTIALS}}

    def first_member(self, fault: Fault) -> contextlib.AbstractContextManager[None]:
        return {"cut_off": self._cut_off, "empty": self._empty, "slow": self._slow,
                "failing": self._failing}[fault]()

    @abc.abstractmethod
    def _cut_off(self) -> contextlib.AbstractContextManager[None]:
        """It reaches no other member, but the bridge reaches it."""

    @abc.abstractmethod
    def _empty(self) -> contextlib.AbstractContextManager[None]:
        """It has lost its data, and reports no trouble."""

    def _slow(self) -> contextlib.AbstractContextManager[None]:
        return self.members[0].link.delayed(SLOW_RESPONSE_S)

    @contextlib.contextmanager
    def _failing(self) -> Iterator[None]:
        self.members[0].error = self.ERROR
        yield
        self.members[0].error = b""


class NacosCluster(OldCluster):
    """A second Muster has the data of all members. A third one has no clients, and takes the
    requests of a member that no longer shares that data."""

    SYSTEM = "NACOS"
    CREDENTIALS: ClassVar = {"user": "nacos", "secret": PASSWORD}
    ERROR = b"caused: java.lang.OutOfMemoryError: Java heap space"
    REASONS: ClassVar = {"cut_off": "does not reach a majority", "empty": "disagrees",
                         "slow": "slowly", "failing": "returned 500"}

    def __init__(self, stack: contextlib.ExitStack) -> None:
        # The members of a cluster accept each other's tokens.
        settings = {**STRICT, "core.auth.plugin.nacos.token.secret.key":
                    base64.b64encode(MANAGEMENT.encode()).decode()}
        self._shared, self._separate = (stack.enter_context(logged_in(settings))[0]
                                        for _ in range(2))
        self.address = self._shared.address
        self.members = [stack.enter_context(Member(self.address, self._shared.sdk_port))
                        for _ in range(3)]
        for member in self.members:
            self._connect(member, self._shared, "UP")

    def _connect(self, member: Member, server: Server, peer_state: str) -> None:
        listed = [{"address": each.link.address, "state": "UP" if each is member else peer_state}
                  for each in self.members]
        member.bodies_by_path[NACOS_MEMBERS_PATH] = json.dumps({"code": 0, "data": listed}).encode()
        member.target = server.address
        member.link.redirect_grpc(server.sdk_port)

    @contextlib.contextmanager
    def _separated(self, peer_state: str) -> Iterator[None]:
        self._connect(self.members[0], self._separate, peer_state)
        yield
        self._connect(self.members[0], self._shared, "UP")

    def _cut_off(self) -> contextlib.AbstractContextManager[None]:
        return self._separated("DOWN")

    def _empty(self) -> contextlib.AbstractContextManager[None]:
        return self._separated("UP")


class ConsulServer(RealConsul):
    """A server in a network namespace of its own."""

    def __init__(self, program: str, host: str, wrap: tuple[str, ...], ports: ConsulPorts) -> None:
        super().__init__(f"consul-{host.rpartition('.')[2]}")
        self.api = ports.api.but(host=host, token=MANAGEMENT)
        self._program, self._wrap, self._ports = program, wrap, ports

    def gossip_address(self) -> str:
        return super().gossip_address().replace("127.0.0.1", self.api.host)

    def run(self, role: dict[str, object], rpc_hold_timeout: str = "7s") -> None:
        (self.folder / "member.json").write_text(json.dumps({
            "bind_addr": self.api.host, "client_addr": self.api.host,
            # Consul's default, because a busy machine would otherwise cause elections.
            "performance": {"raft_multiplier": 5, "rpc_hold_timeout": rpc_hold_timeout},
            "autopilot": {"cleanup_dead_servers": False, "server_stabilization_time": "1s"}}))
        self.launch(self._program, self._ports, role)

    def _begin(self, command: list[str]) -> None:
        super()._begin([*self._wrap, *command, "-config-file=member.json"])

    def _open(self) -> bool:
        assert self._process.poll() is None, f"{self.name} has ended"
        return self.api.has_leader()

    def wait_for_servers(self, count: int) -> None:
        def count_voters() -> int:
            servers = self.api.get("/v1/operator/raft/configuration")["Servers"]
            return sum(server["Voter"] for server in servers)

        becomes(count_voters, count)
        becomes(lambda: len(self.api.get("/v1/health/service/consul?passing")), count)

    def wipe(self) -> None:
        self.kill()
        shutil.rmtree(self.folder / "data")


class ConsulCluster(OldCluster):
    """Three real servers. The last one founds the cluster, so the first one is a follower."""

    SYSTEM = "CONSUL"
    CREDENTIALS: ClassVar = {"secret": MANAGEMENT}
    ERROR = b"No cluster leader"
    # A request to a server that is cut off can time out or fail.
    REASONS: ClassVar = {"cut_off": "", "empty": "minority", "slow": "slowly",
                         "failing": "returned 500"}

    def __init__(self, stack: contextlib.ExitStack) -> None:
        program = real.find() or pytest.fail(from_conda("consul"))
        self._network = stack.enter_context(contextlib.closing(Namespaces(3)))
        ports = stack.enter_context(contextlib.closing(ConsulPorts()))
        servers = [stack.enter_context(contextlib.closing(
            ConsulServer(program.path, host, wrap, ports)))
            for host, _, wrap in self._network.places]
        self._first, second, self._founder = servers
        # A member that returns causes an election, which the applications' requests must outlast.
        self._founder.run({"bootstrap": True}, rpc_hold_timeout="60s")
        self._join(self._first)
        self._join(second)
        self._founder.wait_for_servers(3)
        self.api: Api = self._founder.api
        self.members = [stack.enter_context(Member(server.api.address)) for server in servers]

    def _join(self, server: ConsulServer, **settings: object) -> None:
        server.run({"retry_join": [self._founder.gossip_address()], **settings})

    @contextlib.contextmanager
    def _cut_off(self) -> Iterator[None]:
        for peer in (1, 2):
            self._network.cut_both(0, peer)
        yield
        self._network.heal()

    @contextlib.contextmanager
    def _empty(self) -> Iterator[None]:
        """It comes back with an empty disk, and founds a cluster of its own."""
        node_id = (self._first.folder / "data/node-id").read_text()
        with self._cut_off():
            self._first.wipe()
            self._first.run({"bootstrap": True})
            self._first.wait_for_servers(1)
            yield
            self._first.wipe()
        self._join(self._first, node_id=node_id)
