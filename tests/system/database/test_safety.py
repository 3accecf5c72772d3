"""The mirror never destroys a last copy, and it reports whatever differs."""

import base64
import hmac
import json
import os
import re
import shutil
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest

from clients.support.accounts import ask
from harness.support.assertions import same
from harness.support.http_client import fetch
from harness.support.restoring import replace_by_backup, resume
from harness.support.server import Server, wait_until
from system.database.mirror import CONTENTS, shows, stands, three_nodes
from system.database.nodes import (
    CONTENT,
    HASH,
    MAX_WAIT_S,
    NACOS,
    NACOS_IN_MYSQL,
    USER_PASSWORD,
    Migration,
    becomes,
    delete,
    log_in,
    metric,
    musterctl,
    node_with,
    publish,
    read,
)
from system.database.servers import Daemon, Database, MariaDb, Postgres, mariadb, postgres

on_each_product = pytest.mark.parametrize(
    "server", ["postgres", "mariadb", pytest.param("mysql", marks=pytest.mark.long)], indirect=True)

IS_LONG = os.environ.get("MUSTER_TEST_LONG") == "1"
KEY = b"a-made-up-signing-key-of-the-old-nacos"
WITH_KEY = {"core.auth.enabled": "true",
            "core.auth.plugin.nacos.token.secret.key": base64.b64encode(KEY).decode()}
ONE_CONFIG = ("DELETE FROM config_info WHERE id > 1; DELETE FROM config_tags_relation; "
              "DELETE FROM config_info_beta; DELETE FROM config_info_tag; "
              "UPDATE config_info SET content = 'old';")


def of_nacos(server: Daemon, script: str = "") -> Database:
    schema = NACOS if isinstance(server, Postgres) else NACOS_IN_MYSQL
    return Database(server, schema + ONE_CONFIG + script)


def retype(server: Daemon, table: str, column: str, kind: str) -> str:
    if isinstance(server, Postgres):
        return f"ALTER TABLE {table} ALTER {column} TYPE {kind};"
    return f"ALTER TABLE {table} MODIFY {column} {kind};"


def database(node: Server, *words: str, code: int = 0, token: str = "") -> str:
    done = musterctl(node, "database", *words, code=code, token=token)
    return done.stdout if code == 0 or done.stdout else done.stderr


def differences(node: Server) -> dict[str, str]:
    rows = json.loads(database(node, "verify", "--output", "json", code=1))
    return {f"{row['kind']} {row['name']}": row["problem"] for row in rows}


def warns(node: Server, *codes: str) -> None:
    """Waits until the members report exactly these warnings about the mirror."""
    def reported() -> set[str]:
        text = fetch("GET", node.url("/v1/cluster/status", "/muster")).ok().text
        return set(re.findall(r'"code":"sql_mirror_(\w+)"', text))
    becomes(reported, set(codes))


@on_each_product
def test_refused_values_are_retried(server: Daemon) -> None:
    columns = [("config_info", "content"), ("his_config_info", "content"),
               ("config_tags_relation", "tag_name")]
    base = of_nacos(server, "".join(retype(server, *each, "varchar(8)") for each in columns))
    with node_with(base.settings) as node:
        publish(node, "app", "much too long")
        publish(node, "new", "much too long")
        publish(node, "tagged", "fits", config_tags="a,much-too-long,b")
        shows(base, CONTENTS, ("app", "old"), ("tagged", "fits"))
        tags = "SELECT tag_name FROM config_tags_relation ORDER BY 1"
        shows(base, tags, ("a",), ("b",))
        warns(node, "rows_skipped")
        found = differences(node)
        same(sorted(found), ["config public/G/app", "config public/G/new", "config public/G/tagged",
                             "history public/G/new"])
        assert found["config public/G/tagged"].startswith("skipped: a tag"), found
        node.restart()
        warns(node, "rows_skipped")
        node.stop()
        base.sql("".join(retype(server, *each, "varchar(64)") for each in columns))
        node.start()
        shows(base, CONTENTS, ("app", "much too long"), ("new", "much too long"),
              ("tagged", "fits"))
        shows(base, tags, ("a",), ("b",), ("much-too-long",))
        shows(base, "SELECT content FROM his_config_info WHERE data_id = 'new'", ("much too long",))
        warns(node)
        database(node, "verify")
        publish(node, "gone", "x" * 100)
        warns(node, "rows_skipped")
        delete(node, "gone")
        becomes(lambda: list(differences(node)), ["history public/G/gone"])
        assert "left out for good" in database(node, "verify", "--repair")
        warns(node)


