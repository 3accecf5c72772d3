"""MemQuorum's input from Kafka: by librdkafka's mock cluster, then by a real broker."""

import contextlib
import ctypes
import functools
import os
import subprocess
import tempfile
import threading
from collections.abc import Iterable, Iterator
from pathlib import Path

import grpc
import pytest

from apis.memquorum.clients import refused, rpc
from apis.memquorum.kafka import rdkafka
from apis.memquorum.kafka.broker import PASSWORD, USER, Broker
from apis.memquorum.kafka.rdkafka import Record, Topic, mock_cluster
from harness.support.api_nodes import MAX_WAIT_S, Node, nodes
from harness.support.assertions import becomes, in_background, same
from harness.support.checks import SkipError
from harness.support.restoring import replace_by_backup, resume, wait_for_suspension
from harness.support.server import Server
from system.monitoring.asking import ask, value_in

GROUP = "memquorum-group"
HASTY = "session.timeout.ms=4000\nheartbeat.interval.ms=300\n"
LASTING = contextlib.ExitStack()


def scratch() -> Path:
    return Path(LASTING.enter_context(tempfile.TemporaryDirectory(prefix="muster-kafka-")))


@functools.cache
def broker() -> Broker:
    return LASTING.enter_context(contextlib.closing(Broker(scratch())))


@pytest.fixture(scope="module", autouse=True)
def shared_broker(request: pytest.FixtureRequest) -> Iterator[None]:
    """The broker starts slowly, so it does that during the first tests, which use a mock."""
    with LASTING:
        if len(request.session.items) > 1:
            broker()
        yield


def real_topic(name: str, partitions: int) -> Topic:
    broker().wait()
    topic = Topic(broker().plain, name, partitions)
    topic.create()
    return topic


def settings_of(topic: Topic, properties: str = HASTY) -> dict[str, object]:
    file = scratch() / "kafka.properties"
    file.write_bytes(properties.encode())
    return {"memquorum.enabled": "true", "storage.partitions": 4,
            "memquorum.kafka.enabled": "true", "memquorum.kafka.topic": topic.name,
            "memquorum.kafka.bootstrap-servers": topic.servers,
            "memquorum.kafka.properties-file": file}


def value(node: Node, user: str, key: str) -> str | None:
    answer = node.ask("GET", f"/api/v1/memory/users/{user}/keys/{key}").ok()
    return answer.json["value"] if answer.json["found"] else None


def store(node: Node, user: str, key: str, text: str) -> int:
    return node.ask("POST", f"/api/v1/memory/users/{user}/keys/{key}", {"value": text}).status


def metric(node: Node, name: str) -> float | None:
    return value_in(ask(node.server.port, "/metrics").text, f"memquorum_kafka_{name}")


def sets(key: str, text: str, users: Iterable[int], partitions: int = 1) -> list[Record]:
    """Users with numbers in a row belong to different shards."""
    return [(n % partitions, f"user:u{n}:{key}".encode(), text.encode()) for n in users]


def expect(node: Node, key: str, text: str | None, users: Iterable[int]) -> None:
    for n in users:
        becomes(functools.partial(value, node, f"u{n}", key), text)


def test_bad_settings_are_refused() -> None:
    topic = Topic("127.0.0.1:1", "t", 1)
    for properties, more, message in (
            ("\nsasl.jaas.config=Hidden-word\n", {}, "line 2: Java JAAS"),
            ("enable.auto.commit=true\n", {}, "line 1: enable.auto.commit is always false"),
            ("group.id=mine\n", {}, "memquorum.kafka.group"),
            ("security.protocol=ssl\nssl.ca.location=/nowhere\n", {}, "ssl.ca.location"),
            ("", {"memquorum.kafka.topic": "a,b"}, "memquorum.kafka.topic")):
        with contextlib.closing(Server(settings=settings_of(topic, properties) | more)) as server:
            server.start(wait=False)
            assert server.process.wait(MAX_WAIT_S) != 0
            assert message in server.log_text(), server.log_tail()
            assert "Hidden-word" not in server.log_text()


