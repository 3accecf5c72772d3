"""The faults, and what is expected of the cluster under each."""

import contextlib
import itertools
import os
import random
import threading
from pathlib import Path

from clients.support.cluster_sdk import Repeated
from harness.support.assertions import in_background
from harness.support.http_client import metric
from harness.support.server import Server, wait_until
from harness.support.stored_bytes import files_with
from system.gray_failures.apis import KNOWN, nacos
from system.gray_failures.hosts import FAILS, FROZEN, HANGS, HEALTHY, Hosts, consul
from system.gray_failures.status import DAMAGED, DOWN, LINK_BROKEN, SILENT, UNFIT, Culprit

HOUR_S, DAY_S = 3600, 86400
WAIT_S = 90


class Fault:
    """One occurrence of a fault at `node`, or on its link to `peer`."""

    name = ""
    # Two faults of the same resource are not drawn as a pair.
    resource = ""
    # Clients are promised nothing but the truth from the node.
    disables = False
    # The node cannot always pass messages between the others, or show them its clock.
    silences = False
    # The fault affects the link to `peer`, or every node.
    is_link = is_everywhere = False
    # The status must blame the culprit with one of these warnings, if there are any.
    codes: tuple[str, ...] = ()

    def __init__(self, hosts: Hosts, node: Server, peer: Server, chance: random.Random) -> None:
        self.hosts, self.node, self.peer, self.chance = hosts, node, peer, chance
        self.detail = ""
        self.victims: list[Server] = hosts.nodes if self.is_everywhere else [node]

    def __str__(self) -> str:
        place = ("" if self.is_everywhere else f" between {self.node.name} and {self.peer.name}"
                 if self.is_link else f" at {self.node.name}")
        return f"{self.name}{place}{self.detail and f' ({self.detail})'}"

    def culprits(self) -> set[Culprit]:
        """What the status is allowed to blame."""
        if self.is_link:
            return {frozenset((self.node.address, self.peer.address))}
        links = self.hosts.others(self.node) if self.silences or self.resource == "network" else []
        return ({frozenset([node.address]) for node in self.victims}
                | {frozenset((self.node.address, other.address)) for other in links})

    def prepare(self) -> None:
        """Runs while the cluster is still healthy."""

    def inject(self, undo: contextlib.ExitStack) -> None:
        raise NotImplementedError

    def has_other_evidence(self) -> bool:
        """For a fault that can be over before anybody has read the status."""
        return False

    def verify(self) -> None:
        """Checks what only this fault requires, while it lasts."""


class HungDisk(Fault):
    name, resource, disables, codes = "hung-disk", "disk", True, (UNFIT,)

    def sync_ms(self) -> int:
        return HANGS

    def inject(self, undo: contextlib.ExitStack) -> None:
        for node in self.victims:
            undo.callback(self.hosts.set_sync_ms, node, HEALTHY)
            self.hosts.set_sync_ms(node, self.sync_ms())


class FrozenDisk(HungDisk):
    """Writes hang too, including those of the node's log file."""

    name = "frozen-disk"

    def sync_ms(self) -> int:
        return FROZEN

    def verify(self) -> None:
        def is_refused() -> bool:
            with contextlib.suppress(OSError):
                return consul(self.node).call("GET", f"/v1/kv/{KNOWN}").status == 503
            return False

        wait_until(is_refused, WAIT_S, f"{self.node.name} refuses Consul's default reads", 0.5)


class SlowDisk(HungDisk):
    name = "slow-disk"

    def sync_ms(self) -> int:
        seconds = self.chance.choice((3, 5, 8))
        self.detail = f"a sync takes {seconds} s"
        return 1000 * seconds


class FailingDisk(HungDisk):
    name = "failing-disk"

    def sync_ms(self) -> int:
        return FAILS


class AllDisksHung(HungDisk):
    name, is_everywhere = "all-disks-hung", True


class FullDisk(Fault):
    name, resource, disables, codes = "full-disk", "disk", True, (UNFIT,)
    LARGE_WRITES_MAX = 200

    def inject(self, undo: contextlib.ExitStack) -> None:
        self._writes = itertools.count()
        for node in self.victims:
            self.hosts.volumes[node].fill()
            undo.callback(self.hosts.volumes[node].free)
        filler = Repeated(self._keep_full, 0.1)
        filler.start()
        undo.callback(filler.stop)

    def _keep_full(self) -> None:
        """A node deletes obsolete files, and its log has reserved some space. The writes go to
        many groups, because the node may not have a replica of every partition."""
        for node in self.victims:
            self.hosts.volumes[node].fill()
        if self.node.ready() and (number := next(self._writes)) < self.LARGE_WRITES_MAX:
            with contextlib.suppress(OSError):
                nacos(self.peer, "POST", "/v1/cs/configs", 1, dataId="large",
                      group=f"large-{number}", content=os.urandom(50_000).hex())


