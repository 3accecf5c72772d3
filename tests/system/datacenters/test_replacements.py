"""Restored, cloned and rebuilt datacenters, and decisions that are taken back."""

import json
import shutil
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path

import pytest

from system.backup.recovery import cluster_id, offline
from system.datacenters.world import Node, World, becomes, datacenters

pytestmark = pytest.mark.usefixtures("network_namespaces")


def share_shop(world: World, count: int) -> dict[str, str]:
    """dc1 is the home, and dc2 has the copy."""
    one, two = world["dc1"], world["dc2"]
    two.federation("add", typed=one.federation("token").encode())
    written = {f"c{number}": "first" for number in range(count)}
    for name, content in written.items():
        one.write("shop", name, content)
    one.federation("export", "--configs", "shop")
    becomes(lambda: two.configs("shop"), written)
    return written


def take_place_of_dc1(spare: Node) -> None:
    spare.server.kill9()
    spare.server.args.remove("--muster.datacenter=spare")
    spare.server.args.append("--muster.datacenter=dc1")


def check_drill(one: Node, two: Node, drill: Node) -> None:
    addresses = two.link("dc1")["addresses"]
    assert drill.link("dc2")["state"] == "suspended"
    assert "musterctl resume" in drill.federation("status")
    assert drill.run("status")[1].count("musterctl resume") == 1
    drill.refuses("add", typed=two.federation("token").encode(), says="suspended")
    drill.write("shop", "c0", "only a drill")
    assert drill.run("resume")[0] == 0
    drill.wait_for_warning("musterctl federation confirm dc1` in dc2")
    two.wait_for_warning("has another identity")
    assert two.metric('muster_warnings{code="federation_identity_changed"}') == 1
    assert two.run("status")[1].count("federation confirm dc1") == 1
    two.refuses("confirm", "dc1", says="still responds")
    two.refuses("add", typed=drill.federation("token").encode(), says="confirm dc1")
    drill.refuses("add", typed=two.federation("token").encode(), says="another identity")
    one.server.kill9()
    two.wait_for_link("dc1", "stale")
    assert two.link("dc1")["addresses"] == addresses


def test_a_restored_cluster_waits_for_two_decisions(folder: Path) -> None:
    with datacenters({"dc1": 1, "dc2": 1, "spare": 1}) as world:
        one, two, drill = world["dc1"], world["dc2"], world["spare"]
        written, archive = share_shop(world, 3), folder / "archive"
        assert one.run("backup", str(archive))[0] == 0
        newer = {"c0": "second", "later": "second"}
        for name, content in newer.items():
            one.write("shop", name, content)
        becomes(lambda: two.configs("shop"), written | newer)
        take_place_of_dc1(drill)
        drill.restore(archive)
        check_drill(one, two, drill)
        assert two.configs("shop") == written | newer

        assert drill.server.host in two.federation("confirm", "dc1")
        becomes(lambda: two.configs("shop"), written | {"c0": "only a drill"})
        assert two.conflicts() == newer
        assert two.federation("conflicts", "apply", "all").startswith(
            "conflicts applied: 1; left because the config is newer: 1.")
        assert drill.configs("shop") == written | newer | {"c0": "only a drill"}
        (older,) = json.loads(two.federation("conflicts", "--output", "json"))["conflicts"]
        two.federation("conflicts", "apply", older["id"])
        assert drill.configs("shop") == written | newer
        becomes(lambda: two.configs("shop"), written | newer)
        for node in (two, drill):
            becomes(lambda node=node: node.status()["warnings"], [])


