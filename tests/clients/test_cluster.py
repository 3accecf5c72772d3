"""Real SDKs on a cluster whose nodes are killed, restarted and cut off; see README.md."""

import os
import random
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest

from clients.support import cluster_probe
from clients.support.cluster_sdk import ClusterSdk
from clients.support.install import INSTALLERS
from clients.support.workdir import workdir
from harness.support.cluster import Cluster
from system.cluster.network import Loopback, Namespaces, enter_own_network, missing_for_namespaces
from system.cluster.scenarios import expect_few_late
from system.cluster.stage import INTERRUPTION_MS_MIN
from harness.support.server import wait_until

IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
DEFAULT_MINUTES = 3 if IS_LONG else 0
DEFAULT_SDKS = "java3,java2,go" if IS_LONG else "java3,go"
LINES_MAX = 20
# How long a node stays cut off: longer than an election.
CUT_S = 5

pytestmark = pytest.mark.usefixtures("no_snapshots", "clean_up_on_sigterm")


class Stage:
    """A cluster with all SDKs at work."""

    def __init__(self, stack, name, commands, network, seed, minutes):
        self.name, self.network = name, network
        self.rng, self._minutes = random.Random(seed), minutes
        self.outages_ms = {sdk: [] for sdk in commands}
        self.faults, self.probed_ms, self.listed_s = 0, [], []
        folder = stack.enter_context(workdir(name))
        self.cluster = stack.enter_context(Cluster.on_network(network, f"sdks-{name}"))
        self._pool = stack.enter_context(ThreadPoolExecutor(len(commands)))
        addresses = [node.address for node in self.nodes]
        self.sdks = [stack.enter_context(closing(ClusterSdk(sdk, command, addresses, folder)))
                     for sdk, command in commands.items()]
        self._each(ClusterSdk.start)
        self.watcher = cluster_probe.Watcher(self.nodes)
        self._wait_until_listed()
        self.watcher.start()
        stack.callback(self.watcher.stop)

    def _each(self, work, *arguments):
        """All SDKs at once."""
        return list(self._pool.map(lambda sdk: work(sdk, *arguments), self.sdks))

    # -- for scenarios --------------------------------------------------------

    @property
    def nodes(self):
        return self.cluster.nodes

    def others(self, node):
        return [each for each in self.nodes if each is not node]

    def rounds(self):
        """All nodes, and again until the minutes of a long run are over."""
        end = time.monotonic() + 60 * self._minutes
        yield self.nodes
        while time.monotonic() < end:
            yield self.nodes

    def each_node(self):
        """Each node in turn, at a moment of chance."""
        for nodes in self.rounds():
            for node in nodes:
                time.sleep(self.rng.uniform(0.3, 1))
                yield node

    def probing(self, without):
        """While this is done, other clients measure what the nodes that are left do."""
        self.faults += 1
        return cluster_probe.probing(self.others(without), self.rng.random(), self.probed_ms)

    def wait_until_back(self, since):
        self._each(ClusterSdk.wait_until_back, since)

    def note(self, moments):
        """All SDKs are back after faults at these moments: how long they were away, and
        whether they are told of something new."""
        # A fault lasts until its node has caught up, because an SDK can move there at any time.
        self._each(lambda sdk: cluster_probe.wait_for_contents(self.nodes, sdk.keys))
        for sdk in self.sdks:
            sdk.note_disturbance(moments[0])
            for since in moments:
                self.outages_ms[sdk.sdk] += sdk.outages_ms(since)
        self._each(ClusterSdk.join)
        self._wait_until_listed()

    def _wait_until_listed(self):
        """Until all nodes list all instances: from then on none may be missing."""
        begun = time.monotonic()
        for sdk in self.sdks:
            wanted = sdk.ips()
            wait_until(lambda sdk=sdk, wanted=wanted: all(
                cluster_probe.hosts(node, sdk.service) == wanted for node in self.nodes),
                cluster_probe.RETURN_S_MAX, f"all nodes list {sorted(wanted)} of {sdk.service}")
            self.watcher.expect(sdk.service, wanted)
        self.listed_s.append(time.monotonic() - begun)

    # -- the end --------------------------------------------------------------

    def judge(self):
        """Prints a line for the board for each SDK; AssertionError for what was wrong."""
        dead = [f"{node.name} ended by itself:\n{node.log_tail(10)}"
                for node in self.cluster.dead()]
        assert not dead, "\n".join(dead)
        listeners = self._each(ClusterSdk.await_last_content)
        self._each(lambda sdk: cluster_probe.wait_for_contents(self.nodes, sdk.keys))
        self.watcher.stop()
        wrong = [line for sdk, count in zip(self.sdks, listeners)
                 for line in self._look_at(sdk, count)]
        self._each(ClusterSdk.leave)
        expect_few_late(interruptions(self.probed_ms))
        assert not wrong, "\n".join(wrong[:LINES_MAX])

    def _look_at(self, sdk, listeners):
        """A line for each thing that was wrong."""
        wrong = sdk.wrong_answers() + self.watcher.missing[sdk.service]
        print(f"board: suite=cluster-sdks scenario={self.name} sdk={sdk.sdk} "
              f"faults={self.faults} sdk_writes={sum(key.writes for key in sdk.keys)} "
              f"sdk_reads={sum(key.reads for key in sdk.keys)} wrong={len(wrong)} "
              f"listeners={listeners} {percentiles('sdk', self.outages_ms[sdk.sdk])} "
              f"{percentiles('server', self.probed_ms)} told_s_max={max(sdk.told_s):.1f} "
              f"late_listeners={sdk.late_listeners} "
              f"listed_s_max={max(self.listed_s):.1f} "
              f"lists_seen={self.watcher.looks[sdk.service]}", flush=True)
        return wrong