@on_each_product
def test_rows_of_another_writer_stay(server: Daemon) -> None:
    base = of_nacos(server)
    with node_with(base.settings) as node:
        database(node, "verify")
        base.sql(f"INSERT INTO users VALUES ('billing', '{HASH}', true);"
                 "UPDATE users SET password = 'changed' WHERE username = 'reader';"
                 "UPDATE config_info SET c_desc = 'by Nacos';"
                 "INSERT INTO config_info (id, data_id, group_id, content) "
                 "VALUES (900, 'added', 'G', 'by Nacos')")
        ask(node, "DELETE", "/v1/auth/users", username="gone")
        ask(node, "DELETE", "/v1/auth/users", username="reader")
        publish(node, "app", "by Muster")
        warns(node, "conflicts")
        same(differences(node), {"user billing": "added by another writer",
                                 "user reader": "added by another writer",
                                 "config public/G/added": "added by another writer",
                                 "config public/G/app": "changed by another writer"})
        users = "SELECT username FROM users ORDER BY 1"
        same(base.rows(users), [("billing",), ("nacos",), ("reader",), ("second",)])
        same(base.rows(CONTENTS), [("added", "by Nacos"), ("app", "old")])
        base.sql("DELETE FROM users WHERE username = 'reader'")
        Migration(node, base.url)
        same(list(differences(node)), ["config public/G/app"])
        base.sql(f"INSERT INTO users VALUES ('late', '{HASH}', true)")
        database(node, "verify", "--repair")
        same(base.rows(CONTENTS), [("added", "by Nacos"), ("app", "by Muster")])
        same(base.rows(users), [("billing",), ("nacos",), ("second",)])
        saved = dict(base.rows("SELECT table_name, row_json FROM muster_replaced"))
        same((json.loads(saved["config_info"])["c_desc"], json.loads(saved["users"])["username"]),
             ("by Nacos", "late"))
        warns(node)
        database(node, "verify")
        same(metric(node, "db_errors_total"), 0)


@on_each_product
def test_permissions_use_the_spelling_of_the_database(server: Daemon) -> None:
    base = of_nacos(server)
    granted = "SELECT resource FROM permissions WHERE action = 'rw'"
    with node_with(base.settings) as node:
        def change(method: str, resource: str) -> None:
            ask(node, method, "/v1/auth/permissions", role="readers", resource=resource,
                action="rw")
        change("POST", "public:*:*")
        shows(base, granted, (":*:*",))
        same(Migration(node, base.url, "--dry-run").count("added").get("permission"), None)
        change("POST", ":*:*")
        change("DELETE", "public:*:*")
        database(node, "verify")
        same(base.rows(granted), [(":*:*",)])
        change("DELETE", ":*:*")
        shows(base, granted)


@on_each_product
def test_a_restored_cluster_claims_the_old_database(server: Daemon) -> None:
    base = Database(server)
    with node_with(base.settings) as node:
        for name in ("changes", "stays"):
            publish(node, name, "old")
        shows(base, CONTENTS, ("changes", "old"), ("stays", "old"))
        replace_by_backup(node)
        # The original went on after the backup.
        base.sql("UPDATE config_info SET content = 'newer', gmt_modified = gmt_modified "
                 "+ INTERVAL '1' SECOND WHERE data_id = 'changes'")
        node.start()
        stands(node, "suspended")
        publish(node, "mine", "restored")
        assert "musterctl resume" in database(node, "claim", code=1)
        same(metric(node, "db_errors_total") + metric(node, "db_transactions_total"), 0)
        resume(node, "sql-mirror")
        warns(node, "foreign")
        assert "public/G/changes" in database(node, "claim")
        same(base.rows(CONTENTS), [("changes", "newer"), ("mine", "restored"), ("stays", "old")])
        warns(node, "conflicts")
        Migration(node, base.url)
        same(read(node, "changes"), "newer")
        database(node, "verify")
        warns(node)


@on_each_product
def test_a_running_cluster_keeps_its_database(server: Daemon) -> None:
    base = Database(server)
    with node_with(base.settings) as original:
        publish(original, "a", "original")
        shows(base, CONTENTS, ("a", "original"))
        with node_with({}) as other:
            publish(other, "a", "other")
            other.args += [f"--{name}={value}" for name, value in base.settings.items()]
            warns(other.restart(), "foreign")
            assert "another cluster is running" in database(other, "claim", code=1)
        publish(original, "a", "later")
        shows(base, CONTENTS, ("a", "later"))


