"""musterctl policy, and what apply does with a policy."""

import hashlib
import json
import subprocess
from pathlib import Path

from apis.apollo.shared import ADMIN_TOKEN
from apis.changes.support import PORT_SCHEMA, Namespace, rejected
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.commands import attempt


def musterctl(space: Namespace, home: Path, *words: object,
              code: int = 0) -> subprocess.CompletedProcess[str]:
    return attempt(Path(space.server.binary).with_name("musterctl"), *words, "--node",
                   space.server.address, code=code, timeout_s=MAX_WAIT_S, cwd=home,
                   env={"HOME": str(home), "APOLLO_TOKEN": ADMIN_TOKEN})


def test_life_of_a_policy(space: Namespace, tmp_path: Path) -> None:
    def policy(*words: str, code: int = 0) -> subprocess.CompletedProcess[str]:
        return musterctl(space, tmp_path, "policy", *words, "--namespace", space.name, code=code)

    # As PowerShell saves it.
    (tmp_path / "port.json").write_text(json.dumps(PORT_SCHEMA, indent=2), "utf-16")
    space.publish("a.yml", "port: a").ok()
    space.publish("b.yml", "port: 1").ok()
    rules = ("--schema", "G/*.yml=port.json", "--exempt", "tmp/*")
    preview = policy("set", *rules, "--dry-run", code=1)
    assert preview.stdout.startswith("G/a.yml: the content does not match the schema: at /port")
    assert "configs checked: 2, problems: 1" in preview.stderr
    assert "has no policy" in policy("show", code=1).stderr

    done = policy("set", *rules)
    assert done.stdout == "done\n"
    assert "G/a.yml" in done.stderr and "the pattern tmp/* matches no config" in done.stderr
    rejected(space.publish("b.yml", "port: b"), "(schema port.json)")
    assert "G/*.yml  port.json" in policy("show").stdout
    shown = json.loads(policy("show", "--output", "json").stdout)
    assert json.loads(shown["schemas"][0]["schema"]) == PORT_SCHEMA
    listed = json.loads(musterctl(space, tmp_path, "policy", "list", "--output", "json").stdout)
    assert [(each["api"], each["state"]) for each in listed if each["scope"] == space.name] == [
        ("nacos", "enforced")]
    space.publish("a.yml", "port: 2").ok()
    assert policy("check").stdout == "configs checked: 2, problems: 0\n"
    assert "does not have the rule --schema G/*.yml=port.json" in policy("set").stderr
    assert policy("remove").stdout == "done\n"
    assert "has no policy" in policy("remove", code=1).stderr


def test_mistakes(space: Namespace, tmp_path: Path) -> None:
    (tmp_path / "broken.json").write_text("{")
    scope = ("--namespace", space.name)
    for words, code, text in (
            ((), 2, "name the policy with"),
            (("--namespace", ""), 2, "must not be empty"),
            ((*scope, "--tenant", "a"), 2, "excludes"),
            ((*scope, "--schema", "broken.json"), 2, "needs a pattern"),
            ((*scope, "--schema", "*=missing.json"), 1, "missing.json"),
            ((*scope, "--schema", "*=broken.json"), 1, "broken.json: the schema is not valid"),
            (("--namespace", "a,b"), 1, "exactly one namespace"),
            (("--apollo", "shop"), 1, "ENV/APP")):
        assert text in musterctl(space, tmp_path, "policy", "set", *words, code=code).stderr
    assert space.policy.call("GET").status == 404


def test_warnings_about_rules_that_protect_little(space: Namespace, tmp_path: Path) -> None:
    (tmp_path / "loose.json").write_text('{"required": ["port"]}')
    done = musterctl(space, tmp_path, "policy", "set", "--tenant", "misspelled", "--dry-run",
                     "--schema", "*=loose.json")
    assert 'loose.json has no "type": "object"' in done.stderr
    assert "covers no config yet" in done.stderr


def test_hazards_are_warnings_until_the_policy_is_strict(space: Namespace, tmp_path: Path) -> None:
    def run(*words: str, code: int = 0) -> subprocess.CompletedProcess[str]:
        return musterctl(space, tmp_path, *words, "--namespace", space.name, code=code)

    (tmp_path / "port.json").write_text(json.dumps(PORT_SCHEMA))
    (tmp_path / "app.json").write_text('{"properties": {"server": {"$ref": "port.json"}}}')
    rules = ("policy", "set", "--schema", "*.yml=app.json")
    assert "--ref-file" in run(*rules, code=1).stderr
    run(*rules, "--ref-file", "port.json")
    rejected(space.publish("a.yml", "server: {port: a}"), "at /server/port")

    (tmp_path / "dotted").write_text("server.port: eighty\n")
    (tmp_path / "marked").write_text('{"a": 1, "a": 2}', "utf-8-sig")
    assert "G/a.yml: with its dotted keys nested" in run(
        "config", "put", "a.yml", "-g", "G", "-f", "dotted").stderr
    for flags in (["--dry-run"], []):
        said = run("change", "create", "a.json", "-g", "G", "-f", "marked", *flags).stderr
        assert "G/a.json: line 1 repeats a key" in said and "byte order mark is left out" in said
    assert space.read("a.json") == '{"a": 1, "a": 2}'
    assert "clients can misread 2 of the configs" in run("policy", "check").stderr

    run("policy", "update", "--strict")
    assert "problems: 2" in run("policy", "check", code=1).stderr
    rejected(space.publish("b.yml", "server.port: eighty"), "at /server/port")
    rejected(space.publish("b.yml", "a:\t1"), "line 1 has a tab")
    space.publish("b.yml", "server.port: 80").ok()
    run("policy", "update", "--remove", "strict")
    space.publish("b.yml", "a:\t1").ok()


def test_a_change_can_require_the_current_md5(space: Namespace, tmp_path: Path) -> None:
    def create(name: str, md5: str, *flags: str, code: int = 1) -> str:
        return musterctl(space, tmp_path, "change", "create", name, "-g", "G", "--namespace",
                         space.name, "--if-md5", md5, *(flags or ("-f", "new")), code=code).stderr

    space.publish("a", "old").ok()
    (tmp_path / "new").write_text("new")
    current = hashlib.md5(b"old").hexdigest()
    assert "the config has changed" in create("a", "0" * 32)
    assert "32 hexadecimal digits" in create("a", "old")
    assert "does not exist" in create("b", current)
    assert "only a publish" in create("a", current, "--delete")
    assert (space.read("a"), space.read("b")) == ("old", None)
    for _ in range(2):
        create("a", current.upper(), code=0)
    assert space.read("a") == "new"


def test_apply_writes_nothing_if_one_file_is_refused(space: Namespace, tmp_path: Path) -> None:
    group = tmp_path / "configs" / space.name / "G"
    group.mkdir(parents=True)
    (group / "a.yml").write_text("port: 1")
    (group / "b.yml").write_text("port: b")
    space.policy.set({"*": PORT_SCHEMA})
    for flags in (["--dry-run"], []):
        done = musterctl(space, tmp_path, "apply", "--nacos", "-f", "configs", *flags, code=1)
        assert "rejects G/b.yml" in done.stderr
    assert space.read("a.yml") is None
