"""Services and configs across a bridge to Nacos. Each test has its own namespace and bridge."""

import base64
import contextlib
import functools
import uuid

import pytest

from apis.bridge.support import (
    CONCURRENCY,
    MAX_WAIT_S,
    Bridge,
    Registry,
    eventually,
    findings,
    nacos_at,
)
from harness.support.grpc_connection import GrpcConnection
from harness.support.http_client import fetch
from harness.support.server import SDK_OFFSET, wait_until

pytestmark = [pytest.mark.concurrent(**CONCURRENCY), pytest.mark.process("nacos")]


def sides(nacos: Registry, muster: Registry) -> tuple[Registry, Registry, Bridge]:
    name = uuid.uuid4().hex[:8]
    return nacos.within(name), muster.within(name), Bridge(muster, name)


def bridged(nacos: Registry, muster: Registry) -> tuple[Registry, Registry, Bridge]:
    old, new, bridge = sides(nacos, muster)
    bridge.add(nacos_at(old.address, old.namespace, sharedGroups=["dubbo", "mapping"]))
    return old, new, bridge


def copies(side: Registry, service: str) -> list[tuple[int, bool]]:
    return [(host["port"], bool({"muster-bridge", "muster.source"} & set(host["metadata"])))
            for host in side.hosts(service)]


@pytest.mark.parametrize("direction", ["import", "export"])
def test_instances_follow(nacos: Registry, muster: Registry, direction: str) -> None:
    old, new, bridge = bridged(nacos, muster)
    source, target = (old, new) if direction == "import" else (new, old)
    service = "PAY@@providers:a.B:1.0"
    if not bridge.status()["version"].startswith("1."):
        service += "$(x"
    source.register(service, 1, {"zone": "杭州 &=\""}, weight=2.5, clusterName="east")
    source.register(service, 2, healthy="false")
    source.register(service, 3, enabled="false")
    source.register(service, 4)
    eventually(lambda: copies(target, service), [(1, True), (2, True), (4, True)])
    assert target.ports(service) == [1, 4]
    first = target.hosts(service)[0]
    assert (first["weight"], first["clusterName"]) == (2.5, "east")
    assert first["metadata"]["zone"] == "杭州 &=\""
    source.register(service, 1, {"zone": "b"}, clusterName="east")
    eventually(lambda: target.hosts(service)[0]["metadata"]["zone"], "b")
    source.register(service, 3)
    source.call("PUT", "/v1/ns/instance/beat", serviceName=service, ip="127.0.0.1", port=2).ok()
    source.deregister(service, 4)
    eventually(lambda: target.ports(service), [1, 2, 3])
    eventually(bridge.differences, [])
    assert copies(source, service) == [(1, False), (2, False), (3, False)]
    bridge.wait_for(problems=[])


