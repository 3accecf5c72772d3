"""One application, read by every client at once. The checks build on each other."""

import concurrent.futures
import contextlib
from collections.abc import Callable, Mapping
from typing import Any

from apis.apollo.shared import USER, Portal, path_of
from clients.apollo.programs import Programs
from clients.support.account_kill import find_leader
from clients.support.adapter import Adapter, SdkError
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.apollo_api import held_polls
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

    def __init__(self, name: str, nodes: list[Node], programs: Programs) -> None:
        self.name, self.nodes, self._programs = name, nodes, programs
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
        self._launch()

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

    def _launch(self) -> None:
        name, programs = self.name, self._programs
        # Go finds the others when its node is gone. Node's client stays with the one it has.
        leader = find_leader([node.server for node in self.nodes])
        ordered = sorted(self.nodes, key=lambda node: node.server is not leader)
        self.node_host = ordered[-1]
        meta = ",".join(node.url for node in ordered)
        signs = {"app.id": self.app, "apollo.access-key.secret": self._secret}
        self.java = programs.java(f"java-{name}", "client.Plain", meta, signs | {
            "apollo.label": LABEL, "apollo.property.order.enable": "true"})
        self.spring = programs.java(f"spring-{name}", "client.Shop", meta, signs | {
            "apollo.bootstrap.enabled": "true",
            "apollo.bootstrap.namespaces": ",".join(NAMESPACES)})
        self.go = programs.go(f"go-{name}", ordered[0].url)
        self.java_pro = programs.java(
            f"java-pro-{name}", "client.Plain",
            ",".join(f"{node.url}/envs/PRO" for node in ordered), {"app.id": self.app})
        self.node = programs.node(f"node-{name}", f"{self.node_host.url}/envs/PRO")
        self.dev, self.pro = [self.java, self.spring, self.go], [self.java_pro, self.node]

    def await_values(self, clients: list[Adapter], name: str, wanted: Mapping[str, str]) -> None:
        for client in clients:
            await_equal(wanted, lambda client=client: client.call(  # type: ignore[misc]
                "values", namespace=name), f"{client.sdk}'s {name}")

    def _await_fields(self, **wanted: object) -> None:
        await_equal(wanted, lambda: self.spring.call("fields"), "Spring")

    def all_start_and_are_held(self) -> None:
        def start(client: Adapter) -> None:
            client.call("start", app=self.app, namespaces=NAMESPACES, secret=self._secret,
                        label=LABEL, files=list(FILES) if client is self.java else [])

        with concurrent.futures.ThreadPoolExecutor(5) as pool:
            list(pool.map(start, self.dev + self.pro))
        assert self.java.call("source", namespace="application") == "REMOTE"
        # Node's client takes the first notification for old news.
        await_equal(5, lambda: sum(map(held_polls, self.nodes)), "the count of held polls")

    def properties_arrive_as_written(self) -> None:
        self.await_values(self.dev, "application", OWN)
        assert list(self.java.call("values", namespace="application")) == list(OWN)
        assert self.java.call("values", namespace="APPLICATION.properties") == OWN
        self._await_fields(colour="blue", region="north of DEV", size=4)

    def own_values_lie_over_public_ones(self) -> None:
        self.await_values(self.dev, "common", {"region": "north of DEV", "currency": "CHF"})

    def files_arrive_as_written(self) -> None:
        assert {name: self.java.call("file", namespace=name) for name in FILES} == FILES
        self.await_values([*self.dev, self.java_pro], "pool.yaml", {"pool.size": "4"})
        self.await_values([self.node], "pool.yaml", {"content": "pool:\n  size: 4\n"})

    def the_meta_address_names_the_environment(self) -> None:
        self.await_values(self.pro, "application", OWN | {"colour": "black"})
        self.await_values(self.pro, "common", {"region": "north of PRO", "currency": "EUR"})

    def a_wrong_secret_reads_nothing(self) -> None:
        with contextlib.closing(self._programs.go(f"guess-{self.name}", self.nodes[0].url)) as go:
            try:
                go.call("start", app=self.app, namespaces=["application"], secret="a guess")
            except SdkError as problem:
                assert "no config was read" in str(problem), problem
            else:
                raise AssertionError("agollo has started")

    def listeners_and_fields_follow_releases(self) -> None:
        for env in ("DEV", "PRO"):
            own = path_of(self.app, env=env)
            self.portal.do("DELETE", f"{own}/items/dropped?operator={USER}")
            self.portal.release(own, {"colour": f"red {env}", "added": "new"})
            self.portal.release(path_of(self.owner, "common", env=env), {"region": f"south {env}"})
        self.portal.release(path_of(self.app, "pool.yaml"), {"content": "pool:\n  size: 9\n"})
        self.portal.release(path_of(self.app, "menu.json"), {"content": "[]"})
        for env, clients in (("DEV", self.dev), ("PRO", self.pro)):
            for client in clients:
                await_change(client, "application:colour", f"red {env}")
                await_change(client, "application:added", "new")
                await_change(client, "application:dropped", "<deleted>")
                await_change(client, "common:region", f"south {env}")
                assert client.events("application:colour") == [f"red {env}"], client.sdk
        for client in self.dev:
            await_change(client, "pool.yaml:pool.size", "9")
        await_change(self.java, "menu.json", "[]")
        self._await_fields(colour="red DEV", region="south DEV", size=9)

    def gray_reaches_the_label_only(self) -> None:
        own = path_of(self.app)
        name = self.portal.do("POST", f"{own}/branches?operator={USER}")["clusterName"]
        self._branch = f"{own}/branches/{name}"
        self.portal.put(path_of(self.app, cluster_name=name), {"colour": "gray"})
        self.portal.do("PUT", f"{self._branch}/rules?operator={USER}", {"ruleItems": [
            {"clientAppId": self.app, "clientIpList": [], "clientLabelList": [LABEL]}]})
        self.portal.release(self._branch)
        # Whoever has this later release of the parent would have had the gray one.
        self.portal.release(own, {"added": "later"})
        for client in self.dev:
            await_change(client, "application:added", "later")
        colours = [each.call("values", namespace="application")["colour"] for each in self.dev]
        assert colours == ["gray", "red DEV", "gray"], colours

    def merge_and_rollback_reach_all(self) -> None:
        merged = self.portal.do("POST", f"{self._branch}/merge?deleteBranch=true",
                                {"releaseTitle": "for all", "releasedBy": USER})
        self._await_fields(colour="gray", region="south DEV", size=9)
        self.portal.do("PUT", f"/envs/DEV/releases/{merged['id']}/rollback?operator={USER}")
        wanted = OWN | {"colour": "red DEV", "added": "later"}
        del wanted["dropped"]
        self.await_values(self.dev, "application", wanted)
        self._await_fields(colour="red DEV", region="south DEV", size=9)

    def checks(self) -> list[Callable[[], None]]:
        return [self.all_start_and_are_held, self.properties_arrive_as_written,
                self.own_values_lie_over_public_ones, self.files_arrive_as_written,
                self.the_meta_address_names_the_environment, self.a_wrong_secret_reads_nothing,
                self.listeners_and_fields_follow_releases, self.gray_reaches_the_label_only,
                self.merge_and_rollback_reach_all]
