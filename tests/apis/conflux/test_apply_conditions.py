"""`musterctl apply` keeps concurrent changes, and its preview fails where the run would."""

import contextlib
import functools
import itertools
import re
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from apis.conflux import shared
from apis.conflux.command_line import Shell
from apis.conflux.shared import ok
from harness.support.interposer import interposed


@contextlib.contextmanager
def interfering(
    shell: Shell, trigger: str, change: Callable[[], object], has_etags: bool = True
) -> Iterator[str]:
    """A proxy that makes `change` just before it forwards the first request matching `trigger`."""
    pending = [change]

    def before(request: str) -> None:
        if pending and re.match(trigger, request):
            pending.pop()()

    def rewrite(body: bytes) -> bytes:
        return body if has_etags else body.replace(b"etag", b"none")

    with interposed(f"127.0.0.1:{shell.node.http_port}", before, rewrite) as proxy:
        yield f"apply -f repo --prune --server {proxy}"
    assert not pending, f"no request matched {trigger}"


def test_one_of_simultaneous_conditional_writes_wins() -> None:
    shell = Shell()
    ask = functools.partial(shell.node.ask, token=shell.token)
    shared.create(shell.node, name="a.toml", tenant=shell.tenant, token=shell.token)
    path = f"/api/v1/configs/{shell.tenant}/shop/prod/a.toml"
    with ThreadPoolExecutor(8) as pool:
        for _ in range(5):
            body = {"content": "n = 7", "if_etag": ok(ask("GET", path))["etag"]}
            writes = [pool.submit(ask, "POST", f"{path}/versions", body) for _ in range(8)]
            statuses = sorted(write.result().status for write in writes)
            assert statuses == [201] + [409] * 7, statuses


def test_apply_keeps_concurrent_changes() -> None:
    retention = "retention_policy: {rules: [{type: count, keep: 5}]}"
    writes = (
        r"PUT .*/configs/\d+\?",
        "POST .*/versions",
        "PUT .*/releases",
        "DELETE .*if_etag",
    )
    changes = (
        ("POST", "/publish", {"content": "n = 7"}),
        ("POST", "/versions", {"content": "n = 7"}),
        ("PUT", "", {"schema": "{}"}),
    )
    # A node of an older release has no entity tags, so musterctl reads the config again.
    reread = r"GET .*/configs/\d+$"
    for trigger, request in itertools.product((*writes, reread), changes):
        shell = Shell()
        edited, stray = (
            shared.create(shell.node, name=name, tenant=shell.tenant, token=shell.token)
            for name in ("a.toml", "stray.toml")
        )
        files = {"a.toml": "n = 2", "a.toml.conflux.yaml": retention}
        shell.save(files, f"repo/{shell.tenant}/shop/prod")
        target = stray if trigger.startswith("DELETE") else edited
        change = functools.partial(target.ask, *request)
        with interfering(shell, trigger, change, trigger != reread) as apply:
            shell.does(apply, code=1, says=f"{target.name}: ")
            assert "has changed since it was read" in shell.said, shell.said
            assert target.fetch().text == ("n = 7" if request[1] == "/publish" else "n = 1\n")
            shell.does(apply)
        assert (edited.fetch().text, stray.fetch().status) == ("n = 2", 404)


def test_apply_keeps_configs_created_during_the_run() -> None:
    for name, code in (("a.toml", 1), ("other.toml", 0)):
        shell = Shell()
        shell.save({"a.toml": "n = 2"}, f"repo/{shell.tenant}/shop/prod")
        create = functools.partial(
            shared.create, shell.node, name=name, tenant=shell.tenant, token=shell.token
        )
        with interfering(shell, "PUT ", create) as apply:
            shell.does(apply, code=code)
        assert shell.config(name).fetch().text == "n = 1\n"


def test_expired_versions_do_not_count_toward_the_quota() -> None:
    shell = Shell()
    shell.does(f"admin tenant create {shell.tenant} --quotas max_versions_per_config=2")
    retention = "retention_policy: {strategy: AND, rules: [{type: count, keep: 1}]}"
    for content in "123":
        shell.commit({"a.txt": content, "a.txt.conflux.yaml": retention})
        shell.applies()
    assert shell.config("a.txt").fetch().text == "3"


def test_the_preview_predicts_the_run() -> None:
    shell = Shell()
    tenant, options = shell.tenant, "a.txt.conflux.yaml"
    quotas = "max_configs=4,max_versions_per_config=2,max_api_requests_per_minute=0"
    shell.does(f"admin tenant create {tenant} --quotas {quotas}")
    shell.commit({"a.txt": "1", "stray.txt": "1", "../../gone/prod/last.txt": "1"})
    shell.applies()
    shell.git(f"rm {tenant}/shop/prod/stray.txt {tenant}/gone/prod/last.txt")
    shell.commit({options: "encryption: {}"})
    before = shell.state()
    diff = shell.does("apply -f repo --dry-run", says="stray.txt has no file; --prune would delete")
    assert f"{tenant}/gone has configs but no directory" in shell.said, shell.said
    assert "encrypted)" in diff and "-false\n+true\n" in diff, diff
    for files, cause in (
        (
            {"b.txt": "1", "c.txt": "1"},
            "c.txt: exceeds the tenant's quota max_configs=4",
        ),
        (
            {"a.txt": "2", "@b": "3", options: "rules: [{labels: {a: b}, file: '@b'}]"},
            "max_versions",
        ),
        ({options: "approval_settings: {webhook_id: 9999}"}, "no webhook 9999"),
    ):
        shell.save(files, f"repo/{tenant}/shop/prod")
        for flags in ("--dry-run", ""):
            shell.fails(f"apply -f repo --prune {flags}", cause)
        shell.git("stash --include-untracked")
    for action in ("read", "list", "write", "publish"):
        shell.does(f"admin permission add ci --resource /tenants/{tenant}/* --action {action}")
    shell.environment["MUSTER_TOKEN"] = shared.user_of(shell.node, shell.token, tenant, "ci")
    shell.does("apply -f repo --prune --dry-run", says="stray.txt was not validated")
    assert "a real run would be denied" in shell.said.splitlines()[-1], shell.said
    shell.fails("apply -f repo --prune", "nothing was changed")
    assert ok(shell.config("a.txt").ask("GET"))["version_count"] == 1
    assert len(shell.state()["configs"]) == len(before["configs"])
