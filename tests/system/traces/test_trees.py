"""What a tracing backend shows of requests to real nodes."""

import contextlib
import itertools
from collections.abc import Callable, Iterator
from typing import Any

import grpc

from apis.consul.consul_cluster import register, three_nodes
from clients.support.accounts import RefusedError
from harness.support.assertions import same
from harness.support.cluster import Cluster
from harness.support.commands import run
from harness.support.consul_api import MAX_WAIT_S, consul_node
from harness.support.consul_target import Target
from harness.support.grpc_pushes import PushedConnection
from harness.support.http_client import receive
from harness.support.nacos_payload import encode
from harness.support.server import Server, wait_until
from system.cluster.network import Loopback
from system.traces.callers import ON_DEMAND, PARENT, Trace, traced
from system.traces.receivers import Backend, Span, backend

NAME = "private-name"
CONFIG = {"dataId": NAME, "group": "private-group"}
SERVICE = {"namespace": "public", "groupName": "DEFAULT_GROUP", "serviceName": NAME}


def towards(to: Backend) -> dict[str, str]:
    return ON_DEMAND | {"otel.endpoint": f"http://127.0.0.1:{to.grpc}"}


def nodes_with(spans: list[Span], end: str) -> int:
    return len({span.node for span in spans if span.path.endswith(end)})


def tree(to: Backend, trace: Trace, wanted: dict[str, int]) -> list[Span]:
    """Once it has one root, and each end of a path on so many nodes at least."""
    spans: list[Span] = []

    def is_whole() -> bool:
        spans[:] = to.trace(trace.id)
        return ([span.parent for span in spans if " > " not in span.path] == [PARENT]
                and all(nodes_with(spans, end) >= count for end, count in wanted.items()))

    wait_until(is_whole, MAX_WAIT_S,
               lambda: f"{wanted} in {sorted((span.path, span.node) for span in spans)}", 0.05)
    assert "private" not in repr(spans), spans
    assert not any(span.tags.get("error") for span in spans), spans
    return sorted(spans, key=lambda span: span.path)


def in_time(attempt: Callable[[], object], what: str) -> None:
    """For what depends on where leaders and replicas are just now."""
    wait_until(attempt, 2 * MAX_WAIT_S, what)


@contextlib.contextmanager
def listening(nodes: list[Server]) -> Iterator[list[PushedConnection]]:
    with contextlib.ExitStack() as stack:
        clients = [stack.enter_context(contextlib.closing(
            PushedConnection(node.host, node.sdk_port, MAX_WAIT_S, "naming")))
            for node in nodes]
        for client in clients:
            call(client, "ConfigBatchListenRequest", listen=True,
                 configListenContexts=[CONFIG | {"md5": ""}])
            call(client, "SubscribeServiceRequest", **SERVICE, subscribe=True)
        yield clients


def call(client: PushedConnection, kind: str, **body: Any) -> Trace:
    trace = Trace()
    client.shown = trace.headers
    _, answer = client.call(kind, body)
    assert answer["resultCode"] == 200, answer
    return trace


def publish(node: Server) -> Trace:
    return traced(node.url("/v1/cs/configs"), "POST", **CONFIG, content=f"private {Trace().id}")


REPLICATED = {"raft commit > log sync": 3, "raft commit > apply": 3}


def test_a_write_over_three_nodes_is_one_tree() -> None:
    with (backend() as to, three_nodes("traces", towards(to)) as cluster,
          listening(cluster.nodes) as clients):
        pushed = REPLICATED | {"apply > push config": 3}
        trees = [tree(to, publish(node), pushed) for node in cluster.nodes]
        hop = "POST /nacos/v1/cs/configs > ask propose > forward to leader > raft commit"
        assert any(span.path == hop and span.node != spans[0].node and span.tags["raft.index"]
                   for spans in trees for span in spans), trees
        wanted = {"span.kind": "server", "http.request.method": "POST", "url.scheme": "http",
                  "http.route": "/nacos/v1/cs/configs", "http.response.status_code": 200,
                  "client.address": "127.0.0.1", "server.port": cluster.nodes[0].port,
                  "service.instance.id": cluster.nodes[0].address}
        same({name: trees[0][0].tags.get(name) for name in wanted}, wanted)

        by_sdk = call(clients[0], "ConfigPublishRequest", **CONFIG, content="private")
        same(tree(to, by_sdk, pushed)[0].path, "Request/request ConfigPublishRequest")

        # Until then each node takes itself for the one that keeps a client.
        in_time(lambda: all(f"member {other.address} is UP" in node.log_text()
                            for node in cluster.nodes for other in cluster.nodes),
                "all members are up")
        spread = {"update instances > distro apply": 2, "push service": 3}
        tree(to, call(clients[0], "InstanceRequest", **SERVICE, type="registerInstance",
                      instance={"ip": "127.0.0.9", "port": 1}), spread)
        for weight, node in enumerate(cluster.nodes, 1):  # one of them keeps this client
            tree(to, traced(node.url("/v1/ns/instance"), "POST", serviceName=NAME, ip="127.0.0.8",
                            port=1, weight=weight), spread)
        tree(to, traced(cluster.nodes[0].url("/v1/ns/instance"), "POST", serviceName="private",
                        ip=cluster.nodes[0].host, port=cluster.nodes[0].port, ephemeral="false"),
             REPLICATED)

        def wakes_a_query() -> bool:
            key = f"/v1/kv/{NAME}"
            api = cluster.apis[1]
            waiting = api.send("GET", f"{key}?index={api.call('GET', key).index}")
            trace = traced(f"http://{cluster.apis[0].address}{key}", "PUT",
                           flags=int(Trace().id[:8], 16))
            receive(waiting)
            return nodes_with(tree(to, trace, REPLICATED), "apply > push catalog") == 1

        in_time(wakes_a_query, "a blocking query is woken within the trace")


