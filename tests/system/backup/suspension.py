"""A restored or recovered cluster suspends its integrations until an operator resumes them."""

import urllib.error
import urllib.request

from harness.support.restoring import replace_by_backup, resume, suspension_warnings
from system.backup.five_nodes import restore_to_three
from system.backup.shell import MAX_WAIT_S, Shell
from system.backup.survivors import cluster_id, cluster_with_configs, logs, offline

ALL = "federation, sql-mirror, kubernetes, webhooks, kafka"


def only_the_operator_ends_a_suspension() -> None:
    with Shell() as shell:
        node = shell.node().start()
        assert resume(node) == "no change needed\n"
        replace_by_backup(node)
        logs(node.start(), f"restored from a backup, so these integrations are suspended: {ALL}")
        assert suspension_warnings(node) == [], "none of them is enabled"

        typo = shell.tries("resume", "kafka", "sql", "--node", node.address)
        assert typo.returncode == 2 and "sql-mirror" in typo.stderr, typo
        request = urllib.request.Request(
            node.url("/v1/cluster/resume?integrations=kafka,sql", "/muster"), method="POST")
        try:
            urllib.request.urlopen(request, timeout=MAX_WAIT_S).close()
        except urllib.error.HTTPError as refusal:
            assert refusal.code == 400 and b"unknown integration" in refusal.read()
        else:
            raise AssertionError("an unknown name was accepted")

        rest = "still suspended: federation, kubernetes, webhooks\n"
        assert resume(node, "Kafka", "sql-mirror") == "resumed: sql-mirror, kafka\n" + rest
        node.kill9()
        assert resume(node.start(), "kafka") == "no change needed\n" + rest

        # An archive never carries the state of the cluster that made it.
        replace_by_backup(node)
        assert resume(node.start(), "kafka").startswith("resumed: kafka\n")
        replace_by_backup(node, "--original-is-gone")
        assert resume(node.start()) == "no change needed\n"


def nodes_that_join_a_restored_cluster_are_suspended_too() -> None:
    with Shell() as shell:
        shell.does("backup", "a", "--node", shell.node().start().address)
        nodes = restore_to_three(shell, "a", [None] * 3)
        for node in nodes:
            logs(node, f"suspended: {ALL}")
        assert resume(nodes[2]) == f"resumed: {ALL}\n"
        for node in nodes:
            logs(node, f"resumed these integrations: {ALL}")


def a_recovered_cluster_is_suspended() -> None:
    with Shell() as shell:
        nodes = cluster_with_configs(shell, 3, "--storage.partitions=1")
        for node in nodes:
            node.kill9()
        first = nodes[0]
        offline(first, "--force-new-cluster", cluster_id(offline(first, "--recovery-report")))
        logs(first.start(), "recovered from a survivor, so these integrations are suspended")
        assert resume(first) == f"resumed: {ALL}\n"


CHECKS = [only_the_operator_ends_a_suspension, nodes_that_join_a_restored_cluster_are_suspended_too,
          a_recovered_cluster_is_suspended]
