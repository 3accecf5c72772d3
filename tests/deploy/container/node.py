"""A node as a client on the host sees it, through a published port."""

import http.client
import urllib.parse
from collections.abc import Callable

from deploy.container.engine import DEADLINE_S, log_of
from harness.support.http_client import Response
from harness.support.server import wait_until
from system.monitoring.asking import CONFIGS, ask

GROUP = "DEFAULT_GROUP"


def status(port: int, target: str) -> int:
    """0 if nothing responds."""
    try:
        return ask(port, target).status
    except (OSError, http.client.HTTPException):
        return 0


class Node:
    def __init__(self, container: str, port: int = 8848) -> None:
        self.container, self.port = container, port
        self.address = f"127.0.0.1:{port}"
        self.headers: dict[str, str] = {}

    def url(self, path: str) -> str:
        return f"http://{self.address}/nacos{path}"

    def wait(self, condition: Callable[[], bool], what: str) -> None:
        wait_until(condition, DEADLINE_S,
                   lambda: f"{self.container}: {what}\n{log_of(self.container)[-2000:]}", 0.2)

    def wait_ready(self) -> None:
        self.wait(lambda: status(self.port, "/health/ready") == 200, "ready")

    def log_in(self, password: str) -> None:
        def logged_in() -> bool:
            answer = ask(self.port, "/nacos/v1/auth/login",
                         form={"username": "nacos", "password": password})
            if answer.status == 200:
                self.headers = {"Authorization": f"Bearer {answer.json['accessToken']}"}
            return answer.status == 200
        self.wait(logged_in, "the administrator can log in")

    def get(self, data_id: str) -> Response:
        query = urllib.parse.urlencode({"dataId": data_id, "group": GROUP})
        return ask(self.port, f"{CONFIGS}?{query}", self.headers)

    def publish(self, data_id: str, content: str) -> None:
        """Repeats the request while the cluster is electing a leader."""
        form = {"dataId": data_id, "group": GROUP, "content": content}
        self.wait(lambda: ask(self.port, CONFIGS, self.headers, form).text == "true",
                  f"publish {data_id}")

    def wait_content(self, data_id: str, content: str) -> None:
        self.wait(lambda: self.get(data_id).text == content, f"{data_id} is {content!r}")