def test_a_recovered_home_that_lagged_leaves_conflicts() -> None:
    with datacenters({"dc1": 3, "dc2": 1}) as world:
        two, survivor = world["dc2"], world.sites["dc1"][2]
        written = share_shop(world, 3)
        becomes(lambda: survivor.configs("shop"), written)
        survivor.server.kill9()
        world["dc1"].write("shop", "c0", "second")
        becomes(lambda: two.configs("shop"), written | {"c0": "second"})
        for node in world.sites["dc1"]:
            node.server.kill9()
        report = offline(survivor.server, "--recovery-report")
        offline(survivor.server, "--force-new-cluster", cluster_id(report))
        survivor.server.start()
        assert survivor.status()["suspended"]
        assert survivor.run("resume", "federation")[0] == 0
        two.wait_for_warning("federation confirm dc1")
        assert two.configs("shop") == written | {"c0": "second"}
        two.federation("confirm", "dc1")
        becomes(lambda: two.configs("shop"), written)
        assert two.conflicts() == {"c0": "second"}


def test_a_clone_does_not_take_the_link() -> None:
    with datacenters({"dc1": 1, "dc2": 1, "spare": 1},
                     {"federation.stale-after-seconds": 600}) as world:
        one, two, clone = world["dc1"], world["dc2"], world["spare"]
        written = share_shop(world, 1)
        addresses = two.link("dc1")["addresses"]
        take_place_of_dc1(clone)
        one.server.stop()
        shutil.rmtree(clone.server.data)
        shutil.copytree(one.server.data, clone.server.data)
        clone.server.start()
        clone.write("shop", "c0", "of the clone")
        two.wait_for_warning("Stop it if it is a clone")
        one.server.start()
        one.write("shop", "c1", "of the original")
        becomes(lambda: two.configs("shop"), written | {"c1": "of the original"})
        assert two.link("dc1")["addresses"] == addresses


def rebuild_the_home(world: World) -> None:
    one, two = world["dc1"], world["dc2"]
    one.erase()
    one.server.start()
    two.federation("remove", "dc1")
    two.wait_for_link("dc1", None)
    world.link_all()
    one.federation("export", "--configs", "shop")
    two.wait_for_warning("dc1 lacks 3 of the 3 configs of shop")


def test_a_rebuilt_home_gets_its_configs_back() -> None:
    """It has not removed them, so it must list no removals that an operator could apply."""
    with datacenters({"dc1": 1, "dc2": 1}) as world:
        one, two = world["dc1"], world["dc2"]
        written = share_shop(world, 3)
        rebuild_the_home(world)
        two.federation("promote", "shop", "--force")
        two.wait_for_link("dc1", "connected")
        becomes(lambda: one.configs("shop"), written)
        assert one.conflicts() == {}


def test_a_rebuilt_home_removes_nothing_by_itself() -> None:
    with datacenters({"dc1": 1, "dc2": 1}) as world:
        one, two = world["dc1"], world["dc2"]
        written = share_shop(world, 3)
        rebuild_the_home(world)
        two.server.restart()
        one.write("shop", "new", "arrives")
        becomes(lambda: two.configs("shop"), written | {"new": "arrives"})
        two.refuses("promote", "shop", says="lacks configs")
        assert two.conflicts() == {}
        two.federation("follow", "shop", "--home", "dc1")
        becomes(lambda: two.configs("shop"), {"new": "arrives"})
        assert two.conflicts() == written
        two.federation("conflicts", "--discard", "all")
        becomes(lambda: two.status()["warnings"], [])


def check_complete_conflict(one: Node, two: Node) -> None:
    (kept,) = (each for each in two.call("GET", "/muster/v1/federation/conflicts")["conflicts"]
               if each["dataId"] == "cipher-aes-db")
    (shown,) = json.loads(two.federation("conflicts", "--show", kept["id"], "--output",
                                         "json"))["conflicts"]
    assert (shown["encryptedDataKey"], shown["description"]) == ("formal-key", "about")
    (gray,) = shown["grayVersions"]
    assert (gray["encryptedDataKey"], gray["expression"]) == ("gray-key", "canary")
    two.refuses("conflicts", "apply", "1", says="no listed conflict")
    two.federation("conflicts", "apply", kept["id"])
    where = {"tenant": "shop", "group": "g", "dataId": "cipher-aes-db"}
    assert one.call("GET", "/nacos/v1/cs/configs", tag="canary", **where) == "gray"
    assert one.call("GET", "/nacos/v1/cs/configs", show="all", **where)[
        "encryptedDataKey"] == "formal-key"


