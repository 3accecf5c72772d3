#!/usr/bin/env python3
"""What clients could call at the released version can be called today.

`released.txt` lists it: `musterd --list-interfaces`, the same of musterctl, and the metrics of
a running node. More may be there than it says, never less. With --list the list of this build is
printed instead. Environment: MUSTERD = the program (default build/release/musterd).
"""

import argparse
import http.client
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests"))

from interfaces import consul_page, nacos_page  # noqa: E402
from support.server import Server  # noqa: E402

RELEASED = Path(__file__).parent / "released.txt"
# What a request to a path or method that is not served is answered.
UNKNOWN = re.compile(r"No endpoint|no such api|is not supported", re.IGNORECASE)


def printed_by(program: str | Path) -> list[str]:
    done = subprocess.run([program, "--list-interfaces"], capture_output=True, text=True,
                          timeout=20, check=False)
    assert done.returncode == 0, f"{program} --list-interfaces: {done.stderr.strip()}"
    return done.stdout.splitlines()


def ask(node: Server, method: str, path: str) -> tuple[int, str]:
    connection = http.client.HTTPConnection(node.address, timeout=20)
    try:
        connection.request(method, path, headers={"Content-Length": "0"})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    finally:
        connection.close()


def metrics(node: Server) -> list[str]:
    """Names, with a client's request and a refused one behind them."""
    ask(node, "GET", "/nacos/v1/ns/service/list?pageNo=1&pageSize=1")
    _, text = ask(node, "GET", "/nacos/actuator/prometheus")
    return [f"metric {name} {kind}"
            for name, kind in re.findall(r"^# TYPE (\S+) (\S+)$", text, re.MULTILINE)]


def unserved(node: Server, listed: list[str]) -> list[str]:
    """Requests of the list that the node does not know. Without parameters they change
    nothing."""
    out = []
    for line in listed:
        kind, *words = line.split()
        if kind != "http":
            continue
        status, text = ask(node, *words)
        if status in (404, 405, 410, 501) and UNKNOWN.search(text):
            out.append(f"{line}: {status} {text[:100]}")
    return out


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--list", action="store_true")
    options = parser.parse_args()
    with Server(name="interfaces") as node:
        here = printed_by(node.binary)
        here += printed_by(Path(node.binary).with_name("musterctl"))
        here += metrics(node)
        if options.list:
            print("\n".join(sorted(set(here))))
            return 0
        released = RELEASED.read_text().splitlines()
        gone = sorted(set(released) - set(here))
        silent = unserved(node, released)
    for line in gone:
        print(f"FAIL: is gone: {line}")
    for line in silent:
        print(f"FAIL: is listed, but not served: {line}")
    wrong = nacos_page.untrue(here)
    wrong += [f"{maker.PAGE.name} is out of date: run {maker.__file__}"
              for maker in (consul_page, nacos_page) if maker.page(here) != maker.PAGE.read_text()]
    for line in wrong:
        print(f"FAIL: {line}")
    failed = len(gone) + len(silent) + len(wrong)
    print(f"{len(released) - len(gone)} passed, {failed} failed, 0 skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
