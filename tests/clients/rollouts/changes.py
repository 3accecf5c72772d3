"""Requests staged changes, and waits for their states."""

import dataclasses
from collections.abc import Callable
from typing import Any

from apis.changes.support import API_TOKENS, fresh
from clients.support.context import GROUP, Http
from harness.support.api_nodes import MAX_WAIT_S
from harness.support.http_client import Response, fetch
from harness.support.server import Server, wait_until

# A stage with this bake time lasts until the test or a failed check ends it.
HOUR_S = 3600
OPEN_STATES = ("RUNNING", "PAUSED")
Stage = dict[str, object]


def percent(share: int, bake_s: int) -> Stage:
    return {"percent": share, "bakeSeconds": bake_s}


def only(address: str, bake_s: int) -> Stage:
    return {"networks": [f"{address}/32"], "bakeSeconds": bake_s}


def _call(server: Server, method: str, path: str, body: Any = None, **query: str) -> Response:
    return fetch(method, server.url(f"/muster/v1/changes{path}", ""), body, query=query,
                 headers=API_TOKENS)


@dataclasses.dataclass
class Change:
    server: Server
    id: str

    def show(self) -> Any:
        return _call(self.server, "GET", f"/{self.id}", diff="false").ok().json

    def act(self, verb: str) -> None:
        response = _call(self.server, "POST", f"/{self.id}/{verb}", {})
        assert response.status == (200 if verb == "abort" else 202), response

    def wait_for(self, what: str, condition: Callable[[Any], object]) -> Any:
        """Returns the change as it was then. Fails at once if it ends in another way."""
        shown: Any = None

        def holds() -> bool:
            nonlocal shown
            shown = self.show()
            is_met = bool(condition(shown))
            assert is_met or shown["state"] in OPEN_STATES, f"it ended before {what}: {shown}"
            return is_met

        wait_until(holds, 2 * MAX_WAIT_S, lambda: f"{what}: {shown}", pause_s=0.2)
        return shown

    def becomes(self, state: str) -> Any:
        return self.wait_for(f"it is {state}", lambda shown: shown["state"] == state)

    def bakes(self, stage: int) -> Any:
        """Waits for a good sample of that stage, which proves that the candidate was fetched."""
        def is_baking(shown: Any) -> bool:
            evidence = shown["rollout"]["evidence"]
            return bool(shown["stage"] == stage and evidence["fetched"]
                        and not evidence["waitsFor"])

        return self.wait_for(f"stage {stage} bakes", is_baking)


@dataclasses.dataclass(frozen=True)
class Config:
    server: Server
    api: str
    scope: str
    path: str

    @property
    def name(self) -> str:
        return self.path.rpartition("/")[2]

    def roll_out(self, content: str | None, first: Stage, last_bake_s: int = 1,
                 **plan: object) -> Change:
        """The second stage has all clients. Apollo takes no content, but its current items."""
        return self.request(content, stages=[first, percent(100, last_bake_s)], **plan)

    def request(self, content: str | None, **plan: object) -> Change:
        body = {"rollout": plan, **({} if content is None else {"content": content})}
        response = _call(self.server, "POST", "", body, api=self.api, scope=self.scope,
                         config=self.path)
        assert response.json.get("state") == "RUNNING", response
        return Change(self.server, response.json["id"])


def nacos_config(server: Server, name: str = "") -> Config:
    """Publishes it with the content "old"."""
    name = name or fresh()
    Http(server).publish(name, "old")
    return Config(server, "nacos", "public", f"{GROUP}/{name}")
