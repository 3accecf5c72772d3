"""Fills a node with very many configs and services, named `many-000000` and so on."""

import json
import re
import socket
import urllib.parse
from collections.abc import Callable, Mapping

from apis.console.cluster import MAX_WAIT_S
from harness.support.assertions import in_parallel
from harness.support.server import Server, wait_until

CONNECTIONS, AT_ONCE = 32, 100
# They send no heartbeats.
FOR_AN_HOUR = json.dumps({"preserved.heart.beat.timeout": "3600000",
                          "preserved.ip.delete.timeout": "3600000"})


def _post_all(node: Server, path: str, count: int,
              fields: Callable[[str], Mapping[str, object]]) -> None:
    before, _, behind = urllib.parse.urlencode(fields("NAME")).partition("NAME")

    def is_taken(first: int) -> bool:
        with socket.create_connection((node.host, node.port), MAX_WAIT_S) as link:
            numbers = range(first, min(count, first + AT_ONCE))
            link.sendall("".join(
                f"POST {path}?{before}many-{number:06}{behind} HTTP/1.1\r\nHost: node\r\n"
                + "Connection: close\r\n" * (number == numbers[-1]) + "Content-Length: 0\r\n\r\n"
                for number in numbers).encode())
            answers = b"".join(iter(lambda: link.recv(1 << 16), b""))
        # An overloaded node answers 503, which asks the client to send the request again.
        wrong = re.search(rb"HTTP/1.1 (?!200|503).{0,400}", answers, re.DOTALL)
        assert not wrong, wrong[0]
        return answers.count(b"HTTP/1.1 200") == len(numbers)

    def send(first: int) -> None:
        wait_until(lambda: is_taken(first), MAX_WAIT_S, f"{path} takes the requests", 0.5)

    in_parallel(send, range(0, count, AT_ONCE), threads=CONNECTIONS)


def fill(node: Server, count: int) -> None:
    _post_all(node, "/nacos/v1/cs/configs", count,
              lambda name: {"dataId": name, "group": "MANY", "content": "a=1"})
    _post_all(node, "/nacos/v1/ns/instance", count, lambda name: {
        "serviceName": name, "ip": "127.0.0.1", "port": 9, "metadata": FOR_AN_HOUR})
