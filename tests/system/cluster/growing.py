"""Requests to nodes whose cluster is changing its members."""

import json

from harness.support.server import Server, wait_until
from system.cluster.states import call, run_musterctl

READY_S = 60
CONFIGS = "/v1/cs/configs"


def publish(node: Server, name: str, content: str) -> None:
    form = {"dataId": name, "group": name, "content": content}
    wait_until(lambda: call(node, "POST", f"/nacos{CONFIGS}", **form) == (200, "true"), READY_S,
               f"{node.address} takes {name}")


def shows(node: Server, name: str, content: str) -> bool:
    return call(node, "GET", f"/nacos{CONFIGS}", dataId=name, group=name) == (200, content)


def members(node: Server) -> dict[str, dict[str, str]]:
    status, body = call(node, "GET", "/muster/v1/cluster/members")
    listed = json.loads(body)["members"] if status == 200 else []
    return {each["address"]: each for each in listed}


def musterctl(asked: Server, *words: str) -> None:
    done = run_musterctl(asked, "member", *words)
    assert done.returncode == 0, f"musterctl {' '.join(words)}: {done.stderr.strip()}"
