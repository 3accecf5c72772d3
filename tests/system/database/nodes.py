"""What the checks ask of nodes and of musterctl."""

import json
import subprocess
import tempfile
from collections.abc import Callable
from pathlib import Path

from clients.support.accounts import RefusedError, ask
from harness.support import assertions, http_client
from harness.support.assertions import same
from harness.support.commands import attempt
from harness.support.server import Server
from system.database.servers import MAX_WAIT_S, PASSWORD

USER_PASSWORD = "Old-passw0rd"
HASH = "$2a$04$abcdefghijklmnopqrstuu38l/ykdzsjmwgPE6UC6Rw1QMzQbbFg2"
NACOS = (Path(__file__).parent / "nacos.sql").read_text("utf-8").replace("HASH", HASH)
NACOS_IN_MYSQL = NACOS.replace("timestamp", "datetime")
CONTENT = "name: 商店 😀"
CONFIGS = "/v1/cs/configs"


def becomes(read: Callable[[], object], expected: object) -> None:
    assertions.becomes(read, expected, MAX_WAIT_S, ignoring=())


def node_with(settings: dict[str, str]) -> Server:
    return Server(name="database", ready_s=MAX_WAIT_S,
                  settings={"storage.partitions": "3", **settings})


def answer(node: Server, method: str, path: str, token: str = "", **more: str) -> str | int:
    """The body, or the status of a refusal; 0 if the node is not there."""
    try:
        return ask(node, method, path, token, **more)
    except RefusedError as refusal:
        return refusal.status
    except OSError:
        return 0


def read(node: Server, name: str, token: str = "", **more: str) -> str | int:
    return answer(node, "GET", CONFIGS, token, **{"dataId": name, "group": "G", **more})


def publish(node: Server, name: str, content: str, token: str = "", **more: str) -> None:
    same(ask(node, "POST", CONFIGS, token, dataId=name, group="G", content=content, **more), "true")


def delete(node: Server, name: str, token: str = "", **more: str) -> None:
    same(ask(node, "DELETE", CONFIGS, token, dataId=name, group="G", **more), "true")


def log_in(node: Server, user: str) -> str:
    response = ask(node, "POST", "/v1/auth/login", username=user, password=USER_PASSWORD)
    return json.loads(response)["accessToken"]


def metric(node: Server, name: str) -> float:
    return http_client.metric(node, f"muster_{name}")


def musterctl(node: Server, *words: str, code: int, token: str,
              typed: str = "") -> subprocess.CompletedProcess[str]:
    with tempfile.TemporaryDirectory() as home:
        return attempt(Path(node.binary).with_name("musterctl"), *words, "--node", node.address,
                       code=code, input=typed, env={"HOME": home, "MUSTER_TOKEN": token},
                       encoding="utf-8", timeout_s=MAX_WAIT_S)


class Migration:
    """A run of musterctl migrate that ends with `code`."""

    def __init__(self, node: Server, url: str, *flags: str, token: str = "", code: int = 0,
                 password: str = PASSWORD) -> None:
        done = musterctl(node, "migrate", "--from", url, "--from-user", "muster", *flags,
                         code=code, token=token, typed=password + "\n")
        self.errors = done.stderr
        lines = done.stdout.splitlines() + [""]
        self.differences = sorted(lines[:lines.index("")])
        self._sums = [row for line in lines[lines.index(""):] if len(row := line.split()) == 6]

    def count(self, verdict: str) -> dict[str, int]:
        """By kind of record."""
        column = [name.lower() for name in self._sums[0]].index(verdict)
        return {row[0]: int(row[column]) for row in self._sums[1:] if row[column] != "0"}
