"""The client's rules and the guard against lost data, with scripted API servers."""

import contextlib
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

from apis.k8s.objects import (
    addresses,
    attempt,
    becomes,
    config,
    endpoint_slice,
    service,
    states,
    tasks,
    wait_for_error,
)
from apis.k8s.scripted_server import ScriptedServer, event, write_kubeconfig
from apis.xds.nodes import Node, nodes
from harness.kubernetes.api import Object
from harness.support.restoring import replace_by_backup, resume, wait_for_suspension
from harness.support.server import Server

NAMES = ("a", "b", "c")


def three_services(**more: list[Object]) -> ScriptedServer:
    return ScriptedServer(services=[service(name) for name in NAMES],
                          endpointslices=[endpoint_slice(name, "10.7.0.1") for name in NAMES],
                          **more)


@contextlib.contextmanager
def node_for(*servers: ScriptedServer, **settings: object) -> Iterator[Node]:
    with tempfile.TemporaryDirectory() as folder:
        own = {"enabled": "true", "outside_cluster": "true",
               "kube_config": write_kubeconfig(Path(folder), *servers), **settings}
        with nodes(1, {f"k8s.sync.{key.replace('_', '-')}": value
                       for key, value in own.items()}) as (node,):
            yield node


def present(node: Node) -> list[str]:
    return [name for name in NAMES if addresses(node, name)]


def prune(node: Node, cluster: str) -> str:
    return node.musterctl("k8s", "--node", node.server.address, "prune", cluster)


