"""Applications on Nacos' frameworks against one node with accounts. Checks build on each other."""

import contextlib
import json
import os
import subprocess
from collections.abc import Callable, Iterator

import pytest

from clients.support import examples, java_apps, jvm
from clients.support.accounts import EVERYTHING, Admin, RefusedError, User, ask
from clients.support.adapter import Adapter, SdkError
from clients.support.workdir import workdir
from harness.support.commands import spawned
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from system.cluster.network import enter_own_network, missing_for_namespaces

WAIT_S = 120
LONG_MS = 600_000
USER, RIVAL = User("main"), User("rival")
LOCKING = ("grpc/lock", "w")
GROUP = "DEFAULT_GROUP"
# Dubbo takes an address in 127/8 for none, and would listen on all. A name it accepts.
DUBBO_HOST = "provider.test"
SHOP = "http://127.0.0.1:7001"
ROUTES = "example.Greeter::.condition-router"


def outcome(app: Adapter, op: str, client: str = "main", **members: object) -> str:
    try:
        return str(app.call(op, client, **members))
    except SdkError as problem:
        return str(problem)


def call_shop() -> str:
    """The Spring application calls itself by the name that it registers."""
    try:
        return fetch("GET", f"{SHOP}/call/shop").text
    except OSError as problem:
        return str(problem)


def eventually(wanted: str, look: Callable[[], str]) -> None:
    wait_until(lambda: wanted in look(), WAIT_S, lambda: f"{wanted!r} in {look()!r}", pause_s=0.2)


