"""Old versions go as their preview said, when asked and by the clock."""

from typing import Any

import pytest

from apis.conflux import shared
from apis.conflux.shared import Config, create, ok, refused
from apis.conflux.tenants import make_tenant
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.server import wait_until

TWO = {"type": "count", "keep": 2}
A_WEEK = {"type": "days", "keep": 7}


def with_six_versions(node: Node, strategy: str) -> Config:
    config = create(node, "n = 1",
                    retention_policy={"strategy": strategy, "rules": [TWO, A_WEEK]})
    for n in range(2, 7):
        ok(config.ask("POST", "/versions", {"content": f"n = {n}"}), 201)
    return config


def versions_of(config: Config) -> list[int]:
    return [one["id"] for one in ok(config.ask("GET", "/versions"))["versions"]]


def collect(node: Node) -> Any:
    ok(node.ask("POST", "/api/v1/_cluster/gc"), 202)
    wait_until(lambda: ok(node.ask("GET", "/_cluster/gc/status"))["service_status"] == "IDLE",
               MAX_WAIT_S, "it has ended")
    return ok(node.ask("GET", "/_cluster/gc/status"))["last_run"]


def test_a_collection_deletes_what_the_preview_names(node: Node) -> None:
    collect(node)
    strict, mild = with_six_versions(node, "AND"), with_six_versions(node, "OR")
    ok(strict.ask("PATCH", "", {"approval_settings": {"required": True}}))
    ok(strict.ask("POST", "/rollback", {"version_id": 3}), 202)
    path = f"/_cluster/gc/configs/{strict.id}"
    preview = ok(node.ask("GET", f"{path}/preview"))
    assert preview == ok(node.ask("GET", path))
    assert preview["versions_to_be_deleted"] == [4, 2], preview
    assert {one["id"]: one["reason"] for one in preview["versions_to_be_kept"]} == {
        6: "the latest version", 5: "within the retention count", 3: "in an open proposal",
        1: "in use by a release rule"}, preview
    cursor = ok(node.ask("GET", f"{path}?limit=3"))["pagination"]["next_cursor"]
    assert ok(node.ask("GET", f"{path}?cursor={cursor}"))["versions_to_be_deleted"] == [2]
    assert len(versions_of(strict)) == 6

    run = collect(node)
    assert (run["result"], run["versions_deleted"], run["bytes_reclaimed"]) == ("SUCCESS", 2, 10)
    assert versions_of(strict) == [6, 5, 3, 1] and len(versions_of(mild)) == 6
    refused(strict.ask("POST", "/rollback", {"version_id": 4}), 404, "no version 4")
    refused(node.ask("GET", "/_cluster/gc/configs/999999"), 404)


def at_its_quota(node: Node, rule: Any) -> Config:
    config = create(node, tenant=make_tenant(node, max_versions_per_config=4),
                    retention_policy={"strategy": "AND", "rules": [rule]})
    for n in range(2, 5):
        ok(config.ask("POST", "/versions", {"content": f"n = {n}"}), 201)
    return config


def test_the_quota_counts_only_versions_that_are_kept() -> None:
    for node in shared.cluster():
        config = at_its_quota(node, TWO)
        ok(config.ask("POST", "/versions", {"content": "n = 5"}), 201)
        assert versions_of(config) == [5, 4, 3, 1]
        ok(config.ask("POST", "/publish", {"content": "n = 6"}))
        assert versions_of(config) == [6, 5, 4, 1]
        refused(at_its_quota(node, A_WEEK).ask("POST", "/versions", {"content": "n = 5"}),
                403, "4 versions")


@pytest.mark.long
def test_the_quota_deletes_nothing_without_scheduled_collections() -> None:
    with nodes(1, {**shared.SETTINGS, "conflux.gc.interval": 0}, name="conflux-gc") as (node,):
        config = at_its_quota(node, TWO)
        refused(config.ask("POST", "/versions", {"content": "n = 5"}), 403, "4 versions")
        assert versions_of(config) == [4, 3, 2, 1]


def test_every_node_collects_when_asked() -> None:
    for node in shared.cluster():
        config = with_six_versions(node, "AND")
        assert collect(node)["result"] == "SUCCESS"
        assert versions_of(config) == [6, 5, 1]


def test_the_leader_collects_periodically() -> None:
    with nodes(1, {**shared.SETTINGS, "conflux.gc.interval": 1}, name="conflux-gc") as (node,):
        for _ in range(2):
            config = with_six_versions(node, "AND")
            wait_until(lambda config=config: versions_of(config) == [6, 5, 1], MAX_WAIT_S,
                       "the old versions are gone")
        status = ok(node.ask("GET", "/_cluster/gc/status"))
        assert status["next_run_scheduled_at"] > status["last_run"]["timestamp"], status
        assert node.server.stop(MAX_WAIT_S) == 0
