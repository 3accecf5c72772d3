"""Nacos' side of a node, for the checks of the one data set."""

import contextlib
import dataclasses
import hashlib
import http.client
import json
import urllib.parse
from collections.abc import Iterator, Mapping
from typing import Any

from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.assertions import wait_equal
from harness.support.consul_api import Api
from harness.support.http_client import Response, fetch, metric, receive
from harness.support.server import wait_until

CLIENT, ADMIN = "/v1/cs/configs", "/v3/admin/cs/config"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
PASSWORD = "a long pass word 1"


def ask(node: Node, method: str, path: str, form: Mapping[str, str], token: str = "") -> Response:
    if method == "POST":
        return fetch(method, node.server.url(path), form=form, token=token)
    return fetch(method, node.server.url(path), query=form, headers=FORM, token=token)


def done(node: Node, path: str, token: str = "", **form: str) -> Any:
    answer = ask(node, "POST", path, form, token)
    assert answer.status == 200, f"{path}: {answer}"
    return answer.json


@dataclasses.dataclass(frozen=True)
class Config:
    node: Node
    space: str
    group: str
    data_id: str
    token: str = ""

    def through(self, node: Node) -> Config:
        return dataclasses.replace(self, node=node)

    def ask(self, method: str, path: str = CLIENT, **more: str) -> Response:
        return ask(self.node, method, path, {
            "tenant": self.space, "namespaceId": self.space, "group": self.group,
            "groupName": self.group, "dataId": self.data_id, **more}, self.token)

    def publish(self, content: str, **more: str) -> None:
        answer = self.ask("POST", content=content, **more)
        assert (answer.status, answer.text) == (200, "true"), answer

    def content(self) -> str | None:
        answer = self.ask("GET")
        assert answer.status in (200, 404), answer
        return answer.text if answer.status == 200 else None

    def becomes(self, content: str | None) -> None:
        wait_equal(self.content, content)

    def history(self) -> int:
        return int(self.ask("GET", "/v3/admin/cs/history/list").json["data"]["totalCount"])

    def listen(self, content: str) -> http.client.HTTPConnection:
        md5 = hashlib.md5(content.encode()).hexdigest()
        known = f"{self.data_id}\x02{self.group}\x02{md5}\x02{self.space}\x01"
        return Api(self.node.server.port).send(
            "POST", f"/nacos{CLIENT}/listener",
            urllib.parse.urlencode({"Listening-Configs": known}),
            {**FORM, "Long-Pulling-Timeout": "50000"})

    def expect_change(self, poll: http.client.HTTPConnection) -> None:
        said = urllib.parse.unquote(receive(poll).text).strip()
        assert said == f"{self.data_id}\x02{self.group}\x02{self.space}\x01", said


def spaces(node: Node) -> list[str]:
    listed = ask(node, "GET", "/v3/admin/core/namespace/list", {}).json["data"]
    return [one["namespace"] for one in listed]


def restart(node: Node, settings: Mapping[str, object]) -> None:
    assert node.server.stop(MAX_WAIT_S) == 0
    node.server.args = [word for word in node.server.args
                        if word.removeprefix("--").partition("=")[0] not in settings]
    node.server.args += [f"--{name}={value}" for name, value in settings.items()]
    node.server.start()


def leads(node: Node) -> bool:
    return metric(node.server, 'muster_raft_leader{partition="0"}', default=0) == 1


@contextlib.contextmanager
def without_leader(three: list[Node]) -> Iterator[list[Node]]:
    """Kills who leads partition 0, and gives the others at once."""
    leader = wait_until(lambda: list(filter(leads, three)), MAX_WAIT_S, "one leads")[0]
    with leader.server.killed():
        yield [node for node in three if node is not leader]


def apollo_poll(node: Node, app: str, name: str, seen: int) -> http.client.HTTPConnection:
    known = json.dumps([{"namespaceName": name, "notificationId": seen}])
    query = urllib.parse.urlencode({"appId": app, "cluster": "default", "notifications": known})
    return Api(node.http_port).send("GET", f"/notifications/v2?{query}")
