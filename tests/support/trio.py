"""Three nodes on loopback that see each other up."""

import contextlib
import json
import urllib.request
from collections.abc import Iterator

from support.server import Server, wait_until

PATIENCE_S = 60


def sees_all_up(node: Server) -> bool:
    members = node.url("/v2/core/cluster/node/list")
    with urllib.request.urlopen(members, timeout=PATIENCE_S) as answer:
        return all(member["state"] == "UP" for member in json.load(answer)["data"])


@contextlib.contextmanager
def three_nodes() -> Iterator[list[Server]]:
    with contextlib.ExitStack() as stack:
        nodes = [stack.enter_context(contextlib.closing(Server(ready_s=PATIENCE_S)))
                 for _ in range(3)]
        for node in nodes:
            node.args += ["--members", ",".join(each.address for each in nodes),
                          "--storage.partitions=2"]
            node.start(wait=False)
        for node in nodes:
            node.wait_ready()
        wait_until(lambda: all(map(sees_all_up, nodes)), PATIENCE_S, "all see each other up")
        yield nodes
