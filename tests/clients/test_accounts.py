"""Real SDKs that log in, at a server with accounts or at three of them; see README.md."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing

import pytest

from clients.support import account_cases as cases
from clients.support.account_cases import Desk
from clients.support.account_kill import Killed, find_leader
from clients.support.accounts import Admin
from clients.support.each_sdk import Outcomes, each_sdk, run_for_each
from clients.support.install import INSTALLERS
from clients.support.sdks import all_running
from harness.support.cluster import Cluster
from harness.support.server import Server
from system.cluster.network import Loopback

WITH_ACCOUNTS = {"core.auth.enabled": "true"}
# The SDKs of Go and Java get a new token in time; Python's do so with each call.
BRIEF_TOKENS = {"core.auth.plugin.nacos.token.expire.seconds": "10"}
# Most of the time cases wait, but each begins by having the server hash passwords.
CASES_AT_ONCE = 12
CHANGES = [cases.permission_granted, cases.permission_taken, cases.password_taken]
Case = Callable[[Desk], None]

pytestmark = [pytest.mark.usefixtures("no_snapshots"),
              each_sdk(INSTALLERS, long=("java2.2", "java1.4"))]


class Site:
    """The SDKs, and an administrator who works at the first node."""

    def __init__(self, stack: ExitStack, sdks: list[str], nodes: list[Server]) -> None:
        self.nodes, self.admin = nodes, Admin(nodes[0]).create()
        addresses = ",".join(node.address for node in nodes)
        self.adapters = stack.enter_context(all_running(sdks, addresses))
        self._stack = stack

    def desk(self, sdk: str, case: str, nodes: list[Server], admin: Admin | None = None) -> Desk:
        return Desk(sdk, self.adapters[sdk], nodes, admin or self.admin, case, self._stack.callback)


@pytest.fixture(scope="module")
def single(sdks: list[str]) -> Iterator[Site]:
    with Server(name="accounts-lasting", settings=WITH_ACCOUNTS) as node, ExitStack() as stack:
        yield Site(stack, sdks, [node])


@pytest.fixture(scope="module")
def brief() -> Iterator[Admin]:
    """The administrator of a node whose tokens last for seconds."""
    with Server(name="accounts-brief", settings=WITH_ACCOUNTS | BRIEF_TOKENS) as node:
        yield Admin(node).create()


@pytest.fixture(scope="module")
def three(sdks: list[str]) -> Iterator[Site]:
    with closing(Loopback(3)) as network:
        cluster = Cluster.on_network(network, "accounts")
        for node in cluster.nodes:
            node.args.append("--core.auth.enabled=true")
        with cluster, ExitStack() as stack:
            yield Site(stack, sdks, cluster.nodes)


@pytest.fixture(scope="module")
def leader_kill(sdks: list[str], three: Site) -> dict[str, Outcomes]:
    """One kill for all SDKs. Returns the outcomes of each phase."""
    desks = {sdk: three.desk(sdk, "leader-killed", three.nodes) for sdk in sdks}
    with ExitStack() as stack:
        before = run_for_each(sdks, lambda sdk: Killed(desks[sdk]).prepare(stack))
        victim = find_leader(three.nodes)
        victim.kill9()
        admin = Admin(next(node for node in three.nodes if node is not victim))
        down = run_for_each(sdks, lambda sdk: before[sdk].result().goes_on(admin))
        victim.start()
        back = run_for_each(sdks, lambda sdk: before[sdk].result().returned(victim))
    return {"before": before, "down": down, "back": back}


@pytest.mark.concurrent("standalone", limit=CASES_AT_ONCE)
class TestStandalone:
    def test_token_expires(self, single: Site, brief: Admin, sdk: str) -> None:
        cases.token_expires(single.desk(sdk, "token-expires", [brief.server], brief))

    @pytest.mark.parametrize("case", [cases.right_password, cases.wrong_password, cases.read_only,
                                      *CHANGES])
    def test_access(self, single: Site, case: Case, sdk: str) -> None:
        case(single.desk(sdk, case.__name__, single.nodes))


class TestCluster:
    @pytest.mark.concurrent("cluster", limit=CASES_AT_ONCE)
    def test_same_everywhere(self, three: Site, sdk: str) -> None:
        cases.same_everywhere(three.desk(sdk, "same-everywhere", three.nodes))

    @pytest.mark.concurrent("cluster", limit=CASES_AT_ONCE)
    @pytest.mark.parametrize("case", CHANGES)
    def test_change_at_another_member(self, three: Site, case: Case, sdk: str) -> None:
        case(three.desk(sdk, case.__name__, three.nodes[1:2]))

    @pytest.mark.parametrize("phase", ["before", "down", "back"])
    def test_leader_killed(self, leader_kill: dict[str, Outcomes], phase: str, sdk: str) -> None:
        leader_kill[phase][sdk].result()
