"""The graph of which services subscribe to which."""

import contextlib
import random
from collections.abc import Iterable, Mapping

from playwright.sync_api import Locator, expect

from apis.console.desk import Desk
from apis.console.variants import daily_task, with_accounts, without_accounts
from harness.support.grpc_pushes import PushedConnection

SUBSCRIPTIONS = "/nacos/v3/console/ns/service/subscriptions"
HOSTILE_NAME = "<img/src=x>'\"&#%?" + "W" * 150


class Sdks(contextlib.ExitStack):
    """Clients of one namespace. They connect from 127.0.0.1, but not to the browser's node."""

    def __init__(self, desk: Desk) -> None:
        super().__init__()
        self.cluster, self.space = desk.cluster, desk.name("graph")

    def start(self, service: str, needs: Iterable[str] = (), ip: str = "127.0.0.2",
              healthy: bool = True) -> PushedConnection:
        """Registers `service`, unless it is empty, and subscribes to `needs`."""
        node = self.cluster.nodes[-1]
        sdk = PushedConnection(node.host, node.sdk_port, module="naming")
        self.callback(sdk.close)
        sdk.shown = {"accessToken": self.cluster.token}
        instance = {"ip": ip, "port": 8080, "healthy": healthy, "enabled": True, "weight": 1,
                    "ephemeral": True, "clusterName": "DEFAULT"}
        own = {"serviceName": service, "type": "registerInstance", "instance": instance}
        calls: list[tuple[str, Mapping[str, object]]] = []
        if service:
            calls.append(("InstanceRequest", own))
        calls += [("SubscribeServiceRequest", {"serviceName": name, "subscribe": True})
                  for name in needs]
        for kind, body in calls:
            said = sdk.call(kind, {"namespace": self.space, "groupName": "DEFAULT_GROUP", **body})
            assert said[1]["resultCode"] == 200, said
        return sdk


def graph(desk: Desk) -> Locator:
    return desk.main.get_by_role("group", name=desk.t("Dependency graph"))


def box(desk: Desk, name: str) -> Locator:
    return graph(desk).get_by_role("link", name=f"{name}: ")


def left_edge(desk: Desk, name: str) -> float:
    return float(box(desk, name).evaluate("(box) => box.getBoundingClientRect().left"))


@daily_task(language_with_accounts="zh")
def test_see_who_depends_on_an_unhealthy_service(desk: Desk) -> None:
    with Sdks(desk) as sdks:
        sdks.start("shop", ["shop", "orders", "stock"])
        sdks.start("orders", ["stock", HOSTILE_NAME])
        # This closes a cycle.
        sdks.start("stock", ["orders"])
        sdks.start("stock", ip="127.0.0.3", healthy=False)
        batch = sdks.start("", ["shop"])
        desk.open(f"services?namespace={sdks.space}")
        desk.link("Dependency graph").click()
        expect(box(desk, "stock")).to_contain_text(
            "▲ " + desk.t("{healthy} of {all}", healthy=1, all=2))
        expect(box(desk, "shop")).to_contain_text("✓")
        expect(box(desk, HOSTILE_NAME)).to_contain_text("✕ " + desk.t("No instances"))
        expect(graph(desk).locator(".edge")).to_have_count(6)
        expect(graph(desk).locator(".edge[marker-start]")).to_have_count(1)
        assert left_edge(desk, "shop") < left_edge(desk, "orders") < left_edge(desk, HOSTILE_NAME)
        expect(desk.row("127.0.0.1")).to_contain_text(desk.t("Not a service"))
        expect(desk.main.get_by_role("row")).to_have_count(7)
        desk.inspect()

        # A service at the address of the client that has registered nothing.
        sdks.start("batch", ip="127.0.0.1")
        expect(desk.row("batch")).to_contain_text(desk.t("IP address"))
        expect(graph(desk).locator(".guessed")).to_have_count(1)
        batch.close()
        expect(graph(desk).locator(".edge")).to_have_count(5)
        desk.field("Name").fill("shop")
        expect(graph(desk).locator(".edge")).to_have_count(2)
        box(desk, "stock").click()
        expect(desk.row("127.0.0.3")).to_contain_text(desk.t("Unhealthy"))


@without_accounts
def test_a_large_graph_states_its_limits(desk: Desk) -> None:
    with Sdks(desk) as sdks:
        needs = [f"db-{at}" for at in range(51)]
        for at in range(10):
            sdks.start(f"app-{at}", needs)
        desk.open(f"services/graph?namespace={sdks.space}")
        expect(desk.main).to_contain_text("Showing 500 of 510")
        expect(graph(desk).locator(".edge")).to_have_count(500)


@without_accounts
def test_all_edges_are_drawn_and_highlighted(desk: Desk) -> None:
    names = [f"service-{at:02}" for at in range(60)]
    chance = random.Random(1)
    edges = {(chance.choice(names[:at]), names[at]) for at in range(1, 60)}
    while len(edges) < 135:
        first, second = sorted(chance.sample(names, 2))
        edges.add((first, second))

    def expect_highlight(name: str) -> None:
        expect(graph(desk).locator(".chosen")).to_contain_text(name)
        for side, kind in enumerate(("outgoing", "incoming")):
            expect(graph(desk).locator(f".edge.{kind}")).to_have_count(
                sum(edge[side] == name for edge in edges))

    with Sdks(desk) as sdks:
        for name in names:
            sdks.start(name, [target for source, target in edges if source == name])
        desk.open(f"services/graph?namespace={sdks.space}")
        expect(graph(desk).locator(".edge")).to_have_count(135)
        expect(graph(desk).locator("a.good")).to_have_count(60)
        assert graph(desk).evaluate("(view) => view.scrollWidth === view.clientWidth")
        box(desk, names[20]).hover()
        expect_highlight(names[20])
        desk.field("Highlight").select_option(label=names[30])
        expect_highlight(names[30])
        graph(desk).press("Tab")
        desk.page.keyboard.press("Tab")
        expect_highlight(names[1])
        sdks.start("late", [names[1]])
        edges.add(("late", names[1]))
        expect_highlight(names[1])
        expect(box(desk, names[1])).to_be_focused()


@with_accounts
def test_the_graph_hides_unreadable_services(desk: Desk) -> None:
    with Sdks(desk) as sdks:
        reader = desk.name("reader")
        desk.cluster.add_user(reader, {f"{sdks.space}:DEFAULT_GROUP:naming/open*": "r"})
        sdks.start("open-a", ["open-b", "secret"])
        sdks.start("secret", ["open-a"])
        with desk.other(reader) as other:
            other.open(f"services/graph?namespace={sdks.space}")
            expect(box(other, "open-b")).to_be_visible()
            expect(graph(other).locator(".edge")).to_have_count(2)
            assert "secret" not in other.page.content()
        whole = desk.cluster.api("GET", SUBSCRIPTIONS, {"namespaceId": sdks.space})
        assert whole["totalCount"] == 3, whole
