"""A planted secret appears in no masked view, error, notice, audit record or log."""

import dataclasses
import json
from pathlib import Path

from apis.apollo.shared import USER, path_of
from apis.changes.reviewing import Team, require_approval, reviewed_node
from apis.changes.support import fresh, rejected
from apis.changes.test_apollo import new_app
from apis.changes.test_requests_command_line import musterctl
from apis.changes.test_requests_conflux import Tenant
from harness.support.archives import zipped
from harness.support.assertions import becomes
from harness.support.http_client import fetch

SECRET = "hunter2"
SCHEMA = {"properties": {"password": {"pattern": "^h", "maxLength": 9},
                         "pin": {"enum": [1], "maximum": 1}}}


def test_secret_is_shown_only_on_request(team: Team, tmp_path: Path) -> None:
    space, author = team.namespace(), team.author
    space.publish("a.yml", f"pool: 1\npassword: {SECRET}\n").ok()
    require_approval(space.policy, schemas={"*": SCHEMA}, masks=["*PASSWORD*", "pin"])
    content = f"pool: 2\npassword: {SECRET}x\n"
    target = {"api": "nacos", "scope": space.name, "config": "G/a.yml"}
    shown = []
    with team.webhook(space.policy) as receiver:
        change = author.pending(space.policy, "G/a.yml", content=content)
        becomes(receiver.types, ["change.created"])
        shown.append(json.dumps(receiver.calls[0].json))
    for name, invalid in (("a.yml", f"password: x{SECRET}"), ("a.yml", f"pin: {SECRET}"),
                          ("a.yml", f"password: {SECRET * 2}"), ("a.yml", f"password: *{SECRET}"),
                          ("a.yml", f"password: [{SECRET}"), ("a.yml", f"password: !{SECRET}!a b"),
                          ("a.json", f'{{"password": {SECRET}}}'), ("a.toml", f"password={SECRET}"),
                          ("a.properties", f"password=\\u{SECRET}"), ("a.yml", "pin: 4711")):
        response = author.request(space.policy, f"G/{name}", content=invalid)
        rejected(response)
        shown.append(response.text.replace("4711", SECRET))
    masked = team.first.diff(change)["content"]
    assert masked == ("pool: 1\npassword: <masked by Muster>\n",
                      "pool: 2\npassword: <masked by Muster> (changed)\n")
    rejected(author.request(space.policy, "G/a.yml", content=masked[1]), "a masked view")
    (folder := tmp_path / "configs" / space.name / "G").mkdir(parents=True)
    (folder / "a.yml").write_text(content)
    shown += [
        author.call("POST", "/changes", {"content": content}, **target, dryRun="true").ok().text,
        author.call("POST", "/masks", {"texts": [content]}, **target).ok().text,
        musterctl(team.first, tmp_path, "change", "show", change).stdout,
        musterctl(author, tmp_path, "apply", "--nacos", "-f", "configs", "--dry-run").stdout]
    diff = ("config", "diff", "a.yml", "-n", space.name, "-g", "G", "-f", folder / "a.yml")
    shown.append(musterctl(author, tmp_path, *diff).stdout)
    assert "-pool: 1\n" in shown[-1]
    assert dataclasses.replace(author, token="").call("POST", "/masks", **target).status == 401

    assert SECRET in musterctl(team.first, tmp_path, "change", "show", change, "--reveal").stdout
    assert SECRET in musterctl(author, tmp_path, *diff, "--reveal").stdout
    author.call("POST", "/masks/reveal", **target).ok()

    def audit() -> str:
        return space.call("GET", "/v3/console/audit/logs", "", "", pageSize=100).ok().text
    becomes(lambda: audit().count("reveals"), 3)
    shown += [audit(), space.server.log_path.read_text()]
    assert [text for text in shown if SECRET in text] == []
    assert space.read("a.yml") == f"pool: 1\npassword: {SECRET}\n"


def test_format_checks_of_the_apis_hide_the_cause(team: Team) -> None:
    space, app = team.namespace(), new_app(reviewed_node()[0])
    tenant = Tenant(team.policy(fresh(), "conflux"), team.admin)
    app.portal.new_namespace(app.name, "db", "yml")
    text = f"password: *{SECRET}"
    space.publish("linked.yml", text).ok()

    def errors() -> list[str]:
        return [response.text for response in (
            space.call("POST", "/v3/admin/cs/config/validate", "a.yml", content=text, type="yaml"),
            space.publish("a.yml", text, type="yaml", validate="true"),
            fetch("POST", space.server.url("/v3/admin/cs/config/import"), zipped({"G/a.yml": text}),
                  headers={"Content-Type": "application/zip"},
                  query={"namespaceId": space.name, "validate": "true"}),
            app.portal.ask("POST", f"{path_of(app.name, 'db.yml')}/items",
                           {"key": "content", "value": text, "dataChangeCreatedBy": USER}),
            app.portal.ask("PUT", f"/envs/DEV/apps/{app.name}/nacos-links/{app.name}.linked.yml"
                           f"?operator={USER}",
                           {"namespaceId": space.name, "group": "G", "dataId": "linked.yml"}),
            tenant.put(text))]

    assert [SECRET in each for each in errors()] == [True] * 6, errors()
    for policy in (space.policy, team.policy(f"DEV/{app.name}", "apollo"), tenant.policy):
        policy.set(masks=["password"])
    assert [("hide the cause" in each, SECRET in each) for each in errors()] == [(True, False)] * 6
