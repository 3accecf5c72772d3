"""A member that is behind the logs gets the tables of both APIs, and notifies its watchers."""

import contextlib
import json
from typing import Any

from apis.conflux.shared import CONFIGS, SETTINGS, create, ok
from apis.conflux.watches import by_curl, expect
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.assertions import in_parallel
from harness.support.server import wait_until

WRITERS = 26
# Together well above the 5,000 entries that a log keeps for who is behind: the member still gets
# those that were on their way when it stood still.
WRITES_EACH = 320
VALUE = "/api/v1/memory/users/ann/keys/k"


def repeat(node: Node, method: str, path: str, body: Any) -> None:
    def write(_: int) -> None:
        with contextlib.closing(node.connect()) as line:
            done = 0
            for _try in range(2 * WRITES_EACH):
                line.request(method, path, json.dumps(body).encode())
                with line.getresponse() as answer:
                    answer.read()
                    # The member that is away may have led.
                    assert answer.status in (200, 503, 504), answer.status
                    done += answer.status == 200
                if done == WRITES_EACH:
                    return
        raise AssertionError(f"only {done} writes were taken")

    in_parallel(write, range(WRITERS), threads=WRITERS)


def test_a_member_catches_up_by_snapshots() -> None:
    chosen = {**SETTINGS, "memquorum.enabled": "true", "storage.partitions": 1,
              "raft.snapshot-threshold": 100}
    with nodes(3, chosen, name="conflux-behind") as (first, _, late):
        config = create(first)
        config.through(late).await_content("n = 1\n")
        with by_curl(late, [config.path]) as events:
            expect([events], event_type="SUBSCRIBED")
            with late.server.paused():
                repeat(first, "PUT", f"{CONFIGS}/{config.id}/releases", [{"version_id": 1}])
                ok(config.ask("POST", "/publish", {"content": "n = 2\n"}))
                repeat(first, "POST", VALUE, {"value": "old"})
                ok(first.ask("POST", VALUE, {"value": "new"}))
            assert any(event["event_type"] == "LAGGED" or event["new_version"] == 2
                       for event in events), "the watcher was not notified"
        config.through(late).await_content("n = 2\n")
        wait_until(lambda: late.ask("GET", VALUE).status == 200, MAX_WAIT_S, "it reads values")
        assert ok(late.ask("GET", VALUE))["value"] == "new"
        late.server.wait_for_log("partition 0: the snapshot from")
