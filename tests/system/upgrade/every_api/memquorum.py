"""MemQuorum's values, streams and consumer groups."""

import subprocess

from harness.support import grpc_curl
from harness.support.nacos_payload import field
from system.upgrade.exchanges import Client, Read, port

STREAMS = "/com.github.sydowma.memquorum.PartitionService"


def write(shared: Client, tag: str) -> None:
    values(shared.but(prefix="/api/v1/memory"), tag)
    streams(shared.but(api="grpc", prefix=STREAMS), tag)


def values(api: Client, tag: str) -> None:
    # Consecutive names are in different shards.
    for user in (f"{tag}1", f"{tag}2", f"{tag}3"):
        keys = f"/users/{user}/keys"
        for key, value in (("name", f"{user} \u4e00"), ("empty", ""), ("deleted", "x")):
            api.write("POST", f"{keys}/{key}", {"value": value})
        api.write("DELETE", f"{keys}/deleted")
        api.read(user, f"{keys}/name")
        api.read("empty", keys)


def streams(api: Client, tag: str) -> None:
    """The messages are those of proto/doors/memquorum.proto; all are for shard 0."""
    topic = field(1, tag.encode())
    for value in (b"first entry", b"last entry"):
        entry = field(1, b"key") + field(2, value)
        api.write("POST", "/Produce", (topic + field(3, entry)).hex())
    api.reads.append(Read(api.call("POST", "/Read", topic.hex()), "last entry"))

    # The server stores the group when it serves its first member.
    command = grpc_curl.command(port("grpc", api.node), f"{STREAMS}/Subscribe", api.headers)
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as curl:
        assert curl.stdin and curl.stdout
        curl.stdin.write(grpc_curl.framed(topic + field(2, b"readers")))
        curl.stdin.close()
        received = curl.stdout.read(1)
        curl.terminate()
    assert received, "the subscription delivered no entry"
