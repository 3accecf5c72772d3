"""Java SDKs with an encryption plug-in: they see plain text, the server never does."""

import hashlib
import json
from contextlib import closing
from typing import Any

import pytest

from clients.support.accounts import ask
from clients.support.sdks import running
from harness.support.cluster import Cluster
from harness.support.server import Server
from harness.support.stored_bytes import files_with
from system.cluster.network import Loopback
from system.upgrade import contents

MAX_WAIT_S = 60
NAME = {"dataId": "cipher-aes-database.properties", "group": "SECRETS"}
SECRET = "password=Tr0ub4dor"
FIRST, SECOND = f"{SECRET}&1\n密码\n", f"{SECRET}&2"

pytestmark = pytest.mark.usefixtures("no_snapshots")


def held(node: Server) -> dict[str, str]:
    """What a client without the plug-in gets."""
    status, headers, body = contents.ask(
        node.address, contents.Request("GET", "/v1/cs/configs", NAME))
    assert status == 200 and headers["Encrypted-Data-Key"] and SECRET.encode() not in body
    return {"content": body.decode(), "encryptedDataKey": headers["Encrypted-Data-Key"]}


def replaced_last(node: Server) -> dict[str, str]:
    def history(**more: str) -> Any:
        return json.loads(ask(node, "GET", "/v1/cs/history", **NAME, **more))

    row = history(nid=history(search="accurate")["pageItems"][0]["id"])
    return {member: row[member] for member in ("content", "encryptedDataKey")}


def exchange(nodes: list[Server], writing: str, reading: str) -> None:
    here, there = nodes[0], nodes[-1]
    with running(writing, here.address) as writer, running(reading, there.address) as reader:
        def arrives(content: str | None) -> None:
            reader.await_event("it", lambda received: received == content, MAX_WAIT_S, content)
            assert reader.call("get", **NAME) == content

        reader.call("listen", tag="it", **NAME)
        assert writer.call("publish", content=FIRST, **NAME)
        arrives(FIRST)
        first = held(there)
        md5 = hashlib.md5(first["content"].encode()).hexdigest()
        assert writer.call("publish", content=SECOND, casMd5=md5, **NAME)
        arrives(SECOND)
        assert held(there)["encryptedDataKey"] != first["encryptedDataKey"]
        assert replaced_last(there) == first
        assert ask(here, "POST", "/v1/cs/configs", **NAME, **first) == "true"
        arrives(FIRST)
        assert writer.call("remove", **NAME)
        arrives(None)
        assert reader.events("it") == [FIRST, SECOND, FIRST, None], reader.events("it")
    assert files_with(there.data, first["content"].encode())
    for node in nodes:
        assert not files_with(node.data, SECRET.encode())


def test_one_node() -> None:
    with Server(name="cipher", ready_s=MAX_WAIT_S) as node:
        exchange([node], "java2", "java3")


def test_three_nodes() -> None:
    with closing(Loopback(3)) as network, Cluster.on_network(network, "cipher") as cluster:
        exchange(cluster.nodes, "java3", "java2")