class Apps:
    """The node and its users. Each JVM is started once."""

    def __init__(self, stack: contextlib.ExitStack) -> None:
        self._stack = stack
        self._work = stack.enter_context(workdir("apps"))
        self._hosts = self._work / "hosts"
        self._hosts.write_text(f"127.0.0.1 localhost {DUBBO_HOST} {os.uname().nodename}\n")
        # What is registered after a restart, the applications have registered again.
        self.node = stack.enter_context(Server(name="apps", settings={
            "core.auth.enabled": "true", "naming.restore-within": 0}))
        self.admin = Admin(self.node)
        self.admin.create()
        self.admin.add(USER, EVERYTHING, LOCKING)
        self.admin.add(RIVAL, EVERYTHING)
        self.url = f"nacos://{self.node.address}?username={USER.name}&password={USER.password}"
        self._properties = {**jvm.NACOS_TIMEOUTS, "jdk.net.hosts.file": self._hosts}
        self.sdk = stack.enter_context(contextlib.closing(Adapter(
            "sdk", lambda work: jvm.command(java_apps.sdk(), "sdk.App", work, self._properties),
            self.node.address, self._work / "sdk")))

    def _start(self, example: str, main: str, settings: dict[str, str]) -> subprocess.Popen[bytes]:
        work = self._work / main
        work.mkdir()
        command = jvm.command(examples.java(example), f"example.{main}", work,
                              self._properties | settings)
        with (work / "stdout.log").open("w") as output, (work / "stderr.log").open("w") as errors:
            return self._stack.enter_context(spawned(command, stdout=output, stderr=errors))

    def _ask(self, method: str, path: str, **parameters: str) -> str:
        return ask(self.node, method, path, self.admin.token(), **parameters)

    def _publish(self, name: str, content: str, group: str = GROUP) -> None:
        self._ask("POST", "/v1/cs/configs", dataId=name, group=group, content=content)

    def _config(self, name: str, group: str) -> str:
        try:
            return self._ask("GET", "/v1/cs/configs", dataId=name, group=group)
        except RefusedError as problem:
            return str(problem)

    def _await_hosts(self, service: str, *wanted: str) -> None:
        def hosts() -> str:
            response = json.loads(self._ask("GET", "/v1/ns/instance/list", serviceName=service))
            return str([each["ip"] for each in response["hosts"]])
        eventually(str(list(wanted)), hosts)

    def _add_names(self, prefix: str) -> None:
        self._publish(f"{prefix}.yml", "a: 1")
        self._ask("POST", "/v1/ns/instance", serviceName=prefix, ip="127.0.0.1",
                  port=str(self.node.port), ephemeral="false")

    def _await_names(self, prefix: str) -> None:
        eventually("ADD_CONFIG", lambda: str(self.sdk.events(f"{prefix}.yml")))
        eventually("ADD_SERVICE", lambda: str(self.sdk.events(prefix)))

    def _refresh_spring(self, text: str) -> None:
        self._publish("shop.yml", f"greeting: {text}")
        eventually(text, call_shop)

    def _greet(self) -> str:
        return "".join((self._work / "Consumer/stdout.log").read_text().splitlines()[-1:])

    def spring_calls_and_refreshes(self) -> None:
        self._publish("shop.yml", "greeting: good morning")
        self.spring = self._start("spring-cloud-alibaba", "Shop", {
            "REGISTRY_ADDRESS": self.node.address, "REGISTRY_USERNAME": USER.name,
            "REGISTRY_PASSWORD": USER.password, "spring.cloud.nacos.discovery.ip": "127.0.0.1",
            "spring.cloud.nacos.discovery.graceful-shutdown-wait-time": "0"})
        eventually("good morning", call_shop)
        assert fetch("GET", f"{SHOP}/services").json == ["shop"]
        self._refresh_spring("good evening")

    def dubbo_finds_its_provider(self) -> None:
        # The consumer needs the mapping of names and the metadata: interfaces are not registered.
        self._publish("dubbo.properties", "\n".join([
            f"dubbo.registry.address={self.url}", f"dubbo.metadata-report.address={self.url}",
            "dubbo.application.metadata-type=remote", "dubbo.application.register-mode=instance",
            "dubbo.application.service-discovery.migration=FORCE_APPLICATION"]), "dubbo")
        self._publish("greeting", "Welcome", "dubbo")
        settings = {"dubbo.protocol.host": DUBBO_HOST, "dubbo.config-center.address": self.url}
        self.provider = self._start("dubbo", "Provider", settings)
        self._await_hosts("provider", DUBBO_HOST)
        self._start("dubbo", "Consumer", settings)
        eventually("Welcome, world", self._greet)
        assert self._config("example.Greeter", "mapping") == "provider"
        eventually('"greet"', lambda: self._config("example.Greeter:::provider:provider", "dubbo"))

    def dubbo_obeys_a_new_route(self) -> None:
        self._publish(ROUTES, json.dumps({
            "configVersion": "v3.0", "scope": "service", "key": "example.Greeter", "force": True,
            "enabled": True, "runtime": True, "conditions": ["method=greet => zone=none"]}),
            "dubbo")
        eventually("No provider available", self._greet)

    def sdk_locks(self) -> None:
        for user in (USER, RIVAL):
            self.sdk.call("start", user.name, password=user.password)
        assert "authorization failed" in outcome(self.sdk, "lock", RIVAL.name, key="job")
        self.admin.grant(RIVAL, LOCKING)
        assert self.sdk.call("lock", key="job") is True
        assert self.sdk.call("remoteTryLock", RIVAL.name, key="job") is False
        assert self.sdk.call("unLock", key="job") is True
        assert self.sdk.call("remoteReleaseLock", key="job") is False
        assert self.sdk.call("remoteTryLock", RIVAL.name, key="job", ttl=300) is True
        eventually("True", lambda: outcome(self.sdk, "lock", key="job", ttl=LONG_MS))

    def sdk_watches_names(self) -> None:
        self._add_names("seen-1")
        assert self.sdk.call("configs", key="seen-*") == [f"seen-1.yml+{GROUP}+public"]
        assert self.sdk.call("services", key="seen-*") == [f"public@@{GROUP}@@seen-1"]
        assert self.sdk.call("configs", key="unseen-*") == []
        assert self.sdk.call("services", key="unseen-*") == []
        self.sdk.call("cancel", key="unseen-*")
        self._add_names("unseen-1")
        self._add_names("seen-2")
        self._await_names("seen-2")
        self._ask("DELETE", "/v1/cs/configs", dataId="seen-1.yml", group=GROUP)
        eventually("DELETE_CONFIG", lambda: str(self.sdk.events("seen-1.yml")))
        assert self.sdk.events("unseen-1.yml") + self.sdk.events("unseen-1") == []

    def all_recover_after_a_restart(self) -> None:
        self.node.kill9()
        self.node.start()
        self._await_hosts("shop", "127.0.0.1")
        self._await_hosts("provider", DUBBO_HOST)
        self._refresh_spring("good night")
        self._ask("DELETE", "/v1/cs/configs", dataId=ROUTES, group="dubbo")
        self._publish("greeting", "Welcome back", "dubbo")
        eventually("Welcome back, world", self._greet)
        eventually("False", lambda: outcome(self.sdk, "lock", RIVAL.name, key="job", ttl=0))
        self._add_names("seen-3")
        self._await_names("seen-3")

    def stopped_apps_are_not_listed(self) -> None:
        self.spring.terminate()
        self.provider.kill()
        self._await_hosts("shop")
        self._await_hosts("provider")


@pytest.fixture(scope="module")
def apps() -> Iterator[Apps]:
    if missing := missing_for_namespaces():
        pytest.skip(missing)
    java_apps.sdk()
    examples.java_projects()
    # Frameworks have fixed ports, and look around on all interfaces.
    enter_own_network()
    with contextlib.ExitStack() as stack:
        yield Apps(stack)


@pytest.mark.parametrize("step", [
    Apps.spring_calls_and_refreshes, Apps.dubbo_finds_its_provider, Apps.dubbo_obeys_a_new_route,
    Apps.sdk_locks, Apps.sdk_watches_names, Apps.all_recover_after_a_restart,
    Apps.stopped_apps_are_not_listed])
def test_apps(apps: Apps, step: Callable[[Apps], None]) -> None:
    step(apps)