def test_lists_and_watches_follow_the_protocol() -> None:
    with three_services() as server:
        server.replies += [("services?limit", (429, {"message": "slow"}, {"Retry-After": "1"})),
                           ("slices?limit=500&continue=2", (410, {}, {}))]
        with node_for(server) as node:
            becomes(lambda: present(node), ["a", "b", "c"])
            wait_for_error(node, "429 slow")
            pages = [query.get("continue") for name, query in server.requests
                     if name == "endpointslices" and "limit" in query]
            assert pages == [None, "1", "2"] * 2, pages

            server.send("endpointslices", "BOOKMARK", {}, "opaque/7")
            line = event("DELETED", endpoint_slice("a"), "8")
            for chunk in (line[:len(line) // 2], None):
                server.events["endpointslices"].put(chunk)
            becomes(lambda: server.watches("endpointslices"), ["1", "opaque/7"])
            assert present(node) == ["a", "b", "c"]
            for chunk in (line[:10], line[10:]):
                server.events["endpointslices"].put(chunk)
            becomes(lambda: present(node), ["b", "c"])

            # A proxy's page must not count as an empty list.
            writes = tasks(node)["import-services"]["writes"]
            server.replies += [("services?watch", (410, {}, {})), ("services?limit", (200, {}, {}))]
            server.events["services"].put(b"")
            wait_for_error(node, "not a Kubernetes list")
            becomes(lambda: (len(server.watches("services")), states(node)), (3, {"synced"}))
            assert tasks(node)["import-services"]["writes"] == writes
            assert present(node) == ["b", "c"]


def test_a_list_never_empties_the_registry() -> None:
    marked = {"metadata": {"name": "m", "annotations": {"muster.io/sync": "true"}},
              "data": {"k": "v"}}
    with (three_services(configmaps=[marked]) as server,
          node_for(server, resync_seconds=1, config_namespaces="default=public") as node):
        def wait_for_lists(count: int) -> None:
            before = len(server.watches("services"))
            becomes(lambda: len(server.watches("services")) >= before + count, True)

        becomes(lambda: (present(node), config(node, "k")), (["a", "b", "c"], "v"))
        writes = [one["writes"] for one in tasks(node).values()]
        wait_for_lists(2)
        assert [one["writes"] for one in tasks(node).values()] == writes

        server.objects["services"] = [service("c")]
        becomes(lambda: present(node), ["c"])
        server.objects["services"] = server.objects["configmaps"] = []
        becomes(lambda: [one["held"] for one in tasks(node).values()], [1, 1, 0])
        node.server.restart()
        wait_for_lists(3)
        assert (present(node), config(node, "k")) == (["c"], "v")
        becomes(lambda: states(node), {"holding", "synced"})
        assert node.metric('muster_k8s_held_removals{cluster="default",task="import-configs"}') == 1
        assert "import-services: removals are held back (1)" in node.server.log_text()
        prune(node, "default")
        becomes(lambda: (present(node), config(node, "k")), ([], 404))


def test_missing_roles_are_reported_and_fail_a_prune() -> None:
    def problems() -> list[str]:
        return [row["message"] for row in tasks(node)["import-services"]["problems"]]

    with (three_services() as server,
          node_for(server, namespaced="true", namespaces="default,east,west") as node):
        becomes(lambda: present(node), ["a", "b", "c"])
        node.server.stop()
        server.forbidden_namespaces = {"east", "west"}
        del server.objects["services"][0]
        node.server.start()
        becomes(lambda: [text.split()[-1] for text in problems()], ["east", "east", "west", "west"])
        assert tasks(node)["import-services"]["problemCount"] == 4
        status, text = attempt(node, "POST", "/muster/v1/k8s/prune", cluster="default")
        assert status == 503 and "incomplete" in text and "no Role in east" in text, text
        series = 'muster_k8s_problems{cluster="default",task="import-services"}'
        becomes(lambda: node.metric(series), 4)
        assert present(node) == ["a", "b", "c"]
        server.forbidden_namespaces = set()
        becomes(lambda: (present(node), problems(), states(node)), (["b", "c"], [], {"synced"}))
        assert "is removed" in prune(node, "default")


def test_a_misspelled_namespace_removes_nothing() -> None:
    marked = {"metadata": {"name": "m", "annotations": {"muster.io/sync": "true"}},
              "data": {"k": "v"}}
    with (three_services(configmaps=[marked]) as server,
          node_for(server, namespaced="true", namespaces="default",
                   config_namespaces="default=public") as node):
        becomes(lambda: (present(node), config(node, "k")), (["a", "b", "c"], "v"))
        server.forbidden_namespaces = {"typo"}
        node.server.args[:] = [word.replace("namespaces=default", "namespaces=typo")
                               for word in node.server.args]
        node.server.restart()
        # The metric is set at the end of a round.
        becomes(lambda: [node.metric(f'muster_k8s_synced{{cluster="default",task="import-{kind}"}}')
                         for kind in ("services", "configs")], [3, 1])
        becomes(lambda: states(node), {"failing"})
        assert (present(node), config(node, "k")) == (["a", "b", "c"], "v")
        server.forbidden_namespaces = set()
        becomes(lambda: (present(node), config(node, "k")), ([], 404))


def test_several_clusters_feed_one_service() -> None:
    old_style = {"metadata": {"name": "a"}, "subsets": [{
        "ports": [{"name": "http", "port": 81}], "notReadyAddresses": [{"ip": "10.9.0.1"}]}]}
    with (three_services() as new, ScriptedServer(services=[service("a")],
                                                  endpoints=[old_style]) as old,
          node_for(new, old, contexts="old=1") as node):
        becomes(lambda: addresses(node, "a"), ["10.7.0.1:8080", "10.9.0.1:81"])
        assert addresses(node, "a", healthyOnly="true") == ["10.7.0.1:8080"]
        node.server.args.remove("--k8s.sync.contexts=old=1")
        node.server.restart()
        assert len(addresses(node, "a")) == 2
        assert "old is no longer in the settings" in node.musterctl(
            "k8s", "--node", node.server.address, "status")
        assert attempt(node, "POST", "/muster/v1/k8s/prune", cluster="typo")[0] == 404
        prune(node, "old")
        becomes(lambda: addresses(node, "a"), ["10.7.0.1:8080"])


def test_unusable_credentials_are_reported_and_read_again(tmp_path: Path) -> None:
    with three_services() as server:
        kubeconfig = write_kubeconfig(tmp_path, server, user={"exec": {"command": "aws"}})
        with node_for(server, kube_config=kubeconfig) as node:
            wait_for_error(node, "Muster runs no plugins")
            assert not server.requests
            write_kubeconfig(tmp_path, server)
            becomes(lambda: present(node), ["a", "b", "c"])


def test_a_restored_cluster_waits_for_the_operator() -> None:
    with three_services() as server, node_for(server) as node:
        becomes(lambda: (present(node), len(server.watches("services")),
                         len(server.watches("endpointslices"))), (["a", "b", "c"], 1, 1))
        replace_by_backup(node.server)
        server.objects["services"] = [service("c")]
        requests = len(server.requests)
        node.server.start()
        wait_for_suspension(node.server, "kubernetes")
        assert node.metric('muster_warnings{code="integrations_suspended"}') == 1
        assert (present(node), len(server.requests)) == (["a", "b", "c"], requests)
        resume(node.server)
        becomes(lambda: present(node), ["c"])


def test_roles_need_named_namespaces() -> None:
    with contextlib.closing(Server()) as node:
        for namespaces, is_valid in (("east,west", True), ("*", False), ("east,team-*", False)):
            done = subprocess.run(
                [node.binary, "--check-config", "--k8s.sync.enabled=true",
                 "--k8s.sync.namespaced=true", f"--k8s.sync.namespaces={namespaces}"],
                capture_output=True, text=True, timeout=60, check=False)
            assert (done.returncode == 0) == is_valid, done
            assert ("must name each namespace" in done.stdout + done.stderr) != is_valid, done
