"""Waits and a load scenario that the mirror tests of all databases share."""

import contextlib
import http.client
import threading
from collections.abc import Iterator
from functools import partial

from harness.support.assertions import in_background, same
from harness.support.cluster import Cluster
from harness.support.server import Server, wait_until
from system.cluster.network import Loopback
from system.database.nodes import CONFIGS, Migration, answer, becomes, metric
from system.database.servers import MAX_WAIT_S, Daemon, Database

CONTENTS = "SELECT data_id, content FROM config_info ORDER BY 1, 2"


def shows(base: Database, query: str, *rows: tuple[object, ...]) -> None:
    becomes(lambda: base.rows(query), list(rows))


def stands(node: Server, state: str) -> None:
    becomes(lambda: metric(node, f'db_state{{state="{state}"}}'), 1)


@contextlib.contextmanager
def three_nodes(settings: dict[str, str]) -> Iterator[Cluster]:
    with (contextlib.closing(Loopback(3)) as network,
          contextlib.closing(Cluster.on_network(network, "database")) as cluster):
        for node in cluster.nodes:
            node.args += ["--storage.partitions=3", *(f"--{k}={v}" for k, v in settings.items())]
            node.ready_s = MAX_WAIT_S
            node.start(wait=False)
        yield cluster


class Load:
    """Writers, each in a group of its own, that go round the nodes."""

    def __init__(self, nodes: list[Server]) -> None:
        self.nodes = nodes
        self.published: list[str] = []

    def write(self, writer: int, done: threading.Event) -> None:
        for number in range(50_000):
            if done.wait(0.01):
                return
            method, content = "POST" if number % 5 else "DELETE", f"{writer}-{number}"
            with contextlib.suppress(http.client.HTTPException):
                response = answer(self.nodes[number % 3], method, CONFIGS, dataId=f"c{number % 7}",
                                  group=f"G{writer}", content=content)
                if response == "true" and method == "POST":
                    self.published.append(content)

    def goes_on(self) -> None:
        goal = len(self.published) + 150
        wait_until(lambda: len(self.published) >= goal, MAX_WAIT_S, "writes are acknowledged")


def survives_kills_under_load(server: Daemon) -> None:
    base, fresh = Database(server), Database(server)
    with three_nodes(base.settings) as cluster:
        nodes, load = cluster.nodes, Load(cluster.nodes)
        for node in nodes:
            node.wait_ready()
        with in_background(*(partial(load.write, writer) for writer in range(4))):
            load.goes_on()
            with server.killed():
                load.goes_on()
                stands(nodes[0], "failing")
            for node in nodes:
                stands(node, "mirroring")
            leader = max(nodes, key=lambda node: metric(node, "db_transactions_total"))
            with leader.killed():
                load.goes_on()
            load.goes_on()
        for writer in range(4):
            becomes(partial(answer, leader, "POST", CONFIGS, dataId="last", group=f"G{writer}",
                            content="last"), "true")
        shows(base, "SELECT content FROM config_info WHERE data_id = 'last'", *[("last",)] * 4)
        found = Migration(leader, base.url, "--dry-run")
        same((found.differences, found.count("added")), ([], {}))
        # Each content that was published is the current one, or was replaced exactly once.
        contents = [row[0] for row in base.rows(
            "SELECT content FROM config_info UNION ALL SELECT content FROM his_config_info "
            "WHERE op_type <> 'I'") if row[0] != "last"]
        same((set(load.published) - set(contents), len(contents)), (set(), len(set(contents))))
        # A mirror that is written in one go has the same rows, and history in the same order.
        cluster.kill9(nodes)
        for node in nodes:
            node.args.append(f"--db.url.0={fresh.url}")
        cluster.start()
        stands(leader, "mirroring")
        for rest in (" FROM config_info ORDER BY 1, 2",
                     ", op_type FROM his_config_info ORDER BY 1, nid"):
            query = "SELECT group_id, data_id, content, md5, gmt_create, gmt_modified" + rest
            shows(fresh, query, *base.rows(query))
