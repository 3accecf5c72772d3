"""musterctl apply and imports under a policy."""

import json
from pathlib import Path

from apis.changes.fleet import HELD, as_client, fleet, nacos_reader, reaches, started
from apis.changes.reviewing import Team, require_approval, reviewed_node
from apis.changes.support import CONSUL_TOKEN, PORT_SCHEMA, fresh, rejected
from apis.changes.test_requests_command_line import musterctl
from apis.changes.test_requests_conflux import CONFIG, Tenant
from apis.conflux.shared import ok
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.archives import zipped
from harness.support.assertions import becomes
from harness.support.commands import attempt
from harness.support.http_client import Response, fetch


def test_apply_requests_changes(team: Team, tmp_path: Path) -> None:
    def apply(*flags: str, code: int = 0) -> dict[str, tuple[str, str | None]]:
        done = musterctl(team.author, tmp_path, "apply", "--nacos", "-f", "configs", "--prune",
                         "--output", "json", *flags, code=code)
        return {row["config"].split("/")[-1]: (row["action"], row["proposal_id"])
                for row in json.loads(done.stdout)}

    space = team.namespace()
    for name in ("changed", "pruned"):
        space.publish(name, "old").ok()
    require_approval(space.policy, exemptions=["free"])
    (folder := tmp_path / "configs" / space.name / "G").mkdir(parents=True)
    for name in ("changed", "free"):
        (folder / name).write_text("new")
    (folder / "changed.nacos.yaml").write_text("description: At once\n")
    assert apply("--dry-run") == {"changed": ("propose", None), "free": ("create", None),
                                  "pruned": ("propose", None)}
    assert "The change deletes it." in musterctl(
        team.author, tmp_path, "apply", "--nacos", "-f", "configs", "--prune", "--dry-run").stdout
    (folder / "bad.json").write_text("{")
    assert "not valid json" in musterctl(team.author, tmp_path, "apply", "--nacos", "-f", "configs",
                                         code=1).stderr
    (folder / "bad.json").unlink()
    first = apply()
    changed, pruned = str(first["changed"][1]), str(first["pruned"][1])
    assert [space.read(name) for name in ("changed", "free", "pruned")] == ["old", "new", "old"]
    assert space.call("GET", "/v3/admin/cs/config", "changed").json["data"]["desc"] == "At once"
    assert apply() == {"changed": ("wait", changed), "free": ("none", None),
                       "pruned": ("wait", pruned)}
    team.complete(pruned)
    team.first.act("reject", changed).ok()
    assert apply(code=1) == {"changed": ("rejected", changed), "free": ("none", None)}
    assert f"rejected for {space.name}/G/changed;" in musterctl(
        team.author, tmp_path, "apply", "--nacos", "-f", "configs", "-o", "json", code=1).stderr
    team.complete(str(apply("--message", "Once more")["changed"][1]))
    assert apply("--check") == {"changed": ("none", None), "free": ("none", None)}


def test_reverted_file_does_not_hide_a_rollout(team: Team, tmp_path: Path) -> None:
    space = team.namespace()
    space.publish("a", "old").ok()
    (folder := tmp_path / "configs" / space.name / "G").mkdir(parents=True)
    (folder / "a").write_text("old")
    apply = ("apply", "--nacos", "-f", "configs")
    with fleet(space.server, nacos_reader(space)).running():
        change = started(team.author, space.policy, "G/a", content="new", rollout=HELD)
        for flags in ((), ("--check",)):
            done = musterctl(team.author, tmp_path, *apply, *flags, code=1)
            assert f"another content ({change} is RUNNING)" in done.stdout
        team.author.act("abort", change).ok()
    require_approval(space.policy)
    change = team.author.pending(space.policy, "G/a", content="new")
    assert f"{change} is PENDING" in musterctl(team.author, tmp_path, *apply, "--check").stderr


def test_changes_of_earlier_commits_are_named(team: Team, tmp_path: Path) -> None:
    def apply() -> tuple[str, list[str]]:
        done = musterctl(team.author, tmp_path, "apply", "--nacos", "-f", "configs", "-o", "json")
        return done.stderr, [row["proposal_id"] for row in json.loads(done.stdout)]

    space = team.namespace()
    require_approval(space.policy)
    elsewhere = team.author.pending(space.policy, "GG/a", content="of another repository")
    (folder := tmp_path / "configs" / space.name / "G").mkdir(parents=True)
    for name in ("edited", "reverted"):
        (folder / name).write_text("first")
    warnings, (edited, reverted) = apply()
    assert "did not request it" not in warnings
    (folder / "edited").write_text("second")
    (folder / "reverted").unlink()
    for _ in range(2):
        warnings, (current,) = apply()
        named = {change for change in (edited, reverted, current, elsewhere)
                 if f"the change {change} is PENDING" in warnings}
        assert named == {edited, reverted}


