"""Applications that poll a config from their own addresses, and have one instance each."""

import contextlib
import dataclasses
import threading
from collections.abc import Callable, Iterator
from typing import Any

from apis.changes.reviewing import User
from apis.changes.support import Namespace, Policy, fresh
from harness.support.assertions import becomes, in_background
from harness.support.http_client import fetch
from harness.support.server import Server

NEVER_EXPIRES = ('{"preserved.heart.beat.timeout": "600000", '
                 '"preserved.ip.delete.timeout": "600000"}')
# Long enough that only the test ends such a stage.
FOREVER_S = 3600
Reader = Callable[[str], object]


def plan(*stages: tuple[int, int], **fields: object) -> dict[str, object]:
    return {"stages": [{"percent": percent, "bakeSeconds": seconds} for percent, seconds in stages],
            **fields}


QUICK = plan((20, 1), (100, 1))
HELD = plan((20, FOREVER_S), (100, 1))


def as_client(address: str) -> dict[str, str]:
    return {"X-Forwarded-For": address}


def nacos_reader(space: Namespace, name: str = "a", group: str = "G") -> Reader:
    return lambda address: space.read(name, group, headers=as_client(address))


@dataclasses.dataclass
class Fleet:
    """An application that gets `fatal` loses its instance, and reads nothing any more."""

    server: Server
    read: Reader
    addresses: list[str]
    fatal: object = "crash"
    service: str = dataclasses.field(default_factory=fresh)
    seen: dict[str, list[object]] = dataclasses.field(default_factory=dict)

    def instance(self, method: str, address: str) -> None:
        fetch(method, self.server.url("/v1/ns/instance"), query={
            "serviceName": self.service, "ip": address, "port": 1, "metadata": NEVER_EXPIRES}).ok()

    def poll(self, stop: threading.Event) -> None:
        while not stop.wait(0.03):
            for address in self.addresses:
                history = self.seen[address]
                if history[-1:] == [self.fatal]:
                    continue
                with contextlib.suppress(OSError, AssertionError):
                    if history[-1:] != [content := self.read(address)]:
                        if content == self.fatal:
                            self.instance("DELETE", address)
                        history.append(content)

    def histories(self) -> list[list[object]]:
        return sorted((list(each) for each in self.seen.values()), key=len)

    def holders(self, content: object) -> list[str]:
        return [address for address, history in self.seen.items() if history[-1:] == [content]]

    @contextlib.contextmanager
    def running(self, registers: bool = True) -> Iterator[Fleet]:
        for address in self.addresses:
            self.seen[address] = [self.read(address)]
            if registers:
                self.instance("POST", address)
        with in_background(self.poll):
            yield self
        for address in self.addresses if registers else ():
            self.instance("DELETE", address)


def fleet(server: Server, read: Reader, count: int = 5, **fields: Any) -> Fleet:
    return Fleet(server, read, [f"127.9.0.{number + 1}" for number in range(count)], **fields)


def reaches(user: User, change: str, state: str, stage: int | None = None) -> Any:
    def read() -> tuple[str, int | None]:
        shown = user.show(change)
        return shown["state"], None if stage is None else shown["stage"]
    becomes(read, (state, stage))
    return user.show(change)


def started(user: User, of: Policy, config: str, **body: object) -> str:
    response = user.request(of, config, **body)
    assert (response.status, response.json.get("state")) == (202, "RUNNING"), response
    return str(response.json["id"])
