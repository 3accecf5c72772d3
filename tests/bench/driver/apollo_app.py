"""The Apollo application that the generator reads and releases."""

from apis.apollo.shared import USER, Portal, path_of
from harness.support.api_nodes import Node

VALUE = "v" * 40


def create_app(node: Node) -> None:
    portal = Portal(node)
    portal.do("POST", "/apps", {"app": {
        "appId": "bench", "name": "bench", "orgId": "TEST1", "orgName": "Tests", "ownerName": USER,
        "ownerEmail": "owner@example.com", "dataChangeCreatedBy": USER}})
    portal.release(path_of("bench"), {f"key.{n}": VALUE for n in range(20)})
