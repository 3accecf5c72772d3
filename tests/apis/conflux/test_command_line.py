"""musterctl with Conflux' command lines, and `apply` of a git work tree. Accounts are on."""

import contextlib
import json
from collections.abc import Mapping

from apis.conflux import shared
from apis.conflux.command_line import Shell
from apis.conflux.shared import ADMIN, PASSWORD, fresh, ok
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.server import wait_until

ENDED = "e30.eyJleHAiOjF9.x"  # {"exp":1}
SCHEMA = '{"type": "object", "properties": {"n": {"type": "integer", "maximum": 9}}}\n'


def test_cli_logs_in_and_administers() -> None:
    root = Shell(is_admin=False)
    server, tenant, user = f"--server {root.node.url}", root.tenant, fresh("ann")
    root.fails(f"config get a {root.at} {server}", "musterctl login --server")
    root.fails(f"auth login {server}", "Authentication failed", f"{ADMIN}\nwrong\n")
    assert not list(root.home.iterdir())
    root.does(f"auth login {server}", f"{ADMIN}\r\n{PASSWORD}\r\n")
    root.does(f"logout {server}")
    root.fails("auth status", "not logged in")
    root.does(f"login {server} --user {ADMIN}", PASSWORD)
    status = root.json("auth status")
    assert (status["user"], status["server"]) == (ADMIN, root.node.url), status
    root.fails(f"admin tenant create {tenant} --quotas max_confgs=1", "max_confgs")
    root.does(f"admin tenant create {tenant} --quotas max_configs=1,max_versions_per_config=5")
    root.fails(f"admin tenant create {tenant}", "409")
    root.does(f"admin user create {user} --tenant {tenant}", PASSWORD)
    root.does(f"config create a.txt {root.at} --from-stdin", "one")
    root.fails(f"config create b.txt {root.at} --from-stdin", "quota", "two")
    root.fails(f"admin tenant delete {tenant}", "still has configs")
    root.does(f"admin tenant create {tenant}x")
    root.does(f"admin tenant delete {tenant}x", says="was deleted")

    ann = Shell(tenant, is_admin=False)
    ann.save({".conflux/config.yaml": f"\ufeff# mine\rserver_endpoint: '{root.node.url}'\r\n"
                                      f"default_tenant: {tenant}\r\ndefault_output: json\r\n"})
    ann.does(f"auth login --user {user}", PASSWORD)
    write = "config create a.txt --app shop --env prod --from-stdin"
    assert ann.does("config get a.txt --app shop --env prod") == "one"
    ann.fails(write, "403", "two")
    ann.save({f"repo/{tenant}/shop/prod/a.txt": "two"})
    assert ann.applies("--dry-run") == {"a.txt": "update"} and "not validated" in ann.said
    ann.fails("apply -f repo", "nothing was changed")
    for action in ("write", "publish"):
        root.does(f"admin permission add qa --resource /tenants/{tenant}/apps/shop/* "
                  f"--action {action}")
    root.does(f"admin role grant qa --user {user} --tenant {tenant}")
    # A token that has ended is replaced, by the refresh token beside it.
    saved, = (ann.home / ".config/muster").iterdir()
    assert saved.stat().st_mode & 0o777 == 0o600
    saved.write_text(json.dumps({**json.loads(saved.read_text()), "accessToken": ENDED}))
    assert json.loads(ann.does(write, "two"))["version_id"] == 2
    assert ENDED not in saved.read_text()
    ann.fails(f"admin tenant create {fresh()}", "403")
    ann.does("auth logout")
    ann.fails("auth status", "login --server")

    assert len(root.json("admin cluster status")["nodes"]) == 1
    assert root.node.server.address in root.does("admin cluster status")
    root.fails("admin cluster node add 127.0.0.1:1", "is standalone")


