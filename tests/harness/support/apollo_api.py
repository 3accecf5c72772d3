"""What the suites with Apollo's recording and with its clients both need of a node."""


from apis.apollo.shared import USER, Portal
from harness.support.api_nodes import Node
from harness.support.http_client import metric


def held_polls(node: Node) -> int:
    return int(metric(node.server, "muster_apollo_held_polls"))


def new_consumer(portal: Portal, name: str, may_create: bool) -> str:
    """Its token."""
    return str(portal.do("POST", "/consumers", {
        "appId": name, "name": name, "orgId": "TEST1", "orgName": "Test 1", "ownerName": USER,
        "allowCreateApplication": may_create})["token"])
