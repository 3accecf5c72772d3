"""A small client for the Kubernetes API."""

import http.client
import json
import ssl
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Object = dict[str, Any]


class ApiError(OSError):
    def __init__(self, status: int, message: str) -> None:
        super().__init__(message)
        self.status = status


class Api:
    """Threads can share one instance."""

    def __init__(self, host: str, port: int, ca: Path, token: str) -> None:
        self.host, self.port, self._token = host, port, token
        self._tls = ssl.create_default_context(cafile=ca)
        self._idle: list[http.client.HTTPSConnection] = []

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        try:
            connection = self._idle.pop()
        except IndexError:
            connection = self._connect(60)
        try:
            text = self._send(connection, method, path, body).read()
        except (http.client.RemoteDisconnected, ssl.SSLEOFError, BrokenPipeError):
            # The server closes idle connections.
            connection = self._connect(60)
            text = self._send(connection, method, path, body).read()
        self._idle.append(connection)
        return json.loads(text) if text.startswith(b"{") else {}

    def forget_connections(self) -> None:
        self._idle = []

    def get(self, path: str) -> Object:
        return self.call("GET", path)

    def find(self, path: str) -> Object | None:
        try:
            return self.get(path)
        except ApiError as error:
            if error.status == 404:
                return None
            raise

    def watch(self, path: str) -> Iterator[tuple[str, Object]]:
        """An ADDED event for each existing object, and then all changes."""
        # Version 0 starts at what the server has cached. With an old etcd, waiting for the newest
        # version times out. The default timeout would end the watch after half an hour.
        response = self._send(self._connect(None), "GET",
                              f"{path}?watch=1&resourceVersion=0&timeoutSeconds=86400")
        for line in response:
            event = json.loads(line)
            if event["type"] == "ERROR":
                raise ApiError(event["object"]["code"], event["object"]["message"])
            yield event["type"], event["object"]

    def _connect(self, timeout: float | None) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection(self.host, self.port, timeout=timeout, context=self._tls)

    def _send(self, connection: http.client.HTTPSConnection, method: str, path: str,
              body: Object | None = None) -> http.client.HTTPResponse:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        deadline = time.monotonic() + 120
        while True:
            connection.request(method, path, None if body is None else json.dumps(body).encode(),
                               {"Authorization": f"Bearer {self._token}", "Content-Type": kind})
            response = connection.getresponse()
            # The server asks for a retry while it fills the cache of a resource.
            if response.status != 429 or time.monotonic() > deadline:
                break
            response.read()
            time.sleep(0.5)
        if response.status >= 300:
            raise ApiError(response.status, f"{method} {path}: {response.read().decode()}")
        return response


class RetryingApi(Api):
    """Waits for an API server that is restarting, as the kubelet does."""

    def __init__(self, api: Api) -> None:
        vars(self).update(vars(api), _idle=[])

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        deadline = time.monotonic() + 120
        while True:
            try:
                return super().call(method, path, body)
            except (OSError, http.client.HTTPException) as error:
                if time.monotonic() > deadline or (isinstance(error, ApiError)
                                                   and error.status not in (503, 504)):
                    raise
            time.sleep(0.2)


def path_of(resource: str, namespace: str, name: str = "") -> str:
    group = {"statefulsets": "apis/apps/v1", "jobs": "apis/batch/v1", "cronjobs": "apis/batch/v1",
             "leases": "apis/coordination.k8s.io/v1", "musterclusters": "apis/muster.io/v1alpha1",
             "endpointslices": "apis/discovery.k8s.io/v1"}.get(resource, "api/v1")
    return f"/{group}/namespaces/{namespace}/{resource}/{name}".rstrip("/")
