"""py-consul against the port and with the management token that are its arguments."""

import concurrent.futures
import importlib
import sys

# By name: the type checker would take tests/apis/consul for it.
library = importlib.import_module("consul")
PORT, TOKEN = int(sys.argv[1]), sys.argv[2]
client = library.Consul("127.0.0.1", PORT, TOKEN)


def keys() -> None:
    assert client.kv.get("py/a b")[1] is None
    assert client.kv.put("py/a b", "一", cas=0, flags=7)
    assert not client.kv.put("py/a b", "x", cas=0)
    index, entry = client.kv.get("py/a b")
    assert (entry["Value"].decode(), entry["Flags"], entry["ModifyIndex"]) == ("一", 7, int(index))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(library.Consul("127.0.0.1", PORT, TOKEN).kv.get, "py/a b", index)
        client.kv.put("py/a b", b"\0\xff")
        assert waiting.result()[1]["Value"] == b"\0\xff"
    assert client.kv.put("py/t/x", None)
    assert client.kv.get("py/", keys=True, separator="/")[1] == ["py/a b", "py/t/"]
    assert client.kv.delete("py/", recurse=True)
    assert client.kv.get("py/", recurse=True)[1] is None


def locks() -> None:
    one, other = (client.session.create(ttl=600, lock_delay=0) for _ in range(2))
    assert client.kv.put("py/lock", "one", acquire=one)
    assert not client.kv.put("py/lock", "other", acquire=other)
    assert client.session.renew(one)["ID"] == one
    assert client.session.destroy(one)
    assert client.kv.put("py/lock", "other", acquire=other)


def services() -> None:
    assert client.agent.service.register("py", "py-1", "127.0.0.1", 80, tags=["a"],
                                         meta={"b": "c"}, check=library.Check.ttl("10m"))
    index, found = client.health.service("py", passing=True)
    assert found == []
    assert client.agent.check.ttl_pass("service:py-1", "fine")
    while not found:
        index, found = client.health.service("py", index=index, passing=True, tag="a")
    assert found[0]["Service"]["Meta"] == {"b": "c"}
    assert client.catalog.services()[1]["py"] == ["a"]
    assert client.agent.service.deregister("py-1")
    assert "py-1" not in client.agent.services()


def permissions() -> None:
    try:
        library.Consul("127.0.0.1", PORT).kv.put("py/denied", "x")
    except library.ACLPermissionDenied:
        return
    raise AssertionError("written without a token")


for case in (keys, locks, services, permissions):
    case()
