"""One application, read by every client at once."""

from collections.abc import Callable, Mapping
from typing import Any

from apis.apollo.shared import USER, Portal, path_of
from clients.apollo.programs import Programs
from clients.support.account_kill import find_leader
from clients.support.adapter import Adapter
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.apollo_api import held_polls
from harness.support.assertions import in_parallel
from harness.support.server import wait_until

NAMESPACES = ["application", "common", "pool.yaml"]
LABEL = "canary"
# Not in the order of the alphabet.
OWN = {"colour": "blue", "text": "grün 中文 😀 <a href=\"x\">&'\\ #!:", "lines": "one\n two\r\n",
       "empty": "", "dropped": "soon"}
FILES = {"menu.json": '{"tea": [1,\n 2]}', "beans.xml": '<a b="c">d &amp; e</a>\n',
         "note.txt": " plain = text\n\n", "old.yml": "a:\n  - x\n"}


def await_equal(wanted: Any, look: Callable[[], Any], who: str) -> None:
    wait_until(lambda: look() == wanted, MAX_WAIT_S,
               lambda: f"{who} has {wanted!r}, not {look()!r}", pause_s=0.1)


def await_change(client: Adapter, tag: str, wanted: str, within_s: float = MAX_WAIT_S) -> None:
    wait_until(lambda: wanted in client.events(tag), within_s,
               lambda: f"{client.sdk} reports {wanted!r} of {tag}, not only {client.events(tag)}")


class Readers:
    """Java, Spring and Go read DEV, which has an access key; Java and Go have a label. Another
    Java and Node read PRO, which has none: Node's client cannot sign."""

    def __init__(self, nodes: list[Node], programs: Programs) -> None:
        self.nodes = nodes
        self.portal = Portal(nodes[-1])
        self.owner, self.app = self.portal.new_app(), self.portal.new_app()
        self._fill()
        keys = f"/apps/{self.app}/envs/DEV/accesskeys"
        key = self.portal.do("POST", f"{keys}?operator={USER}")
        self.portal.do("PUT", f"{keys}/{key['id']}/activation?operator={USER}")
        self._secret = key["secret"]
        for root in ("", "/envs/PRO"):  # no client is to be sent anywhere else
            urls = sorted(f"{node.url}{root}/" for node in nodes)
            for node in nodes:
                await_equal(urls, lambda node=node, root=root: sorted(  # type: ignore[misc]
                    each["homepageUrl"] for each in node.ask(
                        "GET", f"{root}/services/config").json), "the meta service")
        self._launch(programs)
        self._start()

    def _fill(self) -> None:
        portal = self.portal
        portal.new_namespace(self.owner, "common", public=True)
        for name in ("pool.yaml", *FILES):
            stem, form = name.split(".")
            portal.new_namespace(self.app, stem, form)
        portal.do("POST", f"/namespaces?operator={USER}", [
            {"appId": self.app, "env": "DEV", "clusterName": "default",
             "appNamespaceName": "common"}])
        portal.release(path_of(self.app, "common"), {"currency": "CHF"})
        for env, colour in (("DEV", "blue"), ("PRO", "black")):
            portal.release(path_of(self.owner, "common", env=env),
                           {"region": f"north of {env}", "currency": "EUR"})
            portal.release(path_of(self.app, env=env), OWN | {"colour": colour})
            portal.release(path_of(self.app, "pool.yaml", env=env),
                           {"content": "pool:\n  size: 4\n"})
        for name, content in FILES.items():
            portal.release(path_of(self.app, name), {"content": content})

    def _launch(self, programs: Programs) -> None:
        # Go finds the others when its node is gone. Node's client stays with the one it has.
        leader = find_leader([node.server for node in self.nodes])
        ordered = sorted(self.nodes, key=lambda node: node.server is not leader)
        self.node_host = ordered[-1]
        meta = ",".join(node.url for node in ordered)
        signs = {"app.id": self.app, "apollo.access-key.secret": self._secret}
        self.java = programs.java("java", "client.Plain", meta, signs | {
            "apollo.label": LABEL, "apollo.property.order.enable": "true"})
        self.spring = programs.java("spring", "client.Spring", meta, signs | {
            # The example's guide covers its web server and registration.
            "spring.main.web-application-type": "none", "spring.cloud.discovery.enabled": "false",
            "spring.cloud.nacos.discovery.enabled": "false",
            "spring.cloud.loadbalancer.enabled": "false",
            "apollo.bootstrap.enabled": "true",
            "apollo.bootstrap.namespaces": ",".join(NAMESPACES)})
        self.go = programs.go("go", ordered[0].url)
        self.java_pro = programs.java(
            "java-pro", "client.Plain",
            ",".join(f"{node.url}/envs/PRO" for node in ordered), {"app.id": self.app})
        self.node = programs.node("node", f"{self.node_host.url}/envs/PRO")
        self.dev, self.pro = [self.java, self.spring, self.go], [self.java_pro, self.node]

    def await_values(self, clients: list[Adapter], name: str, wanted: Mapping[str, str]) -> None:
        for client in clients:
            await_equal(wanted, lambda client=client: client.call(  # type: ignore[misc]
                "values", namespace=name), f"{client.sdk}'s {name}")

    def await_fields(self, **wanted: object) -> None:
        await_equal(wanted, lambda: self.spring.call("fields"), "Spring")

    def _start(self) -> None:
        def start(client: Adapter) -> None:
            client.call("start", app=self.app, namespaces=NAMESPACES, secret=self._secret,
                        label=LABEL, files=list(FILES) if client is self.java else [])

        in_parallel(start, self.dev + self.pro, 5)
        # Node's client takes the first notification for old news.
        await_equal(5, lambda: sum(map(held_polls, self.nodes)), "the count of held polls")
