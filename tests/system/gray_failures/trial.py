"""A cluster with all its clients, and the course of an episode."""

import contextlib
import os
import random
import time
from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

from clients.support import cluster_probe
from clients.support.cluster_sdk import ClusterSdk, Repeated
from clients.support.workdir import workdir
from harness.support.assertions import at_once
from harness.support.server import Server, wait_until
from system.cluster import clocks
from system.cluster.stage import Stage
from system.gray_failures import apis
from system.gray_failures.applications import Fleet, LockHolder, healthy_in_nacos
from system.gray_failures.faults import ClockJump, Fault
from system.gray_failures.hosts import Hosts, is_ready, read_status
from system.gray_failures.keys import ConsulProbe, ConsulWorker
from system.gray_failures.links import MTU, Links
from system.gray_failures.observers import AgeObserver, Findings, ListObserver, Lists, log
from system.gray_failures.plan import Episode, Plan
from system.gray_failures.status import flaws_of
from system.gray_failures.status_judge import StatusJudge

PARTITIONS = 4
# There are enough groups to write to every partition.
GROUPS = [f"group-{number}" for number in range(12)]
LOAD = {"workers": 2, "probes": 2, "listeners": 1, "keys": 6}
# The product's goals are 5 s and 15 s, which tools/bench measures. These only end a hopeless wait.
WAIT_S = 45
# A node that relapses stays out of service for up to 160 s.
RECOVERY_S = 240
RECHECK_EVERY_S = 3
LIVING_TTL_S, DYING_TTL_S = 15, 5
HISTORY_VERSIONS = 3
# So many faults hit the leader of partition 0.
LEADER_SHARE = 0.6


class CalmSdk(ClusterSdk):
    """It writes and reads less often, which leaves CPU time for the other clients."""

    def _repeat(self, every_s: float, act: Callable, *arguments: object) -> None:
        super()._repeat(4 * every_s, act, *arguments)


