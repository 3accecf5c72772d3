"""Clients that watch Conflux configs."""

import contextlib
import json
import subprocess
import urllib.parse
from collections.abc import Iterator, Sequence
from typing import Any

from apis.conflux.stubs import identifier, pb, stub
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.commands import spawned
from harness.support.grpc_stubs import bearer

Events = Iterator[dict[str, Any]]


def target(keys: Sequence[str], **more: str) -> str:
    return "/api/v1/watch?" + urllib.parse.urlencode({"key": keys, **more}, doseq=True, safe="/")


def sent_events(lines: Any) -> Events:
    return (json.loads(line[6:]) for line in lines if line.startswith(b"data: "))


@contextlib.contextmanager
def by_curl(node: Node, keys: Sequence[str], token: str = "") -> Iterator[Events]:
    # The limit is for all that a check does while it watches, also with a sanitized server.
    with spawned(["curl", "-sN", "--noproxy", "*", "-m", str(4 * MAX_WAIT_S), "-H",
                  f"Authorization: Bearer {token}", node.url + target(keys)],
                 stdout=subprocess.PIPE) as curl:
        yield sent_events(curl.stdout)


def grpc_watch(node: Node, keys: Sequence[str], token: str = "", confirm: bool = True) -> Any:
    return stub(node, "Watcher").Watch(
        pb.WatchRequest(configs_to_watch=map(identifier, keys), confirm=confirm),
        metadata=bearer(token), timeout=MAX_WAIT_S)


def expect(streams: Sequence[Events], **wanted: Any) -> dict[str, Any]:
    """What each of them tells next."""
    for stream in streams:
        event = next(stream, {})
        assert wanted.items() <= event.items(), f"{event}, not {wanted}"
    return event
