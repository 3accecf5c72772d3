"""Consul logins with an auth method whose keys the node has to download."""

import base64
import gzip
import json

from apis.consul.acls import MANAGEMENT, SETTINGS, Issuer
from harness.support.commands import run
from harness.support.consul_api import consul_node
from harness.support.mock_http import MockHandler, MockServer


def _key_set(issuer: Issuer) -> str:
    modulus = run("openssl", "rsa", "-pubin", "-noout", "-modulus",
                  input="".join(issuer.config["JWTValidationPubKeys"])).split("=")[1]
    encoded = base64.urlsafe_b64encode(bytes.fromhex(modulus)).rstrip(b"=").decode()
    return json.dumps({"keys": [{"kty": "RSA", "n": encoded, "e": "AQAB"}]})


def test_consul_downloads_keys() -> None:
    issuer = Issuer()
    files = {"/": b"<html></html>", "/keys": _key_set(issuer).encode()}

    class Provider(MockHandler):
        def do_GET(self) -> None:
            if self.path.startswith("/to/"):
                self.respond(301, Location=self.path.removeprefix("/to/"))
            elif self.path == "/gzip/keys":
                self.respond(200, gzip.compress(files["/keys"]), **{"Content-Encoding": "gzip"})
            else:
                self.respond(200 if self.path in files else 404, files.get(self.path, b""))

    with (MockServer(Provider) as provider,
          consul_node("consul-jwks",
                      {**SETTINGS, "consul.check-networks": "127.0.0.1/32"}) as (_, ports)):
        url = f"http://{provider.address}"
        files["/.well-known/openid-configuration"] = json.dumps(
            {"jwks_uri": url + "/keys"}).encode()
        moved = f"{url}/to/http://{{}}:{provider.port}/keys"
        admin = ports.api.but(token=MANAGEMENT)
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
