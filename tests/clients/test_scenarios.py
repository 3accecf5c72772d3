"""Drives the real SDKs against one server; see README.md in this folder."""

import itertools
import threading
from collections.abc import Iterator

import pytest

from apis.changes.support import Policy
from clients.support.context import Context, refused
from clients.support.each_sdk import Outcomes, run_for_each
from clients.support.install import INSTALLERS
from clients.support.restart import AFTER_RESTART, NOT_FOR, Restart
from clients.support.scenarios import ALONE, ONLY_FOR, cross_language
from clients.support.sdks import Adapters, all_running
from harness.support.server import Server

SDKS = list(INSTALLERS)
# The SDKs work at the same time, but each on one scenario.
BUSY = {sdk: threading.Lock() for sdk in SDKS}


def expect_running(server: Server) -> None:
    assert server.running(), f"the server ended by itself:\n{server.log_tail()}"


@pytest.fixture(scope="module")
def server() -> Iterator[Server]:
    with Server(name="clients") as node:
        yield node
        expect_running(node)


@pytest.fixture(scope="module")
def adapters(sdks: list[str], server: Server) -> Iterator[Adapters]:
    with all_running(sdks, server.address) as started:
        yield started


@pytest.fixture(scope="module")
def restarted(adapters: Adapters, server: Server) -> Outcomes:
    """One kill for all: every SDK is ready, and every SDK has to recover."""
    prepared = run_for_each(adapters, lambda sdk: Restart(sdk, adapters[sdk], server).prepare())
    expect_running(server)
    server.kill9()
    server.start()
    return prepared


@pytest.mark.concurrent("alone")
@pytest.mark.parametrize(("name", "sdk"), [
    (name, sdk) for name in ALONE for sdk in SDKS if sdk in ONLY_FOR.get(name, SDKS)])
def test_one_sdk(adapters: Adapters, server: Server, name: str, sdk: str) -> None:
    with BUSY[sdk]:
        ALONE[name](Context(sdk, adapters[sdk], server, name))


@pytest.mark.concurrent("policy")
@pytest.mark.parametrize("sdk", SDKS)
def test_policy_refuses_a_publish(adapters: Adapters, server: Server, sdk: str) -> None:
    Policy(server, "public").set()
    c = Context(sdk, adapters[sdk], server, "policy")
    name = c.name("json")
    assert c.publish(name, "[1]") is True
    assert refused(lambda: c.publish(name, "[2"))
    assert c.get(name) == "[1]"


@pytest.mark.concurrent("pairs")
@pytest.mark.parametrize(("writer", "reader"), list(itertools.pairwise([*SDKS, SDKS[0]])))
def test_cross_language(adapters: Adapters, server: Server, writer: str, reader: str) -> None:
    cross_language(*(Context(sdk, adapters[sdk], server, "cross") for sdk in (writer, reader)))


@pytest.mark.parametrize(("name", "sdk"), [
    pytest.param(name, sdk, marks=pytest.mark.concurrent(name))
    for name in AFTER_RESTART for sdk in SDKS if sdk not in NOT_FOR.get(name, ())])
def test_after_restart(restarted: Outcomes, name: str, sdk: str) -> None:
    AFTER_RESTART[name](restarted[sdk].result())
