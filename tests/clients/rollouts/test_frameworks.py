"""Applications on real frameworks are deployed, killed and started during a rollout."""

import contextlib
import os
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from apis.apollo.shared import SETTINGS as APOLLO
from apis.apollo.shared import Portal, path_of
from apis.changes.support import API_TOKENS, fresh
from clients.apollo.programs import Programs
from clients.rollouts.applications import Application, new_address
from clients.rollouts.changes import HOUR_S, Change, Config, nacos_config, only
from clients.support import examples, jvm
from clients.support.workdir import workdir
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.server import free_port, wait_until

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("clean_up_on_sigterm")]
Process = subprocess.Popen[bytes]


class Site:
    """One config, and the processes of one framework that read it."""

    def __init__(self, stack: contextlib.ExitStack, node: Node, framework: str) -> None:
        self._stack, self._node = stack, node
        self._work = stack.enter_context(workdir(f"rollout-{framework}"))
        self._start: Callable[[str], Process] = getattr(self, f"_start_{framework}")
        if framework == "apollo":
            self._portal, self._programs = Portal(node), Programs(stack)
            self._app = self._portal.new_app()
            self._portal.release(path_of(self._app), {"greeting": "old"})
            self.config = Config(node.server, "apollo", f"DEV/{self._app}", "default/application")
        elif framework == "go":
            self.config = nacos_config(node.server)
        else:
            path = "dubbo/greeting" if framework == "dubbo" else f"DEFAULT_GROUP/{fresh()}.yml"
            self.config = Config(node.server, "nacos", "public", path)
            fetch("POST", node.server.url("/v1/cs/configs"), form={
                "group": path.split("/")[0], "dataId": self.config.name,
                "content": "greeting: old"}).ok()

    def launch(self) -> tuple[str, Process]:
        address = new_address()
        return address, self._start(address)

    def start(self) -> tuple[str, Process]:
        """Returns once the process is listening."""
        address, process = self.launch()
        if self.config.api == "nacos":
            wait_until(lambda: self._is_listening(address), 2 * MAX_WAIT_S, f"{address} listens")
        return address, process

    def roll_out(self, canary: str, bake_s: int, last_bake_s: int = 1,
                 content: str = "greeting: new") -> Change:
        is_apollo = self.config.api == "apollo"
        if is_apollo:
            self._portal.put(path_of(self._app), {"greeting": "new"})
        return self.config.roll_out(None if is_apollo else content, only(canary, bake_s),
                                    last_bake_s)

    def _is_listening(self, address: str) -> bool:
        query = {"api": "nacos", "scope": "public", "config": self.config.path, "ip": address}
        found = fetch("GET", self._node.server.url("/muster/v1/explain/config", ""), query=query,
                      headers=API_TOKENS).ok().json
        return bool(found["clients"][0]["isListening"])

    def _java(self, address: str, example: str, main: str, settings: dict[str, object]) -> Process:
        work = Path(self._work, address)
        work.mkdir()
        (work / "hosts").write_text(f"127.0.0.1 localhost provider.test {os.uname().nodename}\n")
        command = jvm.command(examples.java(example), f"example.{main}", work, {
            **jvm.NACOS_TIMEOUTS, "jdk.net.hosts.file": work / "hosts",
            "com.alibaba.nacos.client.local.ip": address, **settings})
        with (work / "output.log").open("w") as output:
            return self._stack.enter_context(spawned(command, stdout=output, stderr=output))

    def _start_spring(self, address: str) -> Process:
        return self._java(address, "spring-cloud-alibaba", "Shop", {
            "REGISTRY_ADDRESS": self._node.server.address, "server.port": free_port(),
            "server.address": "127.0.0.1", "spring.cloud.nacos.discovery.ip": address,
            "spring.application.name": self.config.name.removesuffix(".yml")})

    def _start_dubbo(self, address: str) -> Process:
        url = f"nacos://{self._node.server.address}"
        return self._java(address, "dubbo", "Provider", {
            "dubbo.protocol.host": "provider.test", "dubbo.protocol.port": free_port(),
            "dubbo.registry.address": url, "dubbo.config-center.address": url})

    def _start_apollo(self, address: str) -> Process:
        client = self._programs.java(address, "client.Plain", self._node.url,
                                     {"app.id": self._app, "host.ip": address})
        client.call("start", namespaces=["application"])
        return client.process

    def _start_go(self, address: str) -> Process:
        application = Application(self._stack, "go", [self._node.server], address,
                                  service=self.config.name)
        application.listen(self.config)
        return application.adapter.process


@pytest.fixture
def site(framework: str) -> Iterator[Site]:
    with (nodes(1, {**APOLLO, "rollouts.sample-interval-ms": 2000}, name="frameworks") as (node,),
          contextlib.ExitStack() as stack):
        yield Site(stack, node, framework)


@pytest.mark.parametrize("framework", ["spring", "dubbo", "go", "apollo"])
def test_a_crash_rolls_back_and_a_deployment_does_not(site: Site) -> None:
    (first, crashing), (second, oldest), (_, other) = (site.start() for _ in range(3))
    change = site.roll_out(first, HOUR_S)
    change.wait_for("it is fetched", lambda shown: shown["rollout"]["evidence"]["fetched"])
    crashing.kill()
    assert change.becomes("ROLLED_BACK")["rollout"]["evidence"]["badClients"] == [first]

    change = site.roll_out(second, 10, 90)
    change.wait_for("it has baked for all", lambda shown: (
        shown["stage"] == 2 and shown["rollout"]["evidence"]["bakedSeconds"] > 4))
    for process in (oldest, other):
        process.terminate()
        process.wait(MAX_WAIT_S)
        site.start()
    change.becomes("COMPLETED")


@pytest.mark.parametrize("framework", ["spring"])
def test_processes_that_cannot_start_with_it_roll_it_back(site: Site) -> None:
    """The running ones stay healthy, because Spring needs the missing key only for a request."""
    (canary, _), _ = (site.start() for _ in range(2))
    change = site.roll_out(canary, 2, HOUR_S, "salutation: new")
    change.bakes(2)
    for _ in range(3):
        assert site.launch()[1].wait(2 * MAX_WAIT_S) != 0
    reason = change.becomes("ROLLED_BACK")["history"][-1]["note"]
    assert "have downloaded it and disappeared" in reason
