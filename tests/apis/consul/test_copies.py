"""nacos-sync from Consul's port to Nacos' port of one cluster.

The tool itself is not on Maven Central, so the SDKs make the calls of its rounds.
"""

from functools import partial

import pytest

from apis.consul.consul_cluster import addresses
from apis.consul.data_set import Ends, instance
from harness.support.assertions import becomes, same
from harness.support.consul_api import MAX_WAIT_S

pytestmark = pytest.mark.concurrent

SOURCE = "sourceClusterId"
MARKS = {SOURCE: "from", "destClusterId": "to", "syncSource": "CONSUL"}


def _sync(ends: Ends, service: str, in_a_batch: bool) -> list[str]:
    """One round, and what Nacos lists afterwards.

    In Consul the tool knows copies by their tags alone, and those that it has written have none.
    """
    tool = partial(ends.nacos, client="second", service=service)
    ips = [entry["Service"]["Address"] for entry in ends.in_consul(service)
           if not any(tag.startswith(f"{SOURCE}=") for tag in entry["Service"]["Tags"])]
    copies = [instance(ip, metadata=MARKS) for ip in ips]
    if in_a_batch:
        tool("batch", instances=copies)
    else:
        for each in copies:
            tool("register", instance=each)
    for host in tool("list"):
        if SOURCE in host["metadata"] and host["ip"] not in ips:
            tool("deregister", instance=instance(host["ip"]))
    return ends.in_nacos(service)


def test_copies_go_with_apps_that_stop(ends: Ends) -> None:
    ips = ["127.0.25.1", "127.0.25.2"]
    for ip in ips:
        ends.by_consul("synced", ip)
    ends.both_list("synced", *ips)
    sync = partial(_sync, ends, "synced", in_a_batch=True)
    same(sync(), ips)
    while ips:
        becomes(lambda: ends.in_nacos("synced", "metadata"), [MARKS] * len(ips))
        ends.consul("deregister", host=ips.pop(), name="synced")
        # If its copy showed here, the next round would keep it alive.
        becomes(lambda: addresses(ends.in_consul("synced")), ips)
        becomes(sync, ips)
        ends.both_list("synced", *ips)


def test_a_copy_goes_with_an_app_that_dies(ends: Ends) -> None:
    """A copy that was registered alone has to be found in the list to be removed."""
    ip = "127.0.25.3"
    ends.by_consul("dying", ip, Check={"TTL": "1h", "Status": "passing"})
    ends.both_list("dying", ip)
    sync = partial(_sync, ends, "dying", in_a_batch=False)
    same(sync(), [ip])
    ends.consul("ttl", host=ip, name="service:dying", value="fail")
    becomes(sync, [], 30 + MAX_WAIT_S)
    ends.both_list("dying")
