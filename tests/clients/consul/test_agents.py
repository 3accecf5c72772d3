"""Patroni, consul-template and Spring Cloud Consul use the agent on `localhost`, while hosts,
agents and nodes are killed and cut off."""

import contextlib
import dataclasses
import json
import signal
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from pathlib import Path

import pytest

from apis.consul.consul_cluster import holder
from clients.consul import programs
from clients.consul.hosts import (
    AGENT_FILE,
    LOCALHOST,
    NODES,
    SETTINGS,
    Host,
    consul_api,
    datacenter,
    in_nacos,
    in_xds,
)
from clients.consul.programs import running, scratch
from clients.consul.test_apps import START_S, database, readable_programs, spring
from harness.support.assertions import at_once, becomes, in_background, same
from harness.support.cluster import Cluster
from harness.support.consul_api import MAX_WAIT_S, Api
from harness.support.server import Server, wait_until
from system.cluster.network import Namespaces, enter_own_network, missing_for_namespaces

pytestmark = pytest.mark.usefixtures("own_network")

LEADER_KEY = "service/db/leader"
GREETING_KEY = "config/application/greeting"
ADDRESSES_TEMPLATE = '{{range service "%s"}}{{.Address}} {{end}}'
PATRONI_DEFAULTS = {"ttl": 30, "retry_timeout": 10}
# By then, the 15 seconds that agents get after a member's failure are over.
VERDICT_S = 20
SPRING_CHECKS = {
    "beating": ("discovery.heartbeat.enabled=true", "discovery.heartbeat.ttl=15s"),
    "probed": ("discovery.health-check-url=http://127.0.0.1:${server.port}/actuator/health",)}


@pytest.fixture(scope="module")
def own_network(clean_up_on_sigterm: None) -> None:
    if missing := missing_for_namespaces():
        pytest.skip(missing)
    enter_own_network()


@dataclasses.dataclass(frozen=True)
class Templates:
    """The files of one consul-template. Each is named after its service, or is `greeting`."""

    folder: Path

    def history(self, name: str) -> list[list[str]]:
        """The words of every version that it has written."""
        lines = (self.folder / f"{name}.history").read_text().splitlines()
        return [sorted(line.split()) for line in lines]

    def latest(self, name: str) -> list[str]:
        return self.history(name)[-1]


@contextlib.contextmanager
def consul_template(host: Host, services: list[str]) -> Iterator[Templates]:
    texts = {name: ADDRESSES_TEMPLATE % name for name in services}
    texts["greeting"] = f'{{{{key "{GREETING_KEY}"}}}}'
    with scratch() as folder, contextlib.ExitStack() as stack:
        (folder / "config.json").write_text(json.dumps({"template": [
            {"contents": f"{text}\n", "destination": name,
             "exec": {"command": ["sh", "-c", f"cat {name} >> {name}.history"]}}
            for name, text in texts.items()]}))
        with host.inside():
            stack.enter_context(running(f"consul-template-{host.name}", programs.consul_template(),
                                        "-config=config.json", cwd=folder))
        becomes(lambda: len(list(folder.glob("*.history"))), len(texts))
        yield Templates(folder)


@dataclasses.dataclass
class Site:
    """The faults happen to the first host. It runs the primary database, the Spring applications
    and a consul-template. The second host runs the replica, and the third a consul-template."""

    network: Namespaces
    cluster: Cluster
    hosts: list[Host]
    first_programs: contextlib.ExitStack
    databases: list[Api] = dataclasses.field(default_factory=list)
    springs: dict[str, Api] = dataclasses.field(default_factory=dict)
    templates: list[Templates] = dataclasses.field(default_factory=list)

    @property
    def services(self) -> dict[str, list[str]]:
        """Their addresses while nothing has failed."""
        addresses = [host.address for host in self.hosts]
        return {"web": addresses, "replica.db": addresses[1:2],
                **dict.fromkeys(["primary.db", *self.springs], addresses[:1])}

    def greet(self, greeting: str) -> bool:
        with self.hosts[0].inside():
            return bool(LOCALHOST.put(f"/v1/kv/{GREETING_KEY}", greeting))

    def resolve(self, service: str) -> list[str]:
        with self.hosts[2].inside():
            return self.hosts[2].resolve(f"{service}.service.consul")

    def role(self, number: int) -> str:
        """Patroni reads it from PostgreSQL. It is empty if Patroni does not respond."""
        with self.hosts[number].inside(), contextlib.suppress(OSError):
            status = self.databases[number].call("GET", "/patroni").json
            return str(status["role"]) if status["state"] == "running" else ""
        return ""

    def never_two_primaries(self, done: threading.Event) -> None:
        # The successor is asked first, so that a handover between the requests does not count.
        while not done.wait(0.2):
            assert (self.role(1), self.role(0)) != ("primary", "primary")

    def leader_term(self) -> tuple[object, ...]:
        """It changes if the first database has stopped being the primary, however briefly."""
        status = self.databases[0].get("/primary")
        with self.hosts[2].inside():
            session = holder(LOCALHOST, LEADER_KEY)
        return session, status["timeline"], status["postmaster_start_time"]

    def outlast_verdicts(self) -> None:
        """Returns once Patroni has used the agent for so long that a wrong verdict was made."""
        def last_seen() -> int:
            return int(self.databases[0].get("/patroni")["dcs_last_seen"])

        since = last_seen()
        becomes(lambda: last_seen() > since + VERDICT_S, True, pause_s=1)


