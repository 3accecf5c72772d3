"""The page of the Kubernetes sync, and imported instances on the service pages."""

import contextlib
from pathlib import Path

from playwright.sync_api import Browser, expect

from apis.console.cluster import running
from apis.console.desk import HOSTILE, Desk, Look
from apis.k8s.objects import service
from apis.k8s.scripted_server import ScriptedServer, write_kubeconfig
from harness.kubernetes.api import Object

# With the slice of `web`, that is one more than the status lists.
SLICES_OF_MANY = 200


def endpoint_slice(of: str, number: int, is_ready: bool = True) -> Object:
    return {"metadata": {"name": f"{of}-{number}", "labels": {"kubernetes.io/service-name": of}},
            "addressType": "IPv4", "ports": [{"name": "http", "port": 8000 + number}],
            "endpoints": [{"addresses": ["127.0.0.1"], "conditions": {"ready": is_ready}}]}


def check_status(desk: Desk, server: ScriptedServer) -> None:
    desk.link("Kubernetes", desk.page.get_by_role("navigation")).click()
    expect(desk.row("Import services")).to_contain_text("SyncedInstances: 1")
    expect(desk.row("default/odd")).to_contain_text("weight")
    for shown in ("Import services: last error at 20", HOSTILE):
        expect(desk.main.locator(".errors")).to_contain_text(shown)
    desk.inspect()

    for number in range(SLICES_OF_MANY):
        server.send("endpointslices", "ADDED", endpoint_slice("many", number))
    limit = desk.main.get_by_text("Showing 200 of 201 objects.")
    expect(limit).to_be_visible()
    desk.field("Filter objects and problems").fill("web")
    expect(limit).to_be_hidden()
    desk.page.reload()
    expect(desk.field("Filter objects and problems")).to_have_value("web")
    expect(desk.row("default/")).to_contain_text(["default/web-0"])
    expect(desk.row("default/")).to_have_count(1)


def check_instance(desk: Desk, server: ScriptedServer) -> None:
    desk.open("services")
    expect(desk.row("web")).to_contain_text("K8s")
    desk.link("web").click()
    expect(desk.row("127.0.0.1:8000")).to_contain_text("K8sImported")
    desk.link("127.0.0.1:8000").click()
    for shown in ("Kubernetes objectdefault/web-0", "while Kubernetes reports it as ready"):
        expect(desk.main).to_contain_text(shown)
    server.send("endpointslices", "MODIFIED", endpoint_slice("web", 0, is_ready=False))
    expect(desk.main).to_contain_text("Unhealthy")
    desk.perform("Take offline", "Take offline")
    expect(desk.button("Bring online")).to_be_visible()
    expect(desk.button("Remove instance")).to_be_hidden()


def check_held_removals(desk: Desk, server: ScriptedServer) -> None:
    desk.open("k8s")
    # An expired watch makes Muster list the Services again.
    server.objects["services"] = []
    server.replies.append(("services?watch", (410, {}, {})))
    server.events["services"].put(b"")
    expect(desk.row("Import services")).to_contain_text("Holding")
    expect(desk.main.get_by_role("status")).to_contain_text("instances: 201, configs: 0")
    desk.button("Confirm removals").click()
    assert desk.line("musterctl").startswith("musterctl k8s prune default --node ")
    desk.confirm("Remove")
    expect(desk.row("Import services")).to_contain_text("SyncedInstances: 0")
    expect(desk.main.get_by_role("status")).to_be_empty()


def check_former_cluster(desk: Desk, server: ScriptedServer) -> None:
    server.send("services", "ADDED", service("web"))
    expect(desk.row("Import services")).to_contain_text("Instances: 1")
    node = desk.cluster.nodes[0]
    node.args.append("--k8s.sync.services=false")
    node.restart()
    desk.page.reload()
    expect(desk.main).to_contain_text("No member runs the sync at the moment.")
    desk.button("Remove imports").click()
    desk.run(desk.line("musterctl"))
    desk.button("Cancel", desk.dialog).click()
    expect(desk.button("Remove imports")).to_have_count(0)


def test_imports_are_shown_and_pruned(browser: Browser, stack: contextlib.ExitStack,
                                      tmp_path: Path) -> None:
    server = stack.enter_context(ScriptedServer(
        services=[service("web"), service("many"), service("odd", {"muster.io/weight": "x"})],
        endpointslices=[endpoint_slice("web", 0), endpoint_slice("odd", 0)]))
    server.replies.append(("services?limit", (500, {"message": HOSTILE}, {})))
    settings = {"k8s.sync.enabled": "true", "k8s.sync.outside-cluster": "true",
                "k8s.sync.kube-config": write_kubeconfig(tmp_path, server)}
    cluster = stack.enter_context(running(True, 1, settings))
    desk = stack.enter_context(Desk(browser, cluster, Look()))
    cluster.add_user("guest", {})
    with desk.other("guest") as guest:
        guest.open("k8s")
        expect(guest.main).to_contain_text("You do not have permission to do this.")
    desk.open()
    for check in (check_status, check_instance, check_held_removals, check_former_cluster):
        check(desk, server)
