"""The servers that the applications leave. All require authentication."""

import contextlib
import dataclasses
import os
import shlex
from collections.abc import Callable, Iterator

import pytest

from apis.bridge.support import MANAGEMENT, STRICT, Registry, eventually, logged_in
from apis.consul import real
from bench.driver.peers import Consul, Process
from harness.support.checks import from_conda
from harness.support.consul_api import ConsulPorts
from harness.support.server import wait_until

NACOS_START_S = 300


@dataclasses.dataclass(frozen=True)
class OldSystem:
    port: int
    start: Callable[[], object]
    kill: Callable[[], object]

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"


class Killable(Process):
    def kill(self) -> None:
        self._process.kill()
        self._process.wait()


class RealNacos(Killable):
    def start(self, command: str) -> None:
        self._begin([*shlex.split(command), str(self.port), str(self.folder)])
        wait_until(self._is_ready, NACOS_START_S, "Nacos serves lists", 0.5)

    def _is_ready(self) -> bool:
        try:
            return Registry.log_in(f"127.0.0.1:{self.port}").hosts("unknown") == []
        except (AssertionError, OSError):
            return False


class RealConsul(Killable, Consul):
    def _begin(self, command: list[str]) -> None:
        super()._begin([*command, '-hcl=acl { enabled = true, default_policy = "deny", '
                        f'tokens {{ master = "{MANAGEMENT}", agent = "{MANAGEMENT}" }} }}'])


@contextlib.contextmanager
def nacos() -> Iterator[OldSystem]:
    if command := os.environ.get("START_NACOS"):
        with contextlib.closing(RealNacos("nacos")) as process:
            process.start(command)
            yield OldSystem(process.port, lambda: process.start(command), process.kill)
    else:
        with logged_in(STRICT) as (server, _):
            yield OldSystem(server.port, server.start, server.kill9)


@contextlib.contextmanager
def consul() -> Iterator[OldSystem]:
    program = real.find() or pytest.skip(from_conda("consul"))
    with (contextlib.closing(ConsulPorts()) as ports,
          contextlib.closing(RealConsul("consul")) as process):
        def start() -> None:
            api = process.start(program.path, ports).but(token=MANAGEMENT)
            eventually(lambda: api.call("GET", "/v1/acl/policies").status, 200)
            eventually(lambda: len(api.get("/v1/health/service/consul")), 1)

        start()
        yield OldSystem(ports.api.port, start, process.kill)
