"""Requests to any API of a node, in a form that can be recorded and sent again later."""

import dataclasses
import json
import urllib.parse
from collections.abc import Callable, Mapping
from typing import Any

from harness.support.archives import unzipped
from harness.support.consul_api import Api
from harness.support.grpc_curl import call_grpc
from harness.support.http_client import Response
from harness.support.server import wait_until

TIMEOUT_S = 60
# The first node's ports. Those of each further node are higher by PORT_STEP.
PORTS = {"nacos": 8848, "consul": 8500, "shared": 8080, "grpc": 9090, "federation": 9850}
PORT_STEP = 10
HEADERS = ("Content-Type", "Content-MD5", "Last-Modified", "Encrypted-Data-Key", "ETag",
           "X-Config-Version", "X-Config-Hash")

Json = dict[str, Any]


def port(api: str, node: int) -> int:
    return PORTS[api] + PORT_STEP * node


@dataclasses.dataclass(frozen=True)
class Call:
    """A request to one of PORTS. The body of a gRPC call is in hexadecimal digits."""

    api: str
    method: str
    target: str
    headers: dict[str, str]
    body: str | bytes = ""

    def __str__(self) -> str:
        return f"{self.api} {self.method} {self.target}"

    def send(self, node: int, host: str = "127.0.0.1") -> Response:
        if self.api == "grpc":
            assert host == "127.0.0.1", "gRPC calls go only to loopback"
            return call_grpc(port(self.api, node), self.target, bytes.fromhex(str(self.body)),
                             self.headers)
        return Api(port(self.api, node), host=host).call(self.method, self.target, self.body,
                                                         self.headers)


@dataclasses.dataclass(frozen=True)
class Read:
    """A request whose response is recorded in a fixture's listing."""

    call: Call
    # The response must contain this text, so that an empty result is never recorded by mistake.
    contains: str
    status: int = 200
    # JSON members that describe the moment of the request rather than the stored data.
    ignore: tuple[str, ...] = ()
    # Only this node has the data. None: every node has it.
    node: int | None = None
    in_archive: bool = True

    def response(self, node: int) -> Json:
        """The part of the response that later versions must repeat."""
        answer = self.call.send(node)
        # The wording of an error is no part of the stored data.
        if answer.status >= 400:
            return {"status": answer.status}
        headers = {name: answer.headers[name] for name in HEADERS if answer.headers[name]}
        return {"status": answer.status, **headers, "body": _without(self.ignore, _body(answer))}

    def expected_in(self, response: Json) -> bool:
        return (response["status"] == self.status
                and self.contains in json.dumps(response, ensure_ascii=False))

    @classmethod
    def from_json(cls, stored: Json) -> Read:
        return cls(**{**stored, "call": Call(**stored["call"])})


def _body(answer: Response) -> Any:
    kind = answer.headers["Content-Type"] or ""
    if "zip" in kind:
        return unzipped(answer.body)
    if "grpc" in kind:
        return answer.body.decode("latin-1")
    # A config in JSON has a checksum beside it, and is compared byte by byte.
    if "json" in kind and not (answer.headers["Content-MD5"] or answer.headers["X-Config-Hash"]):
        return answer.json
    return answer.text


def _without(names: tuple[str, ...], value: Any) -> Any:
    if isinstance(value, dict):
        return {key: _without(names, each) for key, each in value.items() if key not in names}
    if isinstance(value, list):
        return [_without(names, each) for each in value]
    return value


@dataclasses.dataclass(frozen=True)
class Client:
    """Writes through one API of one node, and collects the reads that will show the result.

    Keyword arguments become the query string. A body other than text or bytes is sent as JSON.
    """

    api: str
    node: int
    reads: list[Read]
    prefix: str = ""
    headers: Mapping[str, str] = dataclasses.field(default_factory=dict)
    host: str = "127.0.0.1"

    def but(self, **changes: Any) -> Client:
        return dataclasses.replace(self, **changes)

    def with_headers(self, headers: Mapping[str, str]) -> Client:
        return self.but(headers={**self.headers, **headers})

    def call(self, method: str, path: str, body: Any = "", /, **query: Any) -> Call:
        headers = dict(self.headers)
        if not isinstance(body, str | bytes):
            body, headers["Content-Type"] = json.dumps(body), "application/json"
        texts = {name: each if isinstance(each, str) else json.dumps(each)
                 for name, each in query.items()}
        target = self.prefix + path + (f"?{urllib.parse.urlencode(texts)}" if texts else "")
        return Call(self.api, method, target, headers, body)

    def write(self, method: str, path: str, body: Any = "", /, **query: Any) -> Any:
        """Returns the body of the response. Like a real client, it repeats a request that met a
        change of leader, or that timed out because a busy machine hashes passwords slowly."""
        call = self.call(method, path, body, **query)
        answer = self._until(call, lambda answer: answer.status not in (503, 504)
                             and "no answer in time" not in answer.text  # released versions
                             and "timed out waiting for a response" not in answer.text)
        assert answer.status < 300, f"{call}: {answer}"
        return _body(answer)

    def wait_for(self, text: str, path: str, /, **query: Any) -> None:
        """For what the server does in the background after a write."""
        self._until(self.call("GET", path, **query),
                    lambda answer: answer.status == 200 and text in answer.text)

    def expect_refusal(self, text: str, method: str, path: str, body: Any = "", /,
                       **query: Any) -> None:
        """Repeats a request that failed for another reason, such as a change of leader."""
        call = self.call(method, path, body, **query)
        answer = self._until(call, lambda answer: answer.status < 300 or text in answer.text)
        assert answer.status >= 400, f"{call} was accepted: {answer}"

    def read(self, contains: str, path: str, /, **query: Any) -> None:
        """The keywords `status`, `ignore` and `in_archive` are fields of Read."""
        fields = {name: query.pop(name) for name in ("status", "ignore", "in_archive")
                  if name in query}
        self.reads.append(Read(self.call("GET", path, **query), contains, **fields))

    def _until(self, call: Call, done: Callable[[Response], bool]) -> Response:
        answers: list[Response] = []

        def attempt() -> bool:
            answers[:] = [call.send(self.node, self.host)]
            return done(answers[0])
        wait_until(attempt, TIMEOUT_S, lambda: f"{call}: {answers[0]}", 0.1)
        return answers[0]