@contextlib.contextmanager
def deployed(label: str, session_checks: list[str], springs: bool) -> Iterator[Site]:
    with contextlib.ExitStack() as stack:
        python, postgresql = stack.enter_context(readable_programs())
        network, cluster, hosts = stack.enter_context(datacenter(label, 3))
        site = Site(network, cluster, hosts, stack.enter_context(contextlib.ExitStack()))
        becomes(partial(site.greet, "hello"), True)
        for host, owner, role in zip(hosts, (site.first_programs, stack), ("primary", "replica"),
                                     strict=False):
            with host.inside():
                site.databases.append(owner.enter_context(
                    database(host.name, LOCALHOST, python, postgresql, host.address,
                             session_checks, **PATRONI_DEFAULTS)))
            becomes(partial(site.resolve, f"{role}.db"), [host.address], START_S, pause_s=1)
        for check, settings in SPRING_CHECKS.items() if springs else ():
            with hosts[0].inside():
                site.springs[f"{label}-{check}"], _ = site.first_programs.enter_context(
                    spring(f"{label}-{check}", LOCALHOST, *settings, address=hosts[0].address))
        for host, owner in (hosts[0], site.first_programs), (hosts[2], stack):
            site.templates.append(owner.enter_context(consul_template(host, list(site.services))))
        yield site


@pytest.fixture(scope="module")
def lasting_site() -> Iterator[Site]:
    """With `serfHealth`, a session ends in every case in which Patroni's default one would, and
    also if the host is failed for a moment."""
    with deployed("lasting", ["serfHealth"], springs=True) as site:
        yield site


def report_times(event: str, since: float, **conditions: Callable[[], bool]) -> None:
    """Waits for all conditions, and reports when each became true."""
    def seconds_until(name: str) -> str:
        becomes(conditions[name], True, 2 * MAX_WAIT_S, pause_s=0.2)
        return f"{event}_{name}_s={time.monotonic() - since:.1f}"

    print("\nboard:", *at_once([partial(seconds_until, name) for name in conditions]), flush=True)


# Each fault begins at the start of its block, and is repaired after it.
Fault = Callable[[Site], contextlib.AbstractContextManager[None]]


@contextlib.contextmanager
def agent_terminated(site: Site) -> Iterator[None]:
    same(site.hosts[0].stop(), 0)
    site.hosts[0].start()
    yield


@contextlib.contextmanager
def agent_killed(site: Site) -> Iterator[None]:
    site.hosts[0].stop(signal.SIGKILL)
    site.hosts[0].start()
    yield


@contextlib.contextmanager
def member_killed(site: Site) -> Iterator[None]:
    with site.cluster.nodes[site.hosts[0].member()].killed():
        yield


@contextlib.contextmanager
def agent_killed_without_its_named_node(site: Site) -> Iterator[None]:
    with site.cluster.nodes[0].killed(), agent_killed(site):
        yield


@contextlib.contextmanager
def cut(site: Site, place: int, others: Iterable[int]) -> Iterator[None]:
    for other in others:
        if other != place:
            site.network.cut_both(place, other)
    try:
        yield
    finally:
        site.network.heal()


def member_cut_from_members(site: Site) -> contextlib.AbstractContextManager[None]:
    return cut(site, site.hosts[0].member(), range(NODES))


def member_cut_from_all(site: Site) -> contextlib.AbstractContextManager[None]:
    return cut(site, site.hosts[0].member(), range(len(site.network.places)))


def leader_cut_from_all(site: Site) -> contextlib.AbstractContextManager[None]:
    leader = consul_api(site.cluster.nodes[0]).get("/v1/status/leader").partition(":")[0]
    place = [node.host for node in site.cluster.nodes].index(leader)
    return cut(site, place, range(len(site.network.places)))


def host_cut_from_its_member(site: Site) -> contextlib.AbstractContextManager[None]:
    return cut(site, site.hosts[0].place, [site.hosts[0].member()])


@pytest.mark.process("lasting")
@pytest.mark.parametrize("fault", [
    agent_terminated, agent_killed, member_killed, agent_killed_without_its_named_node,
    member_cut_from_members, member_cut_from_all, leader_cut_from_all, host_cut_from_its_member])
