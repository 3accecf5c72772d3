"""Real clients, each of which Muster sees at a loopback address of its own."""

import contextlib
import dataclasses
import itertools
import socket
import threading
from collections.abc import Callable, Sequence
from pathlib import Path

from apis.changes.support import fresh
from clients.migration.link import HOST, Link
from clients.rollouts.changes import Config
from clients.support.adapter import Adapter
from clients.support.context import GROUP, instance
from clients.support.install import INSTALLERS
from clients.support.workdir import workdir
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import becomes
from harness.support.server import Server

# These declare no address, so Muster takes that of their connections.
OVER_HTTP = ("java1.4", "python-http", "node")
_numbers = itertools.count(2)


def new_address() -> str:
    return f"127.0.0.{next(_numbers)}"


class Relay(Link):
    """Connects from `source`, for clients that cannot choose the address of their sockets."""

    def __init__(self, target: int, source: str) -> None:
        self._source = source
        super().__init__(target)

    def _forward(self, client: socket.socket, target: int) -> None:
        with (client, contextlib.suppress(OSError),
              socket.create_connection((HOST, target), source_address=(self._source, 0)) as server):
            responses = threading.Thread(target=self._copy, args=(server, client), daemon=True)
            responses.start()
            self._copy(client, server)
            responses.join()


@dataclasses.dataclass(frozen=True)
class Listener:
    address: str
    # Returns every content that the application has received, in order.
    received: Callable[[], list[str]]

    def has_received(self, *contents: str) -> None:
        """Nothing else may have arrived before or between them."""
        becomes(lambda: [each for each, _ in itertools.groupby(self.received())], list(contents),
                MAX_WAIT_S, ignoring=())


class Application:
    """A process with a Nacos SDK, which has registered an instance."""

    def __init__(self, stack: contextlib.ExitStack, sdk: str, nodes: Sequence[Server],
                 address: str = "", service: str = "") -> None:
        self.address = address or new_address()
        self._command = INSTALLERS[sdk]()
        servers = [Relay(node.port, self.address).address if sdk in OVER_HTTP
                   else node.address for node in nodes]
        folder = stack.enter_context(workdir(sdk))
        self.adapter = stack.enter_context(contextlib.closing(
            Adapter(sdk, self._declaring, ",".join(servers), folder / sdk)))
        # Over gRPC, Muster must find the instance by its connection, not by its address.
        registered = self.address if sdk in OVER_HTTP else new_address()
        assert self.adapter.call("register", service=service or fresh(), group=GROUP,
                                 instance=instance(registered))

    def _declaring(self, folder: Path) -> list[str]:
        return ["env", f"MUSTER_TEST_CLIENT_IP={self.address}",
                f"JDK_JAVA_OPTIONS=-Dcom.alibaba.nacos.client.local.ip={self.address}",
                *self._command(folder)]

    def listen(self, config: Config, **faults: str) -> Listener:
        """Returns once it has the content. `faults` are the adapter's `exitOn` and `throwOn`."""
        name = config.name
        self.adapter.call("listen", dataId=name, group=GROUP, tag=name, **faults)
        if self.adapter.sdk == "python-http":  # its listeners get only changes
            initial = self.adapter.call("get", dataId=name, group=GROUP)
            return Listener(self.address, lambda: [initial, *self.adapter.events(name)])
        self.adapter.await_event(name, bool, MAX_WAIT_S, f"the content of {name}")
        return Listener(self.address, lambda: self.adapter.events(name))
