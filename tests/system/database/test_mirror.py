"""The mirror and the take-over."""

import contextlib
import hashlib
import http.client
import urllib.parse
from functools import partial
from pathlib import Path

from apis.apollo.shared import SETTINGS as APOLLO
from apis.apollo.shared import Portal
from clients.support.accounts import ask
from harness.support.api_nodes import nodes
from harness.support.assertions import same
from harness.support.config_fields import as_form, filled, stored_fields
from harness.support.http_client import fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server, free_port
from system.database.mirror import (
    CONTENTS,
    shows,
    stands,
    survives_kills_under_load,
    three_nodes,
)
from system.database.nodes import (
    CONFIGS,
    CONTENT,
    NACOS,
    USER_PASSWORD,
    Migration,
    answer,
    becomes,
    delete,
    log_in,
    metric,
    node_with,
    publish,
    read,
)
from system.database.servers import MAX_WAIT_S, PASSWORD, Database, postgres

# xmin changes whenever a row is written.
VERSIONS = " UNION ALL ".join(f"SELECT xmin::text, t::text AS whole FROM {table} t"
                              for table in ("config_info", "his_config_info", "users"))


def test_a_rollout_is_mirrored_only_at_its_end() -> None:
    base = Database(postgres())
    with node_with({**base.settings, "rollouts.sample-interval-ms": "100"}) as node:
        publish(node, "a", "old")
        changes = node.url("/muster/v1/changes?api=nacos&scope=public&config=G/a", "")
        fetch("POST", changes, {"content": "new", "rollout": {
            "stages": [{"percent": 100, "bakeSeconds": 3600}], "timedOnly": True}})
        becomes(lambda: read(node, "a"), "new")
        publish(node, "b", "later")
        shows(base, "SELECT data_id, content FROM config_info ORDER BY 1",
              ("a", "old"), ("b", "later"))
        shows(base, "SELECT count(*) FROM config_info_gray", (0,))
        fetch("POST", changes, {"content": "new", "emergency": "Now"}).ok()
        shows(base, "SELECT content FROM config_info WHERE data_id = 'a'", ("new",))


def test_all_metadata_returns_from_the_database() -> None:
    base = Database(postgres())
    with node_with(base.settings) as node, node_with({}) as other:
        publish(node, "a", "1", **as_form(filled()))
        shows(base, "SELECT data_id FROM config_info", ("a",))
        Migration(other, base.url)
        same(stored_fields(other.address, dataId="a", group="G"), filled())


