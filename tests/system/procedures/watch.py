"""What the operator does between two steps: read the status, and run the commands that it names.
The test also compares all copies here, which a real operator does not do."""

import re
import shlex
import time
from collections.abc import Iterator, Mapping

from harness.support.server import wait_until
from system.procedures.clients import (
    APIS,
    Clients,
    check_changes,
    check_policies,
    check_rollout,
    client_of,
    configs,
    instances,
)
from system.procedures.ledger import REMOVED, Ledger
from system.procedures.readers import dns_ports, xds_ports
from system.procedures.sites import LOCAL, MAX_WAIT_S, SHARED, Deployment, Site
from system.upgrade.exchanges import Client

POLL_S = 0.5
# Copies follow their source with a delay, for which the status does not have to warn.
REPLICATION_DELAY_S = 45
# A person needs a moment to read a warning, and some go away by themselves meanwhile.
READINGS_BEFORE_A_COMMAND = 3
COMMAND = re.compile(r"([^.`]*)`musterctl ([^`]+)`(?: in (\w+)| (there))?")
# Warnings offer these for what this operator knows to be false or does not want: a datacenter that
# is gone, or a namespace that is no longer shared. The last two only read or import.
NOT_APPLICABLE = re.compile(r"federation (remove|unfollow) .*|database verify|migrate.*")
CONFLICTS = "musterctl federation conflicts"

# The key and the content that was kept.
Conflict = tuple[str, str]


def command_in(warning: str) -> tuple[str, str] | None:
    """The first command that applies, and where the warning says to run it, if it does."""
    for purpose, command, site, there in COMMAND.findall(warning):
        if not NOT_APPLICABLE.fullmatch(command) and "To cancel" not in purpose:
            # This operator still wants a rollout that a restore has paused.
            return command.replace("change show", "change resume"), site or there
    return None


def difference(what: str, one: Mapping[str, object], other: Mapping[str, object]) -> Iterator[str]:
    if keys := sorted(key for key in {*one, *other} if one.get(key) != other.get(key)):
        examples = ", ".join(f"{key}: {one.get(key)!r} and {other.get(key)!r}" for key in keys[:4])
        yield f"{what} differ in {len(keys)} keys, such as {examples}"


def discovery_differences(client: Client, site: str) -> Iterator[str]:
    """DNS and xDS must list the instances that were registered through Nacos."""
    service, registered = f"of-{site}", dict.fromkeys(instances(client, site), True)
    if not registered:
        return  # xDS sends no response for an unknown service.
    for api, ports in (("DNS", dns_ports(client.host, service)),
                       ("xDS", xds_ports(client.host, service, client.headers["Authorization"]))):
        yield from difference(f"the instances in Nacos and {api} at {client.host}", registered,
                              {f"k{port}": True for port in ports})


