"""An absent member blocks no writes, and readiness and logs report each state of a node."""

import json
import re
import subprocess
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any

from clients.support.cluster_probe import hosts
from harness.support.commands import attempt
from harness.support.connection import Connection
from harness.support.http_client import fetch
from harness.support.server import Server, wait_until
from system.cluster.stage import Stage

WAIT_S = 60
# With this, a node never marks a member DOWN, so it cannot just wait for that.
NEVER_DOWN = "--core.member.fail-access-cnt=100"


def call(node: Server, method: str, path: str, **parameters: str) -> tuple[int, str]:
    """Returns status 0 if the node does not respond."""
    try:
        with closing(Connection(node.address)) as connection:
            return connection.call(method, path, **parameters)
    except OSError:
        return 0, ""


def run_musterctl(node: Server, *words: str) -> subprocess.CompletedProcess[str]:
    program = Path(node.binary).with_name("musterctl")
    return attempt(program, *words, "--node", node.address, timeout_s=WAIT_S)


def status_of(node: Server) -> dict[str, Any]:
    """Empty if the node does not respond."""
    return dict(json.loads(run_musterctl(node, "status", "--output", "json").stdout or "{}"))


def expect_warning(node: Server, words: str) -> None:
    wait_until(lambda: any(words in each for each in status_of(node).get("warnings", [])), WAIT_S,
               lambda: f"{node.name} warns '{words}': {status_of(node)}", pause_s=0.2)


def expect_not_ready(node: Server, reason: str) -> None:
    def reports_it() -> bool:
        status, body = call(node, "GET", "/health/ready")
        return status == 503 and reason in json.loads(body)["message"]
    wait_until(reports_it, WAIT_S, f"{node.name} is not ready because of '{reason}'", pause_s=0.1)


def expect_log(node: Server, pattern: str) -> None:
    wait_until(lambda: re.search(pattern, node.log_text()), WAIT_S,
               f"{node.name} logs '{pattern}'", pause_s=0.1)


def expect_write(node: Server, absent: Server) -> None:
    """Locks are a command that the first release cannot apply. An election may delay
    the write, but the absent member must not."""
    def is_written() -> bool:
        status, body = call(node, "POST", "/nacos/v3/client/lock", key=uuid.uuid4().hex,
                            owner="test", ttlMs="1000")
        assert absent.address not in body or "unreachable" in body, (
            f"{node.name} refuses a write because of {absent.name}: {body}")
        return status == 200
    wait_until(is_written, WAIT_S, f"{node.name} accepts a write")


def join_with_instances(stage: Stage, node: Server, asked: Server) -> None:
    """The first list that a joining node returns has the ephemeral instances."""
    ips = {f"10.7.0.{number}" for number in range(1, 21)}
    lasting = json.dumps({"preserved.heart.beat.timeout": "170000",
                          "preserved.ip.delete.timeout": "175000"})
    for ip in ips:
        query = {"serviceName": "joined", "ip": ip, "port": 80, "metadata": lasting}
        fetch("POST", asked.url("/v1/ns/instance"), query=query, timeout_s=20).ok()
    serving = [each for each in stage.nodes if each is not node]
    wait_until(lambda: all(hosts(each, "joined") == ips for each in serving), 20,
               "the members list the instances")
    with ThreadPoolExecutor(1) as pool:
        joining = pool.submit(stage.cluster.join, node, asked)
        lists: list[set[str] | None] = []

        def has_listed() -> bool:
            lists.append(hosts(node, "joined"))
            return lists[-1] is not None
        wait_until(has_listed, 2 * WAIT_S, f"{node.name} lists instances", pause_s=0.01)
        joining.result()
    assert lists[-1] == ips, f"{node.name} first listed {lists[-1]}"


def added_before_it_runs(stage: Stage, spare: Server) -> None:
    first = stage.nodes[0]
    stage.cluster.musterctl(first, "add", spare.address)
    for node in stage.nodes:
        expect_log(node, f"member {spare.address} was added")
        expect_write(node, spare)
    expect_log(first, f"warning +member {spare.address} is DOWN and has never joined")
    stage.cluster.remove(spare, first)


def joins_and_leaves(stage: Stage, spare: Server) -> None:
    first = stage.nodes[0]
    spare.start(wait=False)
    expect_not_ready(spare, f"musterctl member add {spare.address}")
    expect_log(first, f"refused a connection from {spare.address}")
    stage.cluster.join(spare, first)
    stage.cluster.remove(spare, first)
    expect_not_ready(spare, "was removed from the cluster")
    # The same process comes back, and has missed these instances.
    join_with_instances(stage, spare, first)
    stage.cluster.remove(spare, first)
    stage.cluster.wipe(spare)


def restarts_while_another_is_down(stage: Stage) -> None:
    first, second, third = stage.nodes
    assert third.stop(30) == 0
    expect_log(first, f"warning +member {third.address} is DOWN")
    second.kill9()
    expect_log(first, f"warning +lost connection to member {second.address}")
    expect_not_ready(first, "a partition has no leader")
    wait_until(lambda: register(first) == 503, WAIT_S, "a persistent registration gets 503")

    second.args.append(NEVER_DOWN)
    second.start()
    expect_write(second, third)

    # Without this file, the node cannot know whether the absent member runs an old version.
    second.kill9()
    (second.data / "KNOWN").unlink()
    second.start(wait=False)
    expect_not_ready(second, "waiting for members to respond")
    expect_write(first, third)
    third.start()
    second.wait_ready()
    expect_write(second, third)
    second.args.remove(NEVER_DOWN)


def register(node: Server) -> int:
    return call(node, "POST", "/nacos/v1/ns/instance", serviceName="persistent",
                ip="127.0.0.1", port="1", ephemeral="false")[0]


def node_states(stage: Stage) -> None:
    spare = stage.cluster.spares[0]
    begins = {node: len(node.log_text()) for node in (*stage.nodes, spare)}
    stage.load.hold()
    wait_until(lambda: register(stage.nodes[0]) == 200, WAIT_S, "a persistent registration")
    added_before_it_runs(stage, spare)
    joins_and_leaves(stage, spare)
    restarts_while_another_is_down(stage)
    stage.load.go_on()
    for node, begin in begins.items():
        internal = re.search(r".*(exit_reason|system_error|node \d{10}).*",
                             node.log_text()[begin:])
        assert not internal, f"{node.name} logs: {internal[0]}"
