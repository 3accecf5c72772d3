"""Requests that all of these checks make."""

import re

from harness.support.http_client import Response, fetch, log_in
from harness.support.server import Server, wait_until

DEADLINE_S = 60
CONFIGS = "/nacos/v1/cs/configs"
CONFIG = f"{CONFIGS}?dataId=a&group=g"
ALL_METRICS = "/nacos/actuator/prometheus"
PASSWORD = "Hidden-word-1"


def ask(port: int, target: str, headers: dict[str, str] | None = None,
        form: dict[str, str] | None = None) -> Response:
    """GET, or POST if there is a form."""
    return fetch("POST" if form else "GET", f"http://127.0.0.1:{port}{target}", form=form or None,
                 headers=headers)


def post(node: Server, target: str, **form: str) -> Response:
    return ask(node.port, target, form=form).ok()


def register(node: Server, service: str, ip: str, port: int, **more: str) -> None:
    post(node, "/nacos/v1/ns/instance", serviceName=service, ip=ip, port=str(port),
         ephemeral="false", **more)


def admin_token(node: Server) -> str:
    post(node, "/nacos/v3/auth/user/admin", password=PASSWORD)
    return log_in(node, "nacos", PASSWORD)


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
