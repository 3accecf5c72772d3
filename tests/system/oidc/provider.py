"""The program and the client secret of the OpenID Connect provider from npm."""

from pathlib import Path

from clients.support import packages

HERE = Path(__file__).parent
SECRET = "known to two"


def provider_program() -> Path:
    return packages.node_modules("oidc", HERE, HERE / "provider.mjs").with_name("provider.mjs")
