"""Settings, tokens and JWTs for nodes whose ACLs deny by default."""

import base64
import json
import subprocess
import time
from pathlib import Path
from typing import Any

from apis.consul.consul_cluster import ConsulCluster
from clients.consul.programs import scratch

MANAGEMENT = "7d1f6c0e-52b3-4a8e-9c47-0e5a3b9d2f61"
SETTINGS = {"consul.acl.enabled": "true", "consul.acl.default-policy": "deny",
            "consul.acl.tokens.initial-management": MANAGEMENT}


def _openssl(*words: str | Path, given: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *words], input=given, capture_output=True, check=True).stdout


def _encoded(part: Any) -> bytes:
    raw = part if isinstance(part, bytes) else json.dumps(part).encode()
    return base64.urlsafe_b64encode(raw).rstrip(b"=")


class Issuer:
    def __init__(self) -> None:
        self._key = _openssl("genrsa", "2048")
        self.config = {
            "JWTValidationPubKeys": [_openssl("pkey", "-pubout", given=self._key).decode()],
            "BoundIssuer": "tests", "BoundAudiences": ["muster"], "ClaimMappings": {"team": "team"}}

    def jwt(self, alg: str = "RS256", **claims: object) -> str:
        usual = {"iss": "tests", "aud": "muster", "sub": "somebody", "team": "blue",
                 "nbf": int(time.time()) - 7200, "exp": int(time.time()) + 3600}
        text = _encoded({"alg": alg, "typ": "JWT"}) + b"." + _encoded({**usual, **claims})
        with scratch() as folder:
            (folder / "key").write_bytes(self._key)
            signature = _openssl("dgst", "-sha256", "-sign", folder / "key", given=text)
        return (text + b"." + _encoded(b"" if alg == "none" else signature)).decode()


def token_with(cluster: ConsulCluster, name: str, rules: str) -> Any:
    """Known at all nodes; its one policy has that name."""
    cluster.apis[0].put("/v1/acl/policy", {"Name": name, "Rules": rules})
    token = cluster.apis[0].put("/v1/acl/token", {"Policies": [{"Name": name}]})
    known(cluster, token, True)
    return token


def known(cluster: ConsulCluster, token: Any, is_known: bool) -> None:
    cluster.everywhere(
        lambda api: api.but(token=token["SecretID"]).call("GET", "/v1/acl/token/self").status,
        200 if is_known else 403)
