"""musterctl apply --nacos."""

import contextlib
import functools
import json
import shutil
from collections.abc import Callable, Iterator

from apis.conflux import shared
from apis.conflux.command_line import Shell
from clients.config.programs import publish, release, restricted_user
from harness.support.assertions import wait_equal
from harness.support.http_client import log_in
from harness.support.interposer import interposed

APPLY = "apply --nacos -f repo"


def in_a_new_namespace() -> Shell:
    shell = Shell()
    shell.environment["MUSTER_ADDR"] = shell.node.server.address
    shell.does(f"namespace add {shell.tenant} --name {shell.tenant}")
    return shell


def actions(shell: Shell, flags: str = "") -> dict[str, str]:
    rows = shell.json(f"{APPLY} {flags}")
    return {row["config"].partition("/")[2]: row["action"] for row in rows}


def test_a_folder_is_the_source_of_nacos_configs() -> None:
    shell = in_a_new_namespace()
    space, get = f"repo/{shell.tenant}", f"config get -n {shell.tenant} -g G"
    shell.save({"G/a.yml": "\ufeffport: 80\r\n", "G/b": "x\r\n", "G/a.yml~": "old",
                "G/b.nacos.yaml": "verbatim: true\ntags: [web, shop]\ndescription: 商店"}, space)
    assert "+port: 80\n" in shell.does(f"{APPLY} --dry-run", says="2 to change")
    shell.does(f"{APPLY} --check", code=1, says="differs")
    assert actions(shell) == {"G/a.yml": "create", "G/b": "create"}
    assert (shell.does(f"{get} a.yml"), shell.does(f"{get} b")) == ("port: 80\n", "x\r\n")
    shell.does(f"{APPLY} --check", says="Nothing to change")

    at = {"tenant": shell.tenant, "group": "G"}
    publish(shell.node, "a.yml", "port: 1\n", shell.token, desc="kept", type="yaml", **at)
    publish(shell.node, "stray", "x", shell.token, **at)
    publish(shell.node, "elsewhere", "x", shell.token, tenant=shell.tenant, group="G2")
    shell.save({"G/b.nacos.yaml": "verbatim: true\ndescription: ''"}, space)
    drift = shell.does(f"{APPLY} --check", code=1)
    assert "-port: 1\n+port: 80\n" in drift and "desc: '商店' -> ''" in drift, drift
    assert actions(shell, "--prune") == {"G/a.yml": "update", "G/b": "update", "G/stray": "delete"}
    details = [shell.json(f"{get} {name}")[0] for name in ("a.yml", "b")]
    assert [(one["type"], one["desc"], one["configTags"]) for one in details] == [
        ("yaml", "kept", ""), ("text", "", "web,shop")], details
    assert [one["dataId"] for one in shell.json(f"config list -n {shell.tenant}")] == [
        "a.yml", "b", "elsewhere"]
    shell.does(f"{APPLY} --check --prune", says="Nothing to change")


def test_a_bad_file_changes_nothing() -> None:
    shell = in_a_new_namespace()
    space = f"repo/{shell.tenant}"
    release(shell.node, f"{shell.tenant}/shop/prod/copy", "of Conflux", shell.token)
    listed = f"config list -n {shell.tenant}"
    wait_equal(lambda: len(shell.json(listed)), 1)
    shell.save({"shop.prod/a": "good"}, space)
    for name, content, cause in (
            ("G/z.json", b'{"a": tru', "z.json: invalid json in line 1"),
            ("G/z", b" \n", "cannot be empty"), ("G/z", "x".encode("utf-16"), "UTF-16"),
            ("G/a b", b"x", "only ASCII letters"), ("G/deep/z", b"x", "NAMESPACE/GROUP/DATA_ID"),
            ("shop.prod/a.nacos.yml", b"typ: json", "unknown key 'typ'"),
            ("shop.prod/copy", b"mine", "managed by Conflux"),
            ("shop.prod/a.nacos.yml", b"tags: [a, b, c, d, e, f]", "config_tags, over 5"),
            ("G" * 129 + "/z", b"x", "128"),
            ("../unknown/G/z", b"x", "namespace unknown does not exist")):
        shutil.copytree(shell.home / "repo", shell.home / "good")
        shell.save({name: content}, space)
        shell.fails(f"{APPLY} --dry-run", cause)
        shell.fails(APPLY, cause)
        shutil.rmtree(shell.home / "repo")
        (shell.home / "good").rename(shell.home / "repo")
    assert len(shell.json(listed)) == 1
    assert actions(shell, "--prune") == {"shop.prod/a": "create"}


