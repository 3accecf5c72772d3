#!/usr/bin/env python3
"""What applications see through real SDKs when a node refuses them for a while. This checks the
table "What applications see" in deploy/docs/operating/limits.md."""

import argparse
import contextlib
import itertools
import json
import os
import signal
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))

from clients.support.accounts import SignedIn, User
from clients.support.adapter import Adapter, SdkError
from clients.support.context import GROUP, Context, Http, expect, expect_equal, instance, refused
from clients.support.install import INSTALLERS
from clients.support.workdir import workdir
from clients.run import Results, chosen
from harness.support.cluster import Cluster
from harness.support.server import Server, wait_until
from system.monitoring.asking import ALL_METRICS, ask, value_in

USUAL_SDKS = ["java2", "java1.4", "go", "python-grpc", "python-http"]
ALL_SDKS = [*USUAL_SDKS, "java2.2", "java3"]
OVER_HTTP = {"java1.4", "python-http"}
# After an error, these return their snapshot of a config, or else nothing.
HIDE_CONFIG_ERRORS = {"java3", "java2", "java2.2", "java1.4", "python-http"}
READS = ("ConfigQuery", "NamingServiceSubscribe", "RemoteNamingServiceQuery",
         "RemoteNamingServiceSubscribeUnSubscribe")
WRITES = ("ConfigPublish", "NamingInstanceRegister", "RemoteNamingInstanceRegisterDeregister")
SMALL = {"storage.partitions": 1}
WAIT_S = 90
# Python waits 30 seconds at each stopped node, and its two reconnect loops can skip a node.
RECONNECT_S = 240
BURST = 30
CONTENT = "port: 80"
ERROR = "an error"
_numbers = itertools.count(1)


def new_config(node: Server) -> str:
    """No SDK has a snapshot of it."""
    name = f"config-{next(_numbers)}"
    Http(node).publish(name, CONTENT)
    return name


def new_service(node: Server) -> str:
    """Its one instance is the node itself, so it is healthy without heartbeats."""
    name = f"service-{next(_numbers)}"
    Http(node).register_persistent(name, node.host, node.port)
    return name


def get(c: Context, config: str) -> object:
    try:
        return c.get(config)
    except SdkError:
        return ERROR


def count_hosts(c: Context, service: str) -> object:
    try:
        return len(c.adapter.call("list", service=service, group=GROUP, healthy=None))
    except SdkError:
        return ERROR


def publishes(c: Context) -> bool:
    return not refused(lambda: c.publish(f"written-{next(_numbers)}", CONTENT))


def registers(c: Context) -> bool:
    return not refused(lambda: c.adapter.call("register", service=f"own-{next(_numbers)}",
                                              group=GROUP, instance=instance("127.0.0.1")))


def metric(node: Server, wanted: str) -> float:
    return value_in(ask(node.port, ALL_METRICS).text, wanted) or 0


def limit(node: Server, points: tuple[str, ...], per_second: int) -> None:
    (node.data / "tps").mkdir(exist_ok=True)
    rule = {"maxCount": per_second, "period": "SECONDS", "monitorType": "intercept"}
    for point in points:
        (node.data / "tps" / point).write_text(json.dumps({"pointRule": rule}))
    node.process.send_signal(signal.SIGHUP)


def is_closed(node: Server) -> bool:
    """Whether the node responds, and refuses a config read."""
    try:
        return ask(node.port, "/nacos/v1/cs/configs?dataId=a&group=b").status == 503
    except OSError:
        return False


def rule_is_zero(node: Server) -> bool:
    return "over limit :0" in ask(node.port, "/nacos/v1/cs/configs?dataId=a&group=b").text


def expect_reads(c: Context, config: str, service: str) -> None:
    expect_equal(get(c, config), CONTENT, "get")
    expect_equal(count_hosts(c, service), 1, "list")


def expect_failed_reads(c: Context, config: str, service: str) -> None:
    expect_equal(get(c, config), None if c.sdk in HIDE_CONFIG_ERRORS else ERROR, "refused get")
    expect_equal(count_hosts(c, service), ERROR, "refused list")
    # Java 1.x subscribes for an ordinary list, and discards the error.
    is_hidden = not refused(lambda: c.adapter.call("subscribe", service=service, group=GROUP,
                                                   tag=service))
    expect_equal(is_hidden, c.sdk == "java1.4", "a refused subscription looks successful")


