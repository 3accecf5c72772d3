"""musterctl status --disk, and the end of orphaned rows."""

import contextlib
import json
import random
from pathlib import Path

from apis.apollo.shared import SETTINGS, USER, Portal, path_of
from harness.support.api_nodes import nodes
from harness.support.assertions import becomes
from harness.support.consul_api import ConsulPorts
from harness.support.http_client import fetch, metric
from harness.support.server import Server
from system.operations.command_line import Operator

MIB = 1 << 20


def test_the_history_of_a_busy_config_is_the_largest_table(tmp_path: Path) -> None:
    contents = random.Random(1)  # noqa: S311
    with Server(settings={"storage.partitions": 2}) as node:
        operator = Operator(tmp_path, node)
        assert "No table has" in operator.does("status", "--disk")
        for _ in range(16):
            fetch("POST", node.url("/v1/cs/configs"), form={
                "dataId": "busy", "group": "G", "content": contents.randbytes(40_000).hex()}).ok()
        # A clean stop writes the tables to their files.
        node.stop()
        node.start()
        report = json.loads(operator.does("status", "--disk", "--output", "json"))
        history, configs = report["tables"]
        assert (history["name"], history["ends"]) == (
            "config history", "retention: config.retention.days")
        assert MIB / 2 < history["bytes"] < 2 * MIB, report
        assert configs["name"] == "configs", report
        folders = {folder["name"]: folder["bytes"] for folder in report["folders"]}
        assert history["bytes"] < folders["tables"] and "db" in folders, report
        assert "the Raft log" in operator.does("status", "--disk")


def test_orphaned_rows_are_deleted_and_their_names_work_again() -> None:
    with contextlib.ExitStack() as stack:
        consul = stack.enter_context(contextlib.closing(ConsulPorts()))
        (node,) = stack.enter_context(
            nodes(1, {**SETTINGS, **consul.settings, "data.orphan-retention": 1}))
        portal = Portal(node)

        def register_proxy(name: str) -> str:
            consul.api.put("/v1/agent/service/register", {
                "Name": f"{name}-proxy", "Kind": "connect-proxy", "Address": "127.0.0.1",
                "Port": 1, "Proxy": {"DestinationServiceName": name}})
            (proxy,) = consul.api.get(f"/v1/catalog/service/{name}-proxy")
            return str(proxy["ServiceTaggedAddresses"]["consul-virtual"]["Address"])

        def copy_of(app: str) -> str:
            return fetch("GET", node.server.url(
                f"/v1/cs/configs?tenant=apollo&group={app}:default"
                "&dataId=application.properties")).text.strip()

        kept, deleted = portal.new_app(), portal.new_app()
        for app in (kept, deleted):
            portal.release(path_of(app), {"round": "1"})
        becomes(lambda: copy_of(deleted), "round=1")
        addresses = [register_proxy(name) for name in ("kept", "deleted")]
        portal.do("DELETE", f"/apps/{deleted}?operator={USER}")
        consul.api.put("/v1/agent/service/deregister/deleted-proxy")
        # A notice in each of two environments, the copy's revision, and the virtual IP.
        becomes(lambda: metric(node.server, "muster_orphaned_rows_deleted_total"), 4)

        assert [register_proxy(name) for name in ("kept", "next")] == addresses
        assert copy_of(kept) == "round=1" and copy_of(deleted) != "round=1"
        portal.do("POST", "/apps", {"app": {
            "appId": deleted, "name": deleted, "orgId": "TEST1", "orgName": "Tests",
            "ownerName": USER, "ownerEmail": "owner@example.com", "dataChangeCreatedBy": USER}})
        portal.release(path_of(deleted), {"round": "2"})
        becomes(lambda: copy_of(deleted), "round=2")
