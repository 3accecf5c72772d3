"""Connections and long polls that stay open until their block ends."""

import contextlib
import http.client
import urllib.parse
from collections.abc import Iterator, Mapping

from apis.changes.support import Namespace
from harness.support.grpc_connection import GrpcConnection


@contextlib.contextmanager
def held_request(host: str, port: int, target: str, headers: Mapping[str, str],
                 form: Mapping[str, str] | None = None) -> Iterator[http.client.HTTPConnection]:
    """Sends the request, and does not wait for its response."""
    with contextlib.closing(http.client.HTTPConnection(host, port, timeout=60)) as connection:
        connection.request("POST" if form else "GET", target, urllib.parse.urlencode(form or {}),
                           {"Content-Type": "application/x-www-form-urlencoded", **headers})
        yield connection


@contextlib.contextmanager
def listening_over_grpc(space: Namespace, md5: str) -> Iterator[None]:
    with contextlib.closing(GrpcConnection(space.server.host, space.server.sdk_port)) as client:
        client.call("ConfigBatchListenRequest", {"listen": True, "configListenContexts": [
            {"tenant": space.name, "group": "G", "dataId": "a", "md5": md5}]})
        yield
