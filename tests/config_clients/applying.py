"""musterctl apply --nacos, and the manual's example for OpenTofu."""

import contextlib
import os
import shutil
import subprocess

from config_clients.programs import becomes, publish, release

from clients.harness.accounts import ask
from conflux import shared
from conflux.command_line import Shell
from manual.pages import read
from support.api_nodes import MAX_WAIT_S, nodes
from support.checks import SkipError, from_conda
from support.consul_api import ConsulPorts
from support.server import ROOT

APPLY = "apply --nacos -f repo"


def in_a_new_namespace() -> Shell:
    shell = Shell()
    shell.environment["MUSTER_ADDR"] = shell.node.server.address
    shell.does(f"namespace add {shell.tenant} --name {shell.tenant}")
    return shell


def actions(shell: Shell, flags: str = "") -> dict[str, str]:
    rows = shell.json(f"{APPLY} {flags}")
    return {row["config"].partition("/")[2]: row["action"] for row in rows}


def a_folder_is_the_source_of_nacos_configs() -> None:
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


def a_bad_file_changes_nothing() -> None:
    shell = in_a_new_namespace()
    space = f"repo/{shell.tenant}"
    release(shell.node, f"{shell.tenant}/shop/prod/copy", "of Conflux", shell.token)
    listed = f"config list -n {shell.tenant}"
    becomes(lambda: len(shell.json(listed)), 1)
    shell.save({"shop.prod/a": "good"}, space)
    for name, content, cause in (
            ("G/z.json", b'{"a": tru', "z.json: invalid json in line 1"),
            ("G/z", b" \n", "cannot be empty"), ("G/z", "x".encode("utf-16"), "UTF-16"),
            ("G/a b", b"x", "only letters"), ("G/deep/z", b"x", "NAMESPACE/GROUP/DATA_ID"),
            ("shop.prod/a.nacos.yml", b"typ: json", "unknown key 'typ'"),
            ("shop.prod/copy", b"mine", "Managed by Conflux"),
            ("../unknown/G/z", b"x", "namespace unknown does not exist")):
        shutil.copytree(shell.home / "repo", shell.home / "good")
        shell.save({name: content}, space)
        shell.fails(APPLY, cause)
        shutil.rmtree(shell.home / "repo")
        (shell.home / "good").rename(shell.home / "repo")
    assert len(shell.json(listed)) == 1
    assert actions(shell, "--prune") == {"shop.prod/a": "create"}


def opentofu_manages_configs() -> None:
    tofu, folder = ROOT / "build/opentofu", shared.folder() / "tofu"
    if not tofu.exists():
        raise SkipError(from_conda("OpenTofu"))
    page = read(ROOT / "deploy/docs/apis/config-as-code.md")
    (source,) = ("\n".join(block.lines) for block in page.blocks if block.language == "hcl")
    # The package files the provider under Terraform's registry.
    shutil.copytree(next((tofu / "plugins").iterdir()), folder / "plugins/registry.opentofu.org",
                    copy_function=os.symlink)
    (folder / "main.tf").write_text(source)
    (folder / "app.yml").write_text("port: 80\n")
    (folder / "rc").touch()
    with (contextlib.closing(ConsulPorts()) as ports,
          nodes(1, {**ports.settings, "storage.partitions": 2}, name="tofu") as (node,)):
        def run(line: str, code: int = 0) -> None:
            done = subprocess.run(
                [tofu / "bin/tofu", *line.split()], cwd=folder, capture_output=True, text=True,
                check=False, timeout=2 * MAX_WAIT_S, env={
                    "HOME": str(folder), "CHECKPOINT_DISABLE": "1", "TF_INPUT": "0",
                    "TF_CLI_CONFIG_FILE": str(folder / "rc"),
                    "CONSUL_HTTP_ADDR": f"127.0.0.1:{ports.api.port}"})
            assert done.returncode == code, (line, done.stdout, done.stderr)

        def content() -> str:
            return ask(node.server, "GET", "/v1/cs/configs", dataId="app.yml", group="shop")

        run("init -plugin-dir=plugins")
        run("apply -auto-approve")
        assert content() == "port: 80\n"
        run("plan -detailed-exitcode")
        publish(node, "app.yml", "port: 1\n", group="shop")
        run("plan -detailed-exitcode", 2)
        run("apply -auto-approve")
        assert content() == "port: 80\n"
        run("destroy -auto-approve")
        assert ports.api.call("GET", "/v1/kv/nacos/public/shop/app.yml").status == 404


CHECKS = [a_folder_is_the_source_of_nacos_configs, a_bad_file_changes_nothing,
          opentofu_manages_configs]