class AllDisksFull(FullDisk):
    name, is_everywhere = "all-disks-full", True


class FlippedBit(Fault):
    """Bits flip in the table files of a running node."""

    name, resource, disables, silences, codes = "flipped-bit", "disk", True, True, (DAMAGED,)
    CONFIGS = 24

    def prepare(self) -> None:
        # The contents are random, so that they are stored without compression.
        prefix = f"damaged-{self.chance.randrange(10**6)}"
        self._configs = {f"{prefix}-{number}": self.chance.randbytes(1500).hex()
                         for number in range(self.CONFIGS)}
        self._flush()
        for name, content in self._configs.items():
            nacos(self.peer, "POST", "/v1/cs/configs", WAIT_S, dataId=name, group=name,
                  content=content).ok()
        wait_until(lambda: not self._unreadable(), WAIT_S, f"{self.node.name} has the configs", 0.5)
        self._flush()

    def _flush(self) -> None:
        """After a restart, the data is in table files and in no cache."""
        self.node.stop(WAIT_S)
        self.node.start()

    def _is_target(self, path: Path) -> bool:
        return path.suffix == ".sst" and "tables" in path.parts

    def inject(self, undo: contextlib.ExitStack) -> None:
        self._flip()
        reader = Repeated(self._unreadable, 2)
        reader.start()
        undo.callback(reader.stop)

    def _flip(self) -> None:
        """Damages several configs. In a large cluster, the node does not have all of them, and
        it does not read a block again that it has cached for a neighboring row."""
        for content in list(self._configs.values())[1::2]:
            stored = content[1000:1040].encode()
            paths = list(filter(self._is_target,
                                files_with(self.hosts.volumes[self.node].path, stored)))
            for path in paths:
                with contextlib.suppress(FileNotFoundError), path.open("r+b") as file:
                    offset = file.read().index(stored)
                    os.pwrite(file.fileno(), bytes([stored[0] ^ 1]), offset)
                    self.detail = f"{path.parent.name}/{path.name}"
        assert self.detail, f"no file of {self.node.name} has the configs"

    def _unreadable(self) -> list[str]:
        """The configs that the node does not return. A wrong content is an error at once."""
        failed = []
        for name, content in self._configs.items():
            try:
                response = nacos(self.node, "GET", "/v1/cs/configs", dataId=name, group=name)
            except OSError:
                return list(self._configs)
            if response.status == 200:
                assert response.text == content, f"{self.node.name} returned a damaged {name}"
            else:
                failed.append(f"{name}: {response}")
        return failed

    def has_other_evidence(self) -> bool:
        with contextlib.suppress(AssertionError, OSError):
            return metric(self.node, "muster_storage_damage_total") > 0
        return False

    def verify(self) -> None:
        # The exit of a node is reported when the episode ends.
        wait_until(lambda: not self.node.running() or not self._unreadable(), WAIT_S,
                   lambda: f"{self.node.name} returns all configs: {self._unreadable()[:2]}", 1)


class FlippedBitAtStart(FlippedBit):
    name = "flipped-bit-at-start"

    def inject(self, undo: contextlib.ExitStack) -> None:
        self.node.stop(WAIT_S)
        super().inject(undo)
        self.node.start(wait=False)


class FlippedBitInLog(FlippedBitAtStart):
    name = "flipped-bit-in-log"

    def _flush(self) -> None:
        """The entries stay in the file that the node reads at its next start."""

    def _is_target(self, path: Path) -> bool:
        return "tables" not in path.parts


class BrokenLink(Fault):
    name, resource, is_link = "broken-link", "network", True
    codes: tuple[str, ...] = (LINK_BROKEN,)

    def degrade(self, node: int, peer: int) -> None:
        self.hosts.links.cut_both(node, peer)

    def inject(self, undo: contextlib.ExitStack) -> None:
        undo.callback(self.hosts.links.heal)
        for peer in [self.peer] if self.is_link else self.hosts.others(self.node):
            self.degrade(self.hosts.index(self.node), self.hosts.index(peer))


class OneWayLink(BrokenLink):
    name = "one-way-link"

    def degrade(self, node: int, peer: int) -> None:
        self.hosts.links.cut(node, peer)


class SmallMtuLink(BrokenLink):
    name = "small-mtu-link"

    def degrade(self, node: int, peer: int) -> None:
        self.hosts.links.drop_large_packets(node, peer)


