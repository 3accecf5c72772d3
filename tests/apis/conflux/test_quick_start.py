"""The three curl lines of Conflux' README, with port, token and config id put in."""

import json
import subprocess
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from apis.conflux import shared
from apis.conflux.quick_start import leader_among
from apis.conflux.shared import CONFIGS, Config, create, ok
from harness.support.api_nodes import MAX_WAIT_S, Node
from harness.support.server import wait_until

FETCH = """curl -H "Authorization: Bearer <token>" \\
  http://localhost:8080/api/v1/fetch/config/my-tenant/my-app/production/database.toml"""
NEW_VERSION = """curl -X POST \\
  -H "Authorization: Bearer <token>" \\
  -H "Content-Type: application/toml" \\
  -d @database.toml \\
  http://localhost:8080/api/v1/mgt/configs/123/versions"""
RELEASE = """curl -X PUT \\
  -H "Authorization: Bearer <token>" \\
  -H "Content-Type: application/json" \\
  -d '{
    "releases": [
      {
        "labels": {"canary": "true"},
        "version_id": 5,
        "priority": 100
      },
      {
        "labels": {},
        "version_id": 4,
        "priority": 1
      }
    ]
  }' \\
  http://localhost:8080/api/v1/mgt/configs/123/releases"""


def curl(line: str, config: Config) -> str:
    line = (line.replace("configs/123", f"configs/{config.id}").replace("<token>", config.token)
            .replace("localhost:8080", f"localhost:{config.node.http_port}"))
    return subprocess.run(["sh", "-c", line], cwd=shared.folder(), env={"PATH": "/usr/bin:/bin"},
                          check=True, capture_output=True, text=True, timeout=MAX_WAIT_S).stdout


def send_file(config: Config, text: str, line: str = NEW_VERSION) -> Any:
    (shared.folder() / "database.toml").write_text(text)
    return json.loads(curl(line, config))


def database(node: Node, token: str) -> Config:
    made = ok(node.ask("POST", CONFIGS, {
        "tenant": "my-tenant", "app": "my-app", "env": "production", "name": "database.toml",
        "content": "pool = 1"}, token=token), 201)
    return Config(node, made["id"], "my-tenant", "database.toml", token)


def await_release(config: Config) -> None:
    wait_until(lambda: curl(FETCH, config) == "pool = 4", MAX_WAIT_S, "the default is version 4")
    assert curl(FETCH + " -H 'X-Client-Label-Canary: true'", config) == "pool = 5"


def test_readme_on_one_node_and_after_a_restart() -> None:
    node, token = shared.guarded()
    config = database(node, token)
    for n in range(2, 6):
        assert send_file(config, f"pool = {n}\n")["version_id"] == n
    assert curl(FETCH, config) == "pool = 1", "a version alone has reached a client"
    assert json.loads(curl(RELEASE, config))["success"]
    await_release(config)
    assert "Unauthenticated" in curl(FETCH.replace("<token>", "wrong"), config)

    lines = "[database]\nhost = \"db\"\n"
    assert "--data-binary" in send_file(config, lines)["message"]
    assert "--data-binary" in send_file(config, "# all of it\n" + lines)["warning"]
    whole = send_file(config, lines, NEW_VERSION.replace("-d @", "--data-binary @"))
    assert "warning" not in whole

    node.server.kill9()
    node.server.start()
    await_release(config)
    assert ok(config.ask("GET", f"/versions/{whole['version_id']}"))["content"] == lines


def add_until_done(config: Config, key: str) -> int:
    """As a client should: again with the same key while the outcome is open."""
    answers = []

    def is_done() -> bool:
        answers.append(config.ask("POST", "/versions", {"content": f"key = '{key}'"},
                                  {"X-Idempotency-Key": key}))
        return answers[-1].status not in (503, 504)

    wait_until(is_done, MAX_WAIT_S, lambda: f"it is stored: {answers[-1]}")
    return ok(answers[-1], 201)["version_id"]


def test_readme_on_three_nodes_through_a_leader_kill(three: list[Node]) -> None:
    config = database(three[0], "any")
    for n in range(2, 5):
        assert send_file(config.through(three[n % 3]), f"pool = {n}\n")["version_id"] == n

    leader = leader_among(three)
    first, second = (node for node in three if node is not leader)
    busy = create(first)
    keys = [shared.fresh("key") for _ in range(120)]
    with ThreadPoolExecutor(4) as pool:
        added = [pool.submit(add_until_done, busy.through((first, second)[n % 2]), key)
                 for n, key in enumerate(keys)]
        added[20].result()
        with leader.server.killed():
            assert curl(FETCH, config.through(first)) == "pool = 1"
            assert sorted(each.result() for each in added) == list(range(2, len(keys) + 2))
            assert send_file(config.through(first), "pool = 5\n")["version_id"] == 5
            assert json.loads(curl(RELEASE, config.through(second)))["success"]
    for node in three:
        await_release(config.through(node))
    assert add_until_done(busy.through(leader), keys[0]) == added[0].result()
    assert ok(busy.through(leader).ask("GET"))["version_count"] == len(keys) + 1


def test_every_node_shows_what_was_acknowledged(three: list[Node]) -> None:
    config = create(three[0])
    for n in range(2, 32):
        writer, reader = three[n % 3], three[(n + 1) % 3]
        ok(config.through(writer).ask("POST", "/publish", {"content": f"n = {n}"}))
        if n % 2:
            assert ok(config.through(reader).ask("GET", "/resolve"))["version_id"] == n
        else:
            target = f"/api/v1/fetch/config/{config.path}?consistency=linearizable"
            assert reader.ask("GET", target).text == f"n = {n}"
