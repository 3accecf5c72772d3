"""The share of a core that one node takes to probe persistent instances by TCP, each every 5 s.
The targets are on loopback, where the kernel does their half of a handshake on the node's time."""

import contextlib
import selectors
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from harness.support.assertions import in_background
from harness.support.naming_admin import MAX_WAIT_S, Operator, Port
from harness.support.server import Server, wait_until

from .loadgen import cpu_seconds
from .main import parser_for, show_and_report
from .resources import Row

PORTS = 100
EVERY_S = 5
PASSED = "muster_instance_checks_total tcp passed"


@contextlib.contextmanager
def listeners() -> Iterator[list[int]]:
    """Ports that accept and hang up."""
    with contextlib.ExitStack() as stack:
        ready = stack.enter_context(selectors.DefaultSelector())
        ports = [stack.enter_context(Port()) for _ in range(PORTS)]
        for port in ports:
            port.listen(1000)
            ready.register(port, selectors.EVENT_READ, port)

        def serve(done: threading.Event) -> None:
            while not done.wait(0.1):
                while waiting := ready.select(0):
                    for key, _ in waiting:
                        key.data.accept()[0].close()
        stack.enter_context(in_background(serve))
        yield [port.number for port in ports]


def main() -> int:
    parser = parser_for("--checks", __doc__)
    parser.add_argument("--targets", type=int, default=10_000, help="default 10000")
    parser.add_argument("--seconds", type=int, default=30, help="default 30")
    options = parser.parse_args()
    count = options.targets
    if not (1 <= count <= 100_000 and 1 <= options.seconds <= 600):
        parser.error("--targets is from 1 to 100000, --seconds from 1 to 600")
    with listeners() as ports, Server(name="bench-checks") as node, ThreadPoolExecutor(16) as pool:
        by = Operator(node)
        list(pool.map(lambda n: by.register(f"s{n // PORTS}", ports[n % PORTS]), range(count)))
        warm = by.metric(PASSED) + count
        wait_until(lambda: by.metric(PASSED) >= warm, MAX_WAIT_S, "a round of probes", 0.5)
        passed, used, began = by.metric(PASSED), cpu_seconds(node.pid), time.monotonic()
        time.sleep(options.seconds)
        used, took = cpu_seconds(node.pid) - used, time.monotonic() - began
        rows = [Row("checks passed", (by.metric(PASSED) - passed) / took, "/s",
                    0.95 * count / EVERY_S, at_least=True),
                Row("checks cpu", 100 * used / took, "% of a core", 15)]
    return show_and_report(rows, {"targets": count, "seconds": options.seconds})


if __name__ == "__main__":
    sys.exit(main())