def test_a_preview_names_what_has_no_file() -> None:
    shell = in_a_new_namespace()
    space = shell.tenant
    for group, name in (("G", "a"), ("G", "stray"), ("gone", "last")):
        publish(shell.node, name, "1", shell.token, tenant=space, group=group,
                desc="Managed by Apollo", appName="shop", config_tags="web")
    shell.save({"G/a": "2", "G/a.nacos.yaml": "app: ''\ntags: []"}, f"repo/{space}")
    shell.does(f"{APPLY} --dry-run", says=f"have no file: {space}/G/stray.")
    assert actions(shell, "--prune --dry-run") == actions(shell, "--prune") == {
        "G/a": "update", "G/stray": "delete"}
    shell.does(f"{APPLY} --prune --check", says=f"nor pruned: {space}/gone.")
    shell.save({"gone/.gitkeep": ""}, f"repo/{space}")
    assert actions(shell, "--prune") == {"G/a": "none", "gone/last": "delete"}
    assert "warning" not in shell.said
    shell.fails("apply -f repo", "add --nacos")
    (shell.home / "repo" / space / "G/a").unlink()
    (shell.home / "repo" / space / "G/a.nacos.yaml").unlink()
    shell.fails(f"{APPLY} --prune", "delete the last ones by name")


@contextlib.contextmanager
def relay(address: str, before_write: Callable[[], None]) -> Iterator[str]:
    """Yields an address that forwards to the node."""
    def before(request: str) -> None:
        if not request.startswith("GET ") and "/validate" not in request:
            before_write()

    with interposed(address, before) as proxy:
        yield proxy


def test_concurrent_changes_are_kept() -> None:
    # An empty text is a config or a file that does not exist.
    for before, in_git, theirs in (("", "git", "new"), ("old", "git", "new"), ("old", "git", ""),
                                   ("old", "git", "old"), ("old", "", "new"), ("old", "", "old")):
        shell = in_a_new_namespace()
        write = functools.partial(publish, shell.node, "a", token=shell.token,
                                  tenant=shell.tenant, group="G")
        write(before)
        shell.save({"G/a" if in_git else "G/z": "git"}, f"repo/{shell.tenant}")
        interfere = functools.partial(write, theirs, desc="theirs")
        with relay(shell.node.server.address, interfere) as address:
            shell.fails(f"{APPLY} --prune --detailed-exit-code --node {address}", "someone else")
        get = f"config get a -g G -n {shell.tenant}"
        if theirs:
            assert [(row["content"], row["desc"]) for row in shell.json(get)] == [
                (theirs, "theirs")]
        else:
            shell.fails(get, "does not exist")
    config = f"/nacos/v3/admin/cs/config?namespaceId={shell.tenant}&groupName=G&dataId=a"
    shell.fails(f"api DELETE {config}&ifRevision=", "whole number")
    shell.fails(f"api DELETE {config}&ifRevision=1&tag=t", "gray version")
    shell.fails(f"api POST {config}&ifRevision=0&content=x", "was not changed")


