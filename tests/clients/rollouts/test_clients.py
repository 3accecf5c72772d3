"""Unmodified clients of Nacos, Apollo and Conflux follow a rollout, and fail in one."""

import contextlib
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from apis.apollo.shared import SETTINGS as APOLLO
from apis.apollo.shared import Portal, path_of
from apis.changes.support import fresh
from clients.apollo.programs import Programs
from clients.config.programs import release, running
from clients.rollouts.applications import Application, Listener, Relay, new_address
from clients.rollouts.changes import HOUR_S, Change, Config, Stage, nacos_config, only, percent
from clients.support.context import Http
from clients.support.each_sdk import each_sdk
from harness.support.api_nodes import Node, nodes
from harness.support.assertions import in_parallel
from system.operations.command_line import MUSTERCTL

pytestmark = [pytest.mark.concurrent, pytest.mark.usefixtures("clean_up_on_sigterm")]
# A roll call ends with the first sample that finds no new client, so a shorter interval would
# miss a JVM on a busy machine.
SETTINGS = {**APOLLO, "conflux.enabled": "true", "rollouts.sample-interval-ms": 1000}
SDKS = ("java3", "java2", "java2.2", "java1.4", "go", "python-grpc", "python-http", "node")


@pytest.fixture(scope="module")
def node() -> Iterator[Node]:
    with nodes(1, SETTINGS, name="rollouts") as (started,):
        yield started


def follow_rollouts(first: Listener, second: Listener,
                    roll_out: Callable[[str, Stage], Change]) -> None:
    """Each of the two is selected once and left out once. Then a rollout completes."""
    for listener in (first, second):
        listener.has_received("old")
    for listener in (first, second):
        content = f"for {listener.address}"
        change = roll_out(content, only(listener.address, HOUR_S))
        # Without its response to the roll call, the stage would have no client.
        assert change.bakes(1)["rollout"]["stages"][0]["selected"] == 1
        listener.has_received("old", content)
        change.act("abort")
        change.becomes("ROLLED_BACK")
        listener.has_received("old", content, "old")
    roll_out("new", only(first.address, 1)).becomes("COMPLETED")
    for listener in (first, second):
        listener.has_received("old", f"for {listener.address}", "old", "new")


def register_at(node: Node, address: str) -> None:
    """For a client that has no naming API. The instance outlasts the test without heartbeats."""
    Http(node.server).register(fresh(), address, 8080, metadata='{"enableClientBeat":"true"}')


@each_sdk(SDKS, long=("java2.2", "python-http", "node"))
def test_a_nacos_sdk_follows_rollouts(node: Node, sdk: str) -> None:
    config = nacos_config(node.server)
    with contextlib.ExitStack() as stack:
        first, second = (Application(stack, each, [node.server]).listen(config)
                         for each in (sdk, "go"))
        follow_rollouts(first, second, config.roll_out)


def test_apollos_java_client_follows_rollouts(node: Node) -> None:
    portal = Portal(node)
    app = portal.new_app()
    portal.release(path_of(app), {"color": "old"})
    config = Config(node.server, "apollo", f"DEV/{app}", "default/application")

    def start(address: str) -> Listener:
        register_at(node, address)
        client = programs.java(address, "client.Plain", node.url,
                               {"app.id": app, "host.ip": address})
        client.call("start", namespaces=["application"])
        initial = client.call("values", namespace="application")["color"]
        return Listener(address, lambda: [initial, *client.events("application:color")])

    def roll_out(content: str, stage: Stage) -> Change:
        portal.put(path_of(app), {"color": content})
        return config.roll_out(None, stage)

    with contextlib.ExitStack() as stack:
        programs = Programs(stack)
        follow_rollouts(start(new_address()), start(new_address()), roll_out)


def test_a_conflux_watch_follows_rollouts(node: Node) -> None:
    tenant = fresh()
    config = Config(node.server, "conflux", tenant, "shop/prod/color")
    release(node, f"{tenant}/{config.path}", "old")

    def start(address: str) -> Listener:
        register_at(node, address)
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        (folder / "seen").touch()
        stack.enter_context(running(
            Path(MUSTERCTL).absolute(), "config", "watch", "color", "--tenant", tenant,
            "--app", "shop", "--env", "prod", "--to", "out", "--exec", 'echo "$(cat out)" >> seen',
            "--server", f"http://{Relay(node.http_port, address).address}",
            cwd=folder, env={"HOME": str(folder), "PATH": "/usr/bin:/bin"}))
        return Listener(address, lambda: (folder / "seen").read_text().splitlines())

    with contextlib.ExitStack() as stack:
        follow_rollouts(start(new_address()), start(new_address()), config.roll_out)


def start_fragile(stack: contextlib.ExitStack, node: Node, config: Config) -> Listener:
    """The process exits when it receives "fatal"."""
    return Application(stack, "go", [node.server]).listen(config, exitOn="fatal")


def expect_untouched(node: Node, config: Config, listeners: list[Listener]) -> None:
    """A later publish shows that they are alive, and that the candidate is not on its way."""
    Http(node.server).publish(config.name, "later")
    for listener in listeners:
        listener.has_received("old", "later")


def test_a_crash_is_rolled_back_before_it_spreads(node: Node) -> None:
    config = nacos_config(node.server)
    with contextlib.ExitStack() as stack:
        fleet = in_parallel(lambda _: start_fragile(stack, node, config), range(5), 5)
        shown = config.roll_out("fatal", percent(10, HOUR_S)).becomes("ROLLED_BACK")
        (crashed,) = (each for each in fleet if "fatal" in each.received())
        assert shown["rollout"]["evidence"]["badClients"] == [crashed.address], shown
        expect_untouched(node, config, [each for each in fleet if each is not crashed])


def test_a_restart_with_a_new_address_does_not_hide_a_crash(node: Node) -> None:
    config = nacos_config(node.server)
    with contextlib.ExitStack() as stack:
        canary, other = (start_fragile(stack, node, config) for _ in range(2))
        change = config.roll_out("fatal", only(canary.address, HOUR_S))
        canary.has_received("old", "fatal")
        replacement = start_fragile(stack, node, config)
        shown = change.becomes("ROLLED_BACK")
        assert shown["rollout"]["evidence"]["badClients"] == [canary.address], shown
        expect_untouched(node, config, [other, replacement])


def test_health_does_not_detect_a_listener_that_throws(node: Node) -> None:
    """The manual states this limit. Such a fault needs a query."""
    config = nacos_config(node.server)
    with contextlib.ExitStack() as stack:
        application = Application(stack, "java3", [node.server])
        listener = application.listen(config, throwOn="wrong")
        config.roll_out("wrong", only(listener.address, 3)).becomes("COMPLETED")
        listener.has_received("old", "wrong")
        assert "the listener throws" in application.adapter.log_path.read_text()
