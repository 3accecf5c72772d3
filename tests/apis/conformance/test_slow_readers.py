"""Every API toward clients that do not read their responses.

Large responses need data of a product, so the `request-cost` suite checks their memory budget.
"""

import contextlib

from apis.conformance.endpoints import (
    DENIED,
    HOST,
    STRICT,
    Endpoint,
    Node,
    all_endpoints,
    assert_none,
    node_with,
    one_per_api,
)
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.grpc_connection import literal
from harness.support.slow_reader import Http2Reader, grpc_reader


def stalled_call(node: Node, to: Endpoint) -> Http2Reader:
    """Returns once the response has begun. HTTP/2 lets a client stall even a short one."""
    port = node.ports[to.listener]
    if not to.is_http:
        return grpc_reader(port, *to.grpc_request, host=HOST)
    fields = {":method": to.method, ":scheme": "http", ":authority": "x",
              ":path": to.target}
    return Http2Reader(port, b"".join(literal(*each) for each in fields.items()), b"", 1, HOST)


def test_slow_readers_block_no_other_client() -> None:
    """The requests are anonymous in strict mode, so they change nothing."""
    # `literal` encodes only short paths.
    guarded = [each for each in all_endpoints()
               if each.needs_credentials and len(each.target) < 110]
    chosen = [*one_per_api([each for each in guarded if not each.has("held")]),
              *(each for each in guarded if each.has("held"))]
    with node_with({**STRICT, "server.shutdown.drain-timeout": 1}) as node, \
            contextlib.ExitStack() as stack:
        readers = {each: stack.enter_context(stalled_call(node, each)) for each in chosen}
        faults = []
        for each in one_per_api(chosen):
            response = node.call(each)
            if response.code not in DENIED:
                faults.append(f"{each}: another client got {response}")
            if readers[each].resets or readers[each].is_disconnected():
                faults.append(f"{each}: the slow reader was dropped")
            elif each.is_http and response.text:
                late = stack.enter_context(stalled_call(node, each)).read_bodies()
                if len(late) != 1 or not late[0]:
                    faults.append(f"{each}: a late reader got {late}")
        assert_none(faults)
        # The first readers still do not read.
        assert node.server.stop(MAX_WAIT_S) == 0
