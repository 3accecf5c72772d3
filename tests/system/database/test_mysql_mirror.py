"""The mirror and the takeover, in MariaDB and in MySQL."""


import pytest

from clients.support.accounts import ask
from harness.support.assertions import same
from harness.support.server import free_port
from system.database.mirror import CONTENTS, shows, stands, survives_kills_under_load
from system.database.nodes import (
    CONTENT,
    NACOS_IN_MYSQL,
    USER_PASSWORD,
    Migration,
    becomes,
    delete,
    metric,
    node_with,
    publish,
    read,
)
from system.database.servers import MAX_WAIT_S, Database, MysqlFamily
from system.database.sources import UPGRADED, has_only_live_configs

on_both = pytest.mark.parametrize("server", ["mariadb", "mysql"], indirect=True)
on_mariadb_and_long_on_mysql = pytest.mark.parametrize(
    "server", ["mariadb", pytest.param("mysql", marks=pytest.mark.long)], indirect=True)

ODD = "it's \\ \"; -- 商店 😀"
# Nacos' own tables hold three bytes per character, and those of accounts ignore case.
NARROW = NACOS_IN_MYSQL + """
DELETE FROM config_info; DELETE FROM config_info_beta; DELETE FROM config_info_tag;
ALTER TABLE config_info CONVERT TO CHARACTER SET utf8mb3 COLLATE utf8mb3_bin;
ALTER TABLE config_info MODIFY content longtext NOT NULL, MODIFY c_desc varchar(4);
ALTER TABLE his_config_info MODIFY content longtext, ADD ext_info longtext CHARACTER SET utf8mb3;
ALTER TABLE users CONVERT TO CHARACTER SET latin1 COLLATE latin1_swedish_ci;
"""


def in_hex(text: str) -> str:
    return text.encode().hex().upper()


@on_both
def test_a_fresh_database_shows_every_change(server: MysqlFamily) -> None:
    base = Database(server)
    with node_with({**base.settings, "db.url.1": base.url, "db.time-zone": "Asia/Shanghai",
                    "db.url.0": base.url.replace(str(server.port), str(free_port())),
                    "config.retention.count": "5"}) as node:
        publish(node, "a", "one")
        publish(node, "a", ODD + "\0", config_tags="y,x", desc="about", type="yaml")
        publish(node, "A", "other")
        publish(node, "a", "gray", tag="blue")
        ask(node, "POST", "/v1/console/namespaces", customNamespaceId="dev", namespaceName="Dev")
        ask(node, "POST", "/v1/cs/capacity", tenant="dev", quota="7")
        ask(node, "POST", "/v1/auth/users", username="ann", password=USER_PASSWORD)
        ask(node, "POST", "/v1/auth/roles", username="ann", role="ops")
        ask(node, "POST", "/v1/auth/permissions", role="ops", resource="dev:*:*", action="rw")
        shows(base, "SELECT * FROM permissions", ("ops", "dev:*:*", "rw"))
        shows(base, "SELECT gray_name FROM config_info_gray", ("tag_blue",))
        shows(base, "SELECT quota FROM tenant_capacity", ("7",))
        shows(base, "SELECT tag_name FROM config_tags_relation ORDER BY nid", ("y",), ("x",))
        shows(base, "SELECT HEX(content), md5 = MD5(content), ROUND(TIMESTAMPDIFF(MINUTE, "
              "UTC_TIMESTAMP(), gmt_modified) / 60) FROM config_info ORDER BY data_id",
              (in_hex("other"), "1", "8"), (in_hex(ODD + "\0"), "1", "8"))
        found = Migration(node, base.url, "--dry-run")
        same((found.differences, found.count("added"), found.count("same")["history"]), ([], {}, 4))
        delete(node, "a", tag="blue")
        delete(node, "a")
        ask(node, "DELETE", "/v1/auth/users", username="ann")
        for table in ("config_info_gray", "config_tags_relation", "users", "roles"):
            shows(base, f"SELECT * FROM {table}")
        for number in range(7):
            publish(node, "A", str(number))
            shows(base, CONTENTS, ("A", str(number)))
        shows(base, "SELECT content FROM his_config_info WHERE data_id = 'A' ORDER BY nid",
              *[(str(number),) for number in range(1, 6)])
        same(metric(node, "db_errors_total") + metric(node, "db_rows_skipped_total"), 0)
        assert "s3cret" not in node.log_text() and "no SQL database" not in node.log_text()


