"""Clients that contend for a key and a lock, at any node, and note what must not happen."""

import base64
import collections
import contextlib
import random
import threading
import uuid
from collections.abc import Callable, Iterator
from typing import Any

from apis.consul.consul_cluster import ConsulCluster
from harness.support.assertions import same
from harness.support.consul_api import MAX_WAIT_S
from harness.support.http_client import Response
from harness.support.server import wait_until

PARTS = 8
# Between two rounds of a client: it leaves the cores to the nodes.
PAUSE_S = 0.02


def _names(entry: Any) -> list[str]:
    return base64.b64decode(entry["Value"] or "").decode().split()


class Load:
    def __init__(self, cluster: ConsulCluster, prefix: str) -> None:
        self._cluster, self._prefix = cluster, prefix
        self._keys = f"/v1/kv/{prefix}"
        self._end = threading.Event()
        self._inside = threading.Lock()
        self._done: collections.Counter[str] = collections.Counter()
        self._acknowledged: list[str] = []
        self._refused: list[str] = []
        self._wrong: list[str] = []
        self._newest = self._lock_index = 0

    def _call(self, method: str, target: str, body: Any = None) -> Response:
        """OSError if nobody knows what came of it."""
        answer = random.choice(self._cluster.apis).call(method, target, body)
        if answer.status >= 500:
            raise OSError(repr(answer))
        assert answer.status == 200, f"{method} {target}: {answer}"
        return answer

    def _append(self) -> None:
        last = self._acknowledged[-1:]
        (entry,) = self._call("GET", f"{self._keys}/list?consistent").json
        names, name = _names(entry), uuid.uuid4().hex[:12]
        assert set(last) <= set(names), "a consistent read lacks an acknowledged write"
        if self._call("PUT", f"{self._keys}/list?cas={entry['ModifyIndex']}",
                      " ".join([*names, name])).json:
            self._acknowledged.append(name)
            self._done["cas"] += 1
        else:
            self._refused.append(name)

    def _hold(self, session: str) -> None:
        assert self._inside.acquire(blocking=False), "the lock is held twice"
        try:
            (entry,) = self._call("GET", f"{self._keys}/lock?consistent").json
            same(entry.get("Session"), session)
            assert entry["LockIndex"] > self._lock_index, "LockIndex has not grown"
            self._lock_index = entry["LockIndex"]
            self._end.wait(PAUSE_S)
        finally:
            self._inside.release()

    def _lock(self) -> None:
        """A session for each attempt: a request of unknown fate cannot touch the next."""
        session = self._call("PUT", "/v1/session/create", {"LockDelay": "0s"}).json["ID"]
        try:
            if self._call("PUT", f"{self._keys}/lock?acquire={session}").json:
                self._hold(session)
                same(self._call("PUT", f"{self._keys}/lock?release={session}").json, True)
                self._done["lock"] += 1
        finally:
            while not self._end.wait(PAUSE_S):
                with contextlib.suppress(OSError):
                    self._call("PUT", f"/v1/session/destroy/{session}")
                    break

    def _write_parts(self) -> None:
        value = base64.b64encode(random.randbytes(6)).decode()
        self._call("PUT", "/v1/txn", [
            {"KV": {"Verb": "delete-tree", "Key": f"{self._prefix}/parts/"}},
            *({"KV": {"Verb": "set", "Key": f"{self._prefix}/parts/{part}", "Value": value}}
              for part in range(PARTS))])
        self._done["txn"] += 1

    def _read_parts(self) -> None:
        mode = random.choice(["", "&stale", "&consistent"])
        answer = self._call("GET", f"{self._keys}/parts/?recurse{mode}")
        parts = [(entry["Value"], entry["ModifyIndex"]) for entry in answer.json]
        assert parts == parts[:1] * PARTS, f"a part of a transaction: {parts}"
        if mode != "&stale":
            assert answer.index >= self._newest, f"index {answer.index} after {self._newest}{mode}"
            self._newest = answer.index
        self._done["read"] += 1

    def _repeat(self, work: Callable[[], None]) -> None:
        while not self._end.wait(PAUSE_S):
            try:
                work()
            except OSError:
                continue
            except Exception as problem:
                self._wrong.append(f"{work.__name__}: {problem!r}")

    def advances(self) -> None:
        """Waits for 15 more rounds of each kind. The deadline applies to each round, so a slow
        machine passes and a stalled cluster fails."""
        start = self._done.copy()
        for more in range(1, 16):
            self._reach({kind: start[kind] + more for kind in ("cas", "lock", "txn", "read")})

    def _reach(self, goal: dict[str, int]) -> None:
        wait_until(lambda: self._wrong or self._done >= collections.Counter(goal), MAX_WAIT_S,
                   lambda: f"the load gets from {self._done} to {goal}")
        same(self._wrong, [])

    @contextlib.contextmanager
    def running(self) -> Iterator[Load]:
        self._call("PUT", f"{self._keys}/list")
        self._write_parts()
        self._cluster.everywhere(lambda api: len(api.get(f"{self._keys}/parts/?keys&stale")), PARTS)
        works = [self._append, self._lock] * 3 + [self._write_parts, self._read_parts]
        threads = [threading.Thread(target=self._repeat, args=(work,)) for work in works]
        for thread in threads:
            thread.start()
        try:
            self.advances()
            yield self
        finally:
            self._end.set()
            for thread in threads:
                thread.join()
        same(self._wrong, [])
        self._cluster.everywhere(lambda api: self._audit(api.get(f"{self._keys}/list?stale")[0]),
                                 {"lost": set(), "refused but there": set()})

    def _audit(self, entry: Any) -> dict[str, set[str]]:
        names = set(_names(entry))
        return {"lost": set(self._acknowledged) - names,
                "refused but there": set(self._refused) & names}
