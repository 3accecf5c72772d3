"""The sync through failures of the real API server and of Muster's leader."""

import base64
import json
import shutil
from collections import Counter

from apis.k8s.objects import (
    addresses,
    becomes,
    config,
    endpoint_slice,
    service,
    states,
    tasks,
    wait_for_error,
)
from apis.k8s.world import World
from apis.xds.nodes import Node, nodes
from harness.kubernetes.control_plane import PORT

LISTS = 'muster_k8s_lists_total{cluster="default",task="import-services"}'


def leader(world: World) -> Node:
    return next(node for node in world.nodes if node.metric(
        'muster_job_active{name="k8s-default-import-services"}'))


def count_writes(members: list[Node], names: list[str]) -> Counter[str]:
    """A node counts since its start, which includes earlier terms as the leader."""
    return Counter({name: int(sum(node.metric(
        f'muster_k8s_writes_total{{cluster="default",task="{name}"}}') for node in members))
        for name in names})


def create(world: World, name: str, address: str) -> None:
    world.create("services", service(name))
    world.create("endpointslices", endpoint_slice(name, address))


def test_a_kubeconfig_can_have_a_client_certificate(world: World) -> None:
    folder = world.control.folder
    key = base64.b64encode((folder / "key.pem").read_bytes()).decode()
    (folder / "by-certificate").write_text(json.dumps({
        "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": f"https://{world.address}:{PORT}",
                                               "certificate-authority": "ca.pem"}}],
        "users": [{"name": "u", "user": {"client-certificate": "ca.pem",
                                         "client-key-data": key}}]}))
    with nodes(1, {"nacos.k8s.sync.enabled": "true", "nacos.k8s.sync.outsideCluster": "true",
                   "nacos.k8s.sync.kubeConfig": folder / "by-certificate"}) as (node,):
        wait_for_error(node, 'User "kube" cannot list')


def test_a_new_leader_writes_only_what_has_changed(world: World) -> None:
    for name in ("stays", "stays-too", "goes"):
        create(world, name, "10.7.3.1")
    world.create("configmaps", {"data": {"stays": "1"}, "metadata": {
        "name": "stays", "annotations": {"muster.io/sync": "true"}}})
    node = world.nodes[0]
    becomes(lambda: (addresses(node, "goes"), config(node, "stays")), (["10.7.3.1:8080"], "1"))
    becomes(lambda: states(node), {"synced"})
    killed, names = leader(world), list(tasks(node))
    survivors = [node for node in world.nodes if node is not killed]
    other, before = survivors[0], count_writes(survivors, names)
    killed.server.kill9()
    world.delete("services", "goes")
    becomes(lambda: addresses(other, "goes"), [])
    becomes(lambda: states(other), {"synced"})
    writes = count_writes(survivors, names) - before
    create(world, "new", "10.7.3.2")
    killed.server.start()
    assert writes == {"import-services": 1}, writes
    becomes(lambda: addresses(killed, "new") + addresses(killed, "stays"),
            ["10.7.3.2:8080", "10.7.3.1:8080"])


def test_the_sync_outlasts_a_restart_and_a_revoked_token(world: World) -> None:
    for name in ("kept", "kept-too", "lost"):
        create(world, name, "10.7.4.1")
    node = world.nodes[0]
    becomes(lambda: addresses(node, "lost"), ["10.7.4.1:8080"])
    lists = sum(each.metric(LISTS) for each in world.nodes)
    world.delete("secrets", "first", "muster")
    world.control.restart_api_server()
    world.delete("services", "lost")
    wait_for_error(node, "401")
    assert "failing" in states(node) and addresses(node, "lost") and addresses(node, "kept")
    assert "401" in node.musterctl("k8s", "--node", node.server.address, "status")
    world.issue_token("second")
    becomes(lambda: addresses(node, "lost"), [])
    assert addresses(node, "kept")
    # The new process no longer has the version of the watch.
    becomes(lambda: sum(each.metric(LISTS) for each in world.nodes) > lists, True)


def test_roles_are_enough_for_named_namespaces(world: World) -> None:
    def render(*templates: str) -> str:
        return world.render(*templates, release="muster-small", values={"sync": {
            "enabled": True, "events": True,
            "services": {"namespaces": ["east", "west"], "namespaced": True, "podLabels": True}}})

    def imported() -> list[list[str]]:
        return [addresses(node, "small", namespaceId=space) for space in spaces]

    spaces = {"east": "10.9.0.1", "west": "10.9.0.2", "north": "10.9.0.3"}
    for space, address in spaces.items():
        world.control.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": space}})
        world.create("services", service("small"), space)
        world.create("endpointslices", endpoint_slice("small", address), space)
    permissions = render("rbac", "sync")
    assert "ClusterRole" not in permissions
    world.control.kubectl("apply", "-f", "-", text=permissions)
    account = world.folder / "small"
    account.mkdir()
    shutil.copy(world.control.folder / "ca.pem", account / "ca.crt")
    (account / "namespace").write_text("muster")
    (account / "token").write_text(
        world.control.kubectl("create", "token", "muster-small", "-n", "muster"))
    with nodes(1, {"k8s.sync.service-account-dir": account},
               world.sync_environment(render("statefulset"))) as (node,):
        becomes(imported, [["10.9.0.1:8080"], ["10.9.0.2:8080"], []])
        # There is no Role in the third namespace.
        node.server.stop()
        node.server.env["MUSTER_K8S_SYNC_NAMESPACES"] = "east,west,north"
        node.server.start()
        wait_for_error(node, 'in the namespace "north"')
        world.create("endpointslices", {**endpoint_slice("small", "10.9.0.4"), "metadata": {
            "name": "more", "labels": {"kubernetes.io/service-name": "small"}}}, "west")
        becomes(imported, [["10.9.0.1:8080"], ["10.9.0.2:8080", "10.9.0.4:8080"], []])
        world.delete("services", "small", "west")
        becomes(imported, [["10.9.0.1:8080"], [], []])
        # All instances are gone from the lists, but no operator has to confirm that.
        node.server.stop()
        node.server.env["MUSTER_K8S_SYNC_NAMESPACES"] = "west"
        node.server.start()
        becomes(imported, [[], [], []])
        becomes(lambda: states(node), {"synced"})
    for space in ("east", "north"):
        world.delete("services", "small", space)
