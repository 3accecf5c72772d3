"""Consul logins with an auth method whose keys the node has to download."""

import base64
import functools
import gzip
import http.server
import json
import subprocess
import tempfile
import threading
from pathlib import Path

from apis.consul.acls import MANAGEMENT, SETTINGS, Issuer
from harness.support.consul_api import consul_node


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        """`/to/URL` redirects, and `/gzip/FILE` compresses."""
        if self.path.startswith("/to/"):
            self.send_response(301)
            self.send_header("Location", self.path.removeprefix("/to/"))
            self.end_headers()
        elif self.path.startswith("/gzip/"):
            self.send_response(200)
            self.send_header("Content-Encoding", "gzip")
            self.end_headers()
            file = Path(self.directory, self.path.removeprefix("/gzip/"))
            self.wfile.write(gzip.compress(file.read_bytes()))
        else:
            super().do_GET()

    def log_message(self, *_: object) -> None:
        pass


def _key_set(issuer: Issuer) -> str:
    modulus = subprocess.run(
        ["openssl", "rsa", "-pubin", "-noout", "-modulus"], text=True, capture_output=True,
        input="".join(issuer.config["JWTValidationPubKeys"]),
        check=True).stdout.split("=")[1]
    encoded = base64.urlsafe_b64encode(bytes.fromhex(modulus)).rstrip(b"=").decode()
    return json.dumps({"keys": [{"kty": "RSA", "n": encoded, "e": "AQAB"}]})


def test_consul_downloads_keys() -> None:
    issuer = Issuer()
    with (tempfile.TemporaryDirectory() as folder,
          http.server.HTTPServer(("127.0.0.1", 0),
                                 functools.partial(QuietFiles, directory=folder)) as files,
          consul_node("consul-jwks",
                      {**SETTINGS, "consul.check-networks": "127.0.0.1/32"}) as (_, ports)):
        threading.Thread(target=files.serve_forever, args=(0.02,), daemon=True).start()
        url = f"http://127.0.0.1:{files.server_port}"
        Path(folder, "keys").write_text(_key_set(issuer))
        Path(folder, ".well-known").mkdir()
        Path(folder, ".well-known/openid-configuration").write_text(
            json.dumps({"jwks_uri": url + "/keys"}))
        moved = f"{url}/to/http://{{}}:{files.server_port}/keys"
        admin = ports.api.but(token=MANAGEMENT)
        try:
            for name, source, error in (
                    ("direct", {"JWKSURL": url + "/keys"}, ""),
                    ("discovered", {"OIDCDiscoveryURL": url + "/"}, ""),
                    ("compressed", {"JWKSURL": url + "/gzip/keys"}, ""),
                    ("moved", {"JWKSURL": moved.format("localhost")}, ""),
                    ("outside", {"JWKSURL": moved.format("127.0.0.2")}, "allowed network"),
                    ("page", {"JWKSURL": url + "/"}, "JSON document"),
                    ("missing", {"OIDCDiscoveryURL": url + "/none"}, "HTTP status 404")):
                admin.put("/v1/acl/auth-method", {
                    "Name": name, "Type": "jwt",
                    "Config": {**source, "BoundIssuer": "tests", "BoundAudiences": ["muster"]}})
                admin.put("/v1/acl/binding-rule",
                          {"AuthMethod": name, "BindType": "service", "BindName": "web"})
                answer = ports.api.call("POST", "/v1/acl/login",
                                        {"AuthMethod": name, "BearerToken": issuer.jwt()})
                assert answer.status == (500 if error else 200), f"{name}: {answer}"
                assert error in answer.text, f"{name}: {answer}"
        finally:
            files.shutdown()