def test_a_restored_dump_is_repaired_while_running() -> None:
    base = of_nacos(postgres(), "INSERT INTO config_info (id, data_id, group_id, content) "
                    "VALUES (2, 'deleted', 'G', 'old');")
    base.sql("CREATE TABLE dump AS SELECT * FROM config_info")
    with node_with(base.settings) as node:
        publish(node, "app", "new")
        publish(node, "added", "new")
        delete(node, "deleted")
        shows(base, CONTENTS, ("added", "new"), ("app", "new"))
        base.sql("BEGIN; DELETE FROM config_info; INSERT INTO config_info SELECT * FROM dump;"
                 "COMMIT")
        shows(base, CONTENTS, ("added", "new"), ("app", "new"))
        becomes(lambda: metric(node, "db_rows_repaired_total"), 3)
        warns(node)


def test_a_demoted_host_is_not_written() -> None:
    server = mariadb()
    base = Database(server)
    server.sql("GRANT READ_ONLY ADMIN ON *.* TO muster@'127.0.0.1'")
    try:
        with node_with(base.settings) as node:
            publish(node, "app", "before")
            shows(base, CONTENTS, ("app", "before"))
            server.sql("SET GLOBAL read_only = ON")
            publish(node, "app", "after")
            warns(node, "failing")
            same(base.rows(CONTENTS), [("app", "before")])
            server.sql("SET GLOBAL read_only = OFF")
            shows(base, CONTENTS, ("app", "after"))
            warns(node)
    finally:
        server.sql("SET GLOBAL read_only = OFF;"
                   "REVOKE READ_ONLY ADMIN ON *.* FROM muster@'127.0.0.1'")


@pytest.mark.long
def test_a_host_with_innodb_read_only_is_passed_over() -> None:
    base = Database(mariadb())
    reader = MariaDb()
    reader.sql(f"CREATE DATABASE {base.name}; SHUTDOWN")
    assert reader.process
    reader.process.wait(MAX_WAIT_S)
    reader.launch(*reader.command, "--innodb-read-only=ON")
    first = base.url.replace(str(base.server.port), str(reader.port))
    with node_with({**base.settings, "db.url.0": first, "db.url.1": base.url}) as node:
        publish(node, "app", "written")
        shows(base, CONTENTS, ("app", "written"))


def test_a_restored_empty_cluster_serves() -> None:
    with node_with(Database(postgres()).settings) as node:
        replace_by_backup(node)
        node.start()
        stands(node, "suspended")


def test_rolled_back_disks_destroy_no_newer_rows() -> None:
    base = Database(postgres())
    with node_with(base.settings) as node, tempfile.TemporaryDirectory() as copy:
        publish(node, "changes", "old")
        shows(base, CONTENTS, ("changes", "old"))
        node.stop()
        shutil.copytree(node.data, copy, dirs_exist_ok=True)
        node.start()
        for number in range(10):
            publish(node, "changes", f"newer {number}")
        publish(node, "added", "newer")
        newer = [("added", "newer"), ("changes", "newer 9")]
        shows(base, CONTENTS, *newer)
        node.stop()
        shutil.rmtree(node.data)
        shutil.copytree(copy, node.data)
        node.start()
        if IS_LONG:
            warns(node, "ahead")
        for number in range(20):  # The log passes the database's position.
            publish(node, "other", str(number))
        warns(node, "conflicts")
        shows(base, CONTENTS, *newer, ("other", "19"))


def test_the_mirror_of_an_older_version_is_continued() -> None:
    base = of_nacos(postgres())
    with node_with(base.settings) as node:
        stands(node, "mirroring")
        node.stop()
        base.sql("DROP TABLE muster_rows, muster_pending, muster_tracked, muster_replaced, "
                 "muster_heartbeat")
        node.start()
        database(node, "verify")
        ask(node, "DELETE", "/v1/auth/users", username="gone")
        shows(base, "SELECT * FROM users WHERE username = 'gone'")
        warns(node)


