"""The procedures of the manual, and mistakes that operators commonly make.

A step waits only for what the manual tells an operator to wait for.
"""

import contextlib
import dataclasses
import random
import re
import shutil
import signal
from collections.abc import Callable, Iterator
from pathlib import Path

from harness.support.server import wait_until
from harness.support.stopping import stop_cleanly
from system.database.servers import Database, postgres
from system.datacenters.world import Node
from system.procedures import clients
from system.procedures.clients import APIS, Clients, client_of
from system.procedures.ledger import Ledger
from system.procedures.sites import MAX_WAIT_S, SHARED, SIZE, Deployment, Site, lose_disks, new_key
from system.procedures.watch import Watch
from system.upgrade import fixtures

FIRST_NODE = {"cluster.bootstrap-expect": 1}


@dataclasses.dataclass(frozen=True)
class Context:
    deployment: Deployment
    clients: Clients
    ledger: Ledger
    watch: Watch
    # The site that the step is about, and the source of the step's own choices.
    site: Site
    random: random.Random

    @property
    def other(self) -> Site:
        return self.deployment.other(self.site)

    def work(self) -> None:
        """Lets time pass, measured in acknowledged writes."""
        self.clients.use_every_api(self.site)
        self.clients.change_shared_configs(*self.deployment.sites)


def link(site: Site, other: Site) -> None:
    other.musterctl("federation", "add", site.musterctl("federation", "token").strip())


def restart(site: Site, node: Node) -> None:
    stop_cleanly([node.server])
    site.start([node])


# -- members --------------------------------------------------------------------------

def replace_disks(c: Context) -> None:
    """Each disk is replaced as soon as all nodes are ready."""
    for node in c.random.sample(c.site.nodes, 2):
        lose_disks([node])
        c.site.start([node])
        c.site.wait_ready()


def rolling_restart(c: Context) -> None:
    for node in c.random.sample(c.site.nodes, len(c.site.nodes)):
        node.server.binary = str(c.site.binary)
        restart(c.site, node)


def upgrade(c: Context) -> None:
    c.site.binary = fixtures.TODAY
    rolling_restart(c)
    clients.protect(c.site)


def scale(c: Context) -> None:
    """Adds a member, or removes any one if the site has grown before."""
    if len(c.site.nodes) == SIZE:
        node = c.site.new_node()
        c.site.start([node])
        c.site.nodes.append(node)
        return
    node = c.random.choice(c.site.nodes)
    asked = next(one for one in c.site.nodes if one is not node)
    c.site.musterctl("member", "remove", node.server.address, "--wait", at=asked)
    with c.clients.paused():
        c.site.nodes.remove(node)
    c.deployment.release_host(node)


def rotate_keys(c: Context) -> None:
    name = f"key-{c.ledger.acknowledged}"
    key = new_key(name)
    for node in c.site.nodes:
        file = c.site.key_file(node)
        file.write_text(key + file.read_text())
        node.server.process.send_signal(signal.SIGHUP)
    for node in c.site.nodes:
        done = f"encrypted with the key {name}; this node needs no other"
        node.server.wait_for_log(done, MAX_WAIT_S)
        c.site.key_file(node).write_text(key)
    node = c.random.choice(c.site.nodes)
    node.server.kill9()
    c.site.start([node])


def clone_member(c: Context) -> None:
    """A snapshot of a member's machine starts on another host, with the member's settings."""
    real = c.random.choice(c.site.nodes)
    with c.deployment.extra_node(c.site, "clone") as clone:
        with real.server.paused():
            shutil.copytree(real.server.data, clone.server.data, dirs_exist_ok=True)
        clone.server.args = real.server.args
        clone.server.start(wait=False)

        def is_up_or_gone() -> bool:
            with contextlib.suppress(OSError):
                return clone.ask("GET", "/health/live")[0] == 200
            return not clone.server.running()
        wait_until(is_up_or_gone, MAX_WAIT_S, "the clone listens or exits", 0.1)
        for api in APIS:
            # If the clone acknowledges a write, the cluster must keep it.
            c.clients.write_local(c.site, api, clone)
            c.clients.use_every_api(c.site)
    if c.random.random() < 0.5:
        restart(c.site, real)


# -- backups and disasters ------------------------------------------------------------

def back_up(c: Context) -> tuple[Path, int]:
    """Returns the archive, and how many writes were acknowledged before the command started."""
    c.work()
    before = c.ledger.acknowledged
    archive = c.deployment.folder / f"{before}.archive"
    c.site.musterctl("backup", archive, at=c.random.choice(c.site.nodes))
    c.work()
    return archive, before


@contextlib.contextmanager
def restored_elsewhere(c: Context, *flags: str) -> Iterator[None]:
    """A backup is restored beside the running cluster, and starts with its settings unchanged."""
    archive, _ = back_up(c)
    with c.deployment.extra_node(c.site, "drill") as node:
        c.site.musterctl("restore", archive, "--data", node.server.data, *flags)
        c.site.start([node], FIRST_NODE)
        client = client_of(c.site, node)
        assert clients.configs(client, SHARED), "the restored backup has no configs"
        with contextlib.suppress(clients.RefusedError):
            clients.publish(client, SHARED, "only-a-test", "from the drill")
        # The other site connects again while the drill is running.
        rolling_restart(dataclasses.replace(c, site=c.random.choice(c.deployment.sites)))
        c.work()
        yield


def drill(c: Context) -> None:
    """The real clusters must not even warn."""
    with restored_elsewhere(c):
        c.watch.verify()


def careless_drill(c: Context) -> None:
    """The operator copies the command for a real restore. The other site warns until it stops."""
    with restored_elsewhere(c, "--original-is-gone"):
        c.work()


