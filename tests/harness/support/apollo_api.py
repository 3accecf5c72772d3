"""What the suites with Apollo's recording and with its clients both need of a node."""

import re
import urllib.request

from apis.apollo.shared import USER, Portal
from harness.support.api_nodes import MAX_WAIT_S, Node


def held_polls(node: Node) -> int:
    with urllib.request.urlopen(node.server.url("/actuator/prometheus"), timeout=MAX_WAIT_S) as got:
        text = got.read().decode()
    (count,) = re.findall(r"^muster_apollo_held_polls (\d+)$", text, re.MULTILINE)
    return int(count)


def new_consumer(portal: Portal, name: str, may_create: bool) -> str:
    """Its token."""
    return str(portal.do("POST", "/consumers", {
        "appId": name, "name": name, "orgId": "TEST1", "orgName": "Test 1", "ownerName": USER,
        "allowCreateApplication": may_create})["token"])
