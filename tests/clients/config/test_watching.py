"""musterctl config watch."""

import base64
import contextlib
import stat
from collections.abc import Iterator
from pathlib import Path

from apis.conflux import shared
from apis.conflux.command_line import Shell
from clients.config.programs import Program, publish, release, restricted_user, running
from harness.support.api_nodes import MAX_WAIT_S, nodes
from harness.support.assertions import wait_equal
from harness.support.http_client import log_in
from system.operations.command_line import MUSTERCTL


@contextlib.contextmanager
def watching(shell: Shell, line: str, command: str = "cat out >> seen") -> Iterator[Program]:
    with running(Path(MUSTERCTL).absolute(), "config", "watch", *line.split(), "--to", "out",
                 "--exec", command, cwd=shell.home, env=shell.environment) as program:
        yield program
        program.process.terminate()
        assert program.process.wait(MAX_WAIT_S) == 0, program.output()


def has_seen(shell: Shell, text: str) -> None:
    seen = shell.home / "seen"
    wait_equal(lambda: seen.exists() and seen.read_bytes().decode(), text)


def test_a_nacos_config_reaches_its_file() -> None:
    shell, name = Shell(), shared.fresh("app:")
    at = f"{name} --node {shell.node.server.address}"
    shell.fails(f"config watch {at} --to out --once", "does not exist")
    with watching(shell, f"{at} --labels zone=a") as program:
        program.says("does not exist, so out stays as it is")
        publish(shell.node, name, "一\r\n", shell.token)
        has_seen(shell, "一\r\n")
        assert stat.S_IMODE((shell.home / "out").stat().st_mode) == 0o600
        (shell.home / "out").chmod(0o640)
        publish(shell.node, name, "two", shell.token)
        has_seen(shell, "一\r\ntwo")
        publish(shell.node, name, "", shell.token)
        wait_equal(lambda: program.output().count("does not exist"), 2)
    assert (shell.home / "out").read_text() == "two"
    assert stat.S_IMODE((shell.home / "out").stat().st_mode) == 0o640
    publish(shell.node, name, "two", shell.token)
    shell.does(f"config watch {at} --to out --once --exec false")
    shell.fails(f"config watch {at} --to other --once --exec false", "exited with 1")
    for command, code in (("false", 1), ("true", 0), ("false", 0)):  # until it has succeeded once
        shell.does(f"config watch {at} --to other --once --exec {command}", code=code)
    shell.fails(f"config watch {at} --to missing/out", "cannot replace missing/out")
    shell.fails(f"config watch {at} --to out --env prod -g G", "cannot be combined", code=2)
    shell.fails(f"config watch {name} --node {shell.node.url} --to out --once", "is this the port")
    del shell.environment["MUSTER_TOKEN"]
    shell.fails(f"config watch {at} --to out", "HTTP 403")


def test_a_local_edit_is_reported_or_undone() -> None:
    warning, restoring, name = Shell(), Shell(), shared.fresh("app")
    publish(warning.node, name, "one", warning.token)
    at = f"{name} --node {warning.node.server.address}"
    with watching(warning, at) as program, watching(restoring, f"{at} --restore"):
        for shell in (warning, restoring):
            has_seen(shell, "one")
            wait_equal((shell.home / ".out.pending").exists, False)
            shell.save({"edit": "own"})
            (shell.home / "edit").replace(shell.home / "out")
        program.says("out was changed locally")
        has_seen(restoring, "oneone")
    assert (warning.home / "out").read_text() == "own"


def test_a_conflux_config_follows_its_labels_and_a_failed_command_is_repeated() -> None:
    shell = Shell()
    path = f"{shell.tenant}/shop/prod/a.txt"
    release(shell.node, path, "one", shell.token)
    with watching(shell, f"a.txt {shell.at} --labels region=eu",
                  "test -e ready && cat out >> seen") as program:
        program.says("the command exited with 1; trying again")
        shell.save({"ready": ""})
        has_seen(shell, "one")
        release(shell.node, path, "for others", shell.token, region="us")
        release(shell.node, path, "two", shell.token, region="eu")
        has_seen(shell, "onetwo")


def test_read_permission_for_the_config_is_enough() -> None:
    shell, name = Shell(), shared.fresh("app")
    user, shell.environment["MUSTER_TOKEN"] = restricted_user(
        shell.node, shell.token, {f"public:DEFAULT_GROUP:config/{name}": "r"})
    at = f"--node {shell.node.server.address}"
    listen = (f"api {at} POST /nacos/v1/cs/configs/listener"
              f"?Listening-Configs={name}%02DEFAULT_GROUP%02md5%01")
    shell.does(listen)
    for other in ("b%02DEFAULT_GROUP%02md5", f"{name}%02G%02md5",
                  f"{name}%02DEFAULT_GROUP%02md5%02dev"):
        shell.fails(f"{listen}{other}%01", "403")
    del shell.environment["MUSTER_TOKEN"]
    shell.save({"password": shared.PASSWORD})
    publish(shell.node, name, "one", shell.token)
    with watching(shell, f"{name} {at} --user {user} --password-file password") as program:
        has_seen(shell, "one")
        publish(shell.node, name, "two", shell.token)
        has_seen(shell, "onetwo")
        assert "HTTP 403" not in program.output(), program.output()


def test_it_logs_in_again_and_starts_from_its_snapshot() -> None:
    shell, other = Shell(is_admin=False), Shell(is_admin=False)
    login = f"--user {shared.ADMIN} --password-file password"
    for each in (shell, other):
        each.save({"password": f"\ufeff{shared.PASSWORD}\r\n", "key": base64.b64encode(bytes(32))})
    with nodes(1, {**shared.SETTINGS, **shared.ACCOUNTS}, name="watching") as (node,):
        token = shared.make_admin(node)
        publish(node, "a", "one", token)
        release(node, "acme/shop/prod/a", "one", token)
        of_nacos = f"a --node {node.server.address} {login} --snapshot kept --snapshot-key-file key"
        of_conflux = f"a --tenant acme --app shop --env prod --server {node.url} {login}"
        with watching(shell, of_nacos), watching(other, of_conflux):
            for each in (shell, other):
                has_seen(each, "one")
            # A new key invalidates all tokens.
            node.server.args.append("--core.auth.plugin.nacos.token.secret.key="
                                    + base64.b64encode(bytes(range(48))).decode())
            node.server.restart()
            token = log_in(node.server, shared.ADMIN, shared.PASSWORD)
            publish(node, "a", "two", token)
            release(node, "acme/shop/prod/a", "two", token)
            for each in (shell, other):
                has_seen(each, "onetwo")
        node.server.kill9()
        shell.does(f"config watch {of_nacos} --to restored --once", says="from the snapshot")
        assert (shell.home / "restored").read_text() == "two"
        shell.fails(f"config watch {of_nacos} --to restored --once -g OTHER", "has another key")
