"""musterctl migrate. What came in is looked at in the node's mirror."""


from clients.support.accounts import ask
from harness.support.assertions import same
from system.database.mirror import shows
from system.database.nacos_api import CIPHERTEXT, encrypted, nacos
from system.database.nodes import (
    CONTENT,
    NACOS,
    NACOS_IN_MYSQL,
    Migration,
    delete,
    log_in,
    node_with,
    publish,
    read,
)
from system.database.servers import Database, mariadb, postgres

EVERYTHING = {"config": 3, "gray": 2, "history": 3, "namespace": 1, "user": 4, "role": 3,
              "permission": 1, "group-capacity": 1, "namespace-capacity": 1}
HISTORY = "SELECT op_type::text, content, gmt_modified FROM his_config_info ORDER BY nid"


def check_source(source: Database) -> None:
    mirror = Database(postgres())
    with node_with({**mirror.settings, "db.time-zone": "UTC"}) as node:
        assert "muster" in Migration(node, source.url, password="wrong", code=1).errors
        assert "Mars" in Migration(node, source.url, "--time-zone", "Mars", code=1).errors
        assert "config_info" in Migration(node, Database(source.server).url, code=1).errors
        Migration(node, source.url + "&useSSL=true", code=1)
        same(Migration(node, source.url, "--dry-run").count("added"), EVERYTHING)
        same(read(node, "app"), 404)
        first = Migration(node, source.url)
        same(first.count("added"), EVERYTHING)
        assert "records so far" in first.errors
        same(Migration(node, source.url).count("same"), EVERYTHING)
        same((read(node, "app"), read(node, "app", tag="blue")), (CONTENT, "tagged"))
        assert log_in(node, "nacos")
        shows(mirror, HISTORY, *((op, "first", "2024-01-01T00:00:00") for op in "IUU"))
        shows(mirror, "SELECT tag_name FROM config_tags_relation ORDER BY nid", ("web",), ("shop",))
        shows(mirror, "SELECT tenant_id, quota FROM tenant_capacity", ("dev", 300))
        shows(mirror, "SELECT username FROM users WHERE NOT enabled", ("gone",))
        publish(node, "app", "changed here")
        publish(node, "own", "x")
        delete(node, "twin")
        ask(node, "POST", "/v1/auth/users", username="bob", password="An0ther-bob")
        source.sql("UPDATE config_info SET content = 'changed there' WHERE id = 2;"
                   "INSERT INTO users VALUES ('bob', 'other', true);"
                   "INSERT INTO roles VALUES ('bob', 'ROLE_ADMIN');"
                   "INSERT INTO permissions VALUES ('readers', 'x', 'all')")
        same(Migration(node, source.url, code=1).differences,
             ["extra config public/G/own: is only in Muster",
              "kept config public/G/app: is newer in Muster",
              "kept config public/G/twin: was deleted in Muster",
              "kept role ROLE_ADMIN of bob: depends on a record that was not imported",
              "kept user bob: differs in Muster",
              "refused permission readers x all: action must be r, w or rw",
              "updated config dev/G/app"])
        same((read(node, "app"), read(node, "app", tenant="dev")),
             ("changed here", "changed there"))
        same(Migration(node, source.url, "--overwrite", code=1).count("kept"), {})
        same((read(node, "app"), read(node, "twin")), (CONTENT, "newer"))


def test_from_postgresql() -> None:
    check_source(Database(postgres(), NACOS))


def test_from_mariadb() -> None:
    check_source(Database(mariadb(), NACOS_IN_MYSQL))


def test_from_the_api_of_nacos() -> None:
    everything = {"config": 106, "gray": 1, "history": 2, "namespace": 1, "user": 1, "role": 1,
                  "permission": 1}
    mirror = Database(postgres())
    with node_with(mirror.settings) as node, nacos("v1") as old, nacos("v3") as new:
        for url in (old, new):
            assert "wrong user name" in Migration(node, url, password="wrong", code=1).errors
        for url in ("ftp://127.0.0.1/x", "http://a:hidden@127.0.0.1",
                    mirror.url + "&password=hidden"):
            errors = Migration(node, url, code=1).errors
            assert "--from: " in errors and "hidden" not in errors, errors
        same(Migration(node, old).count("added"), everything)
        same(Migration(node, new).count("same"), everything)
        same(read(node, "c104", tenant="dev"), CONTENT)
        assert log_in(node, "nacos")
        shows(mirror, HISTORY, *((op, "first", "2024-01-01T08:00:00.123") for op in "IU"))


def test_decrypted_configs_are_never_stored() -> None:
    for version in ("v1", "v3"):
        with node_with({}) as node, nacos(version, encrypted) as url:
            done = Migration(node, url, code=1)
            same(done.count("added"), {"config": 2, "gray": 1, "history": 1})
            same(done.count("refused"), {"config": 1, "gray": 2, "history": 2})
            assert any(line.startswith("refused config public/G/cipher-aes-both-decrypt: ")
                       for line in done.differences), done.differences
            same([read(node, f"cipher-aes-{name}")
                  for name in ("no-plugin", "admin-decrypts", "both-decrypt")],
                 [CIPHERTEXT, CIPHERTEXT, 404])