class Sdk:
    def __init__(self, name: str, adapter: Adapter) -> None:
        self.name, self._adapter = name, adapter

    def connect(self, *nodes: Server) -> Context:
        addresses = ",".join(node.address for node in nodes)
        client = SignedIn(self._adapter, User("", ""), addresses)
        return Context(self.name, client, nodes[0], "refusals")


def rate_limit(sdk: Sdk) -> None:
    """A call beyond a limit only takes longer, unless the limit does not let it through at all."""
    with Server(name="refusals-limit", settings=SMALL) as node:
        c = sdk.connect(node)
        known = new_config(node)
        expect_reads(c, known, new_service(node))
        config, service = new_config(node), new_service(node)

        def repeat_until_limited(what: str, call: Callable[[], bool]) -> None:
            before = metric(node, "muster_limits_refused_total")

            def was_limited() -> bool:
                expect(call(), f"{what} failed under a rate limit")
                return metric(node, "muster_limits_refused_total") > before
            wait_until(was_limited, WAIT_S, f"{what} exceeds its limit")

        limit(node, READS, 1)
        repeat_until_limited("get", lambda: get(c, new_config(node)) == CONTENT)
        repeat_until_limited("list", lambda: count_hosts(c, new_service(node)) == 1)
        if sdk.name != "python-http":  # It raises an error unless it has another address.
            limit(node, WRITES, 1)
            repeat_until_limited("publish", partial(publishes, c))
            repeat_until_limited("register", partial(registers, c))

        limit(node, (*READS, *WRITES), 0)
        wait_until(partial(rule_is_zero, node), WAIT_S, "the rule applies")
        expect_failed_reads(c, config, service)
        expect(not publishes(c), "a refused publish succeeded")
        expect_equal(get(c, known), ERROR if sdk.name == "python-grpc" else CONTENT,
                     "refused get of a config that has a snapshot")


def burst(node: Server, sdk: Sdk) -> None:
    """The node starts one call at a time, so that the others are queued."""
    c = sdk.connect(node)
    expect_reads(c, new_config(node), new_service(node))
    configs = [new_config(node) for _ in range(BURST)]
    with ThreadPoolExecutor(BURST) as pool:
        expect_equal(list(pool.map(lambda _: registers(c), configs)), [True] * BURST, "register")
        expect_equal(list(pool.map(partial(get, c), configs)), [CONTENT] * BURST, "get")


def overloaded(node: Server, sdk: Sdk) -> None:
    """The node refuses every gRPC call but health checks."""
    c = sdk.connect(node)
    expect_failed_reads(c, new_config(node), new_service(node))
    expect(not publishes(c), "a refused publish succeeded")
    expect(not registers(c), "a refused registration succeeded")
    expect(metric(node, "muster_limits_refused_total ConfigQuery overload") > 0, "no count")
    expect_equal(metric(node, "muster_warnings grpc_overloaded"), 1, "the warning")


def starting(closed: Server, serving: Server, sdk: Sdk) -> None:
    config, service = new_config(serving), new_service(serving)
    expect_failed_reads(sdk.connect(closed), config, service)
    expect_reads(sdk.connect(closed, serving), config, service)


class Reader:
    """An application that keeps reading a config and a service of a cluster."""

    def __init__(self, sdk: Sdk, nodes: list[Server], config: str, service: str) -> None:
        self.c, self._config, self._service = sdk.connect(*nodes), config, service
        expect_reads(self.c, config, service)

    def read_until(self, is_over: Callable[[], bool]) -> None:
        def reads() -> bool:
            was_over = is_over()
            seen = get(self.c, self._config), count_hosts(self.c, self._service)
            expect(seen[0] in (CONTENT, ERROR) and seen[1] in (1, ERROR), f"it read {seen}")
            return was_over and ERROR not in seen
        wait_until(reads, RECONNECT_S, "the SDK reads from another node", pause_s=0.1)

    def without_leader(self, config: str, service: str) -> None:
        """A read can still fail while the SDK looks for the node that is left."""
        wait_until(lambda: get(self.c, config) == CONTENT, WAIT_S, "get without a leader", 0.2)
        wait_until(lambda: count_hosts(self.c, service) != ERROR, WAIT_S, "a list", 0.2)
        expect_reads(self.c, config, service)
        expect(not publishes(self.c), "a publish succeeded without a leader")


