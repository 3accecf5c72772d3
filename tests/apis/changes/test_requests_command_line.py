"""musterctl change and musterctl webhook."""

import concurrent.futures
import json
import subprocess
from pathlib import Path

from standardwebhooks.webhooks import Webhook

from apis.changes.fleet import fleet, nacos_reader
from apis.changes.reviewing import ROLE, Team, User, require_approval
from apis.changes.support import CONSUL_TOKEN, fresh
from apis.conflux.outside import listening
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.assertions import becomes
from harness.support.commands import attempt
from harness.support.server import wait_until


def musterctl(user: User, home: Path, *words: object,
              code: int = 0) -> subprocess.CompletedProcess[str]:
    return attempt(Path(user.server.binary).with_name("musterctl"), *words, "--node",
                   user.server.address, code=code, timeout_s=MAX_WAIT_S, cwd=home,
                   env={"HOME": str(home), "MUSTER_TOKEN": user.token,
                        "CONSUL_HTTP_TOKEN": CONSUL_TOKEN})


def test_changes_that_have_ended_are_purged(team: Team, tmp_path: Path) -> None:
    def purge(*words: str, user: User = team.admin, code: int = 0) -> str:
        done = musterctl(user, tmp_path, "change", "purge", *words, code=code)
        return done.stderr if code else done.stdout

    policy, other = (team.policy(team.namespace().name) for _ in range(2))
    ended = []
    for each in (policy, policy, policy, other):
        require_approval(each)
        ended.append(team.author.pending(each, "G/a.txt", content="secret"))
        team.author.act("cancel", ended[-1]).ok()
    waiting = team.author.pending(policy, "G/a.txt", content="next")
    scope = ("--namespace", policy.scope)
    for words, cause in (((), "--older-than"), (scope, "--older-than"), (("",), "not be empty"),
                         (("--older-than", ""), "not be empty"), ((ended[0], *scope), "either")):
        assert cause in purge(*words, code=2)
    assert "only an administrator" in purge(ended[0], user=team.first, code=1)
    assert "is PENDING" in purge(waiting, code=1)
    assert purge(ended[0]) == "changes purged: 1\n"
    assert purge("--older-than", "1", *scope) == "changes purged: 0\n"
    assert purge("--older-than", "0", *scope) == "changes purged: 2\n"
    assert team.admin.listed(api="nacos", scope=policy.scope, all="true") == [waiting]
    assert team.admin.show(ended[3])["state"] == "CANCELED"


def test_life_of_a_change(team: Team, tmp_path: Path) -> None:
    def change(user: User, *words: str, code: int = 0) -> subprocess.CompletedProcess[str]:
        return musterctl(user, tmp_path, "change", *words, code=code)

    space, author, approver = team.namespace(), team.author, team.first
    scope = ("--namespace", space.name)
    space.publish("a.txt", "old\n").ok()
    mistyped = musterctl(team.admin, tmp_path, "policy", "set", *scope, "--approvers", "aprovers")
    assert "with the role aprovers, but there are 0" in mistyped.stderr
    becomes(lambda: "the role aprovers" in team.admin.call("GET", "/cluster/status").text, True)
    musterctl(team.admin, tmp_path, "policy", "set", *scope, "--approvers", ROLE)
    becomes(lambda: "the role aprovers" in team.admin.call("GET", "/cluster/status").text, False)
    (tmp_path / "a.txt").write_text("new\ttext\x1b[2K\rhidden\n")
    create = ("create", "a.txt", *scope, "--group", "G", "--file", "a.txt")
    diff = "-old\n+new\ttext\\u001b[2K\\u000dhidden\n"
    assert diff in change(author, *create, "--dry-run").stdout
    made = change(author, *create, "--note", "Say more")
    first, state = made.stdout.split()
    assert state == "PENDING" and f"1 more approval from the role {ROLE}" in made.stderr
    assert diff in change(approver, "show", first).stdout
    (row,) = json.loads(change(approver, "list", *scope, "--output", "json").stdout)
    assert (row["id"], row["config"], row["approvals"]) == (first, "G/a.txt", "0/1")
    assert "still PENDING" in change(author, "wait", first, "--timeout", "1", code=1).stderr
    change(approver, "reject", first, "--note", "Not now")
    assert f"REJECTED by {approver.name}: Not now" in change(author, "wait", first, code=1).stderr

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        pipeline = pool.submit(change, author, *create, "--wait")
        (second,) = wait_until(lambda: approver.listed(api="nacos", scope=space.name), MAX_WAIT_S,
                               "the change is listed")
        assert change(approver, "approve", second).stdout == f"{second} COMPLETED\n"
        assert pipeline.result().stdout == f"{second} COMPLETED\n"
    assert change(author, *create, "--wait").stdout == "unchanged\n"
    assert change(author, "revert", second).stdout.endswith(" COMPLETED\n")
    assert space.read("a.txt") == "old\n"
    change(team.admin, "create", "a.txt", *scope, "-g", "G", "--delete", "--emergency", "Leaked")
    audit = space.call("GET", "/v3/console/audit/logs", "", "", pageSize=100).ok()
    assert "emergency=Leaked" in audit.text and "hidden" not in audit.text
    assert {record["operationType"] for record in audit.json["data"]["pageItems"]
            if record["request"].endswith("/approve")} == {"UPDATE"}
    for words, cause in ((create[:6], "--file or --delete"), ((*create, "--delete"), "excludes"),
                         ((*create, "--emergency", ""), "not be empty"), (create[:2], "--tenant")):
        assert cause in change(author, *words, code=2).stderr
    mistyped = change(author, "create", "a.txt", "-n", f"{space.name}x", "-f", "a.txt", code=1)
    assert "nothing was changed" in mistyped.stderr