class Watch:
    def __init__(self, deployment: Deployment, clients: Clients, ledger: Ledger) -> None:
        self._deployment, self._sites = deployment, deployment.sites
        self._clients, self._ledger = clients, ledger
        self._readings: dict[tuple[Site, str], int] = {}
        self._shown: list[str] = []
        self._comparisons = 0
        self.conflicts_applied = 0

    def wait_until_safe(self) -> None:
        """Returns as soon as Muster says that the next step is safe."""
        wait_until(self._has_no_warnings, MAX_WAIT_S,
                   lambda: f"a status without warnings, instead of {self._shown}", POLL_S)
        if self._shown:
            self.verify()

    def verify(self) -> None:
        """Checks both promises of the test, and applies the conflicts."""
        self._comparisons += 1
        with self._clients.paused():
            self.wait_until_equal()
            shared = self._shared(self._sites[0])
            conflicts = {site: conflicts_of(site) for site in self._sites}
            listed = [one for each in conflicts.values() for one in each]
            problems = [*self._ledger.shared_problems(shared, listed), *self._local_losses()]
            assert not problems, f"{len(problems)} problems:\n  " + "\n  ".join(problems[:10])
            if any(conflicts.values()):
                shared = self._apply(conflicts, listed)
            self._ledger.reconcile(shared)
            for site in self._sites:
                check_policies(site, f"invalid-{self._comparisons}")
                check_changes(site, f"change-{self._comparisons}")
                check_rollout(site, f"candidate-{self._comparisons}")

    def wait_until_equal(self) -> None:
        """The clients must be paused."""
        healthy_since: float | None = None

        def are_equal() -> bool:
            nonlocal healthy_since
            if not self._has_no_warnings():
                healthy_since = None
                return False
            healthy_since = healthy_since or time.monotonic()
            found = self._first_difference()
            assert not found or time.monotonic() < healthy_since + REPLICATION_DELAY_S, (
                f"the status has had no warning for {REPLICATION_DELAY_S} s, but {found}")
            return not found
        wait_until(are_equal, MAX_WAIT_S + REPLICATION_DELAY_S,
                   lambda: f"a status without warnings, instead of {self._shown}", POLL_S)

    def _has_no_warnings(self) -> bool:
        """Conflicts do not count, because `verify` must see them before they are applied."""
        found = [(site, text) for site in self._sites for text in site.warnings()]
        found += [(site, f"{node.server.host} is not ready") for site in self._sites
                  for node in site.nodes if not node.server.ready()]
        self._shown = [f"{site}: {text}" for site, text in found]
        found = [(site, text) for site, text in found if CONFLICTS not in text]
        self._follow_advice(found)
        return not found

    def _follow_advice(self, warnings: list[tuple[Site, str]]) -> None:
        """A command that fails is run again for as long as a warning names it."""
        named = []
        for site, text in warnings:
            if advice := command_in(text):
                command, place = advice
                is_elsewhere = place in ("there", self._deployment.other(site).name)
                named.append((self._deployment.other(site) if is_elsewhere else site, command))
        self._readings = {each: self._readings.get(each, 0) + 1 for each in named}
        for (site, command), readings in self._readings.items():
            if readings % READINGS_BEFORE_A_COMMAND == 0:
                done = site.attempt(*shlex.split(command))
                result = (done.stderr if done.returncode else done.stdout).strip()
                print(f"    {site}: musterctl {command}: {result[:160]!r}", flush=True)
                # The operator reads the status again before running another command.
                self._readings[site, command] = 0
                return

    def _shared(self, site: Site) -> dict[str, str]:
        return configs(client_of(site, site.nodes[0]), SHARED)

    def _first_difference(self) -> str:
        try:
            return next(self._differences(), "")
        except OSError as error:
            return f"a read fails: {error}"

    def _differences(self) -> Iterator[str]:
        shared = self._shared(self._sites[0])
        for site in self._sites:
            other = self._deployment.other(site)
            first, *others = clients = [client_of(site, node) for node in site.nodes]
            exported = dict.fromkeys(instances(client_of(other, other.nodes[0]), other.name), True)
            for client in clients:
                yield from difference(f"the shared configs of {self._sites[0]} and {client.host}",
                                      shared, configs(client, SHARED))
                yield from difference(f"the instances of {other} and their copy at {client.host}",
                                      exported, dict.fromkeys(instances(client, other.name), True))
            for name, api in APIS.items():
                keys = dict.fromkeys(api.keys(first, site.name), True)
                for client in others:
                    yield from difference(f"the {name} of {first.host} and {client.host}", keys,
                                          dict.fromkeys(api.keys(client, site.name), True))
            # Another node each time, because these clients are slow to start.
            yield from discovery_differences(clients[self._comparisons % len(clients)], site.name)
            for space in (SHARED, LOCAL):
                yield from difference(f"the namespace {space} of {site} and its mirror",
                                      configs(first, space), mirrored(site, space))

    def _local_losses(self) -> Iterator[str]:
        for site in self._sites:
            for name, api in APIS.items():
                found = api.keys(client_of(site, site.nodes[0]), site.name)
                if lost := self._ledger.missing_local(site.name, name, found):
                    yield f"{site} has lost {len(lost)} acknowledged {name}, such as {lost[:4]}"

    def _apply(self, conflicts: Mapping[Site, list[Conflict]],
               listed: list[Conflict]) -> dict[str, str]:
        """A conflict only counts as a copy if it can be applied. Returns the new configs."""
        for site, each in conflicts.items():
            if each:
                site.musterctl("federation", "conflicts", "apply", "all")
                for older in site.report("federation", "conflicts")["conflicts"]:
                    site.musterctl("federation", "conflicts", "apply", str(older["id"]))
        self.wait_until_equal()
        shared = self._shared(self._sites[0])
        wrong = {key for key, _ in listed if (key, shared.get(key, REMOVED)) not in listed}
        assert not wrong, f"the conflicts of {sorted(wrong)} were applied without effect"
        self.conflicts_applied += len(listed)
        print(f"    applied {len(listed)} conflicts", flush=True)
        return shared


def conflicts_of(site: Site) -> list[Conflict]:
    client, path = client_of(site, site.nodes[0], Client), "/muster/v1/federation/conflicts"
    return [(one["dataId"], REMOVED if one["removed"] else
             client.write("GET", path, id=one["id"])["conflicts"][0]["content"])
            for one in site.report("federation", "conflicts")["conflicts"]]


def mirrored(site: Site, space: str) -> dict[str, str]:
    """A database that Muster has not yet given its tables is empty."""
    try:
        return dict(site.database.rows(
            f"SELECT data_id, content FROM config_info WHERE tenant_id = '{space}'"))
    except AssertionError as problem:
        if "does not exist" not in str(problem):
            raise
        return {}
