#!/usr/bin/env python3
"""Consul's API on clusters of three. Arguments: names of checks or of their modules."""

import contextlib
import sys
from functools import partial
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2]))

from apis.consul import (
    acls,
    copies,
    crowds,
    data_set,
    details,
    faults,
    heartbeats,
    matrix,
    namespaces,
    own_node,
    probes,
    snapshots,
)
from apis.consul.consul_cluster import three_nodes
from clients.support.accounts import Admin, RefusedError
from harness.support.consul_api import MAX_WAIT_S
from harness.support.consul_tally import Tally, at_once
from harness.support.server import wait_until


def calm(tally: Tally) -> None:
    with_sdks = [*data_set.CHECKS, *copies.CHECKS, *namespaces.CHECKS]
    plain = [*probes.CHECKS, *details.CHECKS]
    if not tally.chosen([*with_sdks, *plain, *data_set.ALONE, *crowds.ALONE]):
        return
    with three_nodes("calm", namespaces.SETTINGS) as cluster:
        with data_set.both_ends(cluster) as ends:
            at_once([partial(tally.together, with_sdks, ends),
                     partial(tally.together, plain, cluster)])
            tally.in_turn(data_set.ALONE, ends)
        tally.in_turn(crowds.ALONE, cluster)


def dying_leaders(tally: Tally) -> None:
    checks = [*heartbeats.CHECKS, *faults.OF_LEADERS]
    if tally.chosen(checks):
        with three_nodes("leaders", {}) as cluster:
            tally.in_turn(checks, cluster)


def dying_nodes(tally: Tally) -> None:
    if tally.chosen([*faults.OF_NODES, *faults.WITH_SDKS]):
        with three_nodes("nodes", {}) as cluster:
            tally.in_turn(faults.OF_NODES, cluster)
            with data_set.both_ends(cluster) as ends:
                tally.in_turn(faults.WITH_SDKS, ends)


def own_nodes(tally: Tally) -> None:
    tally.in_turn(own_node.CHECKS)


def can_log_in(admin: Admin) -> bool:
    """Creates the administrator first. On a busy machine that request can time out with an
    unknown outcome, so only a login shows that the account exists."""
    with contextlib.suppress(RefusedError, OSError):
        admin.create()
    with contextlib.suppress(RefusedError, OSError):
        return bool(admin.token())
    return False


def guarded(tally: Tally) -> None:
    if tally.chosen(snapshots.CHECKS):
        with three_nodes("accounts", snapshots.SETTINGS) as cluster:
            admin = Admin(cluster.nodes[0])
            wait_until(partial(can_log_in, admin), 2 * MAX_WAIT_S, "the administrator logs in", 1)
            with data_set.both_ends(cluster, admin.me) as ends:
                tally.in_turn(snapshots.CHECKS, ends, admin)
    if tally.chosen(acls.CHECKS + matrix.ALONE):
        with three_nodes("acl", acls.SETTINGS, acls.MANAGEMENT) as cluster:
            tally.in_turn(acls.CHECKS + matrix.ALONE, cluster)


if __name__ == "__main__":
    sys.exit(Tally().play([calm, dying_leaders, dying_nodes, own_nodes, guarded]))
