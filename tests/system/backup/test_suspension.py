"""A restored or recovered cluster suspends its integrations until an operator resumes them."""



from harness.support.http_client import fetch
from harness.support.restoring import replace_by_backup, resume, suspension_warnings
from system.backup.recovery import cluster_id, cluster_with_configs, logs, offline, restore_to_three
from system.backup.shell import Shell

ALL = "federation, sql-mirror, kubernetes, webhooks, kafka, bridges"


def test_only_the_operator_ends_a_suspension(shell: Shell) -> None:
    node = shell.node().start()
    assert resume(node) == "no change needed\n"
    replace_by_backup(node)
    logs(node.start(), f"restored from a backup, so these integrations are suspended: {ALL}")
    assert suspension_warnings(node) == [], "none of them is enabled"

    typo = shell.tries("resume", "kafka", "sql", "--node", node.address)
    assert typo.returncode == 2 and "sql-mirror" in typo.stderr, typo
    refusal = fetch("POST", node.url("/v1/cluster/resume?integrations=kafka,sql", "/muster"))
    assert refusal.status == 400 and "unknown integration" in refusal.text

    rest = "still suspended: federation, kubernetes, webhooks, bridges\n"
    assert resume(node, "Kafka", "sql-mirror") == "resumed: sql-mirror, kafka\n" + rest
    node.kill9()
    assert resume(node.start(), "kafka") == "no change needed\n" + rest

    # An archive never carries the state of the cluster that made it.
    replace_by_backup(node)
    assert resume(node.start(), "kafka").startswith("resumed: kafka\n")
    replace_by_backup(node, "--original-is-gone")
    assert resume(node.start()) == "no change needed\n"


def test_nodes_that_join_a_restored_cluster_are_suspended_too(shell: Shell) -> None:
    shell.does("backup", "a", "--node", shell.node().start().address)
    nodes = restore_to_three(shell, "a", [None] * 3)
    for node in nodes:
        logs(node, f"suspended: {ALL}")
    assert resume(nodes[2]) == f"resumed: {ALL}\n"
    for node in nodes:
        logs(node, f"resumed these integrations: {ALL}")


def test_a_recovered_cluster_is_suspended(shell: Shell) -> None:
    nodes = cluster_with_configs(shell, 3, "--storage.partitions=1")
    for node in nodes:
        node.kill9()
    first = nodes[0]
    offline(first, "--force-new-cluster", cluster_id(offline(first, "--recovery-report")))
    logs(first.start(), "recovered from a survivor, so these integrations are suspended")
    assert resume(first) == f"resumed: {ALL}\n"
