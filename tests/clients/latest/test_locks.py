"""The locks of the Java SDK 3.3, through three nodes with accounts."""

import pytest

from clients.support import java_apps
from clients.support.accounts import Admin
from harness.support.cluster import Cluster


@pytest.mark.settings({"core.auth.enabled": "true"})
def test_threads_contend_for_locks(cluster: Cluster) -> None:
    admin = Admin(cluster.nodes[0]).create().me
    addresses = [node.address for node in cluster.nodes]
    java_apps.run("latest", admin.name, admin.password, *addresses, main="Locks")
