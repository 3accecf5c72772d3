"""A bridge to Nacos through elections, a lost majority, outages, restores and new credentials."""

import shutil
import tempfile
from pathlib import Path

import pytest

from apis.bridge.support import (
    BRIDGING,
    CONCURRENCY,
    MAX_WAIT_S,
    STRICT,
    Bridge,
    Registry,
    eventually,
    findings,
    logged_in,
    nacos_at,
)
from harness.support.cluster import Cluster
from harness.support.http_client import fetch
from harness.support.restoring import musterctl, replace_by_backup, resume, wait_for_suspension
from harness.support.server import Server, wait_until

pytestmark = [pytest.mark.concurrent(**CONCURRENCY), pytest.mark.process("failures")]
OPEN = {"bridge.enabled": "true", "storage.partitions": 2}


def fill(old: Registry, new: Registry) -> None:
    old.register("web", 1)
    new.register("web", 2)
    old.publish("a", "1").ok()
    eventually(lambda: (old.ports("web"), new.ports("web"), new.config("a")), ([1, 2], [1, 2], "1"))


def heartbeats_received(old: Registry) -> float:
    lines = old.call("GET", "/actuator/prometheus").ok().text.splitlines()
    return sum(float(line.split()[-1]) for line in lines
               if "seconds_count" in line and '/v3/client/ns/instance"' in line)


def test_copies_survive_an_election_and_a_lost_majority() -> None:
    with logged_in(STRICT) as (_, old), Cluster.on_loopback(3, settings=OPEN) as cluster:
        cluster.wait_all_up()
        bridges = {node: Bridge(Registry(node.address)) for node in cluster.nodes}

        def leader() -> Server:
            return wait_until(lambda: [node for node in bridges if bridges[node].metric("up")],
                              MAX_WAIT_S, "a node runs the bridge", 0.2)[0]

        bridge = bridges[cluster.nodes[0]]
        bridge.add(nacos_at(old.address))
        fill(old, bridge.muster)
        eventually(lambda: [side.muster.ports("web") for side in bridges.values()], [[1, 2]] * 3)
        first = leader()
        first.kill9()
        del bridges[first]
        second = leader()
        bridges[second].wait_for(state="running", lagMs=0)
        assert bridges.pop(second).metric("writes_total") == 0
        (bridge,) = bridges.values()
        old.register("web", 3)
        eventually(lambda: bridge.muster.ports("web"), [1, 2, 3])
        old.delete("a").ok()
        bridge.wait_for(heldRemovals=1)
        # This node does not lead.
        assert "1 (public/G/a)" in bridge.call("POST", "/confirm").ok().text
        eventually(lambda: bridge.muster.config("a"), None)
        second.kill9()
        before = heartbeats_received(old)
        wait_until(lambda: heartbeats_received(old) > before, MAX_WAIT_S, "a heartbeat", 1)
        assert old.ports("web") == bridge.muster.ports("web") == [1, 2, 3]


def test_held_removal_outlasts_other_changes_and_a_restart() -> None:
    with logged_in(STRICT) as (_, old), Server(settings=OPEN, ready_s=MAX_WAIT_S) as server:
        bridge = Bridge(Registry(server.address))
        bridge.add(nacos_at(old.address))
        for port in range(1, 11):
            old.register("web", port)
        bridge.wait_for(remoteProviders=10)
        for port in range(1, 11):
            old.deregister("web", port)
        bridge.wait_for(heldRemovals=10)
        for port in range(1, 31):
            old.register("other", port)
        eventually(lambda: len(bridge.muster.ports("other")), 30)
        server.kill9()
        server.start()
        bridge.wait_for(state="running", heldRemovals=10)
        bridge.call("POST", "/confirm").ok()
        eventually(lambda: bridge.muster.ports("web"), [])


