"""A flood of writes in the audit log, with `audit.size-limit`."""

import concurrent.futures
import contextlib
import json
from typing import Any

import pytest

from apis.memquorum.clients import MEMORY, ON, nacos, rpc
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.http_client import metric
from harness.support.server import wait_until

AUDITED = {**ON, "storage.partitions": 2, "audit.enabled": "true", "audit.file-count": 0}
LONG_USER = "u" * 250  # fills the log sooner
WRITERS = 16


def publish(node: Node) -> None:
    assert nacos(node, "POST", "/v1/cs/configs", dataId="early", group="g", content="a")


def flood(node: Node, writes: int) -> None:
    body = json.dumps({"userId": LONG_USER, "key": "k", "value": "v"}).encode()

    def write(count: int) -> None:
        with contextlib.closing(node.connect()) as connection:
            for _ in range(count):
                connection.request("POST", f"{MEMORY}/set", body,
                                   {"Content-Type": "application/json"})
                response = connection.getresponse()
                text = response.read()
                assert response.status == 200, text

    with concurrent.futures.ThreadPoolExecutor(WRITERS) as pool:
        list(pool.map(write, [writes // WRITERS] * WRITERS))


def search(node: Node, **filters: str) -> Any:
    return nacos(node, "GET", "/v3/console/audit/logs", **filters)["data"]


def evicted(node: Node, kind: str) -> float:
    return metric(node.server, f'muster_audit_evicted_total{{kind="{kind}"}}')


def test_data_writes_displace_only_each_other() -> None:
    with nodes(1, {**AUDITED, "audit.size-limit": "1MB"}, name="audit-limit") as (node,):
        publish(node)
        rpc(node, "Set", userId="by-grpc", key="k", value="v")
        assert search(node, resource="by-grpc")["totalCount"] == 1
        flood(node, 3200)
        wait_until(lambda: search(node, resource="by-grpc")["totalCount"] == 0, MAX_WAIT_S,
                   "the oldest data write is deleted")
        assert search(node, resource="config/early")["totalCount"] == 1
        for aggregation in ("false", "true"):
            assert search(node, aggregation=aggregation)["totalCount"] == (
                3202 - evicted(node, "data"))
        assert evicted(node, "administrative") == 0


@pytest.mark.long
def test_a_search_finds_a_config_change_behind_many_writes() -> None:
    with nodes(1, {**AUDITED, "audit.size-limit": "1GB"}, name="audit-flood") as (node,):
        publish(node)
        flood(node, 104_000)
        for aggregation in ("false", "true"):
            newest = search(node, aggregation=aggregation)
            assert (newest["totalCount"], newest["complete"]) == (100_000, False)
            found = search(node, resource="config/early", aggregation=aggregation)
            assert (len(found["pageItems"]), found["complete"]) == (1, False)