class Suite:
    def __init__(self, sdks: list[Sdk]) -> None:
        self.results, self._sdks = Results(), sdks

    def each(self, name: str, check: Callable[[Sdk], None], only_grpc: bool = False) -> None:
        sdks = [sdk for sdk in self._sdks if not only_grpc or sdk.name not in OVER_HTTP]
        with ThreadPoolExecutor(len(ALL_SDKS)) as pool:
            list(pool.map(lambda sdk: self.results.run(sdk.name, name, check, sdk), sdks))

    def rate_limit(self) -> None:
        self.each("rate-limit", rate_limit)

    def overload(self) -> None:
        queueing = {**SMALL, "limits.overload.calls-per-thread": 1}
        with Server(name="refusals-burst", settings=queueing) as node:
            self.each("burst", partial(burst, node), only_grpc=True)
        refusing = {**SMALL, **{f"limits.overload.{name}": 0
                                for name in ("calls-per-thread", "after-ms", "max-wait-ms")}}
        with Server(name="refusals-overload", settings=refusing) as node:
            self.each("overloaded", partial(overloaded, node), only_grpc=True)

    def starting(self) -> None:
        with (contextlib.closing(Cluster.on_loopback(3, settings=SMALL)) as cluster,
              Server(name="refusals-serving", settings=SMALL) as serving):
            closed = cluster.nodes[0].start(wait=False)
            wait_until(lambda: is_closed(closed), WAIT_S, "the node without a majority responds")
            self.each("starting", partial(starting, closed, serving))

    def stopping(self, together: bool = False) -> None:
        """The SDKs connect before the third node runs, so each of them has to move. The nodes have
        different addresses, because Go's SDK ignores the port of the node that it is sent to.
        Two nodes that stop together still take each other for members that serve."""
        suffix = "-together" if together else ""
        if together:  # Python ignores a node's request to move, so this changes nothing for it.
            self._sdks = [sdk for sdk in self._sdks if sdk.name != "python-grpc"]
        nodes = [Server(name="refusals-member", host=f"127.0.0.{n}", settings=SMALL, ready_s=WAIT_S)
                 for n in (1, 2, 3)]
        with contextlib.closing(Cluster(nodes)) as cluster:
            cluster.start()
            *leaving, last = cluster.nodes
            known, unread = ((new_config(last), new_service(last)) for _ in range(2))
            last.stop(WAIT_S)
            readers: dict[str, Reader] = {}

            def connect(sdk: Sdk) -> None:
                readers[sdk.name] = Reader(sdk, cluster.nodes, *known)
            self.each(f"one-node-down{suffix}", connect)
            self._sdks = [sdk for sdk in self._sdks if sdk.name in readers]
            last.start()
            cluster.wait_all_up()
            with ThreadPoolExecutor(len(leaving) if together else 1) as pool:
                stops = [pool.submit(node.stop, WAIT_S) for node in leaving]
                self.each(f"draining{suffix}", lambda sdk: readers[sdk.name].read_until(
                    lambda: all(stop.done() for stop in stops)))
                for stop in stops:
                    stop.result()
            self.each(f"no-leader{suffix}", lambda sdk: readers[sdk.name].without_leader(*unread))


CASES = {"rate-limit": Suite.rate_limit, "overload": Suite.overload, "starting": Suite.starting,
         "stopping": Suite.stopping, "stopping-together": lambda suite: suite.stopping(True)}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sdk", help=f"comma list of {', '.join(ALL_SDKS)}")
    parser.add_argument("--case", help=f"comma list of {', '.join(CASES)}")
    options = parser.parse_args()
    usual = ALL_SDKS if os.environ.get("MUSTER_TEST_LONG") == "1" else USUAL_SDKS
    names = chosen(options.sdk or ",".join(usual), ALL_SDKS, "SDK")
    cases = chosen(options.case, CASES, "case")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by SIGTERM"))
    with workdir("refusals") as folder, contextlib.ExitStack() as stack:
        # Each client object gets its own addresses, so the adapter's are not used.
        suite = Suite([Sdk(name, stack.enter_context(contextlib.closing(
            Adapter(name, INSTALLERS[name](), "127.0.0.1:1", folder / name)))) for name in names])
        for case in cases:
            CASES[case](suite)
    print(f"{suite.results.passed} passed, {suite.results.failed} failed, 0 skipped")
    return 1 if suite.results.failed else 0


if __name__ == "__main__":
    sys.exit(main())
