"""Consul logins with an auth method whose keys the node has to download."""

import base64
import functools
import http.server
import json
import subprocess
import tempfile
import threading
from pathlib import Path

from consul.acls import MANAGEMENT, SETTINGS, Issuer

from support.consul_api import consul_node


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


def _key_set(issuer: Issuer) -> str:
    modulus = subprocess.run(
        ["openssl", "rsa", "-pubin", "-noout", "-modulus"], text=True, capture_output=True,
        input="".join(issuer.config["JWTValidationPubKeys"]),
        check=True).stdout.split("=")[1]
    encoded = base64.urlsafe_b64encode(bytes.fromhex(modulus)).rstrip(b"=").decode()
    return json.dumps({"keys": [{"kty": "RSA", "n": encoded, "e": "AQAB"}]})


def consul_downloads_keys() -> None:
    issuer = Issuer()
    with (tempfile.TemporaryDirectory() as folder,
          http.server.HTTPServer(("127.0.0.1", 0),
                                 functools.partial(QuietFiles, directory=folder)) as files,
          consul_node("consul-jwks", SETTINGS) as (_, ports)):
        threading.Thread(target=files.serve_forever, args=(0.02,), daemon=True).start()
        url = f"http://127.0.0.1:{files.server_port}"
        Path(folder, "keys").write_text(_key_set(issuer))
        Path(folder, ".well-known").mkdir()
        Path(folder, ".well-known/openid-configuration").write_text(
            json.dumps({"jwks_uri": url + "/keys"}))
        admin = ports.api.but(token=MANAGEMENT)
        try:
            for name, source, status in (("direct", {"JWKSURL": url + "/keys"}, 200),
                                         ("discovered", {"OIDCDiscoveryURL": url + "/"}, 200),
                                         ("missing", {"OIDCDiscoveryURL": url + "/none"}, 500)):
                admin.put("/v1/acl/auth-method", {
                    "Name": name, "Type": "jwt",
                    "Config": {**source, "BoundIssuer": "tests", "BoundAudiences": ["muster"]}})
                admin.put("/v1/acl/binding-rule",
                          {"AuthMethod": name, "BindType": "service", "BindName": "web"})
                answer = ports.api.call("POST", "/v1/acl/login",
                                        {"AuthMethod": name, "BearerToken": issuer.jwt()})
                assert answer.status == status, f"{name}: {answer}"
            assert "HTTP status 404" in answer.text, answer
        finally:
            files.shutdown()
