#!/usr/bin/env python3
"""Real SDKs that log in, at a server with accounts or at three of them; see README.md."""

import argparse
import os
import signal
import sys
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))

from clients.support.account_cases import ON_ONE_NODE, ON_THREE_NODES, WITH_BRIEF_TOKENS, Desk
from clients.support.account_kill import Killed, find_leader
from clients.support.accounts import Admin
from clients.support.adapter import Adapter
from clients.support.install import INSTALLERS
from clients.support.workdir import workdir
from clients.run import Results, chosen
from harness.support.cluster import Cluster
from harness.support.server import Server
from system.cluster.network import Loopback

WITH_ACCOUNTS = {"core.auth.enabled": "true"}
# The SDKs of Go and Java get a new token in time; Python's do so with each call.
BRIEF = {"core.auth.plugin.nacos.token.expire.seconds": "10"}
KILL = "leader-killed"
OLD_SDKS = ("java2.2", "java1.4")  # only with --sdk or --long
# Most of the time cases wait, but each begins by having the server hash passwords.
CASES_AT_ONCE = 12
Play = Callable[[Desk], None]


class Suite:
    """Runs the cases of all SDKs side by side."""

    def __init__(self, sdks: list[str], cases: list[str], folder: Path) -> None:
        self.results = Results()
        self._cases, self._workdir = cases, folder
        self._commands = {sdk: INSTALLERS[sdk]() for sdk in sdks}
        self._adapters: dict[str, Adapter] = {}
        self._stack = ExitStack()

    def __enter__(self) -> "Suite":
        return self

    def __exit__(self, *_: object) -> None:
        self._stack.close()

    def _start_adapters(self, nodes: list[Server]) -> None:
        addresses = ",".join(node.address for node in nodes)
        for sdk, command in self._commands.items():
            self._adapters[sdk] = Adapter(sdk, command, addresses, self._workdir / sdk)
            self._stack.callback(self._adapters[sdk].close)

    def _desk(self, sdk: str, nodes: list[Server], admin: Admin, case: str) -> Desk:
        return Desk(sdk, self._adapters[sdk], nodes, admin, case)

    def _play(self, games: list[tuple[Desk, Play]]) -> None:
        """What a desk leaves for later comes after all games."""
        if not games:
            return
        with ThreadPoolExecutor(CASES_AT_ONCE) as pool:
            list(pool.map(lambda game: self.results.run(
                game[0].sdk, game[0].case, game[1], game[0]), games))
        for desk, _ in games:
            for check in desk.checks:
                self.results.run(desk.sdk, f"{desk.case}, later", check)

    # -- one node ---------------------------------------------------------------

    def _serve(self, name: str, settings: Mapping[str, str]) -> Admin:
        node = Server(name=f"accounts-{name}", settings={**WITH_ACCOUNTS, **settings})
        admin = Admin(self._stack.enter_context(node))
        admin.create()
        return admin

    def on_one_node(self) -> None:
        lasting, brief = self._serve("lasting", {}), self._serve("brief", BRIEF)
        self._start_adapters([lasting.server])
        self._play([(self._desk(sdk, [admin.server], admin, case), cases[case])
                    for admin, cases in ((brief, WITH_BRIEF_TOKENS), (lasting, ON_ONE_NODE))
                    for case in cases if case in self._cases for sdk in self._commands])

    # -- three nodes ------------------------------------------------------------

    def on_three_nodes(self) -> None:
        network = Loopback(3)
        self._stack.callback(network.close)
        cluster = Cluster.on_network(network, "accounts")
        self._stack.callback(cluster.close)
        for node in cluster.nodes:
            node.args += [f"--{name}={value}" for name, value in WITH_ACCOUNTS.items()]
        cluster.start()
        admin = Admin(cluster.nodes[0])
        admin.create()
        self._start_adapters(cluster.nodes)
        self._play([(self._desk(sdk, cluster.nodes if case == "same-everywhere"
                                else cluster.nodes[1:2], admin, case), play)
                    for case, play in ON_THREE_NODES.items() if case in self._cases
                    for sdk in self._commands])
        if KILL in self._cases:
            self._kill_leader(cluster, admin)

    def _kill_leader(self, cluster: Cluster, admin: Admin) -> None:
        """One kill for all SDKs."""
        at_work: dict[str, Killed] = {}

        def prepare(desk: Desk) -> None:
            at_work[desk.sdk] = Killed(desk)
            self._stack.callback(at_work[desk.sdk].stop)
            at_work[desk.sdk].prepare()

        desks = {sdk: self._desk(sdk, cluster.nodes, admin, KILL) for sdk in self._commands}
        self._play([(desk, prepare) for desk in desks.values()])
        victim = find_leader(cluster.nodes)
        cluster.kill9([victim])
        left = Admin(next(node for node in cluster.nodes if node is not victim))
        for desk in desks.values():
            desk.admin, desk.case = left, f"{KILL}, goes on"
        self._play([(desk, lambda desk: at_work[desk.sdk].goes_on(left))
                    for desk in desks.values()])
        cluster.start([victim])
        for desk in desks.values():
            desk.case = f"{KILL}, returned"
        self._play([(desk, lambda desk: at_work[desk.sdk].returned(victim))
                    for desk in desks.values()])


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    alone, together = [*ON_ONE_NODE, *WITH_BRIEF_TOKENS], [*ON_THREE_NODES, KILL]
    parser.add_argument("--sdk", help=f"comma list of {', '.join(INSTALLERS)}")
    parser.add_argument("--case", help=f"comma list of {', '.join(alone)}; with --cluster: "
                                       f"{', '.join(together)}")
    parser.add_argument("--cluster", action="store_true", help="at three nodes")
    options = parser.parse_args()
    is_long = os.environ.get("MUSTER_TEST_LONG") == "1"
    usual = [sdk for sdk in INSTALLERS if is_long or sdk not in OLD_SDKS]
    sdks = chosen(options.sdk or ",".join(usual), INSTALLERS, "SDK")
    cases = chosen(options.case, together if options.cluster else alone, "case")
    # Whoever ends this also ends the nodes.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by SIGTERM"))
    # What is refused is not to look as if it was read.
    os.environ["MUSTER_TEST_NO_SNAPSHOTS"] = "1"
    with workdir("accounts") as folder, Suite(sdks, cases, folder) as suite:
        (suite.on_three_nodes if options.cluster else suite.on_one_node)()
    results = suite.results
    print(f"{results.passed} passed, {results.failed} failed, 0 skipped")
    return 1 if results.failed else 0


if __name__ == "__main__":
    sys.exit(main())
