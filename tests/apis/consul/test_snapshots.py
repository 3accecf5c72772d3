"""On a cluster with Nacos' accounts and without ACLs: what Consul's API reaches of Nacos."""

import contextlib
import hashlib
import io
import random
import socket
import tarfile
from collections.abc import Iterator
from typing import Any

import pytest

from apis.consul.consul_cluster import ConsulCluster, contents, fill, three_nodes
from apis.consul.data_set import CONFIGS, Ends, both_ends
from clients.support.accounts import READING, Admin, RefusedError, User
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S
from harness.support.consul_waiting import hold
from harness.support.http_client import receive
from harness.support.server import wait_until

pytestmark = pytest.mark.process("access control")


@pytest.fixture(scope="module")
def cluster() -> Iterator[ConsulCluster]:
    with three_nodes("accounts", {"core.auth.enabled": "true"}) as running:
        yield running


def can_log_in(admin: Admin) -> bool:
    """Creates the administrator first. On a busy machine that request can time out with an
    unknown outcome, so only a login shows that the account exists."""
    with contextlib.suppress(RefusedError, OSError):
        admin.create()
    with contextlib.suppress(RefusedError, OSError):
        return bool(admin.token())
    return False


@pytest.fixture(scope="module")
def admin(cluster: ConsulCluster) -> Admin:
    account = Admin(cluster.nodes[0])
    wait_until(lambda: can_log_in(account), 2 * MAX_WAIT_S, "the administrator logs in", 1)
    return account


@pytest.fixture(scope="module")
def ends(cluster: ConsulCluster, admin: Admin) -> Iterator[Ends]:
    with both_ends(cluster, admin.me) as connected:
        yield connected


def _without_indexes(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: _without_indexes(each) for name, each in value.items()
                if name not in ("CreateIndex", "ModifyIndex")}
    return list(map(_without_indexes, value)) if isinstance(value, list) else value


def test_accounts_hide_configs_but_not_services(ends: Ends) -> None:
    same(ends.nacos("publish", dataId="closed", content="secret"), True)
    ends.by_nacos("web", "127.0.21.1")
    ends.both_list("web", "127.0.21.1")
    key = f"{CONFIGS}/closed"
    for node, api in enumerate(ends.cluster.apis):
        same(ends.consul("get", node, name=key), None)
        for target in (f"/v1/kv/{CONFIGS}/?recurse", "/v1/kv/nacos/?keys&separator=/"):
            same((target, api.call("GET", target).status), (target, 404))
    for method in ("PUT", "DELETE"):
        ends.cluster.apis[0].call(method, f"/v1/kv/{key}", "changed")
        same(ends.nacos("get", dataId="closed"), "secret")


def _with_a_wrong_byte(archive: bytes) -> bytes:
    """A sound gzip and tar: only the sums tell."""
    changed = io.BytesIO()
    with (tarfile.open(fileobj=io.BytesIO(archive)) as old,
          tarfile.open(fileobj=changed, mode="w:gz", compresslevel=1) as new):
        files = {each.name: bytearray(file.read()) for each in old
                 if (file := old.extractfile(each))}
        same(sorted(files), ["SHA256SUMS", "meta.json", "state.bin"])
        state = files["state.bin"]
        assert hashlib.sha256(state).hexdigest().encode() in files["SHA256SUMS"]
        state[len(state) // 2] ^= 1
        for each in old:
            new.addfile(each, io.BytesIO(files[each.name]))
    return changed.getvalue()


def test_broken_restore_changes_nothing(ends: Ends) -> None:
    api = ends.cluster.apis[1]
    api.put("/v1/kv/padding", random.randbytes(100_000))
    archive = api.ok("GET", "/v1/snapshot").body
    half = archive[:len(archive) // 2]
    fill(api, "newer")
    before = contents(api, "newer")
    with socket.create_connection(("127.0.0.1", api.port), MAX_WAIT_S) as link:
        link.sendall(b"PUT /v1/snapshot HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%b"
                     % (len(archive), half))
        link.shutdown(socket.SHUT_WR)
        with contextlib.suppress(ConnectionResetError):
            assert not link.recv(100).startswith(b"HTTP/1.1 200")
    for broken in (half, archive[:-4], _with_a_wrong_byte(archive)):
        same(api.call("PUT", "/v1/snapshot", broken).status, 500)
    for each in ends.cluster.apis:
        same(contents(each, "newer"), before)


def test_restore_brings_back_consuls_data_only(ends: Ends, admin: Admin) -> None:
    cluster, api = ends.cluster, ends.cluster.apis[0]
    fill(api, "saved")
    # More than one request, or one entry of the log, usually holds.
    bulk = {f"/v1/kv/bulk/{number}": random.randbytes(500_000) for number in range(8)}
    for key, value in bulk.items():
        api.put(key, value)
    saved = _without_indexes(contents(api, "saved"))
    archive = ends.consul("save")
    fill(api, "saved-later")
    api.ok("DELETE", "/v1/kv/bulk?recurse")
    api.put("/v1/agent/service/deregister/saved")
    api.put("/v1/kv/saved/bytes", "later")
    user = admin.add(User("later"), READING)
    same(ends.nacos("publish", dataId="later", content="stays"), True)
    ends.by_nacos("later", "127.0.24.1")
    index, waiting = api.ok("GET", "/v1/kv/saved?keys").index, hold(api, "/v1/kv/saved/bytes?raw")

    ends.consul("restore", cluster.leader() - 1, archive=archive)
    same(receive(waiting).body, bytes(range(256)))
    cluster.everywhere(lambda each: _without_indexes(contents(each, "saved")), saved)
    assert api.ok("GET", "/v1/kv/saved?keys").index > index, "the index has not grown"
    assert all(api.ok("GET", f"{key}?raw").body == value for key, value in bulk.items())
    ends.add_client("later", 0, user=user)
    becomes(lambda: ends.nacos("get", client="later", dataId="later"), "stays")
    ends.both_list("later", "127.0.24.1")
    becomes(lambda: [ends.in_nacos(name) for name in ("saved-later", "saved")],
            [[], ["127.0.0.1", "127.0.30.2"]])