def test_confirmation_without_effect_fails() -> None:
    with logged_in(STRICT) as (remote, old), Server(settings=OPEN, ready_s=MAX_WAIT_S) as server:
        bridge = Bridge(Registry(server.address))
        bridge.add(nacos_at(old.address))
        fill(old, bridge.muster)
        bridge.call("POST", "/cutover").ok()
        bridge.muster.delete("a").ok()
        bridge.wait_for(heldRemovals=1)
        remote.kill9()
        bridge.wait_for(state="failing")
        assert "may not all have been carried out" in bridge.call("POST", "/confirm").text
        server.kill9()
        old = Registry.log_in(remote.start().address)
        server.start()
        bridge.wait_for(state="running", heldRemovals=1, unfinishedConfirmations=0)
        bridge.call("POST", "/confirm").ok()
        assert old.config("a") is None


def test_member_without_the_setting_is_reported() -> None:
    enabled, other = (Server(settings={**OPEN, "bridge.enabled": value}, ready_s=MAX_WAIT_S)
                      for value in ("true", "false"))
    with logged_in(STRICT) as (_, old), Cluster([enabled, other]) as cluster:
        cluster.wait_all_up()
        Bridge(Registry(enabled.address)).call("POST", "", nacos_at(old.address)).ok()
        wait_until(lambda: f"{other.address} does not respond for bridges"
                   in musterctl(enabled, "status", "--node", enabled.address),
                   MAX_WAIT_S, "the status names the member", 1)


def test_nacos_returns_without_its_data() -> None:
    with logged_in(STRICT) as (server, old), logged_in(BRIDGING) as (_, new):
        bridge = Bridge(new)
        bridge.add(nacos_at(old.address))
        fill(old, new)
        server.kill9()
        bridge.wait_for(state="failing")
        assert bridge.call("DELETE").status == 409
        assert bridge.call("POST", "/cutover").status == 409
        shutil.rmtree(server.data)
        server.data.mkdir()
        old = Registry.log_in(server.start().address)
        bridge.wait_for(state="running", remoteProviders=0, heldRemovals=1)
        eventually(lambda: old.ports("web"), [2])
        assert (new.ports("web"), new.config("a")) == ([1, 2], "1")
        bridge.call("POST", "/cutover", force="true").ok()
        eventually(lambda: old.config("a"), "1")
        server.kill9()
        bridge.wait_for(state="failing")
        bridge.remove(abandon="true")
        eventually(lambda: new.ports("web"), [2])


def test_restore_suspends_the_bridge() -> None:
    with logged_in(STRICT) as (_, old), Server(settings=OPEN, ready_s=MAX_WAIT_S) as server:
        new = Registry(server.address)
        bridge = Bridge(new)
        bridge.add(nacos_at(old.address))
        fill(old, new)
        bridge.call("POST", "/cutover").ok()
        replace_by_backup(server)
        old.publish("a", "after the backup").ok()
        wait_for_suspension(server.start(), "bridges")
        bridge.wait_for(state="suspended")
        assert "resume bridges" in bridge.call("GET", "/verify").text
        assert "Remote providers:  unknown" in musterctl(server, "bridge", "status", "--node",
                                                         new.address)
        assert bridge.call("POST", "/confirm").status == 409
        assert bridge.call("DELETE", force="true").status == 409
        assert (old.ports("web"), old.config("a")) == ([1, 2], "after the backup")
        resume(server, "bridges")
        bridge.wait_for(state="running", heldRemovals=1)
        assert old.config("a") == "after the backup"
        bridge.call("POST", "/confirm").ok()
        bridge.wait_for(conflicts=1, heldRemovals=0)
        new.publish("a", "2").ok()
        eventually(lambda: old.config("a"), "2")
        eventually(lambda: "has conflicts" in musterctl(server, "status", "--node", new.address),
                   True)


