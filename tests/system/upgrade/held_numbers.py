"""Clients that hold a Consul index or an Apollo notification ID from before an upgrade."""

import contextlib
import json
import urllib.parse
from pathlib import Path
from typing import Any

from harness.support.cluster import member_arguments
from harness.support.server import Server, wait_until
from system.upgrade import fixtures, mixed_consul
from system.upgrade.every_api import apollo
from system.upgrade.exchanges import TIMEOUT_S, Client, port

SHORTEN = "/openapi/v1/server/notification-ids/shorten"
WARNING = "apollo_notification_ids_too_long"
NODES = 3
TOKEN = "a-token-for-the-tests"


def notification(node: int, app: str, known: int) -> Any:
    (found,) = Client("shared", node, []).write(
        "GET", "/notifications/v2", appId=app, cluster="default",
        notifications=[{"namespaceName": "application", "notificationId": known}])
    return found


def shorten_apollo_ids(admin: Client, app: str) -> None:
    """`admin` calls the main port of an upgraded cluster, where `app` has a release."""
    def warns() -> bool:
        return WARNING in json.dumps(admin.write("GET", "/muster/v1/cluster/status"))

    clients, portal = Client("shared", admin.node, []), admin.but(prefix="/openapi/v1")
    wait_until(warns, TIMEOUT_S, "the status warns")
    before = notification(admin.node, app, -1)
    assert before["notificationId"] >= 2**31, "the upgrade alone must change nothing"
    admin.write("POST", SHORTEN)
    wait_until(lambda: not warns(), TIMEOUT_S, "the warning ends")
    known = notification(admin.node, app, before["notificationId"])["notificationId"]
    assert 0 < known < 2**31

    apollo.put_items(portal, apollo.namespace(app), shortened="yes")
    apollo.release(portal, apollo.namespace(app), "shortened")
    assert known < notification(admin.node, app, known)["notificationId"] < 2**31
    # The Java client keeps sending the greatest ID that it has ever seen.
    served = clients.write("GET", f"/configs/{app}/default/application",
                           messages=before["messages"])
    assert served["configurations"]["shortened"] == "yes"
    admin.wait_for("shortened", "/nacos/v1/cs/configs", tenant="apollo", group=f"{app}:default",
                   dataId="application.properties")


def next_index(node: int, known: str, instances: int) -> int:
    """Follows a service as a watch does, until it has that many instances."""
    for _ in range(3):
        response = mixed_consul.ok(
            node, "GET", f"/health/service/held?wait=10m&index={urllib.parse.quote(known)}")
        assert str(response.index) != known
        if len(response.json) == instances:
            return response.index
        known = str(response.index)
    raise AssertionError(f"the query does not block: {response}")


def upgrade_under_clients(old_server: Path) -> None:
    """Each change is read from another node, of either version."""
    members = member_arguments(f"127.0.0.1:{port('nacos', n)}" for n in range(NODES))
    with contextlib.ExitStack() as stack:
        nodes = stack.enter_context(fixtures.serving([
            Server(port=port("nacos", n), data=stack.enter_context(fixtures.scratch()),
                   binary=old_server, ready_s=fixtures.READY_S, name=f"upgrade-numbers-{n}",
                   args=members, settings=mixed_consul.settings(n) | {
                       "console.port": 0, "apollo.enabled": "true", "apollo.admin-token": TOKEN,
                       "shared.http-port": port("shared", n), "shared.grpc-port": port("grpc", n)})
            for n in range(NODES)]))
        admin = Client("nacos", 0, [], headers={"Authorization": TOKEN})
        portal = admin.but(prefix="/openapi/v1")
        portal.write("POST", "/apps", {"app": {
            "appId": "held", "name": "held", "orgId": "o", "orgName": "o", "ownerName": "apollo",
            "ownerEmail": "owner@example.com"}})
        apollo.release(portal, apollo.namespace("held"), "first")
        instances = known = 0
        for upgraded in nodes:
            fixtures.stop([upgraded])
            upgraded.binary = str(fixtures.TODAY)
            upgraded.start()
            if upgraded is not nodes[-1]:
                refused = admin.call("POST", SHORTEN).send(0)
                assert refused.status == 400 and "update it first" in refused.text, refused
            for node in reversed(range(NODES)):
                instances += 1
                admin.write("POST", "/nacos/v1/ns/instance", serviceName="held", ip="127.0.0.1",
                            port=instances, ephemeral=False, enabled=True)
                before, known = known, next_index(node, str(known), instances)
                assert known > max(before, 10**15)
        assert next_index(0, f"{known:.14g}", instances) < 10**14
        shorten_apollo_ids(admin, "held")
