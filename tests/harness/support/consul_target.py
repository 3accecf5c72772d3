"""Something for health checks, scrapers and proxies to call."""

import http.server
import threading


class _Handler(http.server.BaseHTTPRequestHandler):
    server: "Target"

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.calls.append((self.command, self.path, dict(self.headers)))
        self.send_response(self.server.status)
        self.send_header("Content-Length", str(len(self.server.body)))
        self.end_headers()
        self.wfile.write(self.server.body)

    do_POST = do_GET

    def log_message(self, *_: object, **__: object) -> None:
        pass


class Target(http.server.ThreadingHTTPServer):
    """Answers everything with `status` and `body`, until the end of its block."""

    request_queue_size = 128

    def __init__(self, host: str = "127.0.0.1", body: bytes = b"fine") -> None:
        super().__init__((host, 0), _Handler)
        self.status, self.body = 200, body
        self.calls: list[tuple[str, str, dict[str, str]]] = []
        self.port: int = self.socket.getsockname()[1]
        self.address = f"{host}:{self.port}"
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def server_bind(self) -> None:
        self.socket.bind(self.server_address)  # the base class would ask a resolver for its name

    def handle_error(self, *_: object, **__: object) -> None:
        pass  # callers get killed

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
