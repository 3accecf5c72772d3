"""Requests to nodes whose cluster is changing its members."""

import subprocess
from pathlib import Path

from harness.support.http_client import fetch
from harness.support.server import Server, wait_until

READY_S = 60
CONFIGS = "/v1/cs/configs"


def publish(node: Server, name: str, content: str) -> None:
    form = {"dataId": name, "group": name, "content": content}

    def done() -> bool:
        try:
            response = fetch("POST", node.url(CONFIGS), form=form, timeout_s=10)
            return (response.status, response.text) == (200, "true")
        except OSError:
            return False
    wait_until(done, READY_S, f"{node.address} takes {name}")


def shows(node: Server, name: str, content: str) -> bool:
    query = {"dataId": name, "group": name}
    try:
        response = fetch("GET", node.url(CONFIGS), query=query, timeout_s=10)
        return (response.status, response.text) == (200, content)
    except OSError:
        return False


def members(node: Server) -> dict[str, dict[str, str]]:
    try:
        response = fetch("GET", node.url("/v1/cluster/members", "/muster"), timeout_s=10)
    except OSError:
        return {}
    listed = response.json["members"] if response.status == 200 else []
    return {each["address"]: each for each in listed}


def musterctl(asked: Server, *words: str) -> None:
    program = Path(asked.binary).with_name("musterctl")
    done = subprocess.run([program, "member", *words, "--node", asked.address],
                          capture_output=True, text=True, timeout=40, check=False)
    assert done.returncode == 0, f"musterctl {' '.join(words)}: {done.stderr.strip()}"
