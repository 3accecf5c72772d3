"""Base classes for the HTTP servers that tests run on loopback."""

import http.server
import ssl
import threading


class MockHandler(http.server.BaseHTTPRequestHandler):
    def read_body(self) -> bytes:
        return self.rfile.read(int(self.headers.get("Content-Length", 0)))

    def respond(self, status: int, body: bytes = b"", **headers: str) -> None:
        self.send_response(status)
        for name, value in {"Content-Length": str(len(body)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object, **__: object) -> None:
        pass


class MockServer(http.server.ThreadingHTTPServer):
    """Serves on a free port from its construction to the end of its `with` block."""

    request_queue_size = 128

    def __init__(self, handler: type[MockHandler], host: str = "127.0.0.1",
                 tls: ssl.SSLContext | None = None) -> None:
        super().__init__((host, 0), handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.port = self.server_port = int(self.socket.getsockname()[1])
        self.address = f"{host}:{self.port}"
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def server_bind(self) -> None:
        self.socket.bind(self.server_address)  # the base class would ask a resolver for its name

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()
