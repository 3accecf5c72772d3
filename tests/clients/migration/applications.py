"""Providers and consumers (../apps/*/Migrating.java) that can be restarted on another registry."""

import contextlib
import dataclasses
import itertools
import os
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from clients.support import jvm
from clients.support.adapter import Adapter
from clients.support.workdir import workdir
from harness.support.server import free_port, wait_until

MAX_WAIT_S = 120
# Dubbo refuses to register an address in 127/8, but accepts a name for it.
DUBBO_HOST = "provider.test"
Addresses = Sequence[str]


@dataclasses.dataclass(frozen=True)
class Application:
    """Has two providers of the service `name`, and one consumer of the services in `calls`."""

    name: str
    home: Path
    module: str
    settings: Callable[[Addresses], dict[str, str]]
    calls: tuple[str, ...]
    shares_jvm: bool = True


@dataclasses.dataclass(frozen=True)
class Replica:
    name: str
    process: Adapter
    port: int


class Deployment:
    def __init__(self, stack: contextlib.ExitStack, applications: Sequence[Application],
                 registry: Addresses) -> None:
        self._stack, self._applications = stack, applications
        self._work = stack.enter_context(workdir("migration"))
        (self._work / "hosts").write_text(
            f"127.0.0.1 localhost {DUBBO_HOST} {os.uname().nodename}\n")
        self._numbers = itertools.count(1)
        self._processes: dict[str, Adapter] = {}
        self._calls_of_stopped = 0
        self._providers = {app.name: [self._provide(app, registry, free_port()) for _ in range(2)]
                           for app in applications}
        self._consumers: dict[Application, Replica] = {}
        self._retired: dict[Application, Replica] = {}
        self._retired_ports: dict[Application, int] = {}
        self._retired_at = 0.0

    def _create(self, app: Application, registry: Addresses, port: int = 0) -> Replica:
        name = f"{app.name}-{next(self._numbers)}"
        process = app.name if app.shares_jvm else name
        if process not in self._processes:
            work = self._work / process
            command = jvm.command(app.home, f"{app.module}.Migrating", work, {
                **jvm.NACOS_TIMEOUTS, "jdk.net.hosts.file": self._work / "hosts"})
            self._processes[process] = self._stack.enter_context(
                contextlib.closing(Adapter(process, lambda _: command, "", work)))
        self._processes[process].call("create", name, settings=app.settings(registry))
        return Replica(name, self._processes[process], port)

    def _provide(self, app: Application, registry: Addresses, port: int) -> Replica:
        replica = self._create(app, registry, port)
        replica.process.call("provide", replica.name, service=app.name, port=port)
        return replica

    @staticmethod
    def _stop(app: Application, replica: Replica) -> None:
        replica.process.call("stop", replica.name)
        if not app.shares_jvm:
            replica.process.close()

    def _misrouted(self) -> list[str]:
        return [f"{consumer.name} calls {reached}" for consumer in self._consumers.values()
                for service, reached
                in consumer.process.call("report", consumer.name)["reached"].items()
                if set(reached) != {provider.name for provider in self._providers[service]}]

    def wait_for_routes(self) -> None:
        wait_until(lambda: not self._misrouted(), MAX_WAIT_S,
                   lambda: f"exactly the registered providers are called, but {self._misrouted()}",
                   0.25)

    def _counts(self, what: str) -> list[int]:
        return [consumer.process.call("report", consumer.name)[what]
                for consumer in self._consumers.values()]

    def wait_for_calls(self, rounds: int) -> None:
        """Until each consumer has called each of its services that many more times."""
        before = self._counts("rounds")
        wait_until(lambda: all(now >= then + rounds for now, then
                               in zip(self._counts("rounds"), before, strict=True)),
                   MAX_WAIT_S, f"{rounds} more calls", 0.5)

    def add_providers(self, registry: Addresses) -> None:
        for app in self._applications:
            self._providers[app.name].append(self._provide(app, registry, free_port()))

    def retire_providers(self, drain: Callable[[str, int], None] | None = None) -> None:
        """The oldest provider of each service deregisters, but still responds. Before that,
        `drain` gets its service and port, and must end its calls."""
        self._retired = {app: self._providers[app.name].pop(0) for app in self._applications}
        self._retired_ports = {app: replica.port for app, replica in self._retired.items()}
        self._retired_at = time.monotonic()
        if drain:
            for app, port in self._retired_ports.items():
                drain(app.name, port)
            self.wait_for_routes()
        for replica in self._retired.values():
            replica.process.call("deregister", replica.name)

    def stop_retired(self) -> None:
        """Waits until only the other providers get calls."""
        self.wait_for_routes()
        if self._retired:
            print(f"    the consumers followed after {time.monotonic() - self._retired_at:.1f} s")
        while self._retired:
            self._stop(*self._retired.popitem())

    def add_successors(self, registry: Addresses, keeps_address: bool = False) -> None:
        if keeps_address:
            self.stop_retired()
        for app, port in self._retired_ports.items():
            self._providers[app.name].append(
                self._provide(app, registry, port if keeps_address else free_port()))

    def move_consumers(self, registry: Addresses) -> None:
        """A new consumer has no cached list, and its very first call must succeed."""
        for app in self._applications:
            replica = self._create(app, registry)
            replica.process.call("consume", replica.name, services=",".join(app.calls))
            if former := self._consumers.get(app):
                self._calls_of_stopped += former.process.call("report", former.name)["calls"]
                self._stop(app, former)
            self._consumers[app] = replica
        self.wait_for_routes()

    def calls(self) -> int:
        return self._calls_of_stopped + sum(self._counts("calls"))

    def failures(self) -> Counter[str]:
        return Counter(f"{name} calls {failure[:200]}" for name, process in self._processes.items()
                       for failure in process.events("failure"))


@contextlib.contextmanager
def step(name: str, *deployments: Deployment) -> Iterator[None]:
    """Ends when only the registered providers get calls, and prints the failures until then."""
    began, before = time.monotonic(), all_failures(deployments)
    try:
        yield
        for deployment in deployments:
            deployment.stop_retired()
    finally:
        print(f"{time.strftime('%T')} {name}: {time.monotonic() - began:.0f} s", flush=True)
        for failure, count in (all_failures(deployments) - before).items():
            print(f"    {count} times: {failure}", flush=True)


def all_failures(deployments: Sequence[Deployment]) -> Counter[str]:
    return sum((deployment.failures() for deployment in deployments), Counter())


def assert_no_failures(*deployments: Deployment) -> None:
    failures = all_failures(deployments)
    print(f"{sum(each.calls() for each in deployments):,} calls, {failures.total()} failures")
    assert not failures, failures
