"""Java's nacos-maintainer-client, at a node with accounts and at three nodes; see ../README.md."""

from contextlib import closing

from clients.support import java_apps
from clients.support.accounts import READING, Admin, User
from harness.support.cluster import Cluster
from harness.support.server import Server
from system.cluster.network import Loopback


def maintain(nodes: list[Server], *users: User) -> None:
    """`users`: an administrator and a reader, if there are accounts."""
    java_apps.run("maintainer", ",".join(node.address for node in nodes),
                  *(word for user in users for word in (user.name, user.password)))


def test_one_node_with_accounts() -> None:
    with Server(name="maintainer", settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node).create()
        maintain([node], admin.me, admin.add(User("reader"), READING))


def test_three_nodes() -> None:
    with closing(Loopback(3)) as network, Cluster.on_network(network, "maintainer") as cluster:
        maintain(cluster.nodes)
