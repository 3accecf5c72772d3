"""What applications see through real SDKs when a node refuses them for a while. This checks the
table "What applications see" in deploy/docs/reference/operations/limits.md."""

import contextlib
import itertools
import json
import signal
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest

from clients.support.accounts import SignedIn, User
from clients.support.adapter import Adapter, SdkError
from clients.support.context import GROUP, Context, Http, expect, expect_equal, instance, refused
from clients.support.each_sdk import Outcomes, each_sdk, run_for_each
from clients.support.sdks import Adapters, all_running
from harness.support.assertions import becomes, in_parallel
from harness.support.cluster import Cluster
from harness.support.server import Server, wait_until
from system.monitoring.asking import ALL_METRICS, CONFIG, ask, value_in

LONG_SDKS = ["java2.2", "java3"]
GRPC_SDKS = ["java2", "go", "python-grpc", *LONG_SDKS]
ALL_SDKS = [*GRPC_SDKS, "java1.4", "python-http"]
# Python ignores a node's request to move, so nodes that stop together change nothing for it.
MOVING_SDKS = [sdk for sdk in ALL_SDKS if sdk != "python-grpc"]
PHASES = ["one-down", "draining", "no-leader"]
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
    Http(node).register(name, node.host, node.port, ephemeral="false")
    return name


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


def rule_is_zero(node: Server) -> bool:
    return "over limit :0" in ask(node.port, CONFIG).text


def expect_reads(c: Context, config: str, service: str) -> None:
    expect_equal(c.get_or(ERROR, config), CONTENT, "get")
    expect_equal(count_hosts(c, service), 1, "list")


def expect_failed_reads(c: Context, config: str, service: str) -> None:
    assert c.get_or(ERROR, config) == (None if c.sdk in HIDE_CONFIG_ERRORS else ERROR)
    expect_equal(count_hosts(c, service), ERROR, "refused list")
    # Java 1.x subscribes for an ordinary list, and discards the error.
    is_hidden = not refused(lambda: c.adapter.call("subscribe", service=service, group=GROUP,
                                                   tag=service))
    expect_equal(is_hidden, c.sdk == "java1.4", "a refused subscription looks successful")


def connect(adapter: Adapter, *nodes: Server) -> Context:
    client = SignedIn(adapter, User("", ""), ",".join(node.address for node in nodes))
    return Context(adapter.sdk, client, nodes[0], "refusals")


@pytest.fixture(scope="module")
def adapters(sdks: list[str]) -> Iterator[Adapters]:
    # Each client object gets its own addresses, so the adapter's are not used.
    with all_running(sdks, "127.0.0.1:1") as started:
        yield started


@pytest.mark.concurrent("rate_limit")
@each_sdk(ALL_SDKS, LONG_SDKS)
def test_rate_limit(adapters: Adapters, sdk: str) -> None:
    """A call beyond a limit only takes longer, unless the limit does not let it through at all."""
    with Server(name="refusals-limit", settings=SMALL) as node:
        c = connect(adapters[sdk], node)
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
        repeat_until_limited("get", lambda: c.get_or(ERROR, new_config(node)) == CONTENT)
        repeat_until_limited("list", lambda: count_hosts(c, new_service(node)) == 1)
        if sdk != "python-http":  # It raises an error unless it has another address.
            limit(node, WRITES, 1)
            repeat_until_limited("publish", partial(publishes, c))
            repeat_until_limited("register", partial(registers, c))

        limit(node, (*READS, *WRITES), 0)
        wait_until(partial(rule_is_zero, node), WAIT_S, "the rule applies")
        expect_failed_reads(c, config, service)
        expect(not publishes(c), "a refused publish succeeded")
        expect_equal(c.get_or(ERROR, known), ERROR if sdk == "python-grpc" else CONTENT,
                     "refused get of a config that has a snapshot")


@pytest.fixture(scope="module")
def queueing() -> Iterator[Server]:
    """Starts one call at a time, so that the others are queued."""
    settings = SMALL | {"limits.overload.calls-per-thread": 1}
    with Server(name="refusals-burst", settings=settings) as node:
        yield node


@pytest.mark.concurrent("burst")
@each_sdk(GRPC_SDKS, LONG_SDKS)
def test_burst(adapters: Adapters, queueing: Server, sdk: str) -> None:
    c = connect(adapters[sdk], queueing)
    expect_reads(c, new_config(queueing), new_service(queueing))
    configs = [new_config(queueing) for _ in range(BURST)]
    expect_equal(in_parallel(lambda _: registers(c), configs, BURST), [True] * BURST, "register")
    expect_equal(in_parallel(c.get, configs, BURST), [CONTENT] * BURST, "get")


@pytest.fixture(scope="module")
def refusing() -> Iterator[Server]:
    """Refuses every gRPC call but health checks."""
    zero = {f"limits.overload.{key}": 0 for key in ("calls-per-thread", "after-ms", "max-wait-ms")}
    with Server(name="refusals-overload", settings=SMALL | zero) as node:
        yield node