def test_cli_releases_and_rolls_back() -> None:
    me = Shell()
    one, first, second = f"db.toml {me.at}", "n = 1 # 值\r\n", "n = 2\n"
    me.save({"db.toml": first, "schema": SCHEMA})
    me.fails(f"config create {one}", "--file or --from-stdin", code=2)
    me.fails(f"config create {one} --file db.toml --version 2", "--version", code=2)
    me.does(f"config create {one} --file db.toml --schema schema")
    me.does(f"config create {one} --file db.toml", says="already")
    me.fails(f"config create {one} --from-stdin", "400", "n = 10")
    assert me.does(f"config create {one} --from-stdin --no-release", second).split()[-1] == "2"
    assert me.does(f"config get {one} --output raw") == first
    assert me.json(f"config get {one} --version 2")["content"] == second
    assert [row["id"] for row in me.json(f"config versions {one}")] == [2, 1]
    assert me.json(f"config history {one}") == me.json(f"config versions {one}")
    assert me.does(f"config list --tenant {me.tenant}").split()[:10] == [
        "NAME", "FORMAT", "LATEST_VERSION", "LAST_MODIFIED", "TENANT", "APP", "ENV",
        "db.toml", "toml", "2"]
    me.fails(f"release apply {one} --version 2 --strategy canary", "--labels")
    me.does(f"release apply --labels region=us-east,dc=dc1 {one} --version 2 --strategy canary")
    assert me.does(f"config get {one} --labels dc=dc1,region=us-east") == second
    assert me.config("db.toml").fetch(dc="dc1").text == first
    assert me.does(f"release status {one}").split()[-3:] == ["1", "0", "(default)"]
    assert ('  - labels: {}\n    version_id: 1\n    priority: 0\n'
            in me.does(f"release status {one} --output yaml"))
    me.does(f"release apply {one} --version 2 --strategy stable")
    assert me.does(f"config get {one}") == second
    # The release to everyone has ended the first canary.
    me.does(f"release apply --labels dc=dc1 {one} --version 2 --strategy canary")
    me.does(f"release rollback {one} --to-version 1", says="--mode emergency")
    assert me.does(f"config get {one}") == first
    assert len(me.json(f"release rollback {one} --to-version 1 --mode emergency")["releases"]) == 1
    me.fails(f"release rollback {one} --to-version 7", "7")
    me.fails(f"config get nothing {me.at}", "nothing")
    # The same words without Conflux' flags use the Nacos API, which has the release, too.
    nacos = f"config get db.toml --node {me.node.server.address} -n {me.tenant} -g shop.prod"

    def is_mirrored() -> bool:
        with contextlib.suppress(AssertionError):
            return me.does(nacos) == first
        return False

    wait_until(is_mirrored, MAX_WAIT_S, lambda: me.said)
    me.fails(f"{nacos} --env prod", "for Nacos configs", code=2)
    me.fails(f"config list {me.at} --node {me.node.server.address}", "the Conflux port")


def test_apply_follows_git() -> None:
    me = Shell()
    side = ("\ufeffschema_file: ../../db.schema.json\r\nrules:\r\n"
            "  - {labels: {Region: eu, build: 1.10}, file: db@next.toml}\r\n"
            "retention_policy: {strategy: or, rules: [{type: count, keep: '5'}]}\r\n")
    me.commit({"db.toml": "\ufeffn = 1\r\n", "db.toml.conflux.yaml": side, "db.toml~": "[",
               "db@next.toml": "n = 2\n", ".db.toml.swp": b"\xff", "db.toml.orig": "[",
               "../../db.schema.json": SCHEMA, "../../../README.md": "Configs\n"})
    prod = me.home / "repo" / me.tenant / "shop/prod"
    (prod / "same.toml").symlink_to("db.toml")
    me.commit({})
    assert "+n = 2\n" in me.does("apply -f repo --dry-run", says="2 to change")
    assert me.state()["configs"] == []
    assert me.applies() == {"db.toml": "create", "same.toml": "create"}
    db = me.config("db.toml")
    assert (db.fetch().text, db.fetch(region="eu", build="1.10").text) == ("n = 1\n", "n = 2\n")
    before = me.state()
    assert before["configs"][0]["schema"] == SCHEMA
    assert me.does("apply -f repo/ --check") == ""
    assert me.does("apply -f repo") == "" and me.said == "Nothing to change, 2 unchanged\n"
    assert me.state() == before

    ok(db.ask("POST", "/publish", {"content": "n = 7\n"}))
    ok(db.ask("PUT", "", {"retention_policy": None}))
    shared.create(me.node, name="stray.toml", tenant=me.tenant, token=me.token)
    me.does(f"config create b.txt --tenant {me.tenant} --app other --env prod --from-stdin", "x")
    shown = me.does("apply -f repo --check", code=1, says="differs")
    assert "-n = 7\n+n = 1\n" in shown and "keep: 5" in shown, shown
    assert me.applies() == {"db.toml": "update"}
    restored = ok(db.ask("GET"))
    assert (db.fetch().text, restored["latest_version_id"]) == ("n = 1\n", 3)
    assert restored["retention_policy"] == before["configs"][0]["retention_policy"]
    assert me.applies("--prune --dry-run") == me.applies("--prune") == {"stray.toml": "delete"}
    assert len(me.state()["configs"]) == 3

    # A content that only the new schema allows, and back.
    me.commit({"db.toml": "n = 50\n", "../../db.schema.json": SCHEMA.replace("9", "99")})
    me.applies("-m wider")
    assert db.fetch().text == "n = 50\n"
    assert ok(db.ask("GET", "/versions"))["versions"][0]["description"] == "wider"
    me.git("revert --no-edit HEAD")
    me.applies()
    assert db.fetch().headers["X-Config-Version"] == "1" and me.applies() == {}