def choose_database(c: Context) -> None:
    """The manual allows an empty database or the old one, which has newer rows."""
    if c.random.random() < 0.5:
        c.site.database = Database(postgres())


def restore(c: Context) -> None:
    """All disks are lost. The other site has the newer shared configs."""
    archive, before = back_up(c)
    first, *others = c.site.nodes
    flags = c.random.choice([(), ("--original-is-gone",)])
    with c.clients.paused():
        c.watch.verify()
        lose_disks(c.site.nodes)
        c.ledger.roll_back(c.site.name, before)
    c.site.musterctl("restore", archive, "--data", first.server.data, *flags)
    choose_database(c)
    c.site.start([first], FIRST_NODE)
    c.site.start(others)
    c.watch.verify()


def recover(c: Context) -> None:
    """The majority loses its disks, and the survivor has missed the last writes."""
    if len(c.site.nodes) > SIZE:
        scale(c)
    survivor, *lost = c.random.sample(c.site.nodes, SIZE)
    with c.clients.paused():
        c.watch.verify()
        before = c.ledger.acknowledged
        stop_cleanly([survivor.server])
        c.work()
        wait_for_copy(c, lost[0])
        lose_disks(lost)
        c.ledger.roll_back(c.site.name, before)
    choose_database(c)
    server = c.site.configure(survivor)
    musterd = (*server.wrap, server.binary, "--data", server.data, *server.args)
    cluster = re.search(r"Cluster: +(\S+)", fixtures.run(*musterd, "--recovery-report"))
    assert cluster, "the recovery report names no cluster"
    fixtures.run(*musterd, "--force-new-cluster", cluster[1])
    c.site.start([survivor])
    c.site.start(lost)
    c.watch.verify()


def wait_for_copy(c: Context, node: Node) -> None:
    """Until the other site has all shared configs, so that the test can demand them back."""
    def is_complete() -> bool:
        with contextlib.suppress(OSError):
            here = clients.configs(client_of(c.site, node), SHARED)
            there = clients.configs(client_of(c.other, c.other.nodes[0]), SHARED)
            return here == there and not any(c.ledger.shared_problems(there, ()))
        return False
    wait_until(is_complete, MAX_WAIT_S, f"{c.other} has the shared configs of {c.site}", 0.2)


def rebuild(c: Context) -> None:
    """All disks are lost and there is no backup. The site is set up again, and the operator
    either follows the manual or repeats the first installation, which exports an empty home."""
    with c.clients.paused():
        c.watch.verify()
        was_home = c.site.is_home()
        lose_disks(c.site.nodes)
        c.ledger.roll_back(c.site.name, 0)
        c.site.database = Database(postgres())
        c.site.start(c.site.nodes)
        c.site.log_in()
        clients.prepare(c.site)
        c.other.musterctl("federation", "remove", c.site.name)
        wait_until(lambda: not c.other.report("federation", "status")["links"], MAX_WAIT_S,
                   f"{c.other} has removed its link", 0.2)
        link(c.site, c.other)
        c.site.musterctl("federation", "export", "--services", "public")
        if was_home and c.random.random() < 0.5:
            c.site.musterctl("federation", "export", "--configs", SHARED)
        elif was_home:
            c.other.musterctl("federation", "promote", SHARED, "--force")
        c.clients.use_every_api(c.site)
        c.watch.verify()


def restore_mirror(c: Context) -> None:
    """The database's administrator replaces the database with an older dump."""
    server, name = postgres(), c.site.database.name
    older = Database(server, server.run(server.programs / "pg_dump", "-h", "127.0.0.1", "-p",
                                        server.port, "-U", "muster", name))
    c.work()
    server.sql(f"DROP DATABASE {name} WITH (FORCE); ALTER DATABASE {older.name} RENAME TO {name}")
    c.watch.verify()


# -- homes ----------------------------------------------------------------------------

def home_and_copy(c: Context) -> tuple[Site, Site]:
    return (c.site, c.other) if c.site.is_home() else (c.other, c.site)


def promote(c: Context) -> None:
    home_and_copy(c)[1].musterctl("federation", "promote", SHARED)


def outage(c: Context, takes_it_back: bool) -> None:
    """The copy is promoted by force while the link is cut, and both sites accept writes."""
    home, copy = home_and_copy(c)
    # The outage must overwrite configs that both sites have, and not only add new ones.
    c.clients.change_shared_configs(home)
    with contextlib.ExitStack() as stack:
        with c.clients.paused():
            c.watch.verify()
            stack.enter_context(c.deployment.link_cut())
            c.ledger.split()
        copy.musterctl("federation", "promote", SHARED, "--force")
        for site in (home, copy, home):
            c.clients.change_shared_configs(site)
        if takes_it_back:
            copy.musterctl("federation", "follow", SHARED, "--home", home.name)
    c.watch.verify()


def force_promote(c: Context) -> None:
    outage(c, takes_it_back=False)


def follow(c: Context) -> None:
    """The home was alive all along, so the operator takes the forced promotion back."""
    outage(c, takes_it_back=True)


Step = Callable[[Context], None]
# An earlier release is asked only for these, because it has known faults in the others.
BEFORE_AN_UPGRADE: list[Step] = [promote, rolling_restart, rotate_keys]
DRAWN: list[Step] = [*BEFORE_AN_UPGRADE, replace_disks, scale, clone_member, drill,
                     careless_drill, restore, recover, rebuild, restore_mirror, force_promote,
                     follow]
STEPS = {step.__name__: step for step in (*DRAWN, upgrade)}
