"""Fan-out, memory, CPU, start-up, and whether the cost of one stays flat."""

import resource
import statistics
import time
from contextlib import ExitStack
from typing import Any

from harness.support.server import answers, wait_until

from . import loadgen
from .peers import Muster, Rnacos

MIB = 1 << 20
KIB = 1 << 10
# For so long the CPU of one that does nothing is added up.
IDLE_WATCH_S = 10
# Files a server needs besides its clients' connections.
SPARE_FILES = 1000

Sizes = dict[str, Any]
Figure = dict[str, Any]


class Row:
    """A figure with its target: met if `value` is on the right side of `limit`."""

    def __init__(self, name, value, unit, limit=None, at_least=False, note=""):
        self.name, self.value, self.unit, self.note = name, value, unit, note
        self.limit, self.at_least = limit, at_least

    @property
    def met(self):
        if self.limit is None:
            return None
        return self.value >= self.limit if self.at_least else self.value <= self.limit

    def as_json(self):
        return {**vars(self), "met": self.met}


def raise_file_limit():
    """Servers and generator inherit it; returns how many files one process may have."""
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    for wanted in (max(hard, 65536), hard):
        try:
            resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, wanted))
            return wanted
        except (ValueError, OSError):
            continue
    return resource.getrlimit(resource.RLIMIT_NOFILE)[0]


def checked(result, what):
    if result["errors"]:
        raise RuntimeError(f"{what}: {result['errors']} errors, {result.get('last_error')}")
    return result


def fresh(stack, kind=Muster):
    peer = kind()
    stack.callback(peer.close)
    return peer.start()


def fanout(sizes, name):
    """The time from sending a publish until each of n gRPC listeners is notified, and the
    server's CPU time for that, including the acknowledgements."""
    listeners = sizes[name]
    kinds = [Muster, Rnacos] if Rnacos.available() and name == "fanout-1000" else [Muster]
    with ExitStack() as stack:
        peers = [fresh(stack, kind) for kind in kinds]
        runs = {peer.name: [] for peer in peers}
        for peer in peers * sizes["rounds"]:
            runs[peer.name].append(loadgen.run(peer, "fanout", conns=listeners, pid=peer.pid))
    p99, cpu = {}, {}
    for peer, own in runs.items():
        p99[peer] = statistics.median(run["p99_us"] for run in own) / 1000
        cpu[peer] = statistics.median(run["push_cpu_us"] for run in own)
        yield Row(f"{name} {peer} not notified", sum(run.get("missing", 0) for run in own),
                  "listeners", 0 if peer == "muster" else None)
        yield Row(f"{name} {peer} p99", p99[peer], "ms", 100 if name == "fanout-5000" else None,
                  note=f"{listeners} listeners")
        yield Row(f"{name} {peer} CPU of a push", cpu[peer], "µs")
    if "r-nacos" in runs:
        for what, values, target in (("p99", p99, 1.3), ("CPU", cpu, 2)):
            yield Row(f"{name} / r-nacos by {what}", values["r-nacos"] / values["muster"], "x",
                      target, at_least=True)


def idle(sizes, name):
    """KiB of the server and its CPU for clients that are there and do nothing."""
    clients = min(sizes["idle"], sizes["files"] - SPARE_FILES)
    with ExitStack() as stack:
        # The node divides its files between the ports.
        http, grpc = (clients, 0) if name == "idle-polls" else (0, clients)
        muster = fresh(stack, lambda: Muster(settings={
            "server.http.max-connections": http + 100, "server.grpc.max-connections": grpc + 100}))
        checked(loadgen.run(muster, "fill-configs", keys=1000), "fill-configs")
        loadgen.wait_until_calm(muster.pid)
        before = muster.rss_bytes()
        with loadgen.held(muster, name, conns=clients, keys=1000) as results:
            loadgen.wait_until_calm(muster.pid)
            cpu = loadgen.cpu_seconds(muster.pid)
            time.sleep(IDLE_WATCH_S)
            cpu = (loadgen.cpu_seconds(muster.pid) - cpu) / IDLE_WATCH_S
            grown = muster.rss_bytes() - before
        yield Row(f"{name} memory of each", grown / clients / KIB, "KiB",
                  note=f"{clients} clients")
        yield Row(f"{name} CPU", cpu * 100, "% of a core", 2)
        if name == "idle-polls":
            yield Row(f"{name} answered early", results[0]["errors"], "polls", 0)


