"""Configs in both directions, against the real API server."""

import base64

import pytest

from apis.changes.support import Policy
from apis.k8s.objects import attempt, becomes, config, wait_for_problem
from apis.k8s.world import World
from apis.xds.registration import NacosSdk
from harness.kubernetes.api import ApiError, Object
from harness.support.api_nodes import MAX_WAIT_S

PUBLISH = ("POST", "/nacos/v1/cs/configs")


def config_map(name: str, data: dict[str, str], **annotations: str) -> Object:
    return {"metadata": {"name": name, "annotations": {
        f"muster.io/{key}": value for key, value in {"sync": "true", **annotations}.items()}},
        "data": data}


def projected(name: str, configs: str, **annotations: str) -> Object:
    return {"metadata": {"name": name, "labels": {"muster.io/project": "true"}, "annotations": {
        f"muster.io/{key}": value for key, value in {"configs": configs, **annotations}.items()}}}


def test_config_maps_become_configs(world: World) -> None:
    first, second, _ = world.nodes
    first.call(*PUBLISH, dataId="own.txt", group="DEFAULT_GROUP", content="Muster's")
    with NacosSdk(second) as sdk:
        def told(content: str) -> None:
            sdk.adapter.await_event("app", lambda event: event == content, MAX_WAIT_S,
                                    content)

        sdk.adapter.call("listen", dataId="app.yml", group="DEFAULT_GROUP", tag="app")
        world.create("configmaps", config_map("app", {"app.yml": "a: é\r\n", "own.txt": "theirs"}))
        told("a: é\r\n")
        world.patch("configmaps", "app", {"data": {"app.yml": "a: 2", "more.json": "{}"}})
        told("a: 2")
    wait_for_problem(first, "default/app", "own.txt is not imported", "a config of its own")
    for method in ("POST", "DELETE"):
        status, text = attempt(first, method, PUBLISH[1], dataId="app.yml", group="DEFAULT_GROUP",
                               content="a: 3")
        assert status != 200 and "the ConfigMap default/app in the cluster default" in text, text

    world.create("configmaps", config_map("a-rival", {"app.yml": "rival"}))
    wait_for_problem(first, "default/a-rival", "the ConfigMap default/app has that config")
    world.patch("configmaps", "app", {"data": {"app.yml": " "}})
    wait_for_problem(first, "default/app", "app.yml is not imported, because it is blank")
    world.annotate("configmaps", "app", group="a b")
    wait_for_problem(first, "default/app", "muster.io/group")
    assert [config(first, name) for name in ("app.yml", "more.json")] == ["a: 2", "{}"]
    world.delete("configmaps", "app")
    becomes(lambda: [config(first, name) for name in ("app.yml", "more.json", "own.txt")],
            ["rival", 404, "Muster's"])
    world.annotate("configmaps", "a-rival", sync=None)
    becomes(lambda: config(first, "app.yml"), 404)
    first.call(*PUBLISH, dataId="app.yml", group="DEFAULT_GROUP", content="free again")


def test_configs_are_projected(world: World) -> None:
    node = world.nodes[0]

    def publish(data_id: str, content: str) -> None:
        node.call(*PUBLISH, dataId=data_id, group="OUT", content=content)

    publish("db:main.yml", "pool: 1")
    publish("theirs", "Muster's")
    wanted = projected("db", "db.yml=db:main.yml,\ntheirs, later", group="OUT")
    world.create("configmaps", {**wanted, "data": {"theirs": "kept"}})
    world.create("secrets", projected("db", "later", group="OUT"))
    becomes(lambda: world.find("configmaps", "db")["data"], {"db.yml": "pool: 1", "theirs": "kept"})
    wait_for_problem(node, "configmaps/default/db", "OUT/theirs would replace a key")
    wait_for_problem(node, "secrets/default/db", "public/OUT/later does not exist")
    publish("later", "ü")
    becomes(lambda: base64.b64decode(world.find("secrets", "db")["data"]["later"]).decode(), "ü")

    with pytest.raises(ApiError, match=r"the Muster cluster muster\.muster owns db\.yml"):
        world.patch("configmaps", "db", {"data": {"db.yml": "pool: 9"}})
    world.patch("configmaps", "db", {"data": {"theirs": "changed"}})
    node.call("DELETE", PUBLISH[1], dataId="db:main.yml", group="OUT")
    becomes(lambda: world.find("configmaps", "db")["data"], {"later": "ü", "theirs": "changed"})


def test_a_namespace_reaches_only_its_own_configs(world: World) -> None:
    node = world.nodes[1]
    node.call(*PUBLISH, dataId="secret", group="APP", content="of another team")
    world.create("configmaps", config_map("unlisted", {"a": "1"}), "other")
    world.create("configmaps", config_map("space", {"b": "1"}, namespace="public"), "team")
    world.create("configmaps", config_map("group", {"c": "1"}, group="ISTIO"), "team")
    world.create("configmaps", projected("reader", "secret", namespace="public"), "team")
    world.create("configmaps", config_map("fine", {"d": "1"}), "team")
    becomes(lambda: config(node, "d", "APP", "team"), "1")
    wait_for_problem(node, "team/space", "does not let the namespace team use public/APP")
    wait_for_problem(node, "team/group", "does not let the namespace team use team/ISTIO")
    wait_for_problem(node, "team/reader", "does not let the namespace team use public/APP")
    assert "data" not in world.find("configmaps", "reader", "team")
    assert [config(node, "a", tenant="other"), config(node, "b", "APP"),
            config(node, "c", "ISTIO", "team")] == [404] * 3


def test_policy_refuses_a_config_map(world: World) -> None:
    node = world.nodes[0]
    policy = Policy(node.server, "public")
    policy.set(exemptions=["OUT/*"])
    world.create("configmaps", config_map("guarded", {"guarded.json": "{}"}))
    wait_for_problem(node, "default/guarded", "--trust kubernetes")
    policy.set(exemptions=["OUT/*"], trustedSources=["kubernetes"])
    world.patch("configmaps", "guarded", {"data": {"guarded.json": "[]"}})
    becomes(lambda: config(node, "guarded.json"), "[]")
    world.patch("configmaps", "guarded", {"data": {"guarded.json": "["}})
    wait_for_problem(node, "default/guarded", "not valid json")
    assert config(node, "guarded.json") == "[]"
    world.delete("configmaps", "guarded")
    becomes(lambda: config(node, "guarded.json"), 404)
    policy.remove()
