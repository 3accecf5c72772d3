#!/usr/bin/env python3
"""Drives the real SDKs against one server; see README.md in this folder."""

import argparse
import os
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))

from clients.support.adapter import Adapter, SdkError  # noqa: E402
from clients.support.context import Context  # noqa: E402
from clients.support.install import INSTALLERS  # noqa: E402
from clients.support.restart import AFTER_RESTART, NOT_FOR, Restart  # noqa: E402
from clients.support.scenarios import ALONE, CROSS, ONLY_FOR, cross_language  # noqa: E402
from clients.support.workdir import workdir  # noqa: E402
from harness.support.server import Server  # noqa: E402

ALL_SCENARIOS = [*ALONE, *AFTER_RESTART, CROSS]


class Results:
    def __init__(self):
        self._lock = threading.Lock()
        self.passed = self.failed = 0

    def run(self, sdk, name, scenario, *arguments):
        start = time.monotonic()
        try:
            note, failed = scenario(*arguments), False
        except (AssertionError, SdkError, OSError) as problem:
            note, failed = f"{problem}", True
        verdict = "FAIL:" if failed else "ok:"
        took = time.monotonic() - start
        with self._lock:
            self.failed += failed
            self.passed += not failed
            print(f"{verdict} {sdk} {name} ({took:.1f} s)" + (f" {note}" if note else ""),
                  flush=True)


class Suite:
    def __init__(self, sdks, scenarios, server, workdir):
        self.sdks, self.scenarios, self.server = sdks, scenarios, server
        self.results = Results()
        self.workdir, self.adapters = workdir, {}
        self.pool = ThreadPoolExecutor(len(sdks))

    def each_sdk(self, work):
        list(self.pool.map(work, self.sdks))

    def wanted(self, name, sdk):
        return (name in self.scenarios and sdk in ONLY_FOR.get(name, self.sdks)
                and sdk not in NOT_FOR.get(name, ()))

    def alone(self, sdk):
        for name, scenario in ALONE.items():
            if self.wanted(name, sdk):
                self.results.run(sdk, name, scenario,
                                 Context(sdk, self.adapters[sdk], self.server, name))

    def after_restart(self):
        """One kill for all: every SDK is ready, and every SDK has to recover."""
        if not any(name in self.scenarios for name in AFTER_RESTART):
            return
        prepared = {}

        def prepare(sdk):
            restart = Restart(sdk, self.adapters[sdk], self.server)
            try:
                restart.prepare()
                prepared[sdk] = restart
            except (AssertionError, SdkError, OSError) as problem:
                prepared[sdk] = problem

        def check(sdk):
            for name, one in AFTER_RESTART.items():
                if self.wanted(name, sdk):
                    self.results.run(sdk, name, verify, prepared[sdk], one)

        def verify(restart, one):
            if isinstance(restart, Exception):
                raise AssertionError(f"before the kill: {restart}")
            one(restart)

        self.each_sdk(prepare)
        self.server.kill9()
        self.server.start()
        self.each_sdk(check)

    def cross(self):
        """Each SDK writes and the next one in the ring reads."""
        if CROSS not in self.scenarios or len(self.sdks) < 2:
            return

        def pair(sdk):
            reader = self.sdks[(self.sdks.index(sdk) + 1) % len(self.sdks)]
            self.results.run(f"{sdk}->{reader}", CROSS, cross_language,
                             *(Context(each, self.adapters[each], self.server, CROSS)
                               for each in (sdk, reader)))

        self.each_sdk(pair)

    def run(self):
        commands = {sdk: INSTALLERS[sdk]() for sdk in self.sdks}
        self.server.start()
        for sdk, command in commands.items():
            self.adapters[sdk] = Adapter(sdk, command, self.server.address,
                                         self.workdir / sdk)
        for part in (lambda: self.each_sdk(self.alone), self.cross, self.after_restart):
            part()
            if not self.server.running():
                self.results.run("all", "server-stays-up", self.server_has_ended)
                return

    def server_has_ended(self):
        raise AssertionError(f"the server ended by itself:\n{self.server.log_tail()}")

    def close(self):
        for adapter in self.adapters.values():
            adapter.close()
        self.pool.shutdown()


def use_tls(folder):
    """Papers for server and SDKs; arguments for a server whose SDK port takes nobody
    without a certificate. HTTP stays as it is: it proves what the SDKs did."""
    made = subprocess.run(
        [ROOT / "build/release/musterctl", "tls", "init", "--dir", folder, "--node",
         "127.0.0.1,client"], capture_output=True, text=True, timeout=40, check=False)
    if made.returncode:
        sys.exit(f"no certificates: {made.stderr}")
    os.environ["MUSTER_TEST_TLS"] = str(folder)
    prefix = "--nacos.remote.server.rpc.tls"
    return [f"{prefix}.enableTls=true", f"{prefix}.mutualAuthEnable=true",
            f"{prefix}.compatibility=false", f"{prefix}.certChainFile={folder}/127.0.0.1.crt",
            f"{prefix}.certPrivateKey={folder}/127.0.0.1.key",
            f"{prefix}.trustCollectionCertFile={folder}/ca.crt"]


def chosen(text, known, what):
    names = text.split(",") if text else list(known)
    for name in names:
        if name not in known:
            sys.exit(f"unknown {what} {name!r}; there are: {', '.join(known)}")
    return names


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--sdk", help=f"comma list of {', '.join(INSTALLERS)}")
    parser.add_argument("--scenario", help=f"comma list of {', '.join(ALL_SCENARIOS)}")
    parser.add_argument("--server-cmd", metavar="PROGRAM",
                        type=lambda path: Path(path).resolve(),
                        help="a program that takes musterd's arguments")
    parser.add_argument("--tls", action="store_true", help="SDKs and server prove who they are")
    options = parser.parse_args()
    sdks = chosen(options.sdk, INSTALLERS, "SDK")
    scenarios = chosen(options.scenario, ALL_SCENARIOS, "scenario")
    with workdir("clients") as folder:
        server = Server(binary=options.server_cmd, name="clients",
                        args=use_tls(folder / "tls") if options.tls else [])
        suite = Suite(sdks, scenarios, server, folder)
        try:
            suite.run()
        finally:
            suite.close()
            server.close()
    results = suite.results
    print(f"{results.passed} passed, {results.failed} failed, 0 skipped")
    return 1 if results.failed else 0


if __name__ == "__main__":
    sys.exit(main())
