"""Clusters whose members an address server names, and nodes that cannot ask one."""

import contextlib
import http.server
import threading

from harness.support.cluster import start_all
from harness.support.http_client import fetch
from harness.support.server import PortFamily, Server, wait_until
from system.cluster.growing import CONFIGS, shows

NODES = 3
READY_S = 60
LIST_PATH = "/nacos/serverlist"
SETTINGS_CODE = 2
LOOKUP = {"core.member.lookup.type": "address-server", "address.server.domain": "127.0.0.1"}


class AddressServer:
    """Answers 503 to the first requests, then with the list."""

    def __init__(self, body, refusals=0):
        outer = self
        self.asked = 0

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                outer.asked += 1
                good = self.path == LIST_PATH and outer.asked > refusals
                text = body.encode() if good else b"not now"
                self.send_response(200 if good else 503)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                with contextlib.suppress(ConnectionError):  # it reads no more than it wants
                    self.wfile.write(text)

            def log_message(self, *_):
                pass

        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = self._server.server_address[1]
        self._thread = threading.Thread(target=self._server.serve_forever)
        self._thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._server.shutdown()
        self._thread.join()
        self._server.server_close()


def members_of(node):
    told = fetch("GET", node.url("/v3/admin/core/cluster/node/list"), timeout_s=10).ok()
    return {each["address"] for each in told.json["data"]}


def refuses_wrong_directory(port, data):
    """Whose the data are is known without the address server, which is not asked."""
    with AddressServer("") as lists:
        for mode in ((), ("--check-config",)):
            node = Server(port=port, data=data, args=mode, name="lookup-swapped", settings={
                **LOOKUP, "address.server.port": str(lists.port)})
            with contextlib.closing(node):
                node.start(wait=False)
                code = node.process.wait(30)
            said = node.log_tail()
            assert code == SETTINGS_CODE and "--moved" in said, f"{mode}: {code}\n{said}"
        assert lists.asked == 0, f"asked {lists.asked} times"


def test_cluster_by_lookup(stack):
    """Three nodes that know nothing but the address server become one cluster."""
    nodes = [Server(ready_s=READY_S, name=f"lookup-n{number + 1}", settings=LOOKUP)
             for number in range(NODES)]
    addresses = {node.address for node in nodes}
    with AddressServer("\n".join(sorted(addresses)) + "\n", refusals=2) as lists:
        for node in nodes:
            stack.callback(node.close)
            node.env["address_server_port"] = str(lists.port)
        start_all(nodes)
        assert lists.asked >= NODES + 2, f"asked {lists.asked} times"
    wait_until(lambda: all(members_of(node) == addresses for node in nodes), READY_S,
               lambda: f"all nodes list all members: {list(map(members_of, nodes))}")
    form = {"dataId": "found", "group": "found", "content": "x"}
    assert fetch("POST", nodes[0].url(CONFIGS), form=form, timeout_s=10).ok().text == "true"
    wait_until(lambda: all(shows(node, "found", "x") for node in nodes), 20,
               "all nodes show the config")
    for node in nodes[:2]:
        node.kill9()
    refuses_wrong_directory(nodes[0].port, nodes[1].data)


def refusal(what, body, arguments, refusals=0, tries=2):
    """The start ends by itself; its last words name the settings and the address."""
    with AddressServer(body, refusals) as lists:
        node = Server(name="lookup-refused", settings={
            **LOOKUP, "address.server.port": str(lists.port),
            "core.address-server.retry": str(tries), **arguments})
        with contextlib.closing(node):
            before = len(node.log_text())
            node.start(wait=False)
            code = node.process.wait(30)
            said = node.log_text()[before:]
            assert code == 1, f"{what}: ended with {code}\n{said}"
            for word in ("address.server.domain", "core.member.lookup.type",
                         "http://127.0.0.1:"):
                assert word in said, f"{what}: does not say {word}\n{said}"
            return lists.asked, said


def test_starts_without_list():
    asked, said = refusal("503", "127.0.0.1:1\n", {}, refusals=99, tries=2)
    assert asked == 2 and "503" in said, (asked, said)
    asked, said = refusal("another path", "", {"address.server.url": "/other"}, tries=1)
    assert asked == 1 and "/other" in said, (asked, said)
    asked, said = refusal("nobody", "# none\n", {}, tries=1)
    assert asked == 1 and "list is empty" in said, (asked, said)
    asked, said = refusal("nonsense", "a/b\n", {}, tries=1)
    assert asked == 1 and "'a/b'" in said, (asked, said)
    asked, said = refusal("too long", "127.0.0.1:1\n" * 100_000, {}, tries=1)
    assert asked == 1, (asked, said)
    closed = PortFamily()
    asked, said = refusal("nobody listens", "", {"address.server.port": str(closed.port)},
                          tries=1)
    closed.release()
    assert asked == 0 and str(closed.port) in said, (asked, said)
