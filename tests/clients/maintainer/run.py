#!/usr/bin/env python3
"""Java's nacos-maintainer-client, at a node with accounts and at three nodes; see ../README.md."""

import subprocess
import sys
import tempfile
from contextlib import closing
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from clients.harness.accounts import READING, Admin, User
from clients.harness.install import _java_home
from cluster.cluster import Cluster
from cluster.network import Loopback
from support.checks import run_checks
from support.server import Server


def maintain(nodes: list[Server], *users: User) -> None:
    """`users`: an administrator and a reader, if there are accounts."""
    home = _java_home("maintainer")
    # nacos-client has its own copies of classes in nacos-common, which its gRPC needs.
    jars = [home / "classes", *home.glob("lib/nacos-client-3*.jar"), home / "lib/*"]
    with tempfile.TemporaryDirectory(prefix="muster-maintainer-") as folder:
        done = subprocess.run(
            ["java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
             f"-Duser.home={folder}", "-Dcom.alibaba.nacos.client.local.ip=127.0.0.1",
             # A second try would hide that the first has failed.
             "-DMAINTAINER.CLIENT.MAX.RETRY.TIMES=0", "-DMAINTAINER.CLIENT.READ.TIMEOUT=30000",
             "-cp", ":".join(map(str, jars)), "muster.maintainer.Main",
             ",".join(node.address for node in nodes),
             *(word for user in users for word in (user.name, user.password))],
            timeout=280, check=False)
    assert done.returncode == 0, "see the lines above"


def one_node_with_accounts() -> None:
    with Server(name="maintainer", settings={"core.auth.enabled": "true"}) as node:
        admin = Admin(node)
        admin.create()
        maintain([node], admin.me, admin.add(User("reader"), READING))


def three_nodes() -> None:
    with closing(Loopback(3)) as network, closing(Cluster(network, "maintainer")) as cluster:
        cluster.start()
        maintain(cluster.nodes)


if __name__ == "__main__":
    sys.exit(run_checks([one_node_with_accounts, three_nodes]))
