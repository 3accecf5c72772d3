"""What the browser refuses, and how it finds the page."""

import contextlib

from playwright.sync_api import Browser, expect

from apis.console.cluster import MAX_WAIT_S, Node
from apis.console.desk import Desk
from apis.console.routes import JSON, ask, publish
from apis.console.variants import with_accounts, without_accounts
from harness.support.consul_api import Api
from harness.support.server import is_listening, wait_until


@without_accounts
def test_the_browser_refuses_markup_and_other_hosts(desk: Desk) -> None:
    desk.open()
    made = desk.page.evaluate("""() => {
      try { document.body.innerHTML = "<b>"; } catch (error) { return error.name; } }""")
    assert made == "TypeError", made
    other = desk.cluster.nodes[1].url("/health", context="")
    assert not desk.page.evaluate(
        "(url) => fetch(url, {mode: 'no-cors'}).then(() => true, () => false)", other)
    assert desk.faults
    desk.faults.clear()


@without_accounts
def test_the_main_port_links_to_the_page(desk: Desk) -> None:
    node = desk.cluster.nodes[0]
    desk.page.goto(node.url("/", context=""))
    desk.page.get_by_role("link", name="Open the console").click()
    expect(desk.page.get_by_role("heading", level=1)).to_have_text("Overview")
    main = Api(node.port)
    assert "<b>" not in main.call("GET", "/", None, {"Host": '"><b>:1'}).text
    assert main.call("POST", "/ui/api/call", publish("main"), JSON).status == 404


@with_accounts
def test_bookmarks_lead_to_the_page(desk: Desk) -> None:
    node = desk.cluster.nodes[0]
    for port, path in ((node.port, "/nacos/index.html"), (node.ports.api.port, "/ui/")):
        desk.page.goto(f"http://127.0.0.1:{port}{path}#/serviceManagement")
        expect(desk.page.get_by_role("heading", level=1)).to_have_text("Overview")
        for sent, host in (("[::1]:1", "[::1]"), ("a@b/c:1", "127.0.0.1")):
            headers = Api(port).call("GET", path, None, {"Host": sent}).headers
            assert headers["Location"] == f"//{host}:{node.console_port}/#/", headers
            assert headers["Cache-Control"] == "no-store"
    assert Api(node.port).call("GET", "/nacos/").status == 200


def test_settings_move_the_page(browser: Browser) -> None:
    moved = {"console.context-path": "/ops", "server.context-path": "/api"}
    with contextlib.closing(Node({**moved, "consul.address": "127.0.0.2"})) as node:
        node.start(wait=False)
        wait_until(lambda: is_listening(node.sdk_port, node.host), MAX_WAIT_S, "the node listens")
        with contextlib.closing(browser.new_context(locale="en-GB")) as profile:
            page = profile.new_page()
            page.goto(node.url("/", context=""))
            page.get_by_role("link").click()
            expect(page.get_by_role("row")).to_contain_text(["Node", node.address])
            assert page.url.startswith(f"{node.console}/ops/"), page.url
            for url in (f"{node.console}/ops", node.url("/index.html", context="/api")):
                page.goto(url)
                assert page.url.startswith(f"{node.console}/ops/"), page.url
        bookmark = Api(node.ports.api.port, host="127.0.0.2").call("GET", "/ui/")
        assert f"http:{bookmark.headers['Location']}" == f"{node.console}/ops/#/", bookmark
        assert ask(node, "call", publish("moved")).status == 200
        # Only its address guards Consul's port, so the console has no way there.
        assert ask(node, "call", {"method": "GET", "target": "/v1/session/list"}).status == 404
