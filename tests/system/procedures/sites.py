"""Two linked clusters as the production guide sets them up: strict mode, a join token,
encryption at rest and a SQL mirror. Each node has a network namespace of its own."""

import base64
import contextlib
import json
import os
import shutil
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from harness.support.cluster import start_all
from harness.support.server import Server, wait_until
from system.cluster.network import SUBNET, Namespaces
from system.cluster.proxy import Relay
from system.database.servers import Database, postgres
from system.datacenters.world import Node, World
from system.upgrade import every_api
from system.upgrade.every_api.accounts import ADMIN, PASSWORD
from system.upgrade.fixtures import TODAY, scratch

NAMES = ("east", "west")
SIZE = 3
# Each site can grow by one member, and one more host is for a clone or a drill.
HOSTS = len(NAMES) * (SIZE + 1) + 1
MAX_WAIT_S = 180
# The namespace whose configs both sites have, and one that each site keeps to itself.
SHARED, LOCAL = "shop", "local"
SETTINGS = {**every_api.settings(0), "security.mode": "strict", "federation.enabled": "true",
            "security.initial-admin-password": PASSWORD, "naming.healthcheck.enabled": "false",
            "dns.enabled": "true", "xds.enabled": "true"}


class Site:
    """One cluster, with the settings that its operator keeps for it."""

    def __init__(self, name: str, deployment: Deployment, binary: Path) -> None:
        self.name, self.binary, self.token = name, binary, ""
        self.nodes: list[Node] = []
        self._deployment = deployment
        self.database = Database(postgres())

    def __str__(self) -> str:
        return self.name

    def running(self) -> list[Node]:
        return [node for node in self.nodes if node.server.running()]

    def key_file(self, node: Node) -> Path:
        return self._deployment.folder / f"keys-{node.place}"

    def new_node(self, role: str = "member") -> Node:
        """A free host with an empty disk and a key file."""
        node = self._deployment.take_host(f"{self}-{role}", self.binary)
        self.key_file(node).touch(0o600)
        self.key_file(node).write_text(new_key("first"))
        return node

    def configure(self, node: Node, changes: Mapping[str, object] | None = None) -> Server:
        """Gives the node the site's current settings for its next start."""
        settings = {
            **SETTINGS, **self.database.settings, "muster.datacenter": self.name,
            "db.url.0": self._deployment.url_of(self.database), "server.ip": node.server.host,
            "cluster.join": ",".join(one.server.host for one in self.nodes),
            "cluster.bootstrap-expect": SIZE, "cluster.join-token": f"{self}-test-join-token-01",
            "config.encryption.key-file": self.key_file(node), **(changes or {})}
        if node.server.binary == str(TODAY):
            settings["rollouts.sample-interval-ms"] = 100
        node.server.args = [f"--{key}={value}" for key, value in settings.items()]
        return node.server

    def start(self, nodes: Sequence[Node], changes: Mapping[str, object] | None = None) -> None:
        """Returns as soon as they are ready."""
        start_all([self.configure(node, changes) for node in nodes])

    def wait_ready(self) -> None:
        wait_until(lambda: all(node.server.ready() for node in self.nodes), MAX_WAIT_S,
                   f"all nodes of {self} are ready", 0.05)

    def log_in(self) -> None:
        """The first administrator is created shortly after a new cluster is ready."""
        responses: list[tuple[int, str]] = []

        def succeeds() -> bool:
            responses[:] = [self.nodes[0].ask("POST", "/nacos/v3/auth/user/login", username=ADMIN,
                                              password=PASSWORD)]
            return responses[0][0] == 200
        wait_until(succeeds, MAX_WAIT_S, lambda: f"a login at {self}: {responses}", 1)
        self.token = json.loads(responses[0][1])["accessToken"]

    def attempt(self, *words: str | Path, at: Node | None = None
                ) -> subprocess.CompletedProcess[str]:
        """Runs today's musterctl, whatever version the nodes have."""
        nodes = [at] if at else self.running()
        return subprocess.run(
            [TODAY.with_name("musterctl"), *words], capture_output=True, text=True, check=False,
            stdin=subprocess.DEVNULL, timeout=2 * MAX_WAIT_S, env={
                "HOME": str(self._deployment.folder), "MUSTER_TOKEN": self.token,
                "CONSUL_HTTP_TOKEN": every_api.CONSUL_TOKEN,
                "MUSTER_ADDR": ",".join(node.server.address for node in nodes)})

    def musterctl(self, *words: str | Path, at: Node | None = None) -> str:
        done = self.attempt(*words, at=at)
        assert done.returncode == 0, (
            f"{self}: musterctl {' '.join(map(str, words))[:80]}: {done.stderr}{done.stdout}")
        return done.stdout

    def report(self, *words: str) -> Any:
        return json.loads(self.musterctl(*words, "--output", "json"))

    def warnings(self) -> list[str]:
        done = self.attempt("status", "--output", "json")
        if done.returncode:
            return [f"no status: {done.stderr.strip()}"]
        return list(json.loads(done.stdout)["warnings"])

    def is_home(self) -> bool:
        return {one["namespace"]: one["home"] for one in self.report("federation", "status")
                ["namespaces"]}.get(SHARED) == self.name


def new_key(name: str) -> str:
    return f"{name}: {base64.b64encode(os.urandom(32)).decode()}\n"


def lose_disks(nodes: Sequence[Node]) -> None:
    for node in nodes:
        node.server.kill9()
    for node in nodes:
        shutil.rmtree(node.server.data)
        node.server.data.mkdir()


class Deployment(contextlib.ExitStack):
    """Owns the hosts and the processes. The sites have no nodes yet."""

    def __init__(self, label: str, binary: Path) -> None:
        super().__init__()
        self._label = label
        self.folder = self.enter_context(scratch())
        self.network = self.enter_context(contextlib.closing(Namespaces(HOSTS)))
        self._free = list(range(HOSTS))
        # PostgreSQL listens on the test's own loopback address, which the nodes cannot reach.
        relay = self.enter_context(contextlib.closing(Relay(0)))
        self._database_port = relay.open_line(f"{SUBNET}.254", ("127.0.0.1", postgres().port))
        self.sites = [Site(name, self, binary) for name in NAMES]

    def other(self, site: Site) -> Site:
        return next(one for one in self.sites if one is not site)

    def url_of(self, database: Database) -> str:
        return f"jdbc:postgresql://{SUBNET}.254:{self._database_port}/{database.name}"

    def take_host(self, name: str, binary: Path) -> Node:
        place = self._free.pop(0)
        host, port, wrap = self.network.places[place]
        return Node(self.enter_context(contextlib.closing(Server(
            name=f"{self._label}-{name}-{host}", host=host, port=port, wrap=wrap, binary=binary,
            ready_s=MAX_WAIT_S))), place)

    def release_host(self, node: Node) -> None:
        node.server.close()
        self._free.append(node.place)

    @contextlib.contextmanager
    def extra_node(self, site: Site, role: str) -> Iterator[Node]:
        node = site.new_node(role)
        yield node
        self.release_host(node)

    @contextlib.contextmanager
    def link_cut(self) -> Iterator[None]:
        World(self.network, {site.name: site.nodes for site in self.sites}, {}).isolate(NAMES[0])
        yield
        self.network.heal()
