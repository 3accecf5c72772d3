"""Requests per second of Muster beside its peers, round by round in one run."""

import os
import statistics
from contextlib import ExitStack
from dataclasses import dataclass, field

from harness.support.http_client import fetch
from harness.support.consul_target import Target

from . import loadgen
from .clusters import CONSUL, GROUPS, NODES, EtcdCluster, MusterCluster, RnacosCluster
from .peers import Etcd, Muster, Nginx, Rnacos

KEYS = 10_000
GET = ("GET", "/nacos/v1/cs/configs?dataId=key-0&group=bench", None)
PUBLISH = ("POST", "/nacos/v1/cs/configs", "dataId=key-0&group=bench&content=x")
LIST = ("GET", "/nacos/v1/ns/instance/list?serviceName=svc-0", None)
REGISTER = ("POST", "/nacos/v1/ns/instance", "serviceName=svc-0&ip=10.1.0.0&port=8080")
BEAT = ("PUT", "/nacos/v1/ns/instance/beat?serviceName=DEFAULT_GROUP%40%40svc-0&beat="
        "%7B%22ip%22%3A%2210.1.0.0%22%2C%22port%22%3A8080%2C%22serviceName%22%3A%22svc-0%22%7D", None)

PLAIN = "as it comes"
OTHER_BUILD = "other build"
ACCOUNTS = {"core.auth.enabled": "true"}
AUDIT = {"audit.enabled": "true"}
TRACES = {"otel.traces.sampler.arg": "0.01"}


@dataclass
class Rate:
    """One line of the table of figures; `targets`: peer -> smallest ratio."""

    name: str
    work: str
    targets: dict
    answer_of: tuple = None  # the request whose answer nginx gives
    fill: str = None         # what is written before
    hold: bool = False       # instances of gRPC clients stay registered meanwhile
    conns: int = 64
    nodes: int = 1
    groups: int = 1
    settings: dict = field(default_factory=dict)  # of Muster; "as it comes" has none
    cpu_target: float = None  # the smallest ratio of r-nacos' CPU time per request to Muster's
    figures: dict = field(default_factory=dict)


RATES = [
    Rate("http-get", "http-get", {"nginx": 0.6, "r-nacos": 1.5}, GET, "fill-configs",
         cpu_target=3.2),
    Rate("http-list", "http-list", {"nginx": 0.5, "r-nacos": 1.5}, LIST, hold=True,
         cpu_target=2.9),
    Rate("http-register", "http-register", {"nginx": 0.4, "r-nacos": 1.5}, REGISTER, cpu_target=2),
    Rate("http-beat", "http-beat", {"nginx": 0.4, "r-nacos": 1.5}, BEAT, "fill-instances",
         cpu_target=2.7),
    Rate("http-publish", "http-publish", {"nginx": 0.2, "r-nacos": 1.5, "etcd": 3.0}, PUBLISH,
         cpu_target=3),
    Rate("http-publish-256", "http-publish", {"nginx": 0.25}, PUBLISH, conns=256),
    Rate("grpc-query", "grpc-query", {"r-nacos": 2.0}, fill="fill-configs", cpu_target=3),
    Rate("grpc-publish", "grpc-publish", {"r-nacos": 2.0}, cpu_target=3),
    Rate("grpc-register", "grpc-register", {"r-nacos": 2.0}, cpu_target=2),
    Rate("accounts-get", "http-get", {PLAIN: 0.9}, fill="fill-configs", settings=ACCOUNTS),
    Rate("accounts-query", "grpc-query", {PLAIN: 0.9}, fill="fill-configs", settings=ACCOUNTS),
    Rate("log-in", "log-in", {}, settings=ACCOUNTS),
    Rate("audit-publish", "http-publish", {PLAIN: 0.8}, settings=AUDIT),
    Rate("audit-register", "http-register", {PLAIN: 0.8}, settings=AUDIT),
    Rate("consul-on-register", "grpc-register", {PLAIN: 0.85}, settings=CONSUL),
    Rate("traces-get", "http-get", {PLAIN: 0.97}, fill="fill-configs", settings=TRACES),
    Rate("traces-publish", "http-publish", {PLAIN: 0.9}, settings=TRACES),
    Rate("cluster-publish", "http-publish", {"etcd": 1.5, "r-nacos": 1.5}, nodes=NODES,
         groups=GROUPS),
    # All writes go to one Raft group, as they do in etcd.
    Rate("cluster-publish-one", "http-publish", {"etcd": 1.5}, nodes=NODES),
    Rate("cluster-publish-256", "http-publish", {"etcd": 1.5, "r-nacos": 1.5}, conns=256,
         nodes=NODES, groups=GROUPS),
    Rate("cluster-get", "http-get", {"r-nacos": 1.5}, fill="fill-configs", nodes=NODES,
         groups=GROUPS),
]


