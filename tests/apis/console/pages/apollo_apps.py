"""A browser session with a node that serves Apollo's APIs."""

import contextlib
from collections.abc import Iterator

from playwright.sync_api import Browser

from apis.apollo.callers import new_consumer
from apis.apollo.shared import SETTINGS, Portal
from apis.console.cluster import PASSWORD, running
from apis.console.desk import Desk, Look
from harness.support.api_nodes import Node
from harness.support.server import free_port


@contextlib.contextmanager
def desk_with_apollo(browser: Browser, is_guarded: bool, look: Look,
                     is_strict: bool = False) -> Iterator[tuple[Desk, Portal]]:
    with contextlib.ExitStack() as stack:
        port = free_port()
        settings = {**SETTINGS, "shared.http-port": port}
        if is_strict:
            settings |= {"security.mode": "strict", "security.initial-admin-password": PASSWORD}
        if not is_guarded:
            # An admin token without accounts disables the console's Apollo pages.
            del settings["apollo.admin-token"]
        cluster = stack.enter_context(running(is_guarded, 1, settings))
        desk = stack.enter_context(Desk(browser, cluster, look))
        node = Node(cluster.nodes[0], port, 0)
        yield desk, (Portal(node) if is_guarded
                     else new_consumer(Portal(node, ""), allowCreateApplication=True))