@pytest.mark.concurrent("overloaded")
@each_sdk(GRPC_SDKS, LONG_SDKS)
def test_overloaded(adapters: Adapters, refusing: Server, sdk: str) -> None:
    c = connect(adapters[sdk], refusing)
    expect_failed_reads(c, new_config(refusing), new_service(refusing))
    expect(not publishes(c), "a refused publish succeeded")
    expect(not registers(c), "a refused registration succeeded")
    expect(metric(refusing, "muster_limits_refused_total ConfigQuery overload") > 0, "no count")
    expect_equal(metric(refusing, "muster_warnings grpc_overloaded"), 1, "the warning")
    expect("has begun to refuse requests" in refusing.log_text(), "no log line")


@pytest.fixture(scope="module")
def closed_and_serving() -> Iterator[list[Server]]:
    with (contextlib.closing(Cluster.on_loopback(3, settings=SMALL)) as cluster,
          Server(name="refusals-serving", settings=SMALL) as serving):
        closed = cluster.nodes[0].start(wait=False)
        becomes(lambda: ask(closed.port, CONFIG).status, 503, WAIT_S, ignoring=(OSError,))
        yield [closed, serving]


@pytest.mark.concurrent("starting")
@each_sdk(ALL_SDKS, LONG_SDKS)
def test_starting(adapters: Adapters, closed_and_serving: list[Server], sdk: str) -> None:
    closed, serving = closed_and_serving
    config, service = new_config(serving), new_service(serving)
    expect_failed_reads(connect(adapters[sdk], closed), config, service)
    expect_reads(connect(adapters[sdk], closed, serving), config, service)


class Reader:
    """An application that keeps reading a config and a service of a cluster."""

    def __init__(self, adapter: Adapter, nodes: list[Server], config: str, service: str) -> None:
        self.c, self._config, self._service = connect(adapter, *nodes), config, service
        expect_reads(self.c, config, service)

    def read_until(self, is_over: Callable[[], bool]) -> None:
        def reads() -> bool:
            was_over = is_over()
            seen = self.c.get_or(ERROR, self._config), count_hosts(self.c, self._service)
            expect(seen[0] in (CONTENT, ERROR) and seen[1] in (1, ERROR), f"it read {seen}")
            return was_over and ERROR not in seen
        wait_until(reads, RECONNECT_S, "the SDK reads from another node", pause_s=0.1)

    def without_leader(self, config: str, service: str) -> None:
        """A read can still fail while the SDK looks for the node that is left."""
        wait_until(lambda: self.c.get_or(ERROR, config) == CONTENT, WAIT_S, "a config", 0.2)
        wait_until(lambda: count_hosts(self.c, service) != ERROR, WAIT_S, "a list", 0.2)
        expect_reads(self.c, config, service)
        expect(not publishes(self.c), "a publish succeeded without a leader")


def stop_two_nodes(adapters: Adapters, at_once: int) -> dict[str, Outcomes]:
    """Returns the outcomes of each phase.

    The SDKs connect before the third node runs, so each of them has to move. The nodes have
    different addresses, because Go's SDK ignores the port of the node that it is sent to."""
    nodes = [Server(name="refusals-member", host=f"127.0.0.{n}", settings=SMALL, ready_s=WAIT_S)
             for n in (1, 2, 3)]
    with Cluster(nodes) as cluster, ThreadPoolExecutor(at_once) as pool:
        *leaving, last = nodes
        known, unread = ((new_config(last), new_service(last)) for _ in range(2))
        last.stop(WAIT_S)
        readers = run_for_each(adapters, lambda sdk: Reader(adapters[sdk], nodes, *known))
        last.start()
        cluster.wait_all_up()
        stops = [pool.submit(node.stop, WAIT_S) for node in leaving]
        draining = run_for_each(adapters, lambda sdk: readers[sdk].result().read_until(
            lambda: all(stop.done() for stop in stops)))
        for stop in stops:
            stop.result()
        alone = run_for_each(adapters, lambda sdk: readers[sdk].result().without_leader(*unread))
    return {"one-down": readers, "draining": draining, "no-leader": alone}


@pytest.fixture(scope="module")
def stopped_in_turn(adapters: Adapters) -> dict[str, Outcomes]:
    return stop_two_nodes(adapters, at_once=1)


@pytest.fixture(scope="module")
def stopped_together(adapters: Adapters) -> dict[str, Outcomes]:
    """Two nodes that stop together still take each other for members that serve."""
    return stop_two_nodes({sdk: adapters[sdk] for sdk in adapters if sdk in MOVING_SDKS}, at_once=2)


@each_sdk(ALL_SDKS, LONG_SDKS)
@pytest.mark.parametrize("phase", PHASES)
def test_stopping_in_turn(stopped_in_turn: dict[str, Outcomes], phase: str, sdk: str) -> None:
    stopped_in_turn[phase][sdk].result()


@each_sdk(MOVING_SDKS, LONG_SDKS)
@pytest.mark.parametrize("phase", PHASES)
def test_stopping_together(stopped_together: dict[str, Outcomes], phase: str, sdk: str) -> None:
    stopped_together[phase][sdk].result()