def test_apply_checks_all_before_it_changes() -> None:
    me = Shell()
    me.commit({"a.toml": "n = 1\n", "z.toml": "n = 1\n", "@schema": SCHEMA})
    me.applies()
    before = me.state()
    me.commit({"a.toml": "n = 2\n"})
    me.save({"secret": "n = 3\n"})
    side, rule = "z.toml.conflux.yaml", "rules: [{labels: {a: b}, file: %s}]"
    faults: list[tuple[Mapping[str, str | bytes], str]] = [
        ({"z.toml": "n = = 1"}, "z.toml"),
        ({"z.toml": "n = 10", side: "schema_file: '@schema'"}, "z.toml"),
        ({"z@b.toml": "[", side: rule % "z@b.toml"}, "z@b.toml"),
        ({"z.toml": "n = 1".encode("utf-16")}, "UTF-16"),
        ({"z.txt": "<<<<<<< HEAD\na\n=======\nb\n>>>>>>> next\n"}, "merge conflict"),
        ({"z copy.toml": ""}, "z copy.toml"),
        ({"y.toml.conflux.yaml": ""}, "no y.toml"),
        ({"deeper/z.toml": ""}, "TENANT/APP/ENV/NAME"),
        ({side: "aproval_settings: {}"}, "aproval_settings"),
        ({side: "a: [\n"}, "line 2"),
        ({side: "rules: [{labels: {a b: c}, file: a.toml}]"}, "label"),
        ({side: rule % "../../../../secret"}, "out of the folder")]
    for files, cause in faults:
        me.save(files, f"repo/{me.tenant}/shop/prod")
        me.fails("apply -f repo", cause)
        assert "nothing was changed" in me.said and me.state() == before, me.said
        me.git("stash --include-untracked")
    (me.home / "repo" / me.tenant / "shop/prod/z.txt").symlink_to(me.home / "secret")
    me.fails("apply -f repo", "out of the folder")
    me.git("clean -f")
    me.fails(f"apply -f repo/{me.tenant} --prune", "has no config")
    assert me.applies() == {"a.toml": "update"}


def test_apply_proposes_once_and_hides_secrets() -> None:
    me = Shell()
    me.commit({"key.txt": "first-secret\n",
               "key.txt.conflux.yaml": "approval_settings: {required: true}\nencryption: {}\n"})
    assert "secret" not in me.does("apply -f repo") and me.applies() == {}
    key, user = me.config("key.txt"), fresh("bob")
    password = me.json(f"admin user create {user} --tenant {me.tenant} --role admin")["password"]
    token = ok(me.node.ask("POST", "/v1/login", {"username": user, "password": password}))["token"]

    def decide(word: str) -> None:
        row, = me.json("apply -f repo -m why")
        assert row["action"] == "wait" and "secret" not in row["diff"], row
        ok(me.node.ask("POST", f"/api/v1/proposals/{row['proposal_id']}/{word}", {}, token=token))

    # Without its side file it is guarded as before.
    me.commit({"key.txt": "other-secret\n", "key.txt.conflux.yaml": ""})
    shown = me.does("apply -f repo -m why")
    assert "waits for approval" in shown and "secret" not in shown, shown
    decide("reject")
    assert "rejected" in me.does("apply -f repo -m why", code=1)
    assert me.applies("-m again") == {"key.txt": "propose"}
    assert key.fetch().text == "first-secret\n"
    decide("approve")
    key.await_content("other-secret\n")
    assert me.applies() == {}
    versions = ok(key.ask("GET", "/versions"))["versions"]
    assert [row["is_encrypted"] for row in versions] == [True, True]
    assert "prop-" in me.does(f"release rollback key.txt {me.at} --to-version 1", says="approval")


def test_apply_accepts_a_kek_id_without_its_prefix() -> None:
    me = Shell()
    me.commit({"key.txt": "secret\n", "key.txt.conflux.yaml": "encryption: {kek_id: main}\n"})
    assert me.applies() == {"key.txt": "create"}
    assert me.applies() == {}
    versions = ok(me.config("key.txt").ask("GET", "/versions"))["versions"]
    assert [row["kek_id"] for row in versions] == ["file:main"]


def test_one_login_serves_both_apis() -> None:
    admin, user = Shell(), fresh("ann")
    admin.does(f"config create a.txt {admin.at} --from-stdin", "one")
    admin.does(f"admin user create {user} --tenant {admin.tenant}", PASSWORD)
    ann, node = Shell(admin.tenant, is_admin=False), f"--node {admin.node.server.address}"
    read = f"config get a.txt {ann.at} --server {ann.node.url}"
    ann.does(f"login {node} --user {user}", PASSWORD)
    assert ann.does(read) == "one"
    # Another port of the same host gets no token.
    ann.fails(f"auth status --server 127.0.0.1:{ann.node.grpc_port}", "not logged in")
    ann.does(f"logout {node}")
    ann.fails(read, "not logged in")