def test_applications_outlast(lasting_site: Site, fault: Fault) -> None:
    site, name = lasting_site, fault.__name__
    first = site.hosts[0]

    def springs_greet() -> bool:
        with first.inside():
            return all(app.ok("GET", "/greeting").text == f"{name}\n"
                       for app in site.springs.values())

    def resolves() -> bool:
        with first.inside():
            return first.resolve("web.service.consul", "A", "+time=1") == site.services["web"]

    site.cluster.wait_all_up()
    wait_until(consul_api(site.cluster.nodes[0]).has_leader, MAX_WAIT_S, "there is a leader")
    term, began = site.leader_term(), time.monotonic()
    with in_background(site.never_two_primaries), fault(site):
        report_times(name, began, dns=resolves, write=partial(site.greet, name),
                     template=lambda: site.templates[0].latest("greeting") == [name],
                     spring=springs_greet)
        site.outlast_verdicts()
    same(site.leader_term(), term)
    for templates in site.templates:
        same({service: templates.history(service) for service in site.services},
             {service: [addresses] for service, addresses in site.services.items()})


@pytest.mark.process("failover")
@pytest.mark.parametrize(("label", "session_checks"), [("default", []), ("serf", ["serfHealth"])])
def test_dead_host_is_replaced_and_returns(label: str, session_checks: list[str]) -> None:
    with (deployed(label, session_checks, springs=bool(session_checks)) as site,
          in_background(site.never_two_primaries)):
        first, second, third = site.hosts
        node, templates = site.cluster.nodes[1], site.templates[1]
        everyone, living = site.services["web"], [second.address, third.address]
        listings: dict[str, Callable[[str], list[str]]] = {
            "dns": site.resolve, "nacos": partial(in_nacos, node),
            "xds": partial(in_xds, node), "template": templates.latest}

        def all_list(addresses: list[str]) -> dict[str, Callable[[], bool]]:
            return {name: partial(lambda read: read("web") == addresses, read)
                    for name, read in listings.items()}

        for read in listings.values():
            becomes(partial(read, "web"), everyone)
        began = time.monotonic()
        first.set_cable(False)
        first.stop(signal.SIGKILL)
        site.first_programs.close()
        report_times(f"host_dead_{label}", began, **all_list(living),
                     promoted=lambda: site.role(1) == "primary",
                     primary_in_dns=lambda: site.resolve("primary.db") == [second.address])
        for service in site.springs:
            for read in listings.values():
                becomes(partial(read, service), [])

        began = time.monotonic()
        first.set_cable(True)
        first.start()
        report_times(f"host_back_{label}", began, **all_list(everyone))
        same(templates.history("web"), [everyone, living, everyone])
        becomes(lambda: site.resolve("primary.db"), [second.address])


@pytest.mark.process("failover")
@pytest.mark.parametrize("lost", ["agent", "cable"])
def test_isolated_primary_steps_down_before_its_successor_starts(lost: str) -> None:
    """This needs Patroni's default session. With `serfHealth`, the lock of a host that is cut off
    ends before Patroni's `retry_timeout` does."""
    with deployed(lost, [], springs=False) as site, in_background(site.never_two_primaries):
        first, second, _ = site.hosts
        began = time.monotonic()
        if lost == "agent":
            first.stop(signal.SIGKILL)
        else:
            first.set_cable(False)
        report_times(f"{lost}_lost", began, demoted=lambda: site.role(0) != "primary",
                     promoted=lambda: site.role(1) == "primary")
        if lost == "agent":
            first.start()
        else:
            first.set_cable(True)
        for role, host in ("primary", second), ("replica", first):
            becomes(partial(site.resolve, f"{role}.db"), [host.address], START_S)


@pytest.mark.process("failover")
def test_agent_forgets_a_cluster_that_was_named_by_mistake() -> None:
    """The second cluster is one node. The agent has learned the three nodes of the first."""
    with datacenter("mistake", 2) as (network, _, (host, spare)):
        spare.stop()
        address, port, wrap = network.places[spare.place]
        with Server(host=address, port=port, wrap=wrap, args=SETTINGS, name="intended"):
            host.write("consul.hcl", AGENT_FILE % (host.name, host.data, address))
            host.stop()
            for _attempt in range(5):
                with host.start().inside():
                    same(host.connected_to(), f"{address}:8301")
                host.stop()


@pytest.mark.process("failover")
def test_write_fails_only_if_a_cut_off_member_may_have_applied_it() -> None:
    with datacenter("isolated", 1) as (network, cluster, (host,)):
        # A node catches up with the leader before it creates a session, but not for a key.
        for path in ("/v1/session/create", "/v1/kv/key") * 2:
            cluster.wait_all_up()
            with host.inside():
                becomes(lambda: LOCALHOST.put("/v1/kv/key", "before"), True)
            member = host.member()
            for other in set(range(NODES)) - {member}:
                network.cut_both(member, other)
            with host.inside():
                if (first := LOCALHOST.call("PUT", path, {})).status != 200:
                    assert "may or may not have been done" in first.text
                    assert LOCALHOST.put(path, {})
            assert host.member() != member
            network.heal()