def ask(address, method, path, body):
    """One answer as nginx needs it."""
    headers = {"Content-Type": "application/x-www-form-urlencoded"} if body else {}
    answer = fetch(method, f"http://{address}{path}", body.encode() if body else None,
                   headers=headers, timeout_s=10).ok()
    return {"body": answer.text, "headers": answer.headers.items()}


def _start(stack, rate, against=None):
    """Muster and the peers that this work is compared with, as far as they are there."""
    kinds = ((Muster, "muster"), (Rnacos, "r-nacos"), (Etcd, "etcd"))
    if rate.nodes > 1:
        kinds = ((MusterCluster.of, "muster"), (RnacosCluster, "r-nacos"),
                 (EtcdCluster, "etcd"))
    settings = rate.settings
    if settings is TRACES:
        receiver = stack.enter_context(Target(body=b""))
        settings = settings | {"otel.endpoint": f"http://{receiver.address}/v1/traces"}
    peers = []
    for kind, name in kinds:
        if name == "muster" or (name in rate.targets and kind.available()):
            peer = kind(**{"settings": settings} if settings else {})
            stack.callback(peer.close)
            peers.append(peer.start())
    if against:
        other = Muster(OTHER_BUILD, settings)
        other.binary = os.path.abspath(against)
        peers.append(stack.enter_context(other))
    if PLAIN in rate.targets:
        peers.append(stack.enter_context(Muster(PLAIN)))
    for peer in peers:
        if peer.name != "etcd":
            _fill(stack, rate, peer)
    if "nginx" in rate.targets:
        nginx = Nginx(ask(peers[0].address, *rate.answer_of))
        stack.callback(nginx.close)
        peers.append(nginx.start())
    return peers


def _fill(stack, rate, peer):
    if rate.fill:
        filled = loadgen.run(peer, rate.fill, keys=KEYS, groups=rate.groups)
        if filled["errors"]:
            raise RuntimeError(f"{rate.fill} of {peer.name}: {filled['last_error']}")
    if rate.hold:
        stack.enter_context(loadgen.held(peer, "hold-instances"))


def measure(rate, rounds, seconds, against=None):
    """Fills `rate.figures`: peer -> the median round, as the generator reports it. With
    `against`, that build of the server is the only peer."""
    if against:
        rate.targets = {OTHER_BUILD: 0.97}
    with ExitStack() as stack:
        peers = _start(stack, rate, against)
        results = {peer.name: [] for peer in peers}
        for number in range(rounds):
            # What one server leaves behind, such as a compaction, slows down the next.
            for peer in reversed(peers) if number % 2 else peers:
                work = "etcd-put" if peer.name == "etcd" else rate.work
                if rate.fill == "fill-instances" and peer.name != "nginx":
                    # The instances can time out while the other servers are measured.
                    _fill(stack, rate, peer)
                results[peer.name].append(loadgen.run(
                    peer, work, conns=rate.conns, keys=KEYS, groups=rate.groups,
                    seconds=seconds, pid=",".join(map(str, peer.pids()))))
    for name, runs in results.items():
        middle = statistics.median_low([run["rps"] for run in runs])
        rate.figures[name] = dict(next(run for run in runs if run["rps"] == middle),
                                  errors=sum(run["errors"] for run in runs),
                                  cpu_us=statistics.median(run.get("cpu_us", 0) for run in runs),
                                  rounds=[round(run["rps"]) for run in runs])
    return rate.figures