def test_import_can_skip_protected_configs(team: Team) -> None:
    def send(on_conflict: str) -> Response:
        return fetch("POST", space.server.url("/v3/admin/cs/config/import"),
                     zipped({"G/kept": "new", "G/free": "new"}),
                     headers={"Content-Type": "application/zip"},
                     query={"namespaceId": space.name, "policy": on_conflict})

    space = team.namespace()
    space.publish("kept", "old").ok()
    require_approval(space.policy, exemptions=["free"])
    rejected(send("OVERWRITE"), "G/kept")
    send("SKIP").ok()
    assert (space.read("kept"), space.read("free")) == ("old", "new")


class Folder:
    """The files of one Conflux config."""

    def __init__(self, team: Team, home: Path) -> None:
        policy = team.policy(fresh(), "conflux")
        self.tenant = Tenant(policy, team.user(f"conflux/{policy.scope}/admin"))
        self.home = home
        self.file = home / "configs" / policy.scope / CONFIG
        self.file.parent.mkdir(parents=True)
        self.output = ""

    def apply(self, *flags: str, code: int = 0) -> tuple[str, str]:
        node = reviewed_node()[0]
        done = attempt(
            Path(node.server.binary).with_name("musterctl"), "apply", "-f", "configs", "--prune",
            "--server", node.url, "--policy-node", node.server.address, "--output", "json", *flags,
            code=code, timeout_s=MAX_WAIT_S, cwd=self.home, env={
                "HOME": str(self.home), "MUSTER_TOKEN": self.tenant.author.token,
                "CONSUL_HTTP_TOKEN": CONSUL_TOKEN})
        assert "did not request it" not in done.stderr, done.stderr
        self.output = done.stdout
        (row,) = [each for each in json.loads(self.output) if each["config"].endswith(CONFIG)]
        return row["action"], row["proposal_id"] or ""


def test_conflux_apply_requests_each_kind_of_change(team: Team, tmp_path: Path) -> None:
    def review() -> None:
        assert folder.apply("--dry-run") == ("propose", "")
        action, change = folder.apply()
        assert action == "propose" and "hunter2" not in folder.output
        assert folder.apply() == ("wait", change)
        team.complete(change)

    folder = Folder(team, tmp_path)
    require_approval(folder.tenant.policy, masks=["password"], exemptions=["free"])
    folder.file.write_text("port: 1\npassword: hunter2\n")
    (tmp_path / "configs/port.json").write_text(json.dumps(PORT_SCHEMA))
    options = folder.file.with_name("app.yml.conflux.yaml")
    options.write_text("schema_file: ../../../port.json\n")
    review()
    assert folder.tenant.served() == folder.file.read_text()
    review()
    assert json.loads(ok(folder.tenant.call("GET"))["schema"]) == PORT_SCHEMA
    folder.file.write_text("port: 2\npassword: hunter2\n")
    review()
    assert folder.tenant.served() == folder.file.read_text()
    assert folder.apply("--check") == ("none", "")
    folder.file.unlink()
    options.unlink()
    folder.file.with_name("free").write_text("A folder needs a config.")
    review()
    assert folder.tenant.served() is None


def test_conflux_apply_does_not_repeat_a_rollback(team: Team, tmp_path: Path) -> None:
    folder, node = Folder(team, tmp_path), reviewed_node()[0]
    tenant = folder.tenant
    tenant.policy.set(rollout=HELD)
    folder.file.write_text("old")
    assert folder.apply() == ("create", "")

    def read(address: str) -> object:
        return fetch("GET", f"{node.url}/api/v1/fetch/config/{tenant.policy.scope}/{CONFIG}",
                     token=tenant.author.token, headers=as_client(address)).ok().text

    with fleet(node.server, read).running() as apps:
        folder.file.write_text("new")
        change = folder.apply()[1]
        becomes(lambda: len(apps.holders("new")), 1)
        assert folder.apply() == ("wait", change)
        folder.file.write_text("old")
        assert folder.apply(code=1) == ("conflict", change.replace("prop", "0"))
        folder.file.write_text("new")
        team.admin.act("abort", change).ok()
        reaches(team.admin, change, "ROLLED_BACK")
        assert folder.apply(code=1) == ("rejected", change)
