"""Configs that another API or another datacenter manages. apollo_apps.py covers Apollo's."""

import contextlib
import json
import re
from pathlib import Path

from playwright.sync_api import Browser, expect

from apis.console.cluster import Cluster, running
from apis.console.desk import Desk, Look
from apis.console.pages.configs import CONFIG, editor, expect_found, key_of, visit
from apis.k8s.scripted_server import ScriptedServer, write_kubeconfig
from harness.support.api_nodes import Node
from harness.support.server import free_port


def expect_read_only(desk: Desk, content: str, words: str) -> None:
    desk.expect_text(editor(desk), content)
    expect(desk.main.locator(".config-source")).to_contain_text(words)
    expect(editor(desk)).not_to_be_editable()
    expect(desk.button("Clone")).to_be_visible()
    expect(desk.button("Delete")).to_be_hidden()


def check_conflux(desk: Desk, node: Node) -> None:
    made = node.ask("POST", "/api/v1/mgt/configs", {
        "namespace": {"tenant": "acme", "app": "shop.web", "env": "prod"},
        "name": "db.toml", "content": "pool = 10\n"})
    assert made.status == 201, made
    visit(desk, "edit", key_of("acme", "db.toml", "shop.web.prod"))
    expect_read_only(desk, "pool = 10\n", "Conflux")
    desk.inspect()
    desk.button("Clone").click()
    desk.field("Target namespace", desk.dialog).select_option("public")
    desk.confirm("Clone")
    desk.link("Open the source").click()
    expect(desk.page).to_have_url(
        re.compile(r"#/conflux\?tenant=acme&app=shop\.web&env=prod&name=db\.toml"))
    # The clone has the description of a managed config, but is an ordinary one.
    visit(desk, "edit", key_of("public", "db.toml", "shop.web.prod"))
    expect(desk.field("Description")).to_have_value("Managed by Conflux")
    expect(editor(desk)).to_be_editable()


def check_kubernetes(desk: Desk) -> None:
    desk.open("configs?namespace=*&dataId=orders.yml")
    desk.button("Delete", desk.row("orders.yml")).click()
    expect(desk.dialog).to_contain_text("This config is a read-only copy.")
    desk.button("Close", desk.dialog).click()
    desk.main.get_by_role("link", name="orders.yml").click()
    expect_read_only(desk, "pool: 5", "default/orders")
    desk.link("Open the source").click()
    expect(desk.page.get_by_role("heading", level=1)).to_contain_text("Kubernetes")


def check_datacenter(desk: Desk, there: Cluster) -> None:
    token = json.loads(there.ask("POST", "/muster/v1/federation/token", {})[1])["token"]
    desk.cluster.api("POST", "/muster/v1/federation/links", {"link": token})
    there.api("POST", CONFIG, {**key_of("shop", "mail"), "content": "a"})
    there.api("POST", "/muster/v1/federation/exports", {"configs": "shop"})
    desk.open("configs?namespace=shop")
    expect_found(desk, ["mail"])
    expect(desk.main).to_contain_text("Change its configs in the datacenter west.")
    expect(desk.link("New config")).to_have_count(0)
    desk.main.get_by_role("link", name="mail", exact=True).click()
    expect_read_only(desk, "a", "in the datacenter west.")
    there.api("POST", CONFIG, {**key_of("shop", "mail"), "content": "b"})
    desk.link("History").click()
    expect(desk.button("Compare")).to_have_count(2)
    expect(desk.button("Roll back to this")).to_have_count(0)
    expect(desk.link("Show the datacenters")).to_be_visible()


def test_copies_are_read_only_and_link_to_their_source(browser: Browser,
                                                       stack: contextlib.ExitStack,
                                                       tmp_path: Path) -> None:
    def linked(name: str) -> dict[str, object]:
        return {"federation.enabled": "true", "federation.port": free_port(),
                "muster.datacenter": name}

    server = stack.enter_context(ScriptedServer(configmaps=[{
        "metadata": {"name": "orders", "annotations": {"muster.io/sync": "true"}},
        "data": {"orders.yml": "pool: 5"}}]))
    http_port = free_port()
    here = stack.enter_context(running(False, 1, {
        **linked("east"), "conflux.enabled": "true", "shared.http-port": http_port,
        "shared.grpc-port": free_port(), "k8s.sync.enabled": "true",
        "k8s.sync.outside-cluster": "true", "k8s.sync.services": "false",
        "k8s.sync.config-namespaces": "default=public",
        "k8s.sync.kube-config": write_kubeconfig(tmp_path, server)}))
    there = stack.enter_context(running(False, 1, linked("west")))
    desk = stack.enter_context(Desk(browser, here, Look()))
    check_conflux(desk, Node(here.nodes[0], http_port, 0))
    check_kubernetes(desk)
    check_datacenter(desk, there)
