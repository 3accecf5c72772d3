"""Requests that all of these checks make."""

import http.client
import json
import re
import urllib.parse
from contextlib import closing
from typing import Any, NamedTuple

from harness.support.server import Server, wait_until

DEADLINE_S = 60
CONFIGS = "/nacos/v1/cs/configs"
CONFIG = f"{CONFIGS}?dataId=a&group=g"
ALL_METRICS = "/nacos/actuator/prometheus"
PASSWORD = "Hidden-word-1"


class Answer(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    text: str

    def json(self) -> Any:
        return json.loads(self.text)


def ask(port: int, target: str, headers: dict[str, str] | None = None,
        form: dict[str, str] | None = None) -> Answer:
    """GET, or POST if there is a form."""
    kind = {"Content-Type": "application/x-www-form-urlencoded"} if form else {}
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=DEADLINE_S)) as to:
        to.request("POST" if form else "GET", target, urllib.parse.urlencode(form or {}),
                   kind | (headers or {}))
        answer = to.getresponse()
        return Answer(answer.status, answer.headers, answer.read().decode())


def post(node: Server, target: str, **form: str) -> Answer:
    answer = ask(node.port, target, form=form)
    assert answer.status == 200, f"{target}: {answer.status} {answer.text}"
    return answer


def register(node: Server, service: str, ip: str, port: int, **more: str) -> None:
    post(node, "/nacos/v1/ns/instance", serviceName=service, ip=ip, port=str(port),
         ephemeral="false", **more)


def admin_token(node: Server) -> str:
    post(node, "/nacos/v3/auth/user/admin", password=PASSWORD)
    return post(node, "/nacos/v3/auth/user/login", username="nacos",
                password=PASSWORD).json()["accessToken"]


def value_in(text: str, wanted: str) -> float | None:
    """The sum of the series with that name and these values of labels: `name value…`."""
    name, *values = wanted.split()
    found = [float(number)
             for labels, number in re.findall(rf"^{name}(\{{.*\}})? (\S+)$", text, re.MULTILINE)
             if all(f'"{each}"' in labels for each in values)]
    return sum(found) if found else None


def expect_metrics(node: Server, wanted: dict[str, float | None],
                   path: str = ALL_METRICS) -> None:
    def wrong() -> dict[str, float | None]:
        text = ask(node.port, path).text
        return {key: value_in(text, key) for key in wanted if value_in(text, key) != wanted[key]}
    wait_until(lambda: not wrong(), DEADLINE_S, lambda: f"other values than {wrong()}", 0.1)
