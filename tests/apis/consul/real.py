"""The real Consul: $CONSUL, or on PATH, or else the one of the step consul-server."""

import contextlib
import dataclasses
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

from bench.driver.peers import Consul
from harness.support.consul_api import Api, ConsulPorts
from harness.support.server import ROOT

Version = tuple[int, ...]
INSTALLED = ROOT / "build/consul-real/bin/consul"
# As `Consul` names its node. Muster's gets that name, too, so that lists have the same order.
NODE = "bench"


@dataclasses.dataclass(frozen=True)
class Program:
    path: str
    version: Version


def find() -> Program | None:
    path = shutil.which(os.environ.get("CONSUL") or shutil.which("consul") or INSTALLED)
    if not path:
        return None
    output = subprocess.run([path, "version"], capture_output=True, text=True, check=True).stdout
    found = re.match(r"Consul v?(\d+)\.(\d+)", output)
    assert found, f"no version in {output}"
    print(f"beside {output.splitlines()[0]}", flush=True)
    return Program(str(Path(path).absolute()), tuple(map(int, found.groups())))


class _Reference(Consul):
    def __init__(self, version: Version, *arguments: str) -> None:
        super().__init__("consul-reference")
        # Else a check's new output reaches the catalog at a random time, minutes later.
        self._more = ['-hcl=check_update_interval="0s"', *arguments]
        if version >= (1, 14):  # else it takes a fixed port
            self._more.append("-hcl=ports{grpc_tls=-1}")

    def _begin(self, command: list[str]) -> None:
        super()._begin(command + self._more)


@contextlib.contextmanager
def server(program: Program, *arguments: str) -> Iterator[Api]:
    with (contextlib.closing(ConsulPorts()) as ports,
          contextlib.closing(_Reference(program.version, *arguments)) as consul):
        yield consul.start(program.path, ports)