def test_a_fresh_database_shows_every_change() -> None:
    base = Database(postgres(), "CREATE SCHEMA own")
    base.sql(f"ALTER DATABASE {base.name} SET search_path = own")
    url = f"postgres://muster:{urllib.parse.quote(PASSWORD)}@127.0.0.1:{free_port()}/{base.name}"
    with node_with({"db.url": url + "?currentSchema=own", "db.url.1": base.url,
                    "db.time-zone": "+08:00"}) as node:
        odd = "it's \\ $1; -- 商店"
        publish(node, "a", "one", src_user="bob")
        publish(node, "a", odd, config_tags="y,x", desc="about", type="yaml", src_user="cyd")
        publish(node, "a", "gray", tag="blue")
        ask(node, "POST", "/v1/console/namespaces", customNamespaceId="dev", namespaceName="Dev")
        ask(node, "POST", "/v1/auth/users", username="ann", password=USER_PASSWORD)
        ask(node, "POST", "/v1/auth/roles", username="ann", role="ops")
        ask(node, "POST", "/v1/auth/permissions", role="ops", resource="dev:*:*", action="rw")
        shows(base, "SELECT * FROM permissions", ("ops", "dev:*:*", "rw"))
        shows(base, "SELECT gray_name, gray_rule::json->>'expr' FROM config_info_gray",
              ("tag_blue", "blue"))
        shows(base, "SELECT tenant_id, content, md5, c_desc, type FROM config_info",
              ("public", odd, hashlib.md5(odd.encode()).hexdigest(), "about", "yaml"))
        shows(base, "SELECT round(extract(epoch FROM gmt_modified - (now() AT TIME ZONE 'UTC'))"
              " / 3600) FROM config_info", (8,))
        same(Migration(node, base.url, "--dry-run").count("same"),
             {"config": 1, "gray": 1, "history": 3, "namespace": 1, "user": 1, "role": 1,
              "permission": 1})
        delete(node, "a", tag="blue")
        delete(node, "a")
        ask(node, "DELETE", "/v1/auth/users", username="ann")
        ask(node, "DELETE", "/v1/console/namespaces", namespaceId="dev")
        for table in ("config_info", "config_info_gray", "config_tags_relation", "users", "roles",
                      "tenant_info"):
            shows(base, f"SELECT * FROM {table}")
        shows(base, "SELECT op_type::text, content FROM his_config_info ORDER BY nid",
              ("I", "one"), ("U", "one"), ("I", "gray"), ("D", "gray"), ("D", odd))
        shows(base, "SELECT ext_info::json->>'src_user' FROM his_config_info "
              "WHERE publish_type = 'formal' ORDER BY nid", ("bob",), ("bob",), ("cyd",))
        cursor = "SELECT xmin::text FROM muster_mirror WHERE partition_id = 0"
        before = base.rows(cursor)
        for number in range(3):
            ask(node, "POST", "/v1/ns/service", serviceName=f"not-mirrored-{number}")
            publish(node, "a", str(number))
            shows(base, CONTENTS, ("a", str(number)))
        same(base.rows(cursor), before)
        same(metric(node, "db_errors_total"), 0)
        assert "s3cret" not in node.log_text() and "no SQL database" not in node.log_text()


def test_a_database_of_nacos_is_taken_over() -> None:
    base = Database(postgres(), NACOS)
    before = base.rows(VERSIONS)
    with node_with({**base.settings, "core.auth.enabled": "true"}) as node:
        admin, reader = log_in(node, "second"), log_in(node, "reader")
        same(read(node, "app", reader), CONTENT)
        same(read(node, "app", reader, tenant="dev"), 403)
        same(read(node, "app", admin, tag="blue"), "tagged")
        same(read(node, "twin", admin), "newer")
        same(answer(node, "POST", "/v1/auth/login", username="gone", password=USER_PASSWORD), 403)
        stands(node, "mirroring")
        same(base.rows(VERSIONS), before)
        assert "403" in Migration(node, base.url, token=reader, code=1).errors
        assert "log in" in Migration(node, base.url, code=1).errors
        same(Migration(node, base.url, "--dry-run", token=admin).count("added"), {})
        delete(node, "app", admin, tag="blue")
        publish(node, "twin", "both", admin)
        publish(node, "new", "fits", admin)
        shows(base, "SELECT tenant_id, content FROM config_info WHERE id > 2 ORDER BY id",
              ("", "both"), ("public", "both"), ("public", "fits"))
        shows(base, "SELECT gray_name FROM config_info_gray", ("beta",))
        shows(base, "SELECT * FROM config_info_tag")
        same(metric(node, "db_errors_total"), 0)


def test_accounts_from_apollo_are_mirrored_at_once() -> None:
    base = Database(postgres())
    with nodes(1, {**APOLLO, **base.settings}, name="database") as [node]:
        portal, roles = Portal(node), "SELECT count(*) FROM roles WHERE username = 'ann'"
        portal.do("POST", "/users?isCreate=true&operator=apollo",
                  {"username": "ann", "password": USER_PASSWORD})
        shows(base, "SELECT username FROM users", ("ann",))
        portal.do("POST", "/apps", {"app": {
            "appId": "shop", "name": "shop", "orgId": "TEST1", "orgName": "Tests",
            "ownerName": "ann", "ownerEmail": "ann@example.com", "dataChangeCreatedBy": "ann"}})
        shows(base, roles, (3,))
        portal.do("DELETE", "/apps/shop?operator=ann")
        shows(base, roles, (0,))
        fetch("POST", node.server.url("/muster/v1/administrators?username=ann", "")).ok()
        shows(base, "SELECT role FROM roles WHERE username = 'ann'", ("ROLE_ADMIN",))
        # Otherwise, the periodic comparison has written them.
        same(metric(node.server, "db_rows_repaired_total"), 0)


