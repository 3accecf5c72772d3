"""kill -9 under write load: no acknowledged write may be lost, none may be torn.

Writers publish and remove configs and register persistent instances over keep-alive
HTTP, each on keys of its own. The server is killed at a random moment, started
again, and every key must show its last acknowledged write, or the one write that
was on its way when the server died. Sometimes it is killed again while it starts, and
sometimes half a record stands at the end of its log, as after a power cut.
"""

import json
import os
import threading
import time
from contextlib import closing

from harness.support.connection import Connection
from harness.support.server import wait_until

WRITERS = 8
KEYS_OF_A_WRITER = 40
INSTANCES_OF_A_WRITER = 10
REMOVE_SHARE = 0.1
INSTANCE_SHARE = 0.15
LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
# Counted in writes, so that a slow machine tests as much as a fast one.
KILL_AFTER_WRITES = (10, 4000 if LONG else 400)
WRITES_S_MAX = 120
# Nothing listens at the addresses of the persistent instances.
NO_PROBES = {"naming.healthcheck.enabled": "false"}
# A short run writes too little to reach the default limits of the log and the write buffer.
SETTINGS = {} if LONG else {"raft.snapshot-threshold": 1000,
                            "storage.rocksdb.write-buffer-mb": 1}
SECOND_KILL_SHARE = 0.2
SECOND_KILL_AFTER_S = (0.0, 0.3)
LONGEST_CONTENT = 2000
TORN_SHARE = 0.3
LONGEST_TORN = 5000


class Cell:
    """What one key may hold: `acked`, or `pending` if that write was not answered."""

    def __init__(self):
        self.acked = None  # None: absent
        self.pending = []  # at most one; a list, for None is a value

    def allowed(self):
        return [self.acked, *self.pending]


class Configs:
    """The configs of one writer."""

    def __init__(self, writer):
        self.cells = {f"crash-{writer}-{n}": Cell() for n in range(KEYS_OF_A_WRITER)}

    def new_value(self, sequence, rng):
        if rng.random() < REMOVE_SHARE:
            return None
        size = rng.randrange(LONGEST_CONTENT)
        return f"{sequence}:" + (f"{sequence:08d}" * (size // 8 + 1))

    def write(self, connection, key, value):
        where = {"dataId": key, "group": "crash"}
        if value is None:
            return connection.call("DELETE", "/nacos/v1/cs/configs", **where) == (200, "true")
        return connection.call("POST", "/nacos/v1/cs/configs", **where,
                               content=value) == (200, "true")

    def read(self, connection):
        found = {}
        for key in self.cells:
            status, body = connection.call("GET", "/nacos/v1/cs/configs", dataId=key,
                                           group="crash")
            if status not in (200, 404):
                raise AssertionError(f"GET of {key} answered {status} {body[:200]}")
            found[key] = body if status == 200 else None
        return found


class Instances:
    """The persistent instances of one writer; the value is the sequence in the metadata."""

    def __init__(self, writer):
        self.service = f"crash-{writer}"
        self.cells = {f"127.1.{writer}.{n}": Cell() for n in range(INSTANCES_OF_A_WRITER)}

    def new_value(self, sequence, rng):
        return None if rng.random() < REMOVE_SHARE else str(sequence)

    def write(self, connection, key, value):
        where = {"serviceName": self.service, "ip": key, "port": "80", "ephemeral": "false"}
        if value is None:
            return connection.call("DELETE", "/nacos/v1/ns/instance", **where) == (200, "ok")
        return connection.call("POST", "/nacos/v1/ns/instance", **where,
                               metadata=json.dumps({"sequence": value})) == (200, "ok")

    def read(self, connection):
        status, body = connection.call("GET", "/nacos/v1/ns/instance/list",
                                       serviceName=self.service)
        if status != 200:
            raise AssertionError(f"list of {self.service} answered {status} {body[:200]}")
        found = dict.fromkeys(self.cells)
        for host in json.loads(body)["hosts"]:
            found[host["ip"]] = host["metadata"].get("sequence")
        return found


class Writer:
    def __init__(self, number, rng):
        self.rng = rng
        self.configs, self.instances = Configs(number), Instances(number)
        self.sequence = self.acked = self.refused = 0

    def run(self, address, stop, pause_s=0):
        """Writes until the server is gone or `stop` is set; rests after a refusal."""
        try:
            connection = Connection(address)
        except OSError:
            return
        try:
            while not stop.is_set():
                if not self._write_one(connection) and pause_s:
                    stop.wait(pause_s)
        except OSError:
            pass
        finally:
            connection.close()

    def _write_one(self, connection):
        self.sequence += 1
        table = self.instances if self.rng.random() < INSTANCE_SHARE else self.configs
        key = self.rng.choice(list(table.cells))
        cell, value = table.cells[key], table.new_value(self.sequence, self.rng)
        cell.pending.append(value)  # before it is sent: it may happen unanswered
        if table.write(connection, key, value):
            cell.acked, cell.pending = value, []
            self.acked += 1
            return True
        self.refused += 1
        return False

    def check(self, connection):
        """The keys that lost or tore a write; what was read is what counts from now."""
        wrong = []
        for table in (self.configs, self.instances):
            for key, found in table.read(connection).items():
                cell = table.cells[key]
                if found not in cell.allowed():
                    wrong.append(f"{key}: found {brief(found)}, allowed "
                                 f"{[brief(each) for each in cell.allowed()]}")
                cell.acked, cell.pending = found, []
        return wrong


def brief(value):
    return "nothing" if value is None else f"{value[:24]!r} ({len(value)})"


def load_and_kill(server, writers, rng):
    stop = threading.Event()
    threads = [threading.Thread(target=writer.run, args=(server.address, stop))
               for writer in writers]

    def acked():
        return sum(writer.acked for writer in writers)
    goal = acked() + rng.randint(*KILL_AFTER_WRITES)
    for thread in threads:
        thread.start()
    try:
        wait_until(lambda: acked() >= goal or not server.running(), WRITES_S_MAX,
                   "writes are acknowledged", pause_s=0.005)
        ended_early = not server.running()
    finally:
        server.kill9()
        stop.set()
        for thread in threads:
            thread.join()
    if ended_early:
        raise AssertionError(f"the server ended by itself:\n{server.log_tail()}")


def tear_end(server, rng):
    """Leaves half a record behind the last one of the log."""
    logs = [path for path in (server.data / "db").glob("*.log") if path.stem.isdigit()]
    newest = max(logs, key=lambda path: int(path.stem))
    with open(newest, "r+b") as file:
        # The last record may itself end in some zeros.
        file.seek(len(file.read().rstrip(b"\0")) + 64)
        file.write(rng.randbytes(rng.randrange(1, LONGEST_TORN)))


def start_again(server, rng):
    """Seconds from the start to readiness."""
    if rng.random() < SECOND_KILL_SHARE:
        server.start(wait=False)
        time.sleep(rng.uniform(*SECOND_KILL_AFTER_S))  # a random moment, not a wait
        server.kill9()
    start = time.monotonic()
    server.start()
    return time.monotonic() - start


def check_all(server, writers):
    with closing(Connection(server.address)) as connection:
        return [each for writer in writers for each in writer.check(connection)]