def interruptions(waits_ms):
    return sorted(each for each in waits_ms if each >= INTERRUPTION_MS_MIN)


def percentiles(whose, waits_ms):
    waits = interruptions(waits_ms) or [0]
    return (f"{whose}_outage_ms_p50={round(statistics.median(waits))} "
            f"{whose}_outage_ms_p99={waits[min(len(waits) - 1, len(waits) * 99 // 100)]}")


@pytest.fixture(scope="module")
def commands(pytestconfig):
    """Installs the SDKs, and then moves pytest to an empty network if it can."""
    names = pytestconfig.getoption("cluster_sdks", None) or DEFAULT_SDKS
    installed = {sdk: INSTALLERS[sdk]() for sdk in names.split(",")}
    if not missing_for_namespaces():
        enter_own_network()
    return installed


@pytest.fixture
def stage(request, commands, seed, monkeypatch, stack):
    # The SDKs detect a frozen node by their timeouts.
    monkeypatch.setenv("MUSTER_TEST_DEFAULT_TIMEOUTS", "1")
    name, minutes = request.node.name.removeprefix("test_"), request.config.option.minutes
    network = stack.enter_context(closing(Namespaces(3) if name == "partition" else Loopback(3)))
    return Stage(stack, name, commands, network, seed,
                 DEFAULT_MINUTES if minutes is None else minutes)


# -- what is done to a cluster -------------------------------------------------


def test_kill(stage):
    """kill -9 of each node, which leads a third of the groups; it is down until all SDKs
    are back at others."""
    for victim in stage.each_node():
        since = time.monotonic()
        with stage.probing(victim):
            stage.cluster.kill9([victim])
        stage.wait_until_back(since)
        stage.cluster.start([victim])
        stage.note([since])
    stage.judge()


def test_rolling(stage):
    """SIGTERM and start of one node after the other, as operators do it: nobody waits for
    clients."""
    for nodes in stage.rounds():
        moments = []
        for node in nodes:
            moments.append(time.monotonic())
            with stage.probing(node):
                node.stop()
            node.start()
        stage.wait_until_back(moments[-1])
        stage.note(moments)
    stage.judge()


@pytest.mark.skipif(bool(missing_for_namespaces()), reason=missing_for_namespaces())
def test_partition(stage):
    """Each node is cut off from the others, but not from its clients. SDKs stay with a
    node that answers, so those that are at it have to wait until the cut is healed."""
    for victim in stage.each_node():
        since, index = time.monotonic(), stage.nodes.index(victim)
        with stage.probing(victim):
            for other in range(len(stage.nodes)):
                if other != index:
                    stage.network.cut_both(index, other)
        time.sleep(max(0.0, since + CUT_S - time.monotonic()))
        stage.network.heal()
        stage.wait_until_back(time.monotonic())
        stage.note([since])
    stage.judge()


def test_freeze(stage):
    """SIGSTOP of each node in turn. Its clients keep their connections, and have to find
    out by themselves that nobody answers."""
    for victim in stage.each_node():
        since = time.monotonic()
        with stage.probing(victim):
            stage.cluster.pause(victim)
        stage.wait_until_back(since)
        stage.cluster.resume(victim)
        stage.note([since])
    stage.judge()
