"""Clients of Consul's keys for the load of `system.cluster`, whose history is checked."""

import time
from typing import Any

from harness.support.http_client import Response
from system.cluster.client import Client
from system.cluster.history import OK, UNKNOWN
from system.cluster.load import Party, Probe
from system.gray_failures.hosts import consul

Outcome = tuple[str, str | None] | None


class ConsulClient(Client):
    """Consul's errors do not say whether a write was executed, so its outcome is then unknown."""

    def publish(self, key: str, content: str) -> Outcome:
        invoked = time.monotonic_ns()
        try:
            is_stored = self._call("PUT", key, content).text.strip() == "true"
        except ConnectionRefusedError:
            return None
        except OSError:
            is_stored = False
        outcome = OK if is_stored else UNKNOWN
        self._recorder.add(self.node.name, f"consul:{key}", "publish", content, None, invoked,
                           time.monotonic_ns() if is_stored else None, outcome)
        return outcome, None

    def get(self, key: str, mode: str) -> Outcome:
        invoked = time.monotonic_ns()
        try:
            response = self._call("GET", f"{key}?raw&{mode}")
        except OSError:
            return None
        if response.status not in (200, 404):
            return None
        content = response.text if response.status == 200 else None
        self._recorder.add(self.node.name, f"consul:{key}", "read", None, content, invoked,
                           time.monotonic_ns(), OK)
        return OK, content

    def _call(self, method: str, target: str, body: str | None = None) -> Response:
        return consul(self.node, self._timeout_s).call(method, f"/v1/kv/{target}", body)


class ConsulProbe(Probe):
    """It knows when each value of its key was replaced."""

    client_kind: Any = ConsulClient


class ConsulWorker(Party):
    """Reads and writes a shared key. Reads that do not ask for `stale` must be linearizable."""

    client_kind: Any = ConsulClient
    PATIENCE_S = Probe.PATIENCE_S

    def act(self) -> bool:
        mode = self._rng.choice((None, "", "consistent"))
        done = (self._client.publish("shared", self.new_content()) if mode is None
                else self._client.get("shared", mode))
        self.rest()
        return done is not None and done[0] == OK

    def next_node(self) -> Any:
        """It stays with a sick node, whose responses are the interesting ones."""
        return self._client.node