def test_approvers_are_warned_of_hazards(team: Team, tmp_path: Path) -> None:
    space = team.namespace()
    require_approval(space.policy)
    change = team.author.pending(space.policy, "G/a.json", content='{"a": 1, "a": 2}')
    assert "G/a.json: line 1 repeats a key" in musterctl(
        team.first, tmp_path, "change", "show", change).stderr
    team.complete(change)
    assert "warnings" not in team.first.show(change)


def test_life_of_a_webhook(team: Team, tmp_path: Path) -> None:
    def webhook(*words: str, code: int = 0) -> subprocess.CompletedProcess[str]:
        return musterctl(team.admin, tmp_path, "webhook", *words, code=code)

    name = fresh()
    with listening(lambda call: (200 if call.path == "/good" else 404, {})) as receiver:
        # As PowerShell saves them.
        for path in ("good", "wrong"):
            (tmp_path / path).write_text(f"{receiver.url}/{path}\r\n", "utf-16")
        assert "/good" not in webhook("add", name, "--url-file", f"{receiver.url}/good",
                                      code=1).stderr
        secret = webhook("add", name, "--url-file", "wrong", "--namespace", "public",
                         "--events", "policy.*,service.*").stdout
        assert "returned HTTP 404" in webhook("test", name, code=1).stderr
        assert webhook("add", name, "--url-file", "good", "--replace").stdout == "done\n"
        assert webhook("test", name).stdout == "done\n"
        call = receiver.calls[-1]
        notice = Webhook(secret.strip()).verify(call.body, dict(call.headers))
        assert notice["type"] == "webhook.test"
    (row,) = json.loads(webhook("list", "--output", "json").stdout)
    assert (row["target"], row["events"], row["scope"]) == (
        receiver.url, "policy.*,service.*", "public")
    (tmp_path / "secret").write_text("SEC1\n")
    webhook("add", name, "--url-file", "good", "--replace", "--format", "DingTalk",
            "--secret-file", "secret")
    webhook("add", name, "--url-file", "good", "--replace")
    assert json.loads(webhook("list", "--output", "json").stdout)[0]["format"] == "dingtalk"
    webhook("remove", name)
    assert "there is no webhook" in webhook("remove", name, code=1).stderr


def test_rollout_in_a_pipeline(team: Team, tmp_path: Path) -> None:
    space = team.namespace()
    space.publish("a", "old").ok()
    scope = ("--namespace", space.name)
    musterctl(team.admin, tmp_path, "policy", "set", *scope, "--stages", "20%:1s,100%:1s")
    assert "20%:1s,100%:1s" in musterctl(team.admin, tmp_path, "policy", "show", *scope).stdout
    (tmp_path / "a").write_text("crash")
    create = ("change", "create", "a", *scope, "-g", "G", "-f", "a")
    for mistake, cause in ((("--stages", "20%:5"), "has the form 10%:5m"),
                           (("--query", "up"), "needs one --max"),
                           (("--service", "shop"), "NAMESPACE/GROUP/NAME")):
        assert cause in musterctl(team.author, tmp_path, *create, *mistake, code=2).stderr
    with fleet(space.server, nacos_reader(space)).running() as apps:
        log = musterctl(team.author, tmp_path, *create, "--wait", code=1).stderr
    assert "stage 1 (20%) has 1 of 5 clients" in log and "is ROLLED_BACK: 1 of 1 selected" in log
    (change,) = team.author.listed(api="nacos", scope=space.name, all="true")
    shown = musterctl(team.author, tmp_path, "change", "show", change).stdout
    assert f"Unhealthy selected: {apps.holders('crash')[0]}\n" in shown
