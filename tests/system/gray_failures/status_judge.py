"""Reads the status of every node all the time, and checks whom it blames."""

import time

from clients.support.cluster_sdk import Repeated
from harness.support.server import Server
from system.gray_failures.faults import Fault
from system.gray_failures.hosts import read_status
from system.gray_failures.observers import Findings, log
from system.gray_failures.status import DAMAGED, Blame, Culprit, blames_in

STATUS_EVERY_S = 1.5
# A machine that stalls this process for so long also stalls nodes, which are then right to say so.
STALL_S = 0.7
# A node remembers a pause for 30 s, and then stays unfit a little longer.
STALL_EXCUSES_S = 45


class Stalls(Repeated):
    """Notices when the machine is too busy to run this process."""

    PERIOD_S = 0.1

    def __init__(self) -> None:
        super().__init__(self._tick, self.PERIOD_S)
        self._ticked_at, self._stalled_at = time.monotonic(), float("-inf")

    def _tick(self) -> None:
        previous, self._ticked_at = self._ticked_at, time.monotonic()
        if self._ticked_at - previous > self.PERIOD_S + STALL_S:
            self._stalled_at = self._ticked_at
            log(f"the machine stalled the test for {self._ticked_at - previous:.1f} s")

    def is_recent(self) -> bool:
        return time.monotonic() - self._stalled_at < STALL_EXCUSES_S


class StatusJudge:
    def __init__(self, nodes: list[Server], findings: Findings) -> None:
        self._findings = findings
        self._stalls = Stalls()
        self._faults: list[Fault] = []
        self._witnesses: list[Server] = []
        self._seen: dict[tuple, Blame] = {}
        self._named: set[Fault] = set()
        self._ever_damaged: set[Culprit] = set()
        self.threads = [self._stalls,
                        *(Repeated(lambda node=node: self._read(node), STATUS_EVERY_S)
                          for node in nodes)]

    def expect(self, faults: list[Fault], witnesses: list[Server]) -> None:
        """From now on only these faults may be blamed. One counts as named when the status of a
        witness shows it, because an operator may not be able to ask the sick node."""
        self._seen = {}
        self._ever_damaged.update(frozenset([fault.node.address])
                                  for fault in faults if DAMAGED in fault.codes)
        self._faults, self._witnesses = faults, witnesses

    def has_named(self, fault: Fault) -> bool:
        return fault in self._named or fault.has_other_evidence()

    def warnings_seen(self) -> list[str]:
        return [str(blame) for blame in list(self._seen.values())]

    def _read(self, node: Server) -> None:
        # A response can have been on its way since the previous episode.
        earlier_faults = self._faults
        for blame in blames_in(read_status(node)):
            key = (blame.code, blame.reporter, blame.culprit)
            if self._seen.setdefault(key, blame) is blame:
                log(str(blame))
            guilty = [fault for fault in (*earlier_faults, *self._faults)
                      if blame.culprit in fault.culprits()]
            if node in self._witnesses:
                self._named.update(fault for fault in guilty if blame.code in fault.codes)
            is_deserved = guilty or (blame.is_reminder and blame.culprit in self._ever_damaged)
            if not is_deserved and not self._stalls.is_recent():
                self._findings.report(
                    f"{blame.code} blames the innocent {' and '.join(sorted(blame.culprit))}",
                    f"{node.name} shows {blame}")
