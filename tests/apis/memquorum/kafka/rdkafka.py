"""What the tests need of librdkafka: a producer, a look at groups, and its mock cluster."""

import contextlib
import ctypes
from collections.abc import Iterable, Iterator
from ctypes import POINTER, c_char_p, c_int, c_int16, c_int32, c_int64, c_size_t, c_void_p
from typing import Any

from harness.support.api_nodes import MAX_WAIT_S

LIBRARY = ctypes.CDLL("librdkafka.so.1")
TIMEOUT_MS = MAX_WAIT_S * 1000
PRODUCER, CONSUMER = 0, 1
COPY = 2
# Kinds of requests, and errors, by their numbers in Kafka's protocol.
FETCH, OFFSET_COMMIT = 1, 8
OFFSET_OUT_OF_RANGE, NOT_LEADER, GROUP_REFUSED = 1, 6, 30
# A partition, a key and a value.
Record = tuple[int, bytes | None, bytes | None]


class Place(ctypes.Structure):
    _fields_ = (("topic", c_char_p), ("partition", c_int32), ("offset", c_int64))


def call(name: str, *arguments: Any, gives: Any = None) -> Any:
    function = LIBRARY[f"rd_kafka_{name}"]
    function.restype = gives
    return function(*(each.encode() if isinstance(each, str) else each for each in arguments))


def made(name: str, *arguments: Any) -> c_void_p:
    address = call(name, *arguments, gives=c_void_p)
    assert address, f"{name} failed"
    return c_void_p(address)


def done(name: str, *arguments: Any) -> None:
    code = call(name, *arguments, gives=c_int)
    assert code == 0, f"{name}: {call('err2str', code, gives=c_char_p)}"


@contextlib.contextmanager
def client(kind: int, properties: dict[str, str]) -> Iterator[c_void_p]:
    conf, why = made("conf_new"), ctypes.create_string_buffer(512)
    for name, value in {"log_level": "0", **properties}.items():
        done("conf_set", conf, name, value, why, c_size_t(len(why)))
    handle = made("new", kind, conf, why, c_size_t(len(why)))
    try:
        yield handle
    finally:
        call("destroy", handle)


class Topic:
    def __init__(self, servers: str, name: str, partitions: int) -> None:
        self.servers, self.name, self.partitions = servers, name, partitions

    def produce(self, records: Iterable[Record]) -> None:
        with client(PRODUCER, {"bootstrap.servers": self.servers, "enable.idempotence": "true",
                               "message.max.bytes": "8000000"}) as handle:
            topic = made("topic_new", handle, self.name, None)
            for partition, key, value in records:
                done("produce", topic, partition, COPY, value, c_size_t(len(value or b"")),
                     key, c_size_t(len(key or b"")), None)
            done("flush", handle, TIMEOUT_MS)
            call("topic_destroy", topic)

    def transact(self, *transactions: tuple[str, Iterable[Record]]) -> None:
        """Each is "commit" or "abort", with its records. Its marker takes one more offset."""
        with client(PRODUCER, {"bootstrap.servers": self.servers,
                               "transactional.id": self.name}) as handle:
            def step(name: str, *arguments: Any) -> None:
                error = call(name, handle, *arguments, gives=c_void_p)
                assert not error, call("error_string", c_void_p(error), gives=c_char_p)

            topic = made("topic_new", handle, self.name, None)
            step("init_transactions", TIMEOUT_MS)
            for ending, records in transactions:
                step("begin_transaction")
                for partition, key, value in records:
                    done("produce", topic, partition, COPY, value, c_size_t(len(value or b"")),
                         key, c_size_t(len(key or b"")), None)
                done("flush", handle, TIMEOUT_MS)
                step(f"{ending}_transaction", TIMEOUT_MS)
            call("topic_destroy", topic)

    def delete_records(self, partition: int, before: int) -> None:
        places = made("topic_partition_list_new", 1)
        call("topic_partition_list_add", places, self.name, partition,
             gives=POINTER(Place)).contents.offset = before
        self._administer("DeleteRecords", made("DeleteRecords_new", places))

    def _administer(self, what: str, order: c_void_p) -> None:
        with client(PRODUCER, {"bootstrap.servers": self.servers}) as handle:
            queue = made("queue_new", handle)
            call(what, handle, ctypes.byref(order), c_size_t(1), None, queue)
            event = made("queue_poll", queue, TIMEOUT_MS)
            try:
                done("event_error", event)
            finally:
                call("event_destroy", event)
                call("queue_destroy", queue)

    def create(self) -> None:
        self._administer("CreateTopics",
                         made("NewTopic_new", self.name, self.partitions, 1, None, c_size_t(0)))

    def delete(self) -> None:
        self._administer("DeleteTopics", made("DeleteTopic_new", self.name))

    @contextlib.contextmanager
    def _group(self, group: str) -> Iterator[tuple[c_void_p, c_void_p, list[Place]]]:
        places = made("topic_partition_list_new", self.partitions)
        each = [call("topic_partition_list_add", places, self.name, partition,
                     gives=POINTER(Place)).contents for partition in range(self.partitions)]
        with client(CONSUMER, {"bootstrap.servers": self.servers, "group.id": group}) as handle:
            yield handle, places, each

    def committed(self, group: str) -> list[int]:
        with self._group(group) as (handle, places, each):
            done("committed", handle, places, TIMEOUT_MS)
            return [max(place.offset, 0) for place in each]

    def commit(self, group: str, offset: int) -> None:
        with self._group(group) as (handle, places, each):
            for place in each:
                place.offset = offset
            done("commit", handle, places, 0)


class MockCluster:
    """On loopback, in threads of this process. Brokers are numbered from 1."""

    def __init__(self, handle: c_void_p) -> None:
        self._handle = handle
        self.servers = call("mock_cluster_bootstraps", handle, gives=c_char_p).decode()

    def do(self, what: str, *arguments: Any) -> None:
        done(f"mock_{what}", self._handle, *arguments)

    def topic(self, name: str, partitions: int) -> Topic:
        self.do("topic_create", name, partitions, 1)
        return Topic(self.servers, name, partitions)

    def refuse(self, request: int, *errors: int) -> None:
        """The next requests of that kind get these errors, one each."""
        call("mock_push_request_errors_array", self._handle, c_int16(request),
             c_size_t(len(errors)), (c_int * len(errors))(*errors))


@contextlib.contextmanager
def mock_cluster(brokers: int) -> Iterator[MockCluster]:
    with client(PRODUCER, {}) as owner:
        handle = made("mock_cluster_new", owner, brokers)
        try:
            yield MockCluster(handle)
        finally:
            call("mock_cluster_destroy", handle)