def test_verify_covers_all_members_and_pages() -> None:
    configs, extra = 1_100, 30  # A step compares 500 records.
    def rows(first: int, count: int, group: str) -> str:
        return ("INSERT INTO config_info (id, data_id, group_id, content) SELECT n, n, "
                f"{group}, n FROM generate_series({first}, {first + count - 1}) n;")
    base = of_nacos(postgres(), rows(100, configs, "'G' || n % 2"))
    with three_nodes(base.settings) as cluster:
        for node in cluster.nodes:
            node.wait_ready()
        first = cluster.nodes[0]
        compared = re.search(r"compared: (\d+)", database(first, "verify"))
        assert compared and configs < int(compared[1]) < configs + 20, compared
        base.sql("UPDATE config_info SET content = 'edited' WHERE id IN (100, 998, 999);"
                 + rows(1_000_000, extra, "'H' || n % 5"))
        assert f"different: {extra + 3}." in database(first, "verify", code=1)
        warns(first, "conflicts")
        leader = max(cluster.nodes, key=lambda node: "sql_mirror_conflicts" in ask(
            node, "GET", "/actuator/prometheus"))
        leader.kill9()
        other = next(node for node in cluster.nodes if node is not leader)
        assert f"different: {extra + 3}." in database(other, "verify", code=1)
        warns(other, "conflicts")
        assert f"repaired: {extra + 3}, different: 0." in database(other, "verify", "--repair")
        same(base.rows("SELECT count(*) FROM muster_replaced"), [(extra + 3,)])
        warns(other)


@pytest.mark.long
def test_repair_counts_the_rows_of_a_former_leader() -> None:
    base = of_nacos(postgres(), "INSERT INTO config_info (id, data_id, group_id, content) "
                                "SELECT n, n, 'G', n FROM generate_series(1000, 2599) n;")
    with three_nodes(base.settings) as cluster, ThreadPoolExecutor(1) as pool:
        for node in cluster.nodes:
            node.wait_ready()
        database(cluster.nodes[0], "verify")
        # Each of these rows is on another page, and the lock stops the repair at the second.
        base.sql("UPDATE config_info SET content = 'edited' WHERE id IN (1000, 1700, 2599)")
        with base.locked("BEGIN; UPDATE config_info SET content = content WHERE id = 1700"):
            repair = pool.submit(database, cluster.nodes[0], "verify", "--repair")
            leader = wait_until(lambda: next((node for node in cluster.nodes
                                              if "repaired rows" in node.log_text()), None),
                                MAX_WAIT_S, "the first page is repaired")
            cluster.musterctl(leader, "drain", leader.address)
            cluster.wait_for_members(leader, "the member leads nothing",
                                     lambda members: members[leader.address]["leads"] == 0)
        assert "repaired: 3, different: 0." in repair.result()


def token_of_nacos(user: str, **more: int) -> str:
    """As Nacos issued it ten minutes ago. Muster adds the claim `cred`."""
    def text(data: bytes) -> bytes:
        return base64.urlsafe_b64encode(data).rstrip(b"=")
    claims = json.dumps({"sub": user, "exp": int(time.time()) - 600 + 18_000, **more}).encode()
    signed = text(b'{"alg":"HS256"}') + b"." + text(claims)
    return (signed + b"." + text(hmac.digest(KEY, signed, "sha256"))).decode()


def test_tokens_of_nacos_last_until_a_password_change() -> None:
    token = token_of_nacos("reader")
    source = Database(postgres(), NACOS)
    with node_with({**WITH_KEY, "security.initial-admin-password": USER_PASSWORD}) as node:
        admin = log_in(node, "nacos")
        Migration(node, source.url, token=admin)
        becomes(partial(read, node, "app", token), CONTENT)
        assert "no SQL mirror" in database(node, "verify", code=1, token=admin)
        source.sql(f"UPDATE users SET password = '{HASH[:-1]}G' WHERE username = 'reader'")
        Migration(node, source.url, "--overwrite", token=log_in(node, "second"))
        becomes(partial(read, node, "app", token), 403)
    with node_with({**WITH_KEY, **Database(postgres(), NACOS).settings}) as node:
        same(read(node, "app", token), CONTENT)
        same(read(node, "app", token_of_nacos("reader", cred=1)), CONTENT)
        for words in (["verify"], ["claim"]):
            assert "403" in database(node, *words, code=1, token=token)
            assert "log in" in database(node, *words, code=1)
        admin = log_in(node, "second")
        database(node, "verify", token=admin)
        ask(node, "PUT", "/v1/auth/users", admin, username="reader", newPassword="New-passw0rd")
        becomes(partial(read, node, "app", token), 403)