def test_namespace_of_another_bridge_is_not_called_unlisted() -> None:
    with logged_in(STRICT) as (_, old), logged_in(BRIDGING) as (_, new):
        bridge = Bridge(new)
        Bridge(new, "other").add(nacos_at(old.address, "late"))
        bridge.add(nacos_at(old.address))
        new.within("late").register("web", 2)
        old.within("late").call("POST", "/v3/admin/core/namespace", namespaceName="x").ok()
        eventually(lambda: "other already copies" in str(bridge.status()["problems"]), True)
        assert bridge.status()["skipped"] == []
        assert bridge.call("GET", "/verify").ok().json["skipped"] == []


def test_new_namespace_password_and_tls() -> None:
    with tempfile.TemporaryDirectory() as folder, logged_in(BRIDGING) as (server, new):
        musterctl(server, "tls", "init", "--dir", folder, "--node", "127.0.0.1")
        with logged_in({**STRICT, "tls.cert": f"{folder}/127.0.0.1.crt",
                        "tls.key": f"{folder}/127.0.0.1.key",
                        "tls.compatibility": "true"}) as (_, old):
            bridge, settings = Bridge(new), nacos_at(f"https://{old.address}")
            assert "certificate" in bridge.call("POST", "", settings).text
            connection = settings["connection"]
            connection["ca"] = Path(folder, "ca.crt").read_text()
            connection["urls"].insert(0, "https://127.0.0.1:1")
            bridge.add(settings)
            new.within("late").register("web", 2)
            eventually(lambda: "create it there" in str(bridge.status()["skipped"]), True)
            old.within("late").call("POST", "/v3/admin/core/namespace", namespaceName="x").ok()
            fill(old.within("late"), new.within("late"))
            bridge.wait_for(skipped=[], problems=[{"subject": "https://127.0.0.1:1/nacos",
                                                   "message": "127.0.0.1:1: Connection refused"}])
            old.call("PUT", "/v3/auth/user", username="nacos", newPassword="Changed-pass-2").ok()
            bridge.wait_for(state="failing")
            assert new.within("late").ports("web") == [1, 2]
            assert bridge.call("PUT", "", connection).status == 409
            bridge.call("PUT", "", {"secret": "Changed-pass-2"}).ok()
            bridge.wait_for(state="running")


def test_another_system_is_refused() -> None:
    with (logged_in(STRICT) as (_, old), logged_in(STRICT) as (_, staging),
          logged_in(BRIDGING) as (_, new)):
        for number in range(6):
            old.publish(f"c{number}", "production").ok()
            staging.publish(f"c{number}", "staging").ok()
        bridge, settings = Bridge(new), nacos_at(old.address)
        connection = settings["connection"]
        mixed = {**connection, "urls": [old.address, staging.address]}
        assert "another system" in bridge.call("POST", "", {**settings, "connection": mixed}).text
        bridge.add(settings)
        eventually(lambda: new.config("c5"), "production")
        moved = {**connection, "urls": [staging.address]}
        assert "another system" in bridge.call("PUT", "", moved).text
        bridge.call("PUT", "", moved, newSystem="true", dryRun="true").ok()
        assert old.address in bridge.status()["urls"][0]
        bridge.call("PUT", "", moved, newSystem="true").ok()
        bridge.wait_for(state="running", heldRemovals=6)
        assert new.config("c0") == "production"
        bridge.call("POST", "/confirm").ok()
        eventually(lambda: new.config("c0"), "staging")


def test_differences_become_a_warning() -> None:
    with logged_in(STRICT) as (_, old), Server(
            settings={**OPEN, "bridge.verify-interval-seconds": 1}, ready_s=MAX_WAIT_S) as server:
        bridge = Bridge(Registry(server.address))
        old.register("web", 1, enabled="false")
        bridge.add(nacos_at(old.address))
        eventually(lambda: findings(bridge.status()["differences"]), [
            "public/DEFAULT_GROUP/web: its providers are running, but they are disabled on both "
            "sides, so they get no calls"])
        eventually(lambda: bridge.metric("differences"), 1)
        eventually(lambda: "bridge_sides_differ" in fetch(
            "GET", server.url("/muster/v1/cluster/status", "")).text, True)
        old.register("web", 1)
        bridge.wait_for(differences=[])
