"""Streams of entries on one node."""


from apis.memquorum.clients import ok, refused, rpc, single
from apis.memquorum.streams import produce, take
from harness.support.api_nodes import Node
from harness.support.assertions import in_parallel
from harness.support.grpc_stubs import code_of


def test_entries_are_read_by_offset(node: Node) -> None:
    assert produce(node, "log", b"\xff", b"", b"c") == [0, 1, 2]
    got = rpc(node, "Read", topic="log", offset=1, count=1).entries
    assert [each.value for each in got] == [b""] and got[0].timestamp > 0
    assert len(rpc(node, "Read", topic="log").entries) == 3
    assert not rpc(node, "Read", topic="log", offset=3).entries
    assert not rpc(node, "Read", topic="log", partition=1).entries
    assert code_of(lambda: rpc(node, "Read", topic="log", partition=16)) == "NOT_FOUND"
    assert code_of(lambda: rpc(node, "Read", topic="log", offset=-1)) == "INVALID_ARGUMENT"
    assert code_of(lambda: rpc(node, "Produce", topic="log")) == "INVALID_ARGUMENT"


def test_a_topic_is_deleted_from_every_shard(node: Node) -> None:
    topics = "/api/v1/admin/topics"

    def listed() -> dict[str, tuple[list[int], int, int]]:
        return {each["topic"]: (each["partitions"], each["entries"], each["groups"])
                for each in ok(node.ask("GET", topics))["topics"]}

    produce(node, "old", b"1", b"2")
    produce(node, "old", b"3", partition=9)
    produce(node, "older", b"4")
    stream = rpc(node, "Subscribe", topic="old", groupId="g")
    assert take(stream, 2) == [b"1", b"2"]
    assert listed()["old"] == ([0, 9], 3, 1)
    refused(node.ask("DELETE", f"{topics}/old", headers={"Origin": "http://page.example"}), 403,
            "web pages")
    assert ok(node.ask("DELETE", f"{topics}/old")) == {"success": True}
    assert not rpc(node, "Read", topic="old", partition=9).entries
    assert listed()["older"] == ([0], 1, 0)
    # The subscriber's position is beyond the end of the new stream.
    assert produce(node, "old", b"new") == [0]
    assert take(stream, 1) == [b"new"]
    stream.cancel()
    assert ok(node.ask("DELETE", f"{topics}/unknown")) == {"success": False}


def test_a_negative_partition_is_a_hash() -> None:
    """user123 is in shard 7 of 16."""
    node, entry = single(), {"key": "user:user123:session", "value": b"v", "timestamp": 5}
    rpc(node, "Produce", topic="user123", partition=-1, entry=entry)
    for partition in (7, -1):
        got = rpc(node, "Read", topic="user123", partition=partition).entries
        assert [(each.key, each.timestamp) for each in got] == [(entry["key"], 5)]


def test_sync_stores_an_offset_once() -> None:
    def sync(offset: int, value: bytes) -> bool:
        return rpc(single(), "Sync", offset=offset, entry={"key": "bob", "value": value}).success

    assert [sync(0, b"a"), sync(0, b"a"), sync(0, b"b"), sync(2, b"c"), sync(1, b"b")] == [
        True, True, False, False, True]
    assert take(rpc(single(), "Read", partition=5).entries, 9) == [b"a", b"b"]


def test_a_consumer_group_resumes_at_its_offset(node: Node) -> None:
    produce(node, "news", b"1", b"2")
    first = rpc(node, "Subscribe", topic="news", groupId="g")
    assert take(first, 2) == [b"1", b"2"]
    second = rpc(node, "Subscribe", topic="news", groupId="g")
    other = rpc(node, "Subscribe", topic="news", groupId="h")
    second.initial_metadata()
    produce(node, "news", b"3")
    assert take(first, 1) == [b"3"]
    first.cancel()
    # Behind the cancellation, on the same connection.
    rpc(node, "HealthCheck")
    produce(node, "news", b"4")
    assert take(second, 1) == [b"4"]
    assert take(other, 4) == [b"1", b"2", b"3", b"4"]
    second.cancel()
    other.cancel()
    assert code_of(lambda: next(rpc(node, "Subscribe", topic="news"))) == "INVALID_ARGUMENT"


def test_a_late_reader_misses_nothing() -> None:
    """More than a stream's queue and gRPC's windows hold."""
    node, count = single(), 300
    stream = rpc(node, "Subscribe", topic="heavy", groupId="g")
    values = [b"%d " % n + bytes(100_000) for n in range(count)]
    offsets = in_parallel(lambda value: produce(node, "heavy", value)[0], values, threads=16)
    assert sorted(offsets) == list(range(count))
    assert take(stream, count) == [value for _, value in sorted(zip(offsets, values, strict=True))]
    stream.cancel()
