"""Clients that keep asking every node, sick or not. A node may refuse, but must not mislead."""

import contextlib
import datetime
import threading
import time
from collections.abc import Callable, Mapping

from clients.support.cluster_sdk import Repeated
from harness.support.server import Server
from system.cluster.load import Probe
from system.gray_failures.apis import nacos
from system.gray_failures.hosts import consul, is_ready

OBSERVE_EVERY_S = 1.0
MAX_STALE_S = 1
# A node cannot know of a write until the leader's next message, which a busy machine delays.
UNNOTICED_LAG_S = 4
# A node needs 5.6 s to declare that it lags, and then to turn unready.
READY_LAG_S = 12
# By the name of a list: what it must contain, and how to get it.
Lists = Mapping[str, tuple[set, Callable[[], set]]]


def log(text: str) -> None:
    """The time has the format of the nodes' logs."""
    now = f"{datetime.datetime.now():%T.%f}"[:-3]
    # One write, so that the lines of several threads do not mix.
    print(f"  {now} {text}\n", end="", flush=True)


class Findings:
    """Collects what went wrong from all threads, so that one run shows every consequence."""

    def __init__(self) -> None:
        self.episode = "before the first fault"
        self._lock = threading.Lock()
        self._first: dict[tuple[str, str], str] = {}

    def report(self, kind: str, evidence: str = "") -> None:
        """Only the first finding of each kind in an episode is kept."""
        with self._lock:
            if (self.episode, kind) not in self._first:
                text = f"{kind}: {evidence}" if evidence else kind
                self._first[self.episode, kind] = f"{self.episode}: {text}"
                log(f"WRONG: {text}")

    def lines(self) -> list[str]:
        with self._lock:
            return list(self._first.values())


class ListObserver(Repeated):
    """Every list that the node returns must have all living instances as healthy."""

    def __init__(self, node: Server, lists: Callable[[Server], Lists], findings: Findings) -> None:
        super().__init__(self._observe, OBSERVE_EVERY_S)
        self._node, self._lists, self._findings = node, lists, findings
        self.lists_seen = 0

    def _observe(self) -> None:
        for name, (living, ask) in self._lists(self._node).items():
            try:
                lost = living - ask()
            except (AssertionError, OSError):
                continue
            self.lists_seen += 1
            if lost:
                self._findings.report(f"{self._node.name} lost healthy instances of {name}",
                                      f"{sorted(lost)} of {len(living)}{self._failed_checks()}")

    def _failed_checks(self) -> str:
        """On an overloaded machine, the applications themselves can respond too late."""
        with contextlib.suppress(AssertionError, OSError):
            checks = consul(self._node).get("/v1/health/checks/living?stale")
            if outputs := {check["Output"] for check in checks if check["Status"] != "passing"}:
                return f"; the failed checks say {sorted(outputs)}"
        return ""


class AgeObserver(Repeated):
    """Reads keys that are written all the time, and compares their age with the node's claim."""

    def __init__(self, node: Server, consul_probe: Probe, config_probe: Probe,
                 findings: Findings) -> None:
        super().__init__(self._observe, OBSERVE_EVERY_S)
        self._node, self._findings = node, findings
        self._consul_probe, self._config_probe = consul_probe, config_probe
        self._is_old = False
        self.ages_seen = 0

    def _observe(self) -> None:
        for read in (self._read_stale, self._read_with_limit, self._read_config):
            with contextlib.suppress(AssertionError, OSError):
                read()

    def _read_stale(self) -> None:
        asked_ns = time.monotonic_ns()
        response = consul(self._node).ok("GET", f"/v1/kv/{self._consul_probe.key}?raw&stale")
        claimed_s = int(response.headers["X-Consul-LastContact"]) / 1000
        self._compare(self._consul_probe.stale_ms(response.text, asked_ns),
                      claimed_s + UNNOTICED_LAG_S, "X-Consul-LastContact", f"it was {claimed_s} s")

    def _read_with_limit(self) -> None:
        asked_ns = time.monotonic_ns()
        response = consul(self._node, 1).ok(
            "GET", f"/v1/kv/{self._consul_probe.key}?raw&stale&max_stale={MAX_STALE_S}s")
        self._compare(self._consul_probe.stale_ms(response.text, asked_ns),
                      MAX_STALE_S + UNNOTICED_LAG_S, "max_stale", f"it was {MAX_STALE_S} s")

    def _read_config(self) -> None:
        group, _, data_id = self._config_probe.key.partition("/")
        was_ready, asked_ns = is_ready(self._node), time.monotonic_ns()
        response = nacos(self._node, "GET", "/v1/cs/configs", group=group, dataId=data_id).ok()
        stays_ready = was_ready and is_ready(self._node)
        age_ms = self._config_probe.stale_ms(response.text, asked_ns) if stays_ready else None
        # Load balancers poll readiness, so a node that recovers may take a moment to catch up.
        was_old, self._is_old = self._is_old, (age_ms or 0) > 1000 * READY_LAG_S
        if was_old:
            self._compare(age_ms, READY_LAG_S, "readiness", "the node was ready")

    def _compare(self, age_ms: float | None, limit_s: float, promise: str, claim: str) -> None:
        # The age of a write that was never acknowledged is unknown.
        if age_ms is None:
            return
        self.ages_seen += 1
        if age_ms > 1000 * limit_s:
            self._findings.report(
                f"{self._node.name} returned old data despite {promise}",
                f"{claim}, but the value had been replaced {age_ms / 1000:.1f} s before")
