"""Writes to a release while it changes, and checks that no acknowledged write is lost."""

import json
import threading
import time
from typing import Self

from deploy.helm.release import Release, request

WRITES_MAX = 20_000
SECONDS_MAX = 1800
PAUSE_S = 0.1
PAGE = 500


def stored_configs(address: str, port: int, headers: dict[str, str]) -> dict[str, str]:
    found: dict[str, str] = {}
    for page in range(1, WRITES_MAX // PAGE + 2):
        status, body = request(address, port, "GET", "/nacos/v1/cs/configs?search=blur&dataId=&"
                               f"group=&pageNo={page}&pageSize={PAGE}", headers)
        items = json.loads(body)["pageItems"] if status == 200 else []
        found |= {item["dataId"]: item["content"] for item in items}
        if len(items) < PAGE:
            break
    return found


class Load:
    """Nacos configs go to the config partitions, and Consul keys to partition 0."""

    def __init__(self, release: Release) -> None:
        self._release = release
        self._headers = release.credentials() | {"X-Consul-Token": release.secret()["consul-token"]}
        # The acknowledged names. Each is also the value that was written.
        self.configs: list[str] = []
        self.keys: list[str] = []
        self.unacknowledged = self.refused = 0
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=self._write, args=(names,))
                         for names in (self.configs, self.keys)]

    def __enter__(self) -> Self:
        for thread in self._threads:
            thread.start()
        self.progress()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()
        print(f"{len(self.configs) + len(self.keys)} writes acknowledged, "
              f"{self.unacknowledged} not", flush=True)

    def progress(self) -> None:
        configs, keys = len(self.configs), len(self.keys)
        self._release.wait(lambda: len(self.configs) >= configs + 5 and len(self.keys) >= keys + 5,
                           "the cluster accepts writes")

    def verify(self) -> None:
        """Every pod must serve every write that has been acknowledged so far."""
        configs, keys = list(self.configs), set(self.keys)
        pending = set(self._release.addresses())
        assert pending and configs and keys
        lost: list[str] = []

        def complete() -> bool:
            for address in sorted(pending):
                stored = stored_configs(address, 8848, self._headers)
                status, body = request(address, 8500, "GET", "/v1/kv/?keys", self._headers)
                lost[:] = [*(name for name in configs if stored.get(name) != name),
                           *keys.difference(json.loads(body) if status == 200 else [])]
                if lost:
                    return False
                pending.remove(address)
            return True

        self._release.wait(complete, lambda: f"{min(pending)} lacks {len(lost)} writes: {lost[:9]}")

    def _write(self, acknowledged: list[str]) -> None:
        end = time.monotonic() + SECONDS_MAX
        for number in range(WRITES_MAX):
            if self._stop.wait(PAUSE_S) or time.monotonic() > end:
                return
            if not (addresses := self._release.endpoints()):
                continue
            address, name = addresses[number % len(addresses)], f"write-{number}"
            if acknowledged is self.configs:
                response = request(address, 8848, "POST", "/nacos/v1/cs/configs", self._headers,
                                   f"dataId={name}&group=group-{number % 23}&content={name}")
            else:
                response = request(address, 8500, "PUT", f"/v1/kv/{name}", self._headers, name)
            if (response[0], response[1].strip()) == (200, "true"):
                acknowledged.append(name)
            else:
                self.unacknowledged += 1
                self.refused += "ConnectionRefusedError" in response[1]