class LossyLink(BrokenLink):
    name = "lossy-link"

    def prepare(self) -> None:
        self.detail = self.chance.choice(("outgoing", "incoming", "both ways"))

    def degrade(self, node: int, peer: int) -> None:
        if self.detail != "incoming":
            self.hosts.links.lose_packets(node, peer)
        if self.detail != "outgoing":
            self.hosts.links.lose_packets(peer, node)


class LossyNode(LossyLink):
    name, is_link, disables, silences = "lossy-node", False, True, True
    codes = (UNFIT,)


class Isolated(BrokenLink):
    """Only the clients reach the node."""

    name, is_link, disables, silences = "isolated", False, True, True
    codes: tuple[str, ...] = (SILENT, DOWN, UNFIT)


class OneWayNode(Isolated):
    name = "one-way-node"

    def prepare(self) -> None:
        self._can_send = self.chance.random() < 0.5
        self.detail = "it only sends" if self._can_send else "it only receives"

    def degrade(self, node: int, peer: int) -> None:
        self.hosts.links.cut(*((peer, node) if self._can_send else (node, peer)))


class SmallMtuNode(Isolated):
    name, codes = "small-mtu-node", (SILENT, DOWN, UNFIT, LINK_BROKEN)

    def degrade(self, node: int, peer: int) -> None:
        self.hosts.links.drop_large_packets(node, peer)


class FlappingNode(Isolated):
    name, codes = "flapping-node", (UNFIT,)

    def inject(self, undo: contextlib.ExitStack) -> None:
        def flap(done: threading.Event) -> None:
            while not done.is_set():
                with contextlib.ExitStack() as outage:
                    Isolated.inject(self, outage)
                    done.wait(self.chance.uniform(1.5, 2.5))
                done.wait(self.chance.uniform(2, 3))

        undo.enter_context(in_background(flap))


class Delay(Fault):
    """The delay is below every timeout, so the node must keep working."""

    name, resource = "delay", "network"

    def inject(self, undo: contextlib.ExitStack) -> None:
        delay_ms = self.chance.choice((50, 150, 300))
        self.detail = f"{delay_ms} ms"
        undo.enter_context(self.hosts.links.delayed(
            self.hosts.index(self.node), list(map(self.hosts.index, self.hosts.others(self.node))),
            delay_ms / 1000))


class Blind(Fault):
    """The node cannot reach the applications that it checks."""

    name, resource, codes = "blind", "applications", ("member_cannot_reach_targets",)

    def inject(self, undo: contextlib.ExitStack) -> None:
        undo.callback(self.hosts.links.heal)
        self.hosts.links.cut_from_applications(self.hosts.index(self.node))


class NoClients(Fault):
    """The packets of clients are dropped, which the node cannot tell from their absence."""

    name, resource, disables = "no-clients", "clients", True

    def inject(self, undo: contextlib.ExitStack) -> None:
        undo.enter_context(self.hosts.links.without_clients(self.hosts.index(self.node)))


class Freeze(Fault):
    name, resource, disables, silences = "freeze", "process", True, True
    codes: tuple[str, ...] = (SILENT, DOWN)

    def inject(self, undo: contextlib.ExitStack) -> None:
        undo.enter_context(self.node.paused())


class Pauses(Freeze):
    name, codes = "pauses", (UNFIT, SILENT)

    def inject(self, undo: contextlib.ExitStack) -> None:
        def stutter(done: threading.Event) -> None:
            while not done.wait(self.chance.uniform(0.5, 3)):
                with self.node.paused():
                    done.wait(self.chance.uniform(1.5, 3))

        undo.enter_context(in_background(stutter))


class ClockJump(Fault):
    name, resource, codes = "clock-jump", "clock", ("clock_offset",)

    def inject(self, undo: contextlib.ExitStack) -> None:
        # Forty days are more than the retention of the config history.
        offset_s = self.chance.choice((40 * DAY_S, 40 * DAY_S, HOUR_S, -HOUR_S, -40 * DAY_S))
        self.detail = f"{offset_s:+d} s"
        undo.callback(self.hosts.cluster.turn, self.node, "+0")
        self.hosts.cluster.turn(self.node, f"{offset_s:+d}")


FAULTS: dict[str, type[Fault]] = {kind.name: kind for kind in (
    HungDisk, SlowDisk, FailingDisk, FullDisk, AllDisksHung, AllDisksFull, FlippedBit,
    FlippedBitAtStart, FlippedBitInLog, BrokenLink, OneWayLink, SmallMtuLink, Isolated, OneWayNode,
    SmallMtuNode, Delay, Blind, Freeze, Pauses, ClockJump, FrozenDisk, FlappingNode, NoClients,
    LossyLink, LossyNode)}
