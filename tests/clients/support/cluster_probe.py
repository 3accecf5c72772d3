"""What plain HTTP shows of a cluster while SDKs work on it: what is the server's part."""

import contextlib
import time
from collections import Counter, defaultdict
from functools import partial

from system.cluster.client import HttpClient
from system.cluster.history import OK, History
from system.cluster.load import Load
from harness.support.http_client import fetch
from harness.support.server import wait_until

from .cluster_sdk import Repeated
from .context import GROUP

LOOK_EVERY_S = 0.1
# After a fault, as in tests/system/cluster.
RETURN_S_MAX = 20


def hosts(node, service):
    """Addresses of instances as this node lists them; None if it does not serve."""
    try:
        response = fetch("GET", node.url("/v1/ns/instance/list"), timeout_s=5,
                         query={"serviceName": service, "groupName": GROUP})
    except OSError:
        return None
    return {each["ip"] for each in response.json["hosts"]} if response.status == 200 else None


@contextlib.contextmanager
def probing(nodes, seed, outages_ms):
    """HTTP clients that try these nodes in turn, each with a group of its own, while the
    body does something bad. Adds how long each then had no write acknowledged."""
    load = Load(nodes, History(), seed, workers=0, probes=8, listeners=0)
    with load:
        since = time.monotonic_ns()
        yield
        wait_until(lambda: None not in load.outages(since), RETURN_S_MAX,
                   "every group takes writes again")
        outages_ms += [round(each) for each in load.outages(since)]


def wait_for_contents(nodes, keys):
    """Until each node shows the last acknowledged write of all keys, or a later one."""

    def shows(client, key, number):
        outcome, content = client.get(f"{key.group}/{key.data_id}")
        return outcome == OK and content is not None and key.number(content) >= number

    for node in nodes:
        client = HttpClient(node, History().recorder("agreement"))
        for key in keys:
            number = key.last_acknowledged
            wait_until(partial(shows, client, key, number), RETURN_S_MAX,
                       f"{node.name} shows {key.content(number)!r}")
        client.close()


class Watcher(Repeated):
    """Asks every node for the instances of services again and again."""

    def __init__(self, nodes):
        super().__init__(self._look_at_all, LOOK_EVERY_S)
        self._nodes = nodes
        self._known = {}
        self.looks = Counter()
        self.missing = defaultdict(list)

    def expect(self, service, ips):
        """From now on every node has to list these."""
        self._known[service] = set(ips)

    def _look_at_all(self):
        for node in self._nodes:
            for service in list(self._known):
                self._look(node, service)

    def _look(self, node, service):
        wanted, asked_at = self._known[service], time.strftime("%X")
        listed = hosts(node, service)
        if listed is None:
            return
        self.looks[service] += 1
        if lost := wanted - listed:
            self.missing[service].append(
                f"{service}: {node.name} did not list {sorted(lost)} ({asked_at})")
