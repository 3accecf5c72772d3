"""One login throttle covers every way to send a password, in all APIs."""

import base64
import contextlib
import itertools
from collections.abc import Callable

from apis.apollo.callers import ACCOUNTS, ADMINISTRATOR, PASSWORD, at_nacos
from apis.apollo.shared import SETTINGS
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.grpc_connection import GrpcConnection
from harness.support.server import wait_until
from system.monitoring.asking import ask

THROTTLED = (429, 503)


def logins(node: Node, sdk: GrpcConnection) -> dict[str, Callable[[str], int]]:
    """Each function sends a password and returns the status."""
    def user(password: str) -> dict[str, str]:
        return {"username": ADMINISTRATOR, "password": password}

    def basic(password: str) -> dict[str, str]:
        encoded = base64.b64encode(f"{ADMINISTRATOR}:{password}".encode()).decode()
        return {"Authorization": f"Basic {encoded}"}

    def by_sdk(password: str) -> int:
        sdk.shown = user(password)
        _, body = sdk.call("ConfigPublishRequest",
                           {"dataId": "a", "group": "g", "tenant": "", "content": "x"})
        return int(body["errorCode"] or 200)

    port = node.server.port
    return {
        "Nacos v1": lambda word: ask(port, "/nacos/v1/auth/login", form=user(word)).status,
        "Nacos v3": lambda word: ask(port, "/nacos/v3/auth/user/login", form=user(word)).status,
        "Nacos request": lambda word: ask(port, "/nacos/v3/admin/core/namespace/list",
                                          user(word)).status,
        "Nacos gRPC": by_sdk,
        "Apollo": lambda word: node.ask("GET", "/openapi/v1/envs", headers=basic(word)).status,
        "Conflux": lambda word: node.ask("POST", "/api/v1/login", user(word)).status}


def test_a_throttled_address_is_refused_with_the_right_password() -> None:
    with nodes(1, {**SETTINGS, **ACCOUNTS, "conflux.enabled": "true"}, name="throttle") as (node,):
        at_nacos(node, "POST", "/user/admin", password=PASSWORD)
        guesses = (f"guess-{number}" for number in itertools.count())
        with contextlib.closing(
                GrpcConnection(node.server.host, node.server.sdk_port, MAX_WAIT_S)) as sdk:
            ways = logins(node, sdk)
            assert {name: send(PASSWORD) for name, send in ways.items()} == dict.fromkeys(ways, 200)

            def expect_throttled(name: str) -> None:
                # One more attempt is allowed every ten seconds, so a single success proves nothing.
                for _ in range(3):
                    wait_until(lambda: ways[name](next(guesses)) in THROTTLED, MAX_WAIT_S,
                               f"{name} throttles wrong passwords")
                    if ways[name](PASSWORD) in THROTTLED:
                        return
                raise AssertionError(f"{name} admits the right password while throttled")

            for name in ways:
                expect_throttled(name)