def test_reads_of_old_sdks_wait_for_a_takeover() -> None:
    """These SDKs would take a refusal for a missing config."""
    base = Database(postgres(), NACOS)
    with (base.import_blocked() as release, contextlib.closing(
            node_with({**base.settings, "limits.read-hold-ms": "60000"})) as node):
        node.start(wait=False)
        shows(base, "SELECT count(*) FROM pg_locks WHERE NOT granted", (1,))
        becomes(partial(read, node, "app"), 503)
        with contextlib.closing(http.client.HTTPConnection(node.address, timeout=90)) as sdk:
            sdk.request("GET", f"/nacos{CONFIGS}?dataId=app&group=G",
                        headers={"Client-Version": "1.4.1"})
            same(read(node, "app"), 503)
            release()
            same(sdk.getresponse().read().decode(), CONTENT)


def test_the_database_takes_precedence_over_the_seed(folder: Path) -> None:
    file = folder / "public/seeds/first"
    file.parent.mkdir(parents=True)
    file.write_text("seeded")
    query = "SELECT content FROM config_info WHERE group_id = 'seeds'"
    base = Database(postgres(), NACOS)
    with node_with({**base.settings, "config.seed-dir": str(folder)}) as node:
        same(read(node, "app"), CONTENT)
        assert "seed-dir: ignored, because the cluster is not new" in node.log_text()
    base = Database(postgres())
    with node_with({**base.settings, "config.seed-dir": str(folder)}) as node:
        stands(node, "mirroring")
        shows(base, query, ("seeded",))


def test_what_operators_change_is_mirrored() -> None:
    base = Database(postgres(), NACOS)
    with node_with({**base.settings, "config.retention.count": "2"}) as node:
        history = "SELECT content FROM his_config_info WHERE data_id = 'a' ORDER BY nid"
        for part in "xy":
            ask(node, "POST", "/v1/cs/datum", dataId="a", group="G", datumId=part, content=part)
        shows(base, history, ("x",), ("x",))
        ask(node, "PUT", "/v3/admin/cs/config/metadata", dataId="a", groupName="G", desc="new")
        ask(node, "POST", "/v1/cs/capacity", tenant="small", quota="7")
        shows(base, "SELECT content, c_desc FROM config_info WHERE data_id = 'a'",
              ("x\r\ny", "new"))
        shows(base, history, ("x",), ("x\r\ny",))
        shows(base, "SELECT quota FROM tenant_capacity WHERE tenant_id = 'small'", (7,))
        requested = "SELECT content FROM config_info WHERE data_id = 'requested'"
        for body, rows in (({"content": "z"}, [("z",)]), ({"action": "DELETE"}, [])):
            fetch("POST", node.url("/muster/v1/changes?api=nacos&scope=public&config=G/requested",
                                   ""), body).ok()
            shows(base, requested, *rows)
        same(metric(node, "db_rows_repaired_total"), 0)


def test_rows_that_do_not_fit_hold_up_nothing() -> None:
    base = Database(postgres(), NACOS + "DELETE FROM config_info WHERE id > 1; ALTER TABLE "
                    "config_info ALTER data_id TYPE varchar(8), ALTER c_desc TYPE varchar(3)")
    with node_with(base.settings) as node:
        publish(node, "app", "with \0 in it")
        publish(node, "much-too-long", "x")
        publish(node, "fits", "x", desc="is cut")
        shows(base, "SELECT data_id, tenant_id, content, c_desc FROM config_info ORDER BY 1",
              ("app", "", CONTENT, None), ("fits", "", "x", "is "))
        becomes(lambda: metric(node, "db_rows_skipped_total"), 2)
        same(read(node, "app"), "with \0 in it")
        assert "config public/G/app" in node.log_text()


