"""Real Nacos SDKs that keep an instance registered while a benchmark runs."""

from collections.abc import Iterator
from contextlib import ExitStack

from clients.support.context import PUSH_DEADLINE_S, Context, instance
from clients.support.sdks import running
from harness.support.server import Server

from .resources import Row

SDKS = ("go", "java2", "java1.4", "python-grpc")
SERVICE = "real-sdks"


class RegisteredSdks:
    """Each SDK registers one instance of a service, and the first also subscribes to it."""

    def __init__(self, stack: ExitStack, node: Server) -> None:
        instances = [instance("127.0.0.1", 8000 + number) for number in range(len(SDKS))]
        clients = []
        for sdk, own in zip(SDKS, instances, strict=True):
            adapter = stack.enter_context(running(sdk, node.address))
            clients.append(Context(sdk, adapter, node, "bench"))
            clients[-1].register(SERVICE, own)
        self._subscriber = clients[0]
        self._subscriber.subscribe(SERVICE, "main")
        self._subscriber.await_told(SERVICE, instances, PUSH_DEADLINE_S)
        self._earlier_lists = len(self._subscriber.adapter.events(SERVICE))

    def rows(self, name: str) -> Iterator[Row]:
        pushed = self._subscriber.adapter.events(SERVICE)[self._earlier_lists:]
        lists = [*pushed, self._subscriber.http.hosts(SERVICE)]
        fewest = min(sum(host["healthy"] for host in hosts) for hosts in lists)
        yield Row(f"{name} real SDKs always registered", fewest, "SDKs", len(SDKS), at_least=True,
                  note=", ".join(SDKS))
