"""Runs musterctl against the Conflux API."""

import json
import os
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from apis.conflux import shared
from apis.conflux.shared import Config, fresh, ok
from harness.support.api_nodes import MAX_WAIT_S
from system.operations.command_line import MUSTERCTL


class Shell:
    """Somebody with a home of their own, who works in one tenant."""

    def __init__(self, tenant: str = "", *, is_admin: bool = True) -> None:
        self.node, self.token = shared.guarded()
        self.tenant = tenant or fresh()
        self.at = f"--tenant {self.tenant} --app shop --env prod"
        self.home = shared.folder() / fresh("home")
        self.home.mkdir()
        self.environment = {"HOME": str(self.home), "PATH": os.environ["PATH"]}
        self.said = ""
        if is_admin:
            self.environment["MUSTER_TOKEN"] = self.token
            self.save({".conflux/config.yaml": f"server_endpoint: {self.node.url}/\n"})

    def save(self, files: Mapping[str, str | bytes], below: str = "") -> None:
        for name, content in files.items():
            file = self.home / below / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content.encode() if isinstance(content, str) else content)

    def does(self, line: str, typed: str = "", *, code: int = 0, says: str = "") -> str:
        done = subprocess.run([Path(MUSTERCTL).absolute(), *line.split()], input=typed.encode(),
                              capture_output=True, timeout=MAX_WAIT_S, check=False,
                              env=self.environment, cwd=self.home)
        self.said = done.stderr.decode()
        assert done.returncode == code and says in self.said, (line, done)
        return done.stdout.decode()

    def fails(self, line: str, says: str, typed: str = "", code: int = 1) -> None:
        assert self.does(line, typed, code=code, says=says) == "", line

    def json(self, line: str) -> Any:
        return json.loads(self.does(f"{line} --output json"))

    def config(self, name: str) -> Config:
        found = ok(self.node.ask("GET", f"/api/v1/configs/{self.tenant}/shop/prod/{name}",
                                 token=self.token))
        return Config(self.node, found["id"], self.tenant, name, self.token)

    def git(self, line: str) -> None:
        subprocess.run(["git", "-c", "user.name=Ann", "-c", "user.email=ann@example.com",
                        *line.split()], cwd=self.home / "repo", env=self.environment, check=True,
                       capture_output=True, timeout=MAX_WAIT_S)

    def commit(self, files: Mapping[str, str | bytes]) -> None:
        """In the folder of shop's prod."""
        self.save(files, f"repo/{self.tenant}/shop/prod")
        if not (self.home / "repo/.git").exists():
            self.git("init")
        self.git("add -A")
        self.git("commit -m change")

    def applies(self, flags: str = "") -> dict[str, str]:
        """What was done to those configs that were not unchanged."""
        return {row["config"].split("/")[-1]: row["action"]
                for row in self.json(f"apply -f repo {flags}") if row["action"] != "none"}

    def state(self) -> Any:
        return ok(self.node.ask("GET", f"{shared.CONFIGS}?tenant={self.tenant}", token=self.token))