class Trial:
    """Everything ends with `stack`. `commands` has the adapters of the Nacos SDKs."""

    def __init__(self, stack: contextlib.ExitStack, plan: Plan,
                 commands: Mapping[str, Any]) -> None:
        self._stack, self._plan = stack, plan
        self.findings = Findings()
        self._start_cluster()
        self._nodes: list[Server] = self._stage.nodes
        folder = stack.enter_context(workdir(self._stage.name))
        addresses = [node.address for node in self._nodes]
        self._sdks = [
            stack.enter_context(contextlib.closing(CalmSdk(sdk, command, addresses, folder)))
            for sdk, command in commands.items()]
        self._living = stack.enter_context(contextlib.closing(
            Fleet("living", self._nodes, 2 * plan.nodes, LIVING_TTL_S)))
        at_once([self._start_applications, *(partial(self._start_sdk, sdk) for sdk in self._sdks)])
        self._wait_until_listed(self._living_lists)
        self._start_observers()

    def _start_cluster(self) -> None:
        plan = self._plan
        links = self._stack.enter_context(contextlib.closing(Links(plan.nodes)))
        # libfaketime makes a node slower, so it is loaded only when it is needed.
        has_clock = any(ClockJump in episode for episode in plan.episodes)
        self._stage = Stage(f"gray-{plan.seed}", links, plan.seed, load=LOAD,
                            knob=clocks.environment if has_clock else None, big_tables=True)
        self._stack.callback(self._stage.cluster.close)
        settings: dict[str, object] = {"storage.partitions": PARTITIONS,
                                       "cluster.replicas": plan.replicas}
        if plan.seed % 3 == 0:
            settings["cluster.leaders"] = "together"
        self._hosts = Hosts(self._stack, self._stage.cluster, links, settings)
        self._hosts.use_small_volumes()
        self._stack.enter_context(self._stage)
        self._wait_until_clean()

    def _start_sdk(self, sdk: ClusterSdk) -> None:
        sdk.start()
        # Each instance has its own connection, which the SDK makes to a random node.
        for _ in range(self._plan.nodes - 1):
            sdk.join()

    def _start_applications(self) -> None:
        apis.prepare(self._nodes[0])
        self._living.register()
        self._lock = LockHolder(self._nodes, self.findings.report)
        self._run(self._lock)
        for group in GROUPS:
            for version in range(HISTORY_VERSIONS):
                apis.nacos(self._nodes[0], "POST", "/v1/cs/configs", WAIT_S, dataId="history",
                           group=group, content=version).ok()

    def _start_observers(self) -> None:
        load = self._stage.load
        consul_probe = load.join(ConsulProbe, "consul-probe", self._nodes)
        for node in self._nodes:
            load.join(ConsulWorker, f"consul-{node.name}", [node])
        self._list_observers = [ListObserver(node, self._living_lists, self.findings)
                                for node in self._nodes]
        self._age_observers = [AgeObserver(node, consul_probe, load.probes[0], self.findings)
                               for node in self._nodes]
        self._status = StatusJudge(self._nodes, self.findings)
        for thread in (*self._list_observers, *self._age_observers, *self._status.threads,
                       Repeated(self._write_large_value, 1)):
            self._run(thread)

    def _run(self, thread: Repeated) -> None:
        thread.start()
        self._stack.callback(thread.stop)

    def _write_large_value(self) -> None:
        """Without messages that exceed it, a small MTU would have no effect."""
        with contextlib.suppress(OSError):
            apis.nacos(random.choice(self._nodes), "POST", "/v1/cs/configs", dataId="large",
                       group=random.choice(GROUPS), content=os.urandom(MTU).hex())

    def _living_lists(self, node: Server) -> Lists:
        return self._living.lists(node) | {
            f"the SDKs' service {sdk.service}": (
                sdk.ips(), partial(healthy_in_nacos, node, sdk.service, "ip"))
            for sdk in self._sdks}

    # -- an episode ---------------------------------------------------------------

    def play(self, number: int, episode: Episode, hold_s: float) -> None:
        """The faults last until every expectation is met, and at least `hold_s`."""
        faults = self._place(episode, random.Random(f"{self._plan.seed} {number}"))
        disabled = [node for fault in faults if fault.disables for node in fault.victims]
        healthy = [node for node in self._nodes if node not in disabled]
        self.findings.episode = " and ".join(map(str, faults))
        self._status.expect(faults, healthy or self._nodes)
        with contextlib.closing(Fleet(f"dying{number}", self._nodes, 3, DYING_TTL_S)) as dying:
            began = time.monotonic()
            for fault in faults:
                fault.prepare()
            dying.register()
            self._wait_until_listed(dying.lists)
            with contextlib.ExitStack() as undo:
                for fault in faults:
                    fault.inject(undo)
                    log(f"begins: {fault}")
                self._stage.expects_differences |= any("flipped" in fault.name for fault in faults)
                dying.close()
                self._endure(faults, healthy, dying, hold_s)
        log("the faults end")
        self._recover(dying, began)
        self._status.expect([], [])

    def _place(self, episode: Episode, chance: random.Random) -> list[Fault]:
        """The two faults of a pair are at different nodes. A link can end at a sick node, unless
        nobody could then tell that it is broken."""
        leader, *others = self._hosts.leader_first()
        chance.shuffle(others)
        others.insert(0 if chance.random() < LEADER_SHARE else len(others), leader)
        silent = [node for node, kind in zip(others, episode, strict=False) if kind.silences]
        faults = []
        for node, kind in zip(others, episode, strict=False):
            peer = chance.choice([other for other in others if other not in (node, *silent)])
            faults.append(kind(self._hosts, node, peer, random.Random(chance.random())))
        return faults

    def _endure(self, faults: list[Fault], healthy: list[Server], dying: Fleet,
                hold_s: float) -> None:
        since = time.monotonic()
        expectations: dict[str, Callable[[], object]] = {
            f"the status names {fault}": partial(self._wait_until_named, fault)
            for fault in faults if fault.codes}
        expectations["the APIs work"] = partial(self._use_apis, healthy, since + hold_s)
        if healthy:
            expectations["dead instances are removed"] = partial(
                self._wait_until_gone, dying, healthy)
            expectations |= self._sdks_are_back("works")
        expectations |= {f"{fault} is handled": fault.verify
                         for fault in faults if type(fault).verify is not Fault.verify}
        self._expect_all(expectations)
        # Some faults take effect late, and a node might also return too early.
        self._expect_all({"the APIs still work": partial(self._use_apis, healthy, 0),
                          **(self._sdks_are_back("still works") if healthy else {})})

    def _sdks_are_back(self, predicate: str) -> dict[str, Callable[[], object]]:
        return {f"the {sdk.sdk} SDK {predicate}": partial(sdk.wait_until_back, time.monotonic())
                for sdk in self._sdks}

    def _recover(self, dying: Fleet, began: float) -> None:
        for node in self._stage.cluster.dead():
            self.findings.report(f"{node.name} exited with code {node.process.returncode}",
                                 node.log_tail(5))
            node.start(wait=False)
        since = time.monotonic()
        # The next episode needs a healthy cluster, so a failure here ends the test.
        self._wait_until_clean()
        log(f"the status is clean after {time.monotonic() - since:.1f} s")
        self._expect_all({
            "the APIs work through all nodes": partial(self._use_apis, self._nodes, 0),
            "no node lists dead instances": partial(self._wait_until_gone, dying, self._nodes),
            **{f"the {sdk.sdk} SDK has recovered": partial(self._recover_sdk, sdk, began, since)
               for sdk in self._sdks}})

    def _recover_sdk(self, sdk: ClusterSdk, began: float, ended: float) -> None:
        try:
            sdk.wait_until_back(ended)
            cluster_probe.wait_for_contents(self._nodes, sdk.keys)
        finally:
            sdk.note_disturbance(began)

    def _expect_all(self, expectations: Mapping[str, Callable[[], object]]) -> None:
        def check(name: str, wait: Callable[[], object]) -> None:
            with self._reporting(f"expected that {name}"):
                wait()
                log(f"{name} ({time.monotonic() - since:.1f} s)")

        since = time.monotonic()
        at_once([partial(check, *expectation) for expectation in expectations.items()])

    @contextlib.contextmanager
    def _reporting(self, kind: str) -> Iterator[None]:
        try:
            yield
        except AssertionError as error:
            self.findings.report(kind, str(error))

    # -- expectations -------------------------------------------------------------

    def _wait_until_named(self, fault: Fault) -> None:
        wait_until(lambda: self._status.has_named(fault), WAIT_S,
                   lambda: f"one of {fault.codes}; it showed {self._status.warnings_seen()}", 0.3)

    def _use_apis(self, healthy: list[Server], until: float) -> None:
        """Without a healthy node, all must still serve reads, DNS and heartbeats."""
        def use(node: Server) -> None:
            user = apis.ApiUser(node, GROUPS)
            while True:
                wait_for_none(partial(user.first_failure, with_writes=bool(healthy)), WAIT_S)
                if (left_s := until - time.monotonic()) <= 0:
                    return
                self._stage.play(min(left_s, RECHECK_EVERY_S))

        at_once([partial(use, node) for node in healthy or self._nodes])

    def _wait_until_listed(self, lists: Callable[[Server], Lists]) -> None:
        for node in self._nodes:
            for name, (instances, ask) in lists(node).items():
                wait_for_none(partial(difference, f"{node.name}: {name}", instances, ask), WAIT_S)

    def _wait_until_gone(self, fleet: Fleet, nodes: list[Server]) -> None:
        for node in nodes:
            for name, (_, ask) in fleet.lists(node).items():
                wait_for_none(partial(difference, f"{node.name}: {name}", set(), ask), WAIT_S)

    def _wait_until_clean(self) -> None:
        def first_flaws() -> str:
            for node in self._stage.nodes:
                assert node.running(), f"{node.name} has exited:\n{node.log_tail(5)}"
                flaws = flaws_of(read_status(node), self._plan.nodes)
                if flaws or not is_ready(node):
                    return f"the status of {node.name} is not clean: {flaws or 'it is not ready'}"
            return ""

        wait_for_none(first_flaws, RECOVERY_S)

    # -- the end ------------------------------------------------------------------

    def finish(self) -> dict[str, object]:
        """Checks what must have survived all episodes. Returns figures for the board."""
        self.findings.episode = "at the end"
        self._lock.expect_lock(self._nodes[0])
        for group in GROUPS:
            history = apis.nacos(self._nodes[0], "GET", "/v1/cs/history", WAIT_S, search="accurate",
                                 dataId="history", group=group).ok().json
            if history["totalCount"] != HISTORY_VERSIONS:
                self.findings.report("config history was deleted",
                                     f"{group} has {history['totalCount']} of {HISTORY_VERSIONS}")
        self._expect_all({f"the {sdk.sdk} SDK has the last contents": sdk.await_last_content
                          for sdk in self._sdks})
        for sdk in self._sdks:
            if wrong := sdk.wrong_answers():
                self.findings.report(f"the {sdk.sdk} SDK was misled", "; ".join(wrong[:5]))
        figures, violations = self._stage.judge()
        if violations:
            self.findings.report("the history is not linearizable", "\n".join(violations))
        lists_seen = [observer.lists_seen for observer in self._list_observers]
        ages_seen = [observer.ages_seen for observer in self._age_observers]
        assert all(lists_seen + ages_seen), "an observer has never had a response"
        return {**figures, "lists_seen": sum(lists_seen), "ages_seen": sum(ages_seen)}


def difference(name: str, expected: set, ask: Callable[[], set]) -> str:
    try:
        listed = ask()
    except (AssertionError, OSError) as error:
        return f"{name}: {error}"
    return "" if listed == expected else f"{name} has {sorted(listed)}, not {sorted(expected)}"


def wait_for_none(complain: Callable[[], str], deadline_s: float) -> None:
    """Waits until there is no complaint, and fails with the last one."""
    complaint = ""

    def is_content() -> bool:
        nonlocal complaint
        complaint = complain()
        return not complaint

    wait_until(is_content, deadline_s, lambda: complaint, pause_s=0.3)
