"""SDKs that are logged in at three nodes, one of which is killed: the leader of the accounts."""

from contextlib import ExitStack
from typing import Self

import pytest

from harness.support.http_client import metric
from harness.support.server import Server, wait_until

from .account_cases import Desk, expect_no_reading, reads, takes_effect
from .accounts import EVERYTHING, READING, Admin, RefusedError, ask, log_in
from .cluster_sdk import BACK_S_MAX, RELISTEN_S_MAX, Repeated
from .context import GROUP, LIST_DEADLINE_S, expect_equal, instance, refused
from .restart import NOT_FOR

WRITE_EVERY_S = 0.25
LEADS_ACCOUNTS = 'muster_raft_leader{partition="0"}'


def find_leader(nodes: list[Server]) -> Server:
    found: list[Server] = []

    def is_there() -> bool:
        found[:] = [node for node in nodes if metric(node, LEADS_ACCOUNTS, default=0) == 1]
        return len(found) == 1

    wait_until(is_there, LIST_DEADLINE_S, "one node leads the partition with the accounts")
    return found[0]


class Killed:
    """`prepare` before the kill; `goes_on` while the node is away, `returned` when it is back.
    All the time one user writes, and another one tries to who may only read."""

    def __init__(self, desk: Desk) -> None:
        self._desk = desk
        self._user, self._reader = desk.add_user(EVERYTHING), desk.add_user(READING)
        self._writer, self._intruder = desk.client(self._user), desk.client(self._reader)
        self._key, self._service = self._writer.name("config"), self._writer.name("service")
        self._mine = instance("10.9.4.1")
        self._asked = self._acknowledged = self._intrusions = 0
        self._threads = [Repeated(act, WRITE_EVERY_S) for act in (self._write, self._intrude)]
        # From before the kill, for later.
        self._token = str(log_in(desk.admin.server, self._user)["accessToken"])

    def _write(self) -> bool:
        self._asked += 1
        number = self._asked
        if refused(lambda: self._writer.publish(self._key, str(number))):
            return False
        self._acknowledged = number
        return True

    def _intrude(self) -> None:
        self._intrusions += not refused(lambda: self._intruder.publish(self._key, "not allowed"))

    def _newest_heard(self) -> int:
        heard = self._writer.heard(self._key)
        return int(heard[-1]) if heard else 0

    def _await_writes(self, after: int) -> None:
        sdk = self._desk.sdk
        wait_until(lambda: self._acknowledged > after, BACK_S_MAX, f"{sdk} writes")
        if sdk in RELISTEN_S_MAX:
            try:
                wait_until(lambda: self._newest_heard() > after, BACK_S_MAX, "")
            except AssertionError:
                self._writer.adapter.call("resync")
        wait_until(lambda: self._newest_heard() > after, RELISTEN_S_MAX.get(sdk, BACK_S_MAX),
                   f"{sdk} hears what it writes")

    def prepare(self, stack: ExitStack) -> Self:
        self._writer.listen(self._key, "listener")
        self._writer.register(self._service, self._mine)
        self._writer.subscribe(self._service, "main")
        self._writer.await_told(self._service, [self._mine], LIST_DEADLINE_S)
        for each in self._threads:
            each.start()
            stack.callback(each.stop)
        self._await_writes(0)
        wait_until(lambda: reads(self._intruder, self._key), LIST_DEADLINE_S, "get is answered")
        return self

    def goes_on(self, admin: Admin) -> None:
        """`admin` is at a node that is left."""
        self._desk.admin = admin
        self._await_writes(self._asked)
        if self._desk.sdk not in NOT_FOR["subscription-recovers"]:
            comes = instance("10.9.4.2")
            wait_until(lambda: not refused(lambda: self._writer.register(
                self._service, comes, "other")), BACK_S_MAX, "register is accepted")
            self._writer.await_told(self._service, [self._mine, comes], BACK_S_MAX)
        late = self._desk.client(self._user)
        wait_until(lambda: reads(late, self._key), BACK_S_MAX, "a new client logs in and reads")
        wait_until(lambda: reads(self._intruder, self._key), BACK_S_MAX, "get is answered")
        admin.revoke(self._reader, READING)
        takes_effect(lambda: not reads(self._intruder, self._key), "get is refused")

    def returned(self, node: Server) -> None:
        def content(token: str) -> str:
            return ask(node, "GET", "/v1/cs/configs", token, dataId=self._key, group=GROUP)

        for each in self._threads:
            each.stop()
        expect_equal(self._intrusions, 0, "writes by who may only read")
        wait_until(lambda: int(content(self._token)) >= self._acknowledged, LIST_DEADLINE_S,
                   "the last write is read with a token from before the kill")
        stale = str(log_in(node, self._reader)["accessToken"])
        # The permission was revoked while the node was down.
        with pytest.raises(RefusedError, match="^403:"):
            content(stale)
        expect_no_reading(self._intruder, self._key, self._service)