def _kinds_of_records(node: Node, topic: Topic) -> None:
    topic.produce([
        (0, b"user:ann:gone", b"x"), (0, b"user:ann:gone", None),
        (0, b"user:ann:empty", b"x"), (0, b"user:ann:empty", b""),
        (0, b"bob:a:b", "größer".encode()), (0, None, b"no key"),
        (0, b"user:ann:\xff", b"x"), (0, b"user:ann:" + b"k" * 2000, b"x"),
        (0, b"user:ann:binary", b"\x00\x96\xff"), (0, b"user:ann:last", b"x")])
    becomes(lambda: topic.committed(GROUP), [10, 0])
    binary = "/api/v1/memory/users/ann/keys/binary"
    refused(node.ask("GET", binary), 409, "encoding=base64")
    for encoding in ("base64", "BASE64"):
        same(node.ask("GET", f"{binary}?encoding={encoding}").ok().json["value"], "AJb/")
    with pytest.raises(grpc.RpcError, match="not UTF-8"):
        rpc(node, "Get", userId="ann", key="binary")
    same([value(node, "ann", key) for key in ("gone", "empty", "last")], [None, "", "x"])
    same(value(node, "bob", "a:b"), "größer")
    same(value(node, "default", "unknown"), "no key")
    same([metric(node, name) for name in ("applied_total", "refused_total", "lag")], [8, 2, 0])
    assert "offset 6 of partition 0 was skipped: key is not UTF-8" in node.server.log_text()


def test_failures_of_brokers_lose_and_repeat_nothing() -> None:
    with mock_cluster(2) as cluster:
        topic = cluster.topic("input", 2)
        for partition in (0, 1):
            cluster.do("partition_set_leader", topic.name, partition, 1)
        with nodes(1, settings_of(topic), name="kafka") as (node,):
            _kinds_of_records(node, topic)
            same(store(node, "ann", "last", "by REST"), 200)

            # Sends the reader back to the beginning of both partitions.
            cluster.refuse(rdkafka.FETCH, rdkafka.OFFSET_OUT_OF_RANGE, rdkafka.NOT_LEADER)
            becomes(lambda: (metric(node, "read_total") or 0) >= 20, True)
            cluster.refuse(rdkafka.OFFSET_COMMIT, rdkafka.GROUP_REFUSED)
            for partition in (0, 1):
                cluster.do("partition_set_leader", topic.name, partition, 2)
            topic.produce(sets("k", "1", range(8), 2))
            becomes(lambda: topic.committed(GROUP), [14, 4])
            expect(node, "k", "1", range(8))
            same([metric(node, name) for name in ("applied_total", "refused_total")], [16, 2])

            for number in (1, 2):
                cluster.do("broker_set_down", number)
            becomes(lambda: "input from Kafka: 127.0.0.1" in node.server.log_text(), True)
            same(node.server.stop(MAX_WAIT_S), 0)
            for number in (1, 2):
                cluster.do("broker_set_up", number)

            # Of the offsets of a group, one is behind the data and one ahead of it.
            topic.produce(sets("k", "2", range(8), 2))
            topic.commit("other", 8)
            node.server.args.append("--memquorum.kafka.group=other")
            node.server.start()
            becomes(lambda: topic.committed("other"), [18, 8])
            expect(node, "k", "2", range(8))
            same(metric(node, "applied_total"), 8)
            same(value(node, "ann", "last"), "by REST")


def _recreate(topic: Topic, records: list[Record]) -> None:
    topic.delete()
    topic.create()
    topic.produce(records)


def crashes_on_recreated_topics() -> bool:
    return 0x02040000 <= rdkafka.call("version", gives=ctypes.c_int) < 0x020a0000


def require_safe_recreation() -> None:
    if crashes_on_recreated_topics():
        raise SkipError("needs librdkafka before 2.4 or from 2.10; this one uses freed memory "
                        "when a topic is recreated")


def test_bugs_of_librdkafka_are_reported_at_startup() -> None:
    is_old = rdkafka.call("version", gives=ctypes.c_int) < 0x02060100
    for mechanism in ("SCRAM-SHA-512", "PLAIN"):
        properties = (f"security.protocol=SASL_PLAINTEXT\nsasl.mechanism={mechanism}\n"
                      f"sasl.username={USER}\nsasl.password={PASSWORD}\n")
        with mock_cluster(1) as cluster, nodes(
                1, settings_of(cluster.topic("t", 1), properties), name="kafka") as (node,):
            same("cannot authenticate to Kafka 4" in node.server.log_text(),
                 is_old and mechanism != "PLAIN")
            same("can crash this node" in node.server.log_text(), crashes_on_recreated_topics())


