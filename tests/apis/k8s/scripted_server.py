"""An API server that does what the real one cannot be made to do."""

import json
import queue
import threading
import urllib.parse
from pathlib import Path
from typing import Any

from harness.kubernetes.api import Object
from harness.support.mock_http import MockHandler, MockServer

Reply = tuple[int, Any, dict[str, str]]


class ScriptedServer(MockServer):
    """Lists have one object per page. A resource without an entry in `objects` is not found."""

    def __init__(self, **objects: list[Object]) -> None:
        super().__init__(Handler)
        self.objects = objects
        self.requests: list[tuple[str, dict[str, str]]] = []
        # Each is used once, for the next request whose target contains its text.
        self.replies: list[tuple[str, Reply]] = []
        self.forbidden_namespaces: set[str] = set()
        # Bytes for the watch of a resource. None cuts the connection, and b"" ends the response.
        self.events = {name: queue.SimpleQueue[bytes | None]() for name in objects}
        self.lock = threading.Lock()

    def send(self, resource: str, kind: str, body: Object, version: str = "2") -> None:
        self.events[resource].put(event(kind, body, version))

    def watches(self, resource: str) -> list[str]:
        return [query["resourceVersion"] for name, query in self.requests
                if name == resource and "watch" in query]


def stamped(body: Object, version: str) -> Object:
    return {**body, "metadata": {"namespace": "default", **body.get("metadata", {}),
                                 "resourceVersion": version}}


def event(kind: str, body: Object, version: str) -> bytes:
    return json.dumps({"type": kind, "object": stamped(body, version)}).encode() + b"\n"


class Handler(MockHandler):
    server: ScriptedServer
    protocol_version = "HTTP/1.1"

    def do_GET(self) -> None:
        path, _, text = self.path.partition("?")
        resource, query = path.rpartition("/")[2], dict(urllib.parse.parse_qsl(text))
        namespace = path.partition("/namespaces/")[2].partition("/")[0]
        with self.server.lock:
            self.server.requests.append((resource, query))
            scripted = next((one for one in self.server.replies if one[0] in self.path), None)
            if scripted:
                self.server.replies.remove(scripted)
        if scripted:
            self.reply(*scripted[1])
        elif namespace in self.server.forbidden_namespaces:
            self.reply(403, {"message": f"no Role in {namespace}"}, {})
        elif resource not in self.server.objects:
            self.reply(404, {"message": "no such resource"}, {})
        elif "watch" in query:
            self.stream(self.server.events[resource])
        else:
            at, objects = int(query.get("continue", 0)), self.server.objects[resource]
            objects = [body for body in objects
                       if namespace in ("", body["metadata"].get("namespace", "default"))]
            self.reply(200, {
                "kind": "List", "items": [stamped(one, "1") for one in objects[at:at + 1]],
                "metadata": {"resourceVersion": "1",
                             "continue": str(at + 1) if at + 1 < len(objects) else ""}}, {})

    def reply(self, status: int, body: Any, headers: dict[str, str]) -> None:
        self.respond(status, json.dumps(body).encode(), **headers)

    def stream(self, events: queue.SimpleQueue[bytes | None]) -> None:
        self.send_response(200)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        self.close_connection = True
        while (chunk := events.get()) is not None:
            self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
            if not chunk:
                return


def write_kubeconfig(folder: Path, *servers: ScriptedServer, user: object = None) -> str:
    """It is saved as an editor on Windows would."""
    text = json.dumps({
        "current-context": "0", "users": [{"name": "u", "user": user or {"token": "t"}}],
        "contexts": [{"name": str(n), "context": {"cluster": str(n), "user": "u"}}
                     for n in range(len(servers))],
        "clusters": [{"name": str(n), "cluster": {"server": f"http://127.0.0.1:{one.server_port}/"}}
                     for n, one in enumerate(servers)]}, indent=1)
    (folder / "scripted").write_text(text, encoding="utf-8-sig", newline="\r\n")
    return str(folder / "scripted")
