"""Limits the rate of the load, without losing the races that the load is there to find.

Paced clients all start their requests on the same beat, so the requests still overlap. Around
a fault they run at full speed, so the fault still hits writes that are in flight.
"""

import time

BEAT_S = 0.125
SURGE_S = 0.15


class Pace:
    """Shared by the clients of one cluster. If it is not `limited`, they never rest."""

    def __init__(self, limited: bool) -> None:
        self.limited = limited
        self._surge_ends = 0.0

    @staticmethod
    def beat() -> int:
        """The number of the current beat."""
        return int(time.monotonic() / BEAT_S)

    def rest_s(self) -> float:
        """How long a client waits before its next request."""
        now = time.monotonic()
        return -now % BEAT_S if self.limited and now >= self._surge_ends else 0.0

    def surge(self) -> float:
        """Lifts the limit for SURGE_S from the next beat on. Returns the time until then."""
        wait_s = self.rest_s()
        self._surge_ends = time.monotonic() + wait_s + SURGE_S
        return wait_s