def start_up(sizes, _):
    """From exec to the first answer that needs a stored config."""
    with ExitStack() as stack:
        muster = fresh(stack)
        checked(loadgen.run(muster, "fill-configs", keys=10_000), "fill-configs")
        url = muster.url("/v1/cs/configs?dataId=key-9999&group=bench")
        took = []
        for _ in range(sizes["rounds"]):
            muster.stop()
            start = time.monotonic()
            muster.start(wait=False)
            wait_until(lambda: answers(url), 60, "an answer", pause_s=0.002)
            took.append(time.monotonic() - start)
    yield Row("start to first answer", statistics.median(took), "s", 0.5,
              note="10,000 configs on disk")


def memory(sizes, _):
    """Idle; then with many configs and instances."""
    n = sizes["many"]
    with ExitStack() as stack:
        muster = fresh(stack)
        others = [fresh(stack, Rnacos)] if Rnacos.available() else []
        loadgen.wait_until_calm(muster.pid, *(other.pid for other in others))
        yield Row("memory idle", muster.rss_bytes() / MIB, "MiB", 40)
        for other in others:
            yield Row(f"memory idle {other.name}", other.rss_bytes() / MIB, "MiB")
        checked(loadgen.run(muster, "fill-configs", keys=n), "fill-configs")
        checked(loadgen.run(muster, "fill-instances", keys=n), "fill-instances")
        yield Row("memory loaded", muster.rss_bytes() / MIB, "MiB", 400,
                  note=f"{n:,} configs, {n:,} instances")


def memory_flat(sizes, _):
    """Publishes over the same keys: after the first fifth memory must not grow."""
    count = sizes["publishes"]
    with ExitStack() as stack:
        muster = fresh(stack)
        marks = []
        for _ in range(5):
            checked(loadgen.run(muster, "http-publish", count=count // 5, keys=10_000),
                     "publish")
            marks.append(muster.rss_bytes() / MIB)
        yield Row("memory growth", marks[-1] / marks[0], "x", 1.1,
                  note=f"{count:,} publishes over 10,000 keys: "
                       + ", ".join(f"{mark:.0f}" for mark in marks) + " MiB")


def get_flat(sizes, _):
    """GET rate with many configs against that with 1,000, alternating."""
    with ExitStack() as stack:
        servers = {}
        for keys in (1000, sizes["many"]):
            servers[keys] = fresh(stack)
            checked(loadgen.run(servers[keys], "fill-configs", keys=keys), "fill-configs")
        rates = {keys: [] for keys in servers}
        for _ in range(sizes["rounds"]):
            for keys, server in servers.items():
                run = checked(loadgen.run(server, "http-get", keys=keys,
                                           seconds=sizes["seconds"]), "http-get")
                rates[keys].append(run["rps"])
    few, many = (statistics.median(each) for each in rates.values())
    yield Row("GET rate, many / few configs", many / few, "x", 0.9, at_least=True,
              note=f"{few:,.0f}/s with 1,000, {many:,.0f}/s with {sizes['many']:,}")


def register_flat(sizes, _):
    """The last thousand of many instances against the first thousand."""
    with ExitStack() as stack:
        muster = fresh(stack)
        run = checked(loadgen.run(muster, "register-chunks", keys=sizes["many"]), "register")
    yield Row("register rate, last / first 1,000", run["last_rps"] / run["first_rps"], "x",
              0.9, at_least=True,
              note=f"{run['first_rps']:,.0f}/s, then {run['last_rps']:,.0f}/s; "
                   f"{sizes['many']:,} instances of 1,000 services")


RESOURCES = {
    "fanout-1000": fanout,
    "fanout-5000": fanout,
    "idle-polls": idle,
    "idle-grpc": idle,
    "start-up": start_up,
    "memory": memory,
    "memory-flat": memory_flat,
    "get-flat": get_flat,
    "register-flat": register_flat,
}