def test_exit_codes_tell_drift_from_errors() -> None:
    for command, file in ((APPLY, "G/a.json"), ("apply -f repo", "shop/prod/a.json")):
        shell = in_a_new_namespace()
        for content, flags, released, detailed in (
                ("{}", "--check", 1, 3), ("{}", "--dry-run", 0, 3), ("{", "--check", 1, 4),
                ("{}", "--check --node 127.0.0.1:1", 1, 5), ("{}", "--chek", 2, 2),
                ("{}", "", 0, 0), ("{}", "--check", 0, 0)):
            shell.save({file: content}, f"repo/{shell.tenant}")
            shell.does(f"{command} {flags} --detailed-exit-code", code=detailed)
            shell.does(f"{command} {flags}", code=released)


def test_a_denial_names_user_action_and_resource() -> None:
    shell, user = in_a_new_namespace(), shared.fresh("ann")
    space = shell.tenant
    shared.nacos(shell.node, "/v3/auth/user", shell.token, username=user, password=shared.PASSWORD)
    shell.environment["MUSTER_TOKEN"] = log_in(shell.node.server, user, shared.PASSWORD)
    shell.save({f"repo/{space}/G/a": "1", f"conflux/{space}/shop/prod/a": "1"})
    for command, denied in (
            (f"{APPLY} --check --detailed-exit-code", f"read {space}:G:config/*"),
            (f"config put a -n {space} -g G", f"write {space}:G:config/a"),
            ("instance list web -g G", "read public:G:naming/web"),
            ("user list", "read console/users"),
            ("api GET /muster/v1/cluster/exposure", f"user '{user}' is not allowed to"),
            ("config watch a -g G --to out --once", "reading public/G/a"),
            ("apply -f conflux --check --detailed-exit-code", f"{space}/shop/prod/a: "),
            (f"config get a {shell.at}", f"{space}/shop/prod/a: ")):
        shell.fails(command, denied, "1")
        assert f"user '{user}'" in shell.said, shell.said
    assert "public" in shell.does("namespace list")


def test_groups_that_the_server_manages_are_left_alone() -> None:
    shell = in_a_new_namespace()
    space, listed = shell.tenant, f"config list -n {shell.tenant}"
    release(shell.node, f"{space}/shop/prod/copy", "of Conflux", shell.token)
    shared.nacos(shell.node, "/v3/admin/ai/mcp", shell.token, namespaceId=space,
                 toolSpecification=json.dumps({"tools": [{"name": "add"}]}),
                 serverSpecification=json.dumps(
                     {"name": "sums", "protocol": "stdio", "versionDetail": {"version": "1"}}))
    groups = {"mcp-server", "mcp-server-versions", "mcp-tools", "shop.prod"}
    wait_equal(lambda: {row["groupName"] for row in shell.json(listed)}, groups)
    shell.save({"G/a": "1"}, f"repo/{space}")
    shell.does(f"{APPLY} --check", code=1)
    assert "warning" not in shell.said and "not checked" not in shell.said, shell.said
    shell.save({f"{group}/.gitkeep": "" for group in groups}, f"repo/{space}")
    assert actions(shell, "--prune") == {"G/a": "create"}
    assert "mcp-server belongs to an AI registry" in shell.said, shell.said
    assert {row["groupName"] for row in shell.json(listed)} == {"G", *groups}


def test_a_preview_says_that_the_run_would_be_denied() -> None:
    shell = in_a_new_namespace()
    space = shell.tenant
    publish(shell.node, "stray", "1", shell.token, tenant=space, group="G")
    shell.save({"G/a": "1", "G/own": "1"}, f"repo/{space}")
    _, shell.environment["MUSTER_TOKEN"] = restricted_user(
        shell.node, shell.token, {f"{space}:G:config/*": "r", f"{space}:G:config/own": "w"})
    shell.does(f"{APPLY} --prune --dry-run", says="a real run would be denied")
    assert f"changes to {space}/G/a, {space}/G/stray\n" in shell.said, shell.said
    shell.fails(f"{APPLY} --prune", "403")