def test_a_takeover_outlives_its_node() -> None:
    base = Database(postgres(), NACOS + "INSERT INTO config_info (id, data_id, group_id, content) "
                    "SELECT n, n, 'G' || n % 7, n FROM generate_series(101, 700) n")
    with base.import_blocked() as release, three_nodes(base.settings) as cluster:
        shows(base, "SELECT count(*) FROM pg_locks WHERE NOT granted", (1,))
        for node in cluster.nodes:
            becomes(partial(read, node, "app"), 503)
            same(answer(node, "POST", "/v3/auth/user/admin", password=USER_PASSWORD), 503)
        next(node for node in cluster.nodes if "database: importing" in node.log_text()).kill9()
        release()
        for node in sorted(cluster.nodes, key=Server.running, reverse=True):
            (node.wait_ready if node.running() else node.start)()
            same(read(node, "700", group="G0"), "700")
        found = Migration(cluster.nodes[0], base.url, "--dry-run")
        same((found.differences, found.count("added")), ([], {}))
        same((found.count("same")["config"], found.count("same")["history"]), (603, 3))


def test_a_foreign_database_is_never_written() -> None:
    base, own = Database(postgres(), NACOS), Database(postgres())
    before = base.rows(VERSIONS)
    with node_with(own.settings) as node:
        publish(node, "app", "mine")
        shows(own, CONTENTS, ("app", "mine"))
        node.args.append(f"--db.url.0={base.url}")
        node.restart()
        stands(node, "foreign")
        node.wait_for_log("musterctl migrate", MAX_WAIT_S)
        same(read(node, "app"), "mine")
        same(base.rows(VERSIONS), before)
        same(base.rows("SELECT to_regclass('muster_mirror')"), [(None,)])
    with node_with(own.settings).start(wait=False) as heir:
        heir.wait_for_log("mirror of another cluster", MAX_WAIT_S)
        becomes(lambda: read(heir, "app"), 503)
        own.sql("DROP TABLE muster_mirror")
        heir.wait_ready()
        same(read(heir, "app"), "mine")


def test_nobody_waits_for_a_frozen_database() -> None:
    base = Database(postgres())
    with node_with(base.settings) as node:
        for name in ("changes", "goes", "stays"):
            publish(node, name, "old")
        shows(base, "SELECT count(*) FROM config_info", (3,))
        base.sql("INSERT INTO his_config_info (id, data_id, group_id, content, gmt_modified) "
                 "VALUES (0, 'trimmed', 'G', '', '2001-01-01')")
        with postgres().frozen():
            publish(node, "changes", "new")
            becomes(lambda: metric(node, "db_lag_seconds") > 0.5, True)
            delete(node, "goes")
            same(node.stop(30), 0)  # which cuts the log
            node.start()
            same(read(node, "changes"), "new")
            same(node.stop(30), 0)
        node.start()
        shows(base, CONTENTS, ("changes", "new"), ("stays", "old"))
        shows(base, "SELECT op_type::text, data_id FROM his_config_info ORDER BY nid",
              ("I", "changes"), ("I", "goes"), ("I", "stays"), ("U", "changes"), ("D", "goes"))
        becomes(lambda: metric(node, "db_lag_seconds"), 0)
        assert metric(node, "db_reconciliations_total") > 0


def test_a_sampled_write_has_a_span() -> None:
    exported = bytearray()

    class Receiver(MockHandler):
        def do_POST(self) -> None:
            exported.extend(self.read_body())
            self.respond(200)

    with (MockServer(Receiver) as receiver,
          node_with({**Database(postgres()).settings, "otel.bsp.schedule.delay": "50",
                     "otel.exporter.otlp.endpoint": f"http://{receiver.address}",
                     "otel.exporter.otlp.protocol": "http/protobuf"}) as node):
        publish(node, "a", "one")
        becomes(lambda: b"sql write" in exported and b"postgresql" in exported, True)


def test_the_mirror_is_exact_after_kills_under_load() -> None:
    survives_kills_under_load(postgres())
