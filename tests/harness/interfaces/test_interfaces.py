"""What clients could call at a released version can be called today.

`released/COMMIT.txt` lists it: `musterd --list-interfaces`, the same of musterctl, the gRPC and
GraphQL schemas, and the metrics of a running node. More may be there than it says, never less.
"""

from collections.abc import Iterator

import pytest

from harness.interfaces.check import LISTS, RELEASED, gone, stale_pages
from harness.interfaces.probes import Node, node_with_everything

# The newest list must have lines of each of these kinds.
KINDS = {"http", "grpc", "consul", "apollo", "conflux", "memquorum", "console", "rpc", "field",
         "graphql", "setting", "known", "flag", "command", "argument", "metric", "label"}


@pytest.fixture(scope="module")
def node() -> Iterator[Node]:
    with node_with_everything() as running:
        running.use()
        yield running


def is_served(node: Node, line: str) -> bool:
    """True also for a line that is no request."""
    match line.split():
        case ["rpc", method, *_]:
            return node.serves_grpc(method)
        case [api, method, pattern] if api in node.ports and pattern.startswith("/"):
            return node.serves_http(api, method, pattern)
    return True


def test_released_interfaces_are_declared(node: Node) -> None:
    missing = gone(node)
    assert not missing, "\n".join(missing)


def test_reference_pages_are_current(node: Node) -> None:
    """Runs before the probes below, whose requests create more metrics."""
    problems = stale_pages(node, update=False)
    assert not problems, "\n".join(problems)


def test_released_routes_are_served(node: Node) -> None:
    unserved = [line for line in sorted(RELEASED) if not is_served(node, line)]
    assert not unserved, "\n".join(unserved)


def test_absent_routes_do_not_count_as_served(node: Node) -> None:
    absent = [f"{api} GET {path}" for api in node.ports if api != "rpc"
              for path in ("/no/such/path", "/v1/no/such/path", "/openapi/v1/no/such/path")]
    absent += ["rpc conflux.v1.ConfigService/NoSuchMethod", "http PATCH /nacos/v1/cs/configs",
               "consul PATCH /v1/kv/key", "apollo PATCH /openapi/v1/apps",
               "conflux PATCH /api/v1/graphql", "memquorum PATCH /api/v1/memory/get",
               "console GET /ui/api/no-such-call", "console GET /ui/api/call"]
    assert not [line for line in absent if is_served(node, line)]


def test_the_newest_list_has_every_kind() -> None:
    assert not KINDS - {line.split()[0] for line in LISTS[-1]}