@on_both
def test_a_database_of_nacos_is_taken_over_only_on_request(server: MysqlFamily) -> None:
    base = Database(server, UPGRADED.replace("timestamp", "datetime"))
    tables = base.rows("SHOW TABLES")
    with node_with({**base.settings, "db.mysql.enabled": "false"}) as node:
        same(read(node, "app"), 404)
        publish(node, "app", "mine")
        assert "db.mysql.enabled=true" in node.log_text()
        node.args.append("--db.mysql.enabled=true")
        node.restart()
        stands(node, "foreign")
        same(base.rows("SHOW TABLES"), tables)
    with node_with(base.settings) as node:
        same(read(node, "app"), CONTENT)
        has_only_live_configs(node)
        shows(base, "SELECT id FROM config_info WHERE id > 10 ORDER BY id",
              ("13",), ("14",), ("15",), ("16",))
        shows(base, "SELECT gray_name FROM config_info_gray", ("tag_blue",))
        delete(node, "app", tag="blue")
        publish(node, "twin", "both")
        shows(base, "SELECT content FROM config_info WHERE data_id = 'twin'", ("both",), ("both",))
        shows(base, "SELECT * FROM config_info_tag")
        same(metric(node, "db_errors_total"), 0)


@on_both
def test_rows_that_do_not_fit_hold_up_nothing(server: MysqlFamily) -> None:
    base = Database(server, NARROW)
    with node_with(base.settings) as node:
        publish(node, "emoji", "old")
        shows(base, CONTENTS, ("emoji", "old"))
        publish(node, "emoji", ODD)
        publish(node, "fits", "x", desc="😀 is cut")
        shows(base, "SELECT data_id, content, c_desc FROM config_info ORDER BY 1",
              ("emoji", "old", ""), ("fits", "x", "\ufffd is"))
        becomes(lambda: metric(node, "db_rows_skipped_total"), 1)
        shows(base, "SELECT op_type FROM his_config_info WHERE ext_info LIKE '%is cut%'", ("I",))
        publish(node, "large", "x" * 600_000)
        becomes(lambda: metric(node, "db_rows_skipped_total"), 2)
        users = base.rows("SELECT * FROM users")
        for name in ("READER", "用户"):
            ask(node, "POST", "/v1/auth/users", username=name, password="Another-passw0rd")
        becomes(lambda: metric(node, "db_rows_skipped_total"), 4)
        same(base.rows("SELECT * FROM users"), users)
        same(metric(node, "db_errors_total"), 0)


@on_mariadb_and_long_on_mysql
def test_a_takeover_outlives_its_node(server: MysqlFamily) -> None:
    base = Database(server, NACOS_IN_MYSQL)
    with base.import_blocked() as release, node_with(base.settings).start(wait=False) as node:
        shows(base, "SELECT COUNT(*) FROM information_schema.processlist "
              "WHERE state LIKE '%metadata lock'", ("1",))
        same(read(node, "app"), 503)
        with node.killed():
            release()
        found = Migration(node, base.url, "--dry-run")
        same((found.differences, found.count("added"), found.count("same")["history"]),
             ([], {}, 3))


@on_mariadb_and_long_on_mysql
def test_the_mirror_catches_up_after_outages(server: MysqlFamily) -> None:
    base = Database(server)
    with node_with(base.settings) as node:
        for name in ("changes", "goes"):
            publish(node, name, "old")
        shows(base, CONTENTS, ("changes", "old"), ("goes", "old"))
        base.sql("INSERT INTO his_config_info (id, data_id, group_id, content, gmt_modified) "
                 "VALUES (0, 'trimmed', 'G', '', '2001-01-01')")
        with server.frozen():
            publish(node, "changes", "new")
            becomes(lambda: metric(node, "db_lag_seconds") > 0.5, True)
            delete(node, "goes")
            same(node.stop(30), 0)  # which cuts the log
        with server.with_global("read_only", "ON"):
            node.start()
            node.wait_for_log("127.0.0.1 is read-only", MAX_WAIT_S)
        shows(base, CONTENTS, ("changes", "new"))
        shows(base, "SELECT op_type, data_id FROM his_config_info ORDER BY nid",
              ("I", "changes"), ("I", "goes"), ("U", "changes"), ("D", "goes"))
        assert metric(node, "db_reconciliations_total") > 0
        base.sql("ALTER TABLE tenant_capacity ENGINE = MyISAM")
        node.restart()
        node.wait_for_log("tenant_capacity has no transactions", MAX_WAIT_S)


@on_mariadb_and_long_on_mysql
def test_survives_kills_under_load(server: MysqlFamily) -> None:
    survives_kills_under_load(server)


@pytest.mark.parametrize("server", ["mysql"], indirect=True)
def test_tls_is_used_if_it_is_required(server: MysqlFamily) -> None:
    """MySQL makes a certificate for itself."""
    base = Database(server)
    url = f"{base.url}&sslMode=VERIFY_CA&sslrootcert={server.folder}/data/ca.pem"
    with (server.with_global("require_secure_transport", "ON"),
          node_with({**base.settings, "db.url.0": url}) as node):
        publish(node, "a", "one")
        shows(base, CONTENTS, ("a", "one"))
        node.args.append(f"--db.url.0={base.url}&sslMode=VERIFY_IDENTITY")
        node.restart()
        node.wait_for_log("TLS/SSL error", MAX_WAIT_S)