def test_a_change_is_followed_to_the_other_api() -> None:
    with (backend() as to, three_nodes("traces", towards(to)) as cluster, listening(cluster.nodes)):
        trace = Trace()
        cluster.apis[0].call("PUT", "/v1/agent/service/register",
                             {"Name": NAME, "Address": "127.0.0.7", "Port": 1}, trace.headers)
        tree(to, trace, {"apply > push service": 3})
        api, ports = cluster.apis[0], itertools.count(2)

        def wakes_a_query() -> bool:
            path = f"/v1/catalog/service/{NAME}"
            waiting = api.send("GET", f"{path}?index={api.call('GET', path).index}")
            by_nacos = traced(cluster.nodes[0].url("/v1/ns/instance"), "POST", serviceName=NAME,
                              ip="127.0.0.8", port=next(ports))
            receive(waiting)
            return nodes_with(tree(to, by_nacos, {"push service": 1}), "push catalog") == 1

        in_time(wakes_a_query, "a blocking query is woken within the trace")


def test_traces_include_nodes_without_a_replica() -> None:
    with (backend() as to, contextlib.closing(Loopback(4)) as network,
          contextlib.closing(Cluster.on_network(network, "traces")) as cluster):
        for node in cluster.nodes:
            node.args += [f"--{name}={value}" for name, value in towards(to).items()]
            node.args.append("--storage.partitions=1")
        cluster.start()
        tree(to, publish(cluster.nodes[0]), REPLICATED)
        reads: list[Trace] = []

        def shows_a_hop() -> bool:
            # Only a node's first read of a config leaves it, and the replica's spans come later.
            uncached = CONFIG | {"dataId": Trace().id}
            traced(cluster.nodes[0].url("/v1/cs/configs"), "POST", **uncached, content="private")
            for node in cluster.nodes:
                with contextlib.suppress(RefusedError):  # a replica can lag
                    reads.append(traced(node.url("/v1/cs/configs"), "GET", **uncached))
            return any(nodes_with(tree(to, read, {}), "read at replica > read tables")
                       for read in reads)

        in_time(shows_a_hop, "a hop")
        with listening(cluster.nodes):
            for node in cluster.nodes:
                tree(to, publish(node), REPLICATED | {"apply > push config": 4})


def test_a_restart_adds_nothing_to_old_traces() -> None:
    with backend() as to, Server(name="traces", settings=towards(to)) as node:
        old = publish(node)
        before = tree(to, old, {"log sync": 1, "apply": 1})
        node.kill9()
        tree(to, publish(node.start()), {"apply": 1})
        same(len(to.trace(old.id)), len(before))


def test_grpc_metadata_goes_in_and_out() -> None:
    with (backend() as to, Server(name="traces", settings=towards(to)) as node,
          grpc.insecure_channel(f"{node.host}:{node.sdk_port}") as channel):
        trace = Trace()
        _, ended = channel.unary_unary("/Request/request").with_call(
            encode("ServerCheckRequest", {}, "127.0.0.1", b"{}"),
            metadata=list(trace.headers.items()), timeout=MAX_WAIT_S)
        assert trace.id in dict(ended.initial_metadata())["traceparent"]
        same(tree(to, trace, {})[0].tags["rpc.system"], "grpc")


def test_checks_and_dns_begin_traces_with_names_if_wanted() -> None:
    everything = {"otel.traces.sampler": "always_on", "otel.record-names": "true"}
    with (backend() as to, Target() as target,
          consul_node("traces", towards(to) | everything) as (node, ports)):
        def root(find: Callable[..., list[Span]], *query: str) -> Span:
            return wait_until(lambda: [span for span in find(*query)
                                       if span.parent in ("", PARENT)], MAX_WAIT_S, str(query))[0]

        target.status = 500
        register(ports.api, "web", Check={"HTTP": f"http://{target.address}/", "Interval": "1s"})
        wait_until(lambda: target.calls, MAX_WAIT_S, "the check runs")
        check = root(to.trace, target.calls[0][2]["traceparent"].split("-")[1])
        same((check.path, check.tags["error"], check.tags["muster.resource"]),
             ("check http", True, "service:web"))
        run("dig", "@127.0.0.1", "-p", ports.dns_port, "+time=15", "web.service.consul", "SRV")
        assert "web.service" in root(to.search, "muster", "DNS SRV").tags["dns.question.name"]
        assert NAME in root(to.trace, publish(node).id).tags["muster.resource"]

        # The ID of a prepared query is a credential.
        trace = Trace()
        ports.api.call("GET", "/v1/query/private-id/execute", headers=trace.headers)
        tags = root(to.trace, trace.id).tags
        same((tags["url.path"], tags["muster.resource"]), ("/v1/query/***", "/v1/query/***"))
        run("dig", "@127.0.0.1", "-p", ports.dns_port, "+time=15", "private-id.Query.consul", "TXT")
        same(root(to.search, "muster", "DNS TXT").tags["dns.question.name"].lower(),
             "***.query.consul.")