def test_a_restored_cluster_stays_out_of_the_group_until_it_is_resumed() -> None:
    with mock_cluster(1) as cluster:
        topic = cluster.topic("input", 1)
        with nodes(1, settings_of(topic), name="kafka") as (node,):
            replace_by_backup(node.server)
            topic.produce(sets("k", "1", range(2)))
            node.server.start()
            wait_for_suspension(node.server, "kafka")
            same([metric(node, name) for name in ("partitions", "read_total")], [0, 0])
            resume(node.server, "kafka")
            expect(node, "k", "1", range(2))


def test_a_recreated_topic_is_read_from_its_beginning() -> None:
    """By TLS and a password, in a file as Windows saves it."""
    topic = real_topic("recreated", 1)
    properties = "\ufeff" + (
        f"{HASTY}security.protocol = SASL_SSL\nssl.ca.location={broker().certificate}\n"
        f"sasl.mechanism=PLAIN \nsasl.username={USER}\nsasl.password={PASSWORD}\n"
    ).replace("\n", "\r\n")
    more = {"memquorum.kafka.bootstrap-servers": broker().guarded,
            "memquorum.kafka.group": "recreated"}
    with nodes(1, settings_of(topic, properties) | more, name="kafka") as (node,):
        topic.produce([(0, b"user:u0:large", b"x" * (4 << 20)), *sets("k", "first", range(4))])
        expect(node, "k", "first", range(4))
        becomes(lambda: metric(node, "refused_total"), 1)
        for beginning, count in (("same-length", 5), ("shorter", 3)):
            same(node.server.stop(MAX_WAIT_S), 0)
            _recreate(topic, sets("k", beginning, range(count)))
            node.server.start()
            expect(node, "k", beginning, range(count))
            same(metric(node, "new_beginnings_total"), 1)
        assert "rejoining the consumer group" not in node.server.log_text(), node.server.log_tail()
        assert "the topic was recreated" in node.server.log_text()
        assert PASSWORD not in node.server.log_text()
        offsets = "/api/v1/admin/kafka/offsets/recreated"
        refused(node.ask("DELETE", offsets), 409, "the Kafka input reads this topic")
        same(node.server.stop(MAX_WAIT_S), 0)
        node.server.args.append("--memquorum.kafka.enabled=false")
        node.server.start()
        same([node.ask("DELETE", offsets).ok().json["success"] for _ in range(2)], [True, False])


def test_a_running_node_notices_a_recreated_topic() -> None:
    require_safe_recreation()
    topic = real_topic("recreated-unnoticed", 1)
    group = {"memquorum.kafka.group": topic.name}
    with nodes(1, settings_of(topic) | group, name="kafka") as (node,):
        topic.produce(sets("k", "first", range(4)))
        expect(node, "k", "first", range(4))
        # The node's next fetch finds an offset that fits, and goes on as if nothing had happened.
        with node.server.paused():
            _recreate(topic, sets("k", "longer", range(8)))
        expect(node, "k", "longer", range(8))
        assert "rejoining the consumer group" not in node.server.log_text(), node.server.log_tail()


def test_transaction_markers_are_not_records() -> None:
    topic = real_topic("transactions", 1)
    group = {"memquorum.kafka.group": topic.name}
    topic.transact(("commit", sets("k", "old", range(3))), ("abort", sets("k", "aborted", [0])))
    with nodes(1, settings_of(topic) | group, name="kafka") as (node,):
        becomes(lambda: topic.committed(topic.name), [6])
        becomes(lambda: metric(node, "lag"), 0)
        expect(node, "k", "old", range(3))

        # The last record that was read had offset 2, where the new topic has a marker.
        same(node.server.stop(MAX_WAIT_S), 0)
        _recreate(topic, [])
        topic.transact(("commit", sets("k", "new", range(2))), ("commit", sets("k", "new", [2])))
        node.server.start()
        expect(node, "k", "new", range(3))
        same(metric(node, "new_beginnings_total"), 1)

        # A record that retention has removed does not mean that the topic is new.
        same(node.server.stop(MAX_WAIT_S), 0)
        topic.transact(("commit", sets("k", "later", [0])))
        topic.delete_records(0, 4)
        node.server.start()
        expect(node, "k", "later", [0])
        same(metric(node, "new_beginnings_total"), 0)


