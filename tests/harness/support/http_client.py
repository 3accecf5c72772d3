"""The HTTP client of the tests. It uses no proxy and follows no redirect."""

import contextlib
import dataclasses
import gzip
import http.client
import json
import ssl
import urllib.parse
from collections.abc import Mapping
from typing import Any

from harness.support.server import Server

# Only a failure lasts that long.
TIMEOUT_S = 60


@dataclasses.dataclass(frozen=True)
class Response:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def text(self) -> str:
        return self.body.decode(errors="replace")

    @property
    def json(self) -> Any:
        return json.loads(self.body) if self.body else None

    @property
    def index(self) -> int:
        return int(self.headers["X-Consul-Index"])

    def ok(self) -> Response:
        assert self.status == 200, self
        return self

    def __repr__(self) -> str:
        return f"{self.status} {self.text[:300]}"


def receive(connection: http.client.HTTPConnection) -> Response:
    """Reads the response, decompresses it and closes the connection."""
    with contextlib.closing(connection):
        try:
            response = connection.getresponse()
            body = response.read()
        except http.client.HTTPException as problem:
            raise OSError(f"incomplete response: {problem!r}") from None
    if response.headers["Content-Encoding"] == "gzip":
        body = gzip.decompress(body)
    return Response(response.status, response.headers, body)


def fetch(method: str, url: str, body: Any = None, *, query: Mapping[str, object] | None = None,
          form: Mapping[str, object] | None = None, headers: Mapping[str, str] | None = None,
          token: str = "", tls: ssl.SSLContext | None = None,
          timeout_s: float = TIMEOUT_S) -> Response:
    """Returns any status, and raises OSError if the connection breaks.

    A body other than bytes is sent as JSON. `token` is a bearer token.
    """
    scheme, _, rest = url.partition("://")
    address, _, target = rest.partition("/")
    if query:
        target += ("&" if "?" in target else "?") + urllib.parse.urlencode(query)
    fields = {"Authorization": f"Bearer {token}"} if token else {}
    if form is not None:
        body = urllib.parse.urlencode(form).encode()
        fields["Content-Type"] = "application/x-www-form-urlencoded"
    elif body is not None and not isinstance(body, bytes):
        body = json.dumps(body).encode()
        fields["Content-Type"] = "application/json"
    connection = (http.client.HTTPSConnection(address, timeout=timeout_s, context=tls)
                  if scheme == "https" else http.client.HTTPConnection(address, timeout=timeout_s))
    with contextlib.closing(connection):
        connection.request(method, f"/{target}", body, {**fields, **(headers or {})})
        return receive(connection)


def log_in(server: Server, user: str, password: str) -> str:
    """Returns the user's access token."""
    return fetch("POST", server.url("/v3/auth/user/login"),
                 form={"username": user, "password": password}).ok().json["accessToken"]


def metric(server: Server, series: str, default: float | None = None) -> float:
    """The value of one series, or the sum over all labels if `series` has none."""
    lines = fetch("GET", server.url("/actuator/prometheus")).ok().text.splitlines()
    values = [float(line.split()[-1]) for line in lines
              if line.startswith((series + " ", series + "{"))]
    if values:
        return sum(values)
    assert default is not None, f"there is no metric {series}"
    return default
