"""Outside systems on the loopback interface: a KMS, and a receiver of webhooks."""

import base64
import contextlib
import dataclasses
import hashlib
import hmac
import json
import os
from collections.abc import Callable, Iterator
from email.message import Message
from typing import Any

from harness.support.api_nodes import MAX_WAIT_S
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import wait_until


@dataclasses.dataclass(frozen=True)
class Call:
    path: str
    headers: Message
    body: bytes

    @property
    def json(self) -> Any:
        return json.loads(self.body)


# Status and body, or the bytes of a response; None hangs up.
Reply = tuple[int, Any] | bytes | None


@dataclasses.dataclass(frozen=True)
class Listener:
    port: int
    calls: list[Call]

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{self.port}"

    def at(self, path: str) -> list[Call]:
        return [call for call in self.calls if call.path == path]

    def await_calls(self, path: str, count: int) -> list[Call]:
        wait_until(lambda: len(self.at(path)) >= count, MAX_WAIT_S,
                   lambda: f"{count} calls of {path}, not {self.at(path)}")
        return self.at(path)


@contextlib.contextmanager
def listening(answer: Callable[[Call], Reply]) -> Iterator[Listener]:
    """Every answer names /elsewhere as its Location."""
    calls: list[Call] = []

    class Handler(MockHandler):
        def do_POST(self) -> None:
            call = Call(self.path, self.headers, self.read_body())
            calls.append(call)
            reply = answer(call)
            if isinstance(reply, bytes):
                with contextlib.suppress(OSError):
                    self.wfile.write(reply)
            elif reply:
                with contextlib.suppress(OSError):
                    self.respond(reply[0], json.dumps(reply[1]).encode(), Location="/elsewhere")

    with MockServer(Handler) as server:
        yield Listener(server.server_port, calls)


def signature(secret: str, body: bytes) -> str:
    return "sha256=" + hmac.new(secret.encode(), body, hashlib.sha256).hexdigest()


class Transit:
    """Vault's transit engine, as far as it wraps and unwraps."""

    TOKEN = "token-of-the-test"

    def __init__(self, *keys: str) -> None:
        self.keys = keys
        self.version = self.oldest_version = 1
        self.is_away = False
        # Key and plain text, by cipher text.
        self.wrapped: dict[str, tuple[str, str]] = {}

    def __call__(self, call: Call) -> Reply:
        if self.is_away:
            return None
        if call.headers["X-Vault-Token"] != self.TOKEN:
            return 403, {"errors": ["permission denied"]}
        verb, _, key = call.path.removeprefix("/v1/transit/").partition("/")
        if key not in self.keys:
            return 400, {"errors": ["encryption key not found"]}
        if verb == "encrypt":
            text = f"vault:v{self.version}:{base64.b64encode(os.urandom(60)).decode()}"
            self.wrapped[text] = key, call.json["plaintext"]
            return 200, {"data": {"ciphertext": text, "key_version": self.version}}
        text = call.json["ciphertext"]
        if self.wrapped[text][0] != key or int(text.split(":")[1][1:]) < self.oldest_version:
            return 400, {"errors": ["ciphertext version is disallowed by policy (too old)"]}
        return 200, {"data": {"plaintext": self.wrapped[text][1]}}