def test_a_consumer_of_a_deleted_topic_is_replaced() -> None:
    """librdkafka 2.0 never finishes destroying such a consumer."""
    require_safe_recreation()
    topic = real_topic("deleted", 2)
    group = {"memquorum.kafka.group": topic.name}
    with nodes(2, settings_of(topic) | group, name="kafka") as (node, peer):
        def shares() -> list[float | None]:
            return [metric(each, "partitions") for each in (node, peer)]

        topic.produce(sets("k", "old", range(4), 2))
        expect(node, "k", "old", range(4))
        becomes(shares, [1, 1])
        topic.delete()
        becomes(shares, [0, 0])
        topic.create()
        topic.produce(sets("k", "new", range(4), 2))
        expect(node, "k", "new", range(4))
        becomes(shares, [1, 1])
        # The log must report the new membership even when other warnings have reached its limit.
        topic.produce([(n % 2, b"\xff", b"") for n in range(80)])
        becomes(lambda: "suppressing further messages" in node.server.log_text(), True)
        # Without a majority the node cannot write, so it leaves the group.
        with peer.server.paused():
            # Its threads run on for a moment, and could still acknowledge the writes.
            os.waitid(os.P_PID, peer.server.pid, os.WSTOPPED)
            topic.produce(sets("k", "later", range(4), 2))
            becomes(lambda: "rejoining the consumer group" in node.server.log_text(), True)
        becomes(shares, [1, 1])
        expect(node, "k", "later", range(4))


@contextlib.contextmanager
def watched(node: Node, users: range) -> Iterator[None]:
    """Fails if a counter is ever seen to go back."""
    seen: dict[int, list[int]] = {n: [] for n in users}

    def watch(over: threading.Event) -> None:
        while not over.wait(0.02):
            for n in users:
                with contextlib.suppress(AssertionError):  # a shard without a leader
                    seen[n].append(int(value(node, f"u{n}", "count") or -1))

    with in_background(watch):
        yield
    for counts in seen.values():
        assert counts and counts == sorted(counts), counts


def test_three_nodes_apply_each_record_once() -> None:
    topic = real_topic("memquorum-input", 3)
    users = range(12)

    def count(start: int, end: int) -> None:
        topic.produce(one for n in range(start, end) for one in sets("count", str(n), users, 3))

    with nodes(3, settings_of(topic), name="kafka") as three:
        becomes(lambda: [metric(node, "partitions") for node in three], [1, 1, 1])
        subprocess.run(["kcat", "-b", topic.servers, "-t", topic.name, "-P", "-K=", "-p0"],
                       input=b"user:user123:mykey=hello\n", check=True, timeout=MAX_WAIT_S)
        becomes(lambda: value(three[0], "user123", "mykey"), "hello")
        shard = three[0].ask("GET", "/api/v1/memory/shards").json["shards"][0]
        victim, left, other = sorted(three, key=lambda node: not shard["leaderId"].endswith(
            f"{node.grpc_port}"))

        with watched(left, range(4)):
            # Of one shard: the others stay behind, so who takes over reads these again.
            topic.produce(sets("k", "by Kafka", (0, 4, 8), 3))
            expect(left, "k", "by Kafka", (0, 4, 8))
            for n in (0, 4, 8):
                same(store(left, f"u{n}", "k", "by REST"), 200)
            count(0, 1500)
            victim.server.kill9()
            count(1500, 2000)
            expect(left, "count", "1999", users)
            becomes(lambda: topic.committed(GROUP), [8002, 8001, 8001])

        # Without a majority nothing is committed, and what is proposed has an unknown outcome.
        with other.server.paused():
            count(2000, 2001)
            assert store(left, "u0", "probe", "x") != 200
            same(topic.committed(GROUP), [8002, 8001, 8001])
        expect(left, "count", "2000", users)
        becomes(lambda: topic.committed(GROUP), [8006, 8005, 8005])
        expect(other, "k", "by REST", (0, 4, 8))
        same([metric(node, "new_beginnings_total") for node in (left, other)], [0, 0])
