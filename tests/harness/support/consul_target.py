"""Something for health checks, scrapers and proxies to call."""

from harness.support.mock_http import MockHandler, MockServer


class _Handler(MockHandler):
    server: Target

    def do_GET(self) -> None:
        self.read_body()
        self.server.calls.append((self.command, self.path, dict(self.headers)))
        self.respond(self.server.status, self.server.body)

    do_POST = do_GET


class Target(MockServer):
    """Answers everything with `status` and `body`, until the end of its block."""

    def __init__(self, host: str = "127.0.0.1", body: bytes = b"fine") -> None:
        super().__init__(_Handler, host)
        self.status, self.body = 200, body
        self.calls: list[tuple[str, str, dict[str, str]]] = []

    def handle_error(self, *_: object, **__: object) -> None:
        pass  # callers get killed
