"""Helpers for tests of Apollo releases."""

import contextlib
from collections.abc import Iterator
from typing import Any

from apis.apollo.shared import USER, Portal, path_of, single

BY = f"operator={USER}"


class Space:
    """The namespace `application` of a new application."""

    def __init__(self, env: str = "DEV") -> None:
        self.portal = Portal(single())
        self.app, self.env = self.portal.new_app(), env
        self.path = path_of(self.app, env=env)

    def release(self, **values: str) -> int:
        return int(self.portal.release(self.path, values)["id"])

    def latest(self, branch: str = "default") -> Any:
        path = path_of(self.app, cluster_name=branch, env=self.env)
        return self.portal.do("GET", f"{path}/releases/latest")["configurations"]

    def active(self, query: str = "size=100") -> list[int]:
        return [one["id"] for one in self.portal.do("GET", f"{self.path}/releases/active?{query}")]

    def history(self, query: str = "size=100") -> Any:
        return self.portal.do("GET", f"/apps/{self.app}/envs/{self.env}/clusters/default"
                              f"/namespaces/application/releases/histories?{query}")

    def branch(self, **values: str) -> tuple[str, str]:
        """Its name and its path."""
        name = self.portal.do("POST", f"{self.path}/branches?{BY}")["clusterName"]
        self.portal.put(path_of(self.app, cluster_name=name, env=self.env), values)
        return name, f"{self.path}/branches/{name}"

    def is_empty(self, path: str) -> bool:
        answer = self.portal.ask("GET", path)
        return answer.status == 200 and not answer.text


@contextlib.contextmanager
def setting(portal: Portal, name: str, value: str,
            store: str = "envs/PRO/config-db") -> Iterator[None]:
    path = f"/server/{store}/config"
    portal.do("POST", f"{path}?{BY}", {"key": name, "value": value, "cluster": "default"})
    try:
        yield
    finally:
        portal.do("DELETE", f"{path}?key={name}&cluster=default&{BY}")
