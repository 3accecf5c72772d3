"""A real Keycloak on loopback, with a realm of two users: boss is one of the admins."""

import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

from clients.support import jvm, packages
from harness.support.http_client import fetch
from harness.support.server import free_port, wait_until

VERSION = "26.7.3"
READY_S = 300
REALM = "muster"


def _environment() -> dict[str, str]:
    return {**os.environ, "JAVA_OPTS": " ".join([*jvm.SHORT_RUN, "-Xmx512m"])}


def install() -> Path:
    """Returns Keycloak's folder after its build, which it would otherwise repeat at each start."""
    def put(to: Path) -> None:
        artifact = f"org.keycloak:keycloak-quarkus-dist:{VERSION}:tar.gz"
        packages.maven(to, "dependency:copy", f"-Dartifact={artifact}", f"-DoutputDirectory={to}")
        packed = to / f"keycloak-quarkus-dist-{VERSION}.tar.gz"
        packages.run(["tar", "-xzf", packed], to)
        packed.unlink()
        packages.run([to / f"keycloak-{VERSION}/bin/kc.sh", "build", "--db=dev-mem"], to,
                     _environment())

    return packages.once("keycloak", [VERSION], put) / f"keycloak-{VERSION}"


def _user(name: str, roles: list[str]) -> dict[str, Any]:
    return {"username": name, "enabled": True, "email": f"{name}@example.test",
            "emailVerified": True, "firstName": name, "lastName": name, "realmRoles": roles,
            "credentials": [{"type": "password", "value": "any"}]}


def _realm(secret: str, redirect_uri: str) -> dict[str, Any]:
    roles_in_id_token = {
        "name": "groups", "protocol": "openid-connect",
        "protocolMapper": "oidc-usermodel-realm-role-mapper",
        "config": {"claim.name": "groups", "multivalued": "true", "jsonType.label": "String",
                   "id.token.claim": "true"}}
    return {"realm": REALM, "enabled": True, "sslRequired": "none",
            "roles": {"realm": [{"name": "admins"}]},
            "users": [_user("ann", []), _user("boss", ["admins"])],
            "clients": [{"clientId": "muster", "enabled": True, "secret": secret,
                         "redirectUris": [redirect_uri],
                         "protocolMappers": [roles_in_id_token],
                         "attributes": {"pkce.code.challenge.method": "S256"}}]}


class Keycloak:
    def __init__(self, folder: Path, secret: str, redirect_uri: str) -> None:
        # Keycloak writes into its own folder.
        home = shutil.copytree(install(), folder / "keycloak")
        port = free_port()
        self._url = f"http://127.0.0.1:{port}"
        self.issuer = f"{self._url}/realms/{REALM}"
        imported = home / "data/import"
        imported.mkdir(parents=True, exist_ok=True)
        (imported / "muster.json").write_text(json.dumps(_realm(secret, redirect_uri)))
        self.log = folder / "keycloak.log"
        with self.log.open("wb") as log:
            self._process = subprocess.Popen(
                [home / "bin/kc.sh", "start", "--optimized", "--cache=local",
                 "--http-enabled=true", "--http-host=127.0.0.1",
                 f"--http-port={port}", f"--hostname={self._url}",
                 "--import-realm"],
                cwd=folder, stdout=log, stderr=log,
                env={**_environment(), "KC_BOOTSTRAP_ADMIN_USERNAME": "admin",
                     "KC_BOOTSTRAP_ADMIN_PASSWORD": "admin"})

    def wait(self) -> None:
        def is_ready() -> bool:
            assert self._process.poll() is None, self.log.read_text()[-2000:]
            url = f"{self.issuer}/.well-known/openid-configuration"
            try:
                return fetch("GET", url, timeout_s=5).status == 200
            except OSError:
                return False
        wait_until(is_ready, READY_S, "Keycloak is ready", pause_s=0.5)

    def close(self) -> None:
        self._process.terminate()
        try:
            self._process.wait(20)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