def test_policy_keeps_an_invalid_config_out(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    fetch("PUT", f"http://{new.address}/muster/v1/policies/policy", {}, token=new.token,
          query={"api": "nacos", "scope": new.namespace}).ok()
    old.publish("a.json", "{").ok()
    old.publish("b.json", "{}").ok()
    eventually(lambda: "rejects G/a.json" in str(bridge.status()["problems"]), True)
    eventually(lambda: (new.config("a.json"), new.config("b.json")), (None, "{}"))
    old.publish("a.json", "[]").ok()
    eventually(lambda: new.config("a.json"), "[]")
    bridge.wait_for(problems=[])


def test_idle_bridge_sends_only_heartbeats(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    new.register("web", 2)
    new.register("web", 3, healthy="false")
    old.publish("a", "1").ok()
    eventually(lambda: (len(old.hosts("web")), len(new.hosts("web")), new.config("a")), (3, 3, "1"))
    writes = wait_until(lambda: bridge.metric("writes_total"), MAX_WAIT_S, "metrics", 0.5)
    heartbeats = bridge.metric("heartbeats_total")
    wait_until(lambda: bridge.metric("heartbeats_total") >= heartbeats + 2, MAX_WAIT_S, "beats", 1)
    assert bridge.metric("writes_total") == writes
    assert old.ports("web") == new.ports("web") == [1, 2]


def test_http_client_moves_there_and_back(nacos: Registry, muster: Registry) -> None:
    """It never deregisters, so its former registration is left to expire."""
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    old.register("web", 2)
    eventually(lambda: new.ports("web"), [1, 2])

    def state() -> object:
        assert old.ports("web") == new.ports("web") == [1, 2]
        return copies(old, "web"), copies(new, "web")

    new.register("web", 1)
    eventually(state, ([(1, True), (2, False)], [(1, False), (2, True)]))
    bridge.wait_for(remoteProviders=1)
    old.register("web", 1)
    bridge.wait_for(remoteProviders=2)
    new.register("web", 1, {"preserved.heart.beat.timeout": "6000",
                            "preserved.ip.delete.timeout": "12000"})
    eventually(state, ([(1, False), (2, False)], [(1, True), (2, True)]))


def test_disabled_instance_stays_disabled(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    old.register("web", 2)
    eventually(lambda: new.ports("web"), [1, 2])
    old.instance("PUT", "web", 1, enabled="false")
    eventually(lambda: new.ports("web"), [2])
    # A push only omits the instance. The bridge learns that it is disabled from a later read.
    copy = functools.partial(new.call, "GET", "/v3/admin/ns/instance", serviceName="web",
                             ip="127.0.0.1", port=1)
    eventually(lambda: '"enabled":false' in copy().text, True)
    old.deregister("web", 1)
    bridge.wait_for(remoteProviders=1)
    new.register("web", 1)
    bridge.wait_for(musterProviders=1)
    # Nacos 1.x forgets the decision with the instance.
    if not bridge.status()["version"].startswith("1."):
        assert new.ports("web") == old.ports("web") == [2]
    new.instance("PUT", "web", 1, enabled="true")
    eventually(lambda: (old.ports("web"), new.ports("web")), ([1, 2], [1, 2]))
    # The copy now has an override that enables it.
    new.instance("PUT", "web", 1, enabled="false")
    eventually(lambda: old.ports("web"), [2])
    new.deregister("web", 1)
    bridge.wait_for(musterProviders=0)
    old.register("web", 1)
    eventually(lambda: (old.ports("web"), new.ports("web")), ([1, 2], [1, 2]))
    bridge.wait_for(problems=[])


def test_own_drain_does_not_outlive_a_move(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    for port in (1, 2):
        old.register("web", port)
        eventually(functools.partial(new.ports, "web"), [port])
        old.register("web", port, enabled="false")
        eventually(lambda: new.ports("web"), [])
    old.deregister("web", 1)
    bridge.wait_for(remoteProviders=1)
    new.register("web", 1)
    eventually(lambda: (old.ports("web"), new.ports("web")), ([1], [1]))
    bridge.remove(force="true")
    new.register("web", 2)
    eventually(lambda: new.ports("web"), [1, 2])


def test_edited_copy_is_reported(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    eventually(lambda: new.ports("web"), [1])
    new.instance("PUT", "web", 1, weight=5)
    eventually(lambda: "was edited in Muster" in str(bridge.status()["problems"]), True)
    assert bridge.differences()[0].endswith("the weights of 127.0.0.1:1 differ")
    old.register("web", 1, weight=5)
    bridge.wait_for(problems=[])


def test_verification_compares_what_clients_get(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    old.register("web", 2, healthy="false", clusterName="east")
    old.publish("a", "1").ok()
    eventually(lambda: (len(new.hosts("web")), new.config("a")), (2, "1"))
    eventually(bridge.differences, [])

    def reported(kind: str) -> list[str]:
        return [finding["message"] for finding in bridge.call("GET", "/verify").ok().json[kind]]

    def protect(side: Registry, threshold: float) -> None:
        side.administer("PUT", "service", serviceName="web", protectThreshold=threshold,
                        ephemeral="true")

    beta = {"betaIps": "127.0.0.2"}
    unhealthy = (" clients use 127.0.0.1:2, which is unhealthy; check the service's protection "
                 "threshold")
    protect(old, 0.5)
    old.publish("a", "2", headers=beta).ok()
    eventually(lambda: reported("problems"), [f"only the old system's{unhealthy}",
                                              "only the old system has a beta release of it"])
    assert reported("skipped") == ["its protection threshold is 0.5; set that in Muster too"]
    protect(new, 0.5)
    assert "has a beta release" in bridge.call("POST", "/cutover").text
    bridge.call("POST", "/cutover", force="true").ok()
    new.publish("a", "3", headers=beta).ok()
    eventually(lambda: reported("problems") + reported("skipped"), ["its beta releases differ"])
    new.publish("a", "2", headers=beta).ok()
    new.publish("a", "4", tag="blue").ok()
    protect(old, 0)
    eventually(lambda: reported("problems"), ["it has a gray release in Muster",
                                              f"only Muster's{unhealthy}"])
    new.call("DELETE", "/v3/admin/cs/config/gray", dataId="a", groupName="G",
             grayName="tag_blue").ok()
    bridge.call("POST", "/cutover", undo="true").ok()
    assert new.publish("a", "5", headers=beta).status != 200
    new.call("DELETE", "/v1/cs/configs", dataId="a", group="G", beta="true").ok()
    assert reported("problems")[1:] == ["only the old system has a beta release of it"]


def test_mass_removals_wait_for_confirmation(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    for number in range(12):
        old.register(f"s{number}", 100 + number)
    old.publish("only", "1").ok()
    bridge.wait_for(remoteProviders=12)
    eventually(lambda: new.config("only"), "1")
    for number in range(12):
        old.deregister(f"s{number}", 100 + number)
    old.delete("only").ok()
    bridge.wait_for(remoteProviders=0, heldRemovals=13)
    for data_id in "abc":
        old.publish(data_id, "1").ok()
        eventually(functools.partial(new.config, data_id), "1")
    assert "G/only: its removal from Muster waits" in str(findings(bridge.status()["problems"]))
    assert (new.ports("s0"), new.config("only")) == ([100], "1")
    group = f"{old.namespace}/DEFAULT_GROUP"
    assert bridge.call("POST", "/confirm", subject="").status == 400
    refused = bridge.call("POST", "/confirm", subject=f"{group}/s")
    assert refused.status == 404 and f"{group}/s" in refused.json["message"]
    assert bridge.call("POST", "/confirm", subject=f"{group}/s1").ok().json["message"] == (
        f"changes confirmed: 1 ({group}/s1)")
    eventually(lambda: new.ports("s1"), [])
    bridge.wait_for(heldRemovals=12)
    assert (new.ports("s10"), new.config("only")) == ([110], "1")
    confirmed = bridge.call("POST", "/confirm", subject=old.namespace).ok().json["message"]
    assert confirmed.startswith(f"changes confirmed: 12 ({group}/s0, ")
    assert confirmed.endswith(", and others)")
    assert (new.config("only"), bridge.status()["heldRemovals"]) == (None, 0)
    eventually(lambda: new.ports("s0"), [])
    assert bridge.call("POST", "/confirm", subject=group).status == 404
    assert "nothing was changed" in bridge.call("POST", "/confirm").ok().text


def test_dry_run_changes_nothing(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = sides(nacos, muster)
    old.register("web", 1)
    old.register("web", 2, {"muster-bridge": "another:1"})
    old.register("web", 3, {"sourceClusterId": "other"})
    for side, data_id in ((old, "a"), (old, "both"), (new, "both"), (new, "own")):
        side.publish(data_id, side.address).ok()
    old.publish("a", "2", headers={"betaIps": "127.0.0.2"}).ok()
    eventually(lambda: old.ports("web"), [1, 2, 3])
    report = bridge.call("POST", "", nacos_at(old.address, old.namespace), dryRun="true").ok().json
    assert (report["remoteProviders"], report["scopes"][0]["entries"]) == (2, 2)
    assert [text.removeprefix(old.namespace) for text in findings(report["problems"])] == [
        "/DEFAULT_GROUP/web: 127.0.0.1:2 is not copied, because it is another bridge's copy",
        "/G/both: Muster's version is replaced, and kept as a conflict",
        "/G/own: it exists only in Muster, where it stays as a conflict",
        *[": Nacos lists no namespace with this ID"] * report["version"].startswith("3.")]
    assert findings(report["skipped"]) == [
        f"{old.namespace}/G/a: only the old system has a beta release of it"]
    assert bridge.call("GET", "/status").status == 404
    assert (new.ports("web"), new.config("a")) == ([], None)


def test_cutover_and_undo(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    text = "名字: a+b%20\r\n"
    for data_id in ("a", "b", "c"):
        old.publish(data_id, text, type="yaml").ok()
    eventually(lambda: [new.config(name) for name in "abc"], [text] * 3)
    assert new.call("GET", "/v1/cs/configs", dataId="a", group="G").headers["Config-Type"] == "yaml"
    for refused in (new.publish("a", "x"), new.publish("new", "x"), new.delete("a")):
        assert refused.status != 200
        assert f"bridge cutover {bridge.name}" in refused.text
    new.publish("api", "shop", "mapping").ok()
    revision = uuid.uuid4().hex
    new.publish("shop", "{}", revision).ok()
    eventually(lambda: (old.config("api", "mapping"), old.config("shop", revision)), ("shop", "{}"))

    assert bridge.call("POST", "/cutover").ok().json == {
        "message": f"Muster is now the writable side of {new.namespace}"}
    assert "nothing was changed" in bridge.call("POST", "/cutover").ok().text
    new.publish("a", text + "b: 2").ok()
    new.delete("b").ok()
    old.publish("api", "shop,cart", "mapping").ok()
    eventually(lambda: (old.config("a"), old.config("b"), new.config("api", "mapping")),
               (text + "b: 2", None, "shop,cart"))
    old.call("DELETE", "/v1/cs/configs", dataId="api", group="mapping").ok()
    old.publish("later", "1", "mapping").ok()
    eventually(lambda: new.config("later", "mapping"), "1")
    eventually(lambda: [side.config("api", "mapping") for side in (old, new)], ["shop,cart"] * 2)

    bridge.call("POST", "/cutover", undo="true").ok()
    assert new.publish("a", "x").status != 200
    old.publish("a", "3").ok()
    eventually(lambda: new.config("a"), "3")
    assert bridge.conflicts() == []


def test_writes_on_the_wrong_side_are_kept(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.publish("a", "1").ok()
    eventually(lambda: new.config("a"), "1")
    bridge.call("POST", "/cutover").ok()
    old.publish("a", "late").ok()
    old.publish("extra", "new").ok()
    bridge.wait_for(conflicts=2)
    eventually(lambda: (old.config("a"), old.config("extra")), ("1", "new"))
    refused = bridge.call("POST", "/cutover", undo="true")
    assert refused.status == 409
    assert "G/extra: it exists only in the old system" in refused.text
    kept, extra = bridge.conflicts()
    assert base64.b64decode(bridge.conflicts(id=kept["id"])[0]["content"]) == b"late"
    bridge.call("POST", "/conflicts/apply", id=kept["id"]).ok()
    eventually(lambda: (old.config("a"), new.config("a")), ("late", "late"))
    bridge.call("DELETE", "/conflicts", all="true").ok()
    assert bridge.conflicts() == [extra]
    bridge.call("DELETE", "/conflicts", id=extra["id"]).ok()
    eventually(lambda: old.config("extra"), None)
    bridge.wait_for(conflicts=0)


def test_removal_waits_for_grpc_consumers(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    new.register("web", 2)
    eventually(lambda: old.ports("web"), [1, 2])
    port = int(old.address.split(":")[1]) + SDK_OFFSET
    with contextlib.closing(GrpcConnection("127.0.0.1", port, MAX_WAIT_S, "naming")) as consumer:
        consumer.shown = {"accessToken": old.token}
        consumer.call("SubscribeServiceRequest", {
            "namespace": old.namespace, "groupName": "DEFAULT_GROUP", "serviceName": "web",
            "clusters": "", "subscribe": True})
        bridge.wait_for(blockers=["providers in the old system: 1",
                                  "scopes that have not been cut over: 1",
                                  "subscriptions in the old system: 1"])
        assert bridge.call("DELETE").json["message"].endswith(
            "system: 1). Use --force to remove it anyway")
        old.deregister("web", 1)
        bridge.call("POST", "/cutover").ok()
        bridge.wait_for(blockers=["subscriptions in the old system: 1"])
        refused = bridge.call("DELETE")
        assert refused.status == 409 and "--force" not in refused.text
    bridge.wait_for(blockers=[])
    bridge.remove()
    assert (old.ports("web"), new.ports("web")) == ([], [2])


def test_forced_removal_leaves_only_originals(nacos: Registry, muster: Registry) -> None:
    old, new, bridge = bridged(nacos, muster)
    old.register("web", 1)
    old.register("web", 3, {"muster-bridge": "another:1"})
    old.register("db", 1, ephemeral="false")
    old.publish("a", "1").ok()
    new.register("web", 2)
    new.register("db", 2)
    eventually(lambda: (old.ports("web"), new.ports("web"), copies(old, "db"), new.config("a")),
               ([1, 2, 3], [1, 2], [(1, False), (2, True)], "1"))
    assert "only the old system's clients use 127.0.0.1:3" in str(bridge.differences())
    bridge.remove(force="true")
    eventually(lambda: new.ports("web"), [2])
    assert (old.ports("web"), copies(old, "db"), new.config("a")) == ([1, 3], [(1, False)], "1")
    new.publish("a", "2").ok()


def test_mistakes_are_refused(nacos: Registry, muster: Registry) -> None:
    old, _, existing = bridged(nacos, muster)
    valid = nacos_at(old.address, "unused")
    bridge = Bridge(muster, "mistaken")

    def connection(**changes: object) -> dict[str, object]:
        return {**valid, "connection": {**valid["connection"], **changes}}

    for body, message in (
            (connection(secret="wrong-secret"), "Check the bridge's credentials"),
            (connection(user=""), "403"),
            (connection(urls=["127.0.0.1:1"]), "127.0.0.1:1"),
            (connection(urls=[f"{old.address}/other"]), "no Nacos responds"),
            (connection(urls=[f"http://a:wrong-secret@{old.address}"]), "without credentials"),
            (connection(urls=[muster.address]), "its own Muster cluster"),
            (connection(urls=[]), "1 to 16 URLs"),
            (connection(ca="text"), "not a PEM certificate"),
            (connection(password="wrong-secret"), "without unknown fields"),
            (nacos_at(old.address, "a b"), "not the ID of a namespace"),
            (nacos_at(old.address, old.namespace), f"{existing.name} already copies"),
            ({**valid, "system": 9}, "must be NACOS"),
            ({**valid, "system": "CONSUL"}, "consul.enabled")):
        response = bridge.call("POST", "", body)
        assert response.status in (400, 409), response
        assert message in response.text
        assert "wrong-secret" not in response.text
    report = bridge.call("POST", "", connection(urls=[old.address, muster.address]), dryRun="true")
    assert "its own Muster cluster" in report.ok().text
    assert "already exists" in existing.call("POST", "", valid).text
    assert bridge.call("POST", "", valid, dryRun="yes").status == 400
    assert Bridge(Registry(muster.address)).call("POST", "", valid).status in (401, 403)
    assert bridge.call("GET", "/status").status == 404
    assert existing.call("POST", "/cutover", scope="other").status == 404
    assert valid["connection"]["secret"] not in str(existing.status())