def test_a_promotion_is_taken_back_without_a_loss() -> None:
    # dc1 cannot reach dc2 at this address, so it never steps down.
    unreachable = {"federation.advertise": "127.0.0.1:1"}
    with datacenters({"dc1": 1, "dc2": 1},
                     of_node=lambda place: unreachable if place == 1 else {}) as world:
        one, two = world["dc1"], world["dc2"]
        written = share_shop(world, 3)
        two.federation("promote", "shop", "--force")
        two.wait_for_warning("has two homes: dc1 still takes writes")
        two.write("shop", "c0", "second")
        two.write("shop", "c1", "")
        where = {"tenant": "shop", "group": "g", "dataId": "cipher-aes-db"}
        two.call("POST", "/nacos/v1/cs/configs", content="formal", encryptedDataKey="formal-key",
                 desc="about", **where)
        two.call("POST", "/nacos/v1/cs/configs", content="gray", encryptedDataKey="gray-key",
                 tag="canary", **where)
        two.federation("follow", "shop", "--home", "dc1")
        becomes(lambda: two.configs("shop"), written)
        assert two.conflicts() == {"c0": "second", "c1": "", "cipher-aes-db": "formal"}
        check_complete_conflict(one, two)
        assert two.federation("conflicts", "apply", "all", "--namespace", "shop").endswith(" 2\n")
        assert one.configs("shop") == {"c0": "second", "c2": "first", "cipher-aes-db": "formal"}

        two.server.args.remove("--federation.advertise=127.0.0.1:1")
        two.server.restart()
        world.wait_for_links()
        one.refuses("follow", "shop", "--home", "dc2", says="neither would take writes")


def test_an_export_is_taken_back() -> None:
    with datacenters({"dc1": 1, "dc2": 1}) as world:
        one, two = world["dc1"], world["dc2"]
        written = share_shop(world, 1)
        assert one.call("POST", "/muster/v1/federation/exports", configs="shop")["warnings"] == []
        (warning,) = one.call("POST", "/muster/v1/federation/exports", configs="shpo")["warnings"]
        assert "shpo does not exist" in warning
        becomes(two.homes, {"shop": "dc1", "shpo": "dc1"})
        one.refuses("unfollow", "shop", says="unexport")
        one.federation("unexport", "--configs", "shpo", "--configs", "shop")
        becomes(two.homes, {"shop": "dc1"})
        two.write("shpo", "a", "writable again")
        two.wait_for_warning("federation unfollow shop")
        two.federation("unfollow", "shop")
        assert two.publish("shop", "mine", "local") == (200, "true")
        assert two.configs("shop") == written | {"mine": "local"}
        becomes(lambda: two.status()["warnings"], [])
        # The request and a background job race to complete each of these.
        for _ in range(40):
            two.call("POST", "/muster/v1/federation/follow", namespace="idle", home="dc1")
            two.call("DELETE", "/muster/v1/federation/follow", namespace="idle")
        two.refuses("unfollow", "idle", says="neither exported nor followed")


def test_a_repeated_promotion_succeeds() -> None:
    """Some requests reach the former home only after the move has ended."""
    with datacenters({"dc1": 1, "dc2": 1}) as world, ThreadPoolExecutor(32) as pool:
        share_shop(world, 1)
        for heir in ("dc2", "dc1") * 2:
            pending: list[Future[tuple[int, str]]] = []
            while world[heir].homes() != {"shop": heir} and len(pending) < 200:
                pending.append(pool.submit(world[heir].ask, "POST",
                                           "/muster/v1/federation/promote", namespace="shop"))
            assert {each.result()[0] for each in pending} == {200}, [
                each.result() for each in pending]
            for name in ("dc1", "dc2"):
                becomes(world[name].homes, {"shop": heir})
