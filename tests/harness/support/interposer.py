"""An HTTP proxy that lets a test act between two requests of a client."""

import contextlib
import http.client
import http.server
import threading
from collections.abc import Callable, Iterator


@contextlib.contextmanager
def interposed(address: str, before: Callable[[str], object],
               rewrite: Callable[[bytes], bytes] = bytes) -> Iterator[str]:
    """Yields an address that forwards to `address`. `before` gets each request's method and
    target, and `rewrite` each response's body."""
    class Forwarder(http.server.BaseHTTPRequestHandler):
        def forward(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            before(f"{self.command} {self.path}")
            with contextlib.closing(http.client.HTTPConnection(address)) as node:
                node.request(self.command, self.path, body, dict(self.headers))
                response = node.getresponse()
                content = rewrite(response.read())
                self.wfile.write(b"HTTP/1.0 %d -\r\n\r\n" % response.status + content)

        do_GET = do_PUT = do_POST = do_DELETE = forward  # noqa: N815

    with http.server.HTTPServer(("127.0.0.1", 0), Forwarder) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
