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
from apis.k8s.world import WORLD
from apis.xds.nodes import Node, nodes
from harness.kubernetes.control_plane import PORT

LISTS = 'muster_k8s_lists_total{cluster="default",task="import-services"}'


def leader() -> Node:
    return next(node for node in WORLD.nodes if node.metric(
        'muster_job_active{name="k8s-default-import-services"}'))


def count_writes(members: list[Node], names: list[str]) -> Counter[str]:
    """A node counts since its start, which includes earlier terms as the leader."""
    return Counter({name: int(sum(node.metric(
        f'muster_k8s_writes_total{{cluster="default",task="{name}"}}') for node in members))
        for name in names})


def create(name: str, address: str) -> None:
    WORLD.create("services", service(name))
    WORLD.create("endpointslices", endpoint_slice(name, address))


def a_new_leader_writes_only_what_has_changed() -> None:
    for name in ("stays", "stays-too", "goes"):
        create(name, "10.7.3.1")
    WORLD.create("configmaps", {"data": {"stays": "1"}, "metadata": {
        "name": "stays", "annotations": {"muster.io/sync": "true"}}})
    node = WORLD.nodes[0]
    becomes(lambda: (addresses(node, "goes"), config(node, "stays")), (["10.7.3.1:8080"], "1"))
    becomes(lambda: states(node), {"synced"})
    killed, names = leader(), list(tasks(node))
    survivors = [node for node in WORLD.nodes if node is not killed]
    other, before = survivors[0], count_writes(survivors, names)
    killed.server.kill9()
    WORLD.delete("services", "goes")
    becomes(lambda: addresses(other, "goes"), [])
    becomes(lambda: states(other), {"synced"})
    writes = count_writes(survivors, names) - before
    create("new", "10.7.3.2")
    killed.server.start()
    assert writes == {"import-services": 1}, writes
    becomes(lambda: addresses(killed, "new") + addresses(killed, "stays"),
            ["10.7.3.2:8080", "10.7.3.1:8080"])


def the_sync_outlasts_a_restart_and_a_revoked_token() -> None:
    for name in ("kept", "kept-too", "lost"):
        create(name, "10.7.4.1")
    node = WORLD.nodes[0]
    becomes(lambda: addresses(node, "lost"), ["10.7.4.1:8080"])
    lists = sum(each.metric(LISTS) for each in WORLD.nodes)
    WORLD.delete("secrets", "first", "muster")
    WORLD.control.restart_api_server()
    WORLD.delete("services", "lost")
    wait_for_error(node, "401")
    assert "failing" in states(node) and addresses(node, "lost") and addresses(node, "kept")
    assert "401" in node.musterctl("k8s", "--node", node.server.address, "status")
    WORLD.issue_token("second")
    becomes(lambda: addresses(node, "lost"), [])
    assert addresses(node, "kept")
    # The new process no longer has the version of the watch.
    becomes(lambda: sum(each.metric(LISTS) for each in WORLD.nodes) > lists, True)


def a_kubeconfig_can_have_a_client_certificate() -> None:
    folder = WORLD.control.folder
    key = base64.b64encode((folder / "key.pem").read_bytes()).decode()
    (folder / "by-certificate").write_text(json.dumps({
        "current-context": "c",
        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
        "clusters": [{"name": "c", "cluster": {"server": f"https://{WORLD.address}:{PORT}",
                                               "certificate-authority": "ca.pem"}}],
        "users": [{"name": "u", "user": {"client-certificate": "ca.pem",
                                         "client-key-data": key}}]}))
    with nodes(1, {"nacos.k8s.sync.enabled": "true", "nacos.k8s.sync.outsideCluster": "true",
                   "nacos.k8s.sync.kubeConfig": folder / "by-certificate"}) as (node,):
        wait_for_error(node, 'User "kube" cannot list')


def roles_are_enough_for_named_namespaces() -> None:
    def render(*templates: str) -> str:
        return WORLD.render(*templates, release="muster-small", values={"sync": {
            "enabled": True, "events": True,
            "services": {"namespaces": ["east", "west"], "namespaced": True, "podLabels": True}}})

    def imported() -> list[list[str]]:
        return [addresses(node, "small", namespaceId=space) for space in spaces]

    spaces = {"east": "10.9.0.1", "west": "10.9.0.2", "north": "10.9.0.3"}
    for space, address in spaces.items():
        WORLD.control.api.call("POST", "/api/v1/namespaces", {"metadata": {"name": space}})
        WORLD.create("services", service("small"), space)
        WORLD.create("endpointslices", endpoint_slice("small", address), space)
    permissions = render("rbac", "sync")
    assert "ClusterRole" not in permissions
    WORLD.control.kubectl("apply", "-f", "-", text=permissions)
    account = WORLD.folder / "small"
    account.mkdir()
    shutil.copy(WORLD.control.folder / "ca.pem", account / "ca.crt")
    (account / "namespace").write_text("muster")
    (account / "token").write_text(
        WORLD.control.kubectl("create", "token", "muster-small", "-n", "muster"))
    with nodes(1, {"k8s.sync.service-account-dir": account},
               WORLD.sync_environment(render("statefulset"))) as (node,):
        becomes(imported, [["10.9.0.1:8080"], ["10.9.0.2:8080"], []])
        # There is no Role in the third namespace.
        node.server.stop()
        node.server.env["MUSTER_K8S_SYNC_NAMESPACES"] = "east,west,north"
        node.server.start()
        wait_for_error(node, 'in the namespace "north"')
        WORLD.create("endpointslices", {**endpoint_slice("small", "10.9.0.4"), "metadata": {
            "name": "more", "labels": {"kubernetes.io/service-name": "small"}}}, "west")
        becomes(imported, [["10.9.0.1:8080"], ["10.9.0.2:8080", "10.9.0.4:8080"], []])
        WORLD.delete("services", "small", "west")
        becomes(imported, [["10.9.0.1:8080"], [], []])
        # All instances are gone from the lists, but no operator has to confirm that.
        node.server.stop()
        node.server.env["MUSTER_K8S_SYNC_NAMESPACES"] = "west"
        node.server.start()
        becomes(imported, [[], [], []])
        becomes(lambda: states(node), {"synced"})
    for space in ("east", "north"):
        WORLD.delete("services", "small", space)


CHECKS = [a_kubeconfig_can_have_a_client_certificate, a_new_leader_writes_only_what_has_changed,
          the_sync_outlasts_a_restart_and_a_revoked_token, roles_are_enough_for_named_namespaces]
