"""Logins by a real OpenID Connect provider; see README.md."""

import subprocess
import tempfile
import urllib.parse
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from harness.support.commands import spawned
from harness.support.http_client import Response
from harness.support.server import Server, wait_until
from system.ldap.certificates import Authority
from system.oidc.browser import Browser
from system.oidc.keycloak import Keycloak
from system.oidc.provider import SECRET, provider_program


class Deployment:
    """A node whose users log in at npm's oidc-provider."""

    def __init__(self, folder: Path, at_the_end: ExitStack) -> None:
        self.folder = folder
        self.authority = Authority(folder, "authority")
        self.other = Authority(folder, "other")
        self.node = Server(name="oidc")
        at_the_end.callback(self.node.close)
        self.callback = self.node.url("/v3/auth/oauth/callback/corp")
        self.issuer = self._begin_provider(self.authority.signs("provider", "IP:127.0.0.1"),
                                           at_the_end)
        self.usual = self.node.args
        self.start()

    def _begin_provider(self, certificate: Path, at_the_end: ExitStack) -> str:
        """Its issuer, once it answers."""
        log = self.folder / "provider.log"
        with log.open("wb") as to:
            provider = at_the_end.enter_context(spawned(
                ["node", provider_program(), certificate, certificate.with_suffix(".key"),
                 self.callback], stdout=subprocess.PIPE, stderr=to, text=True))
        assert provider.stdout
        issuer = provider.stdout.readline().strip()
        assert issuer, log.read_text()
        return issuer

    def start(self, **changed: object) -> None:
        settings = {"issuer-uri": self.issuer, "name": "corp", "client-id": "muster",
                    "client-secret": SECRET, "redirect-uri": self.callback,
                    "roles-claim": "groups", "admin-role": "admins",
                    "ca": self.authority.file, **changed}
        self.node.args = [*self.usual, "--core.auth.enabled=true", *(
            f"--core.auth.plugin.oidc.{name}={value}" for name, value in settings.items())]
        self.node.start()

    def browser(self) -> Browser:
        return Browser(self.authority.file)

    def visit(self, browser: Browser, user: str, **changed: str) -> str:
        """To the provider and back: what the browser is about to ask for."""
        sent = browser.get(self.node.url("/v3/auth/oauth/login/corp"))
        assert sent.status == 302, sent
        parts = urllib.parse.urlsplit(sent.headers["Location"])
        query = dict(urllib.parse.parse_qsl(parts.query)) | changed
        return browser.log_in(parts._replace(query=urllib.parse.urlencode(query)).geturl(),
                              user, self.callback)

    def refused(self, answer: Response, why: str) -> None:
        assert answer.status == 403, answer
        assert "accessToken" not in answer.text and "Authorization" not in answer.headers
        said = self.node.log_tail(1)
        assert why in said, f"the log says {said}"


class KeycloakDeployment(Deployment):
    """The same logins by another provider, which tells names in a claim of their own."""

    def _begin_provider(self, _: Path, at_the_end: ExitStack) -> str:
        provider = Keycloak(self.folder, SECRET, self.callback)
        at_the_end.callback(provider.close)
        provider.wait()
        return provider.issuer

    def start(self, **changed: object) -> None:
        super().start(**{"username-claim": "preferred_username", "scope": "openid profile",
                         **changed})


@pytest.fixture(scope="module")
def npm() -> Iterator[Deployment]:
    with tempfile.TemporaryDirectory(prefix="muster-oidc-") as folder, ExitStack() as stack:
        yield Deployment(Path(folder), stack)


@pytest.fixture(scope="module")
def keycloak() -> Iterator[Deployment]:
    with tempfile.TemporaryDirectory(prefix="muster-oidc-") as folder, ExitStack() as stack:
        yield KeycloakDeployment(Path(folder), stack)


@pytest.fixture(params=["npm", pytest.param("keycloak", marks=pytest.mark.long)])
def sso(request: pytest.FixtureRequest) -> Deployment:
    """The deployment with each provider in turn."""
    return request.getfixturevalue(request.param)


def test_login_grants_the_roles_of_the_provider(sso: Deployment) -> None:
    listed = sso.browser().get(sso.node.url("/v3/auth/oauth/providers")).json
    assert listed["providers"] == [
        {"name": "corp", "loginUrl": sso.node.url("/v3/auth/oauth/login/corp")}], listed
    for user, is_admin, status in (("ann", False, 403), ("boss", True, 200)):
        browser = sso.browser()
        answer = browser.get(sso.visit(browser, user))
        assert answer.status == 200, answer
        who = answer.json
        assert (who["username"], who["globalAdmin"]) == (f"oauth_corp_{user}", is_admin), who
        users = browser.get(sso.node.url(
            "/v3/auth/user/list?pageNo=1&pageSize=9&accessToken=" + who["accessToken"]))
        assert users.status == status, users
    admin = who["accessToken"]

    def is_recorded() -> bool:
        response = sso.browser().get(sso.node.url(
            f"/v3/console/audit/logs?operator=oauth_corp_ann&accessToken={admin}"))
        assert response.status == 200, response
        return "LOGIN" in response.text
    wait_until(is_recorded, 10, "the audit log has the login")


def test_login_survives_a_restart(sso: Deployment) -> None:
    """A login goes on though the node that began it is another process now."""
    browser = sso.browser()
    back = sso.visit(browser, "ann")
    sso.node.kill9()
    sso.node.start()
    assert browser.get(back).status == 200


def test_another_browser_cannot_complete_a_login(sso: Deployment) -> None:
    """Who did not begin a login cannot end it, and nobody can twice."""
    browser, other = sso.browser(), sso.browser()
    back = sso.visit(browser, "ann")
    sso.visit(other, "boss")
    sso.refused(other.get(back), "(state)")
    sso.refused(sso.browser().get(back), "no valid login cookie")
    sso.refused(browser.get(back.replace("state=", "state=x")), "(state)")
    assert browser.get(back).status == 200


def test_wrong_nonce(sso: Deployment) -> None:
    browser = sso.browser()
    sso.refused(browser.get(sso.visit(browser, "ann", nonce="another")), "(nonce)")


def test_key_rotation(npm: Deployment) -> None:
    """Each is of another kind. Unknown ones are asked for once a minute, or by a new
    process."""
    browser = npm.browser()
    for _ in range(3):
        browser.get(f"{npm.issuer}/rotate", {"now": "yes"})
        assert browser.get(npm.visit(browser, "ann")).status == 200
        npm.node.kill9()
        npm.node.start()
        assert browser.get(npm.visit(browser, "ann")).status == 200


def test_wrong_certificate(npm: Deployment) -> None:
    npm.node.stop()
    npm.start(ca=npm.other.file)
    answer = npm.browser().get(npm.node.url("/v3/auth/oauth/login/corp"))
    assert answer.status == 503, answer
    assert "certificate verification failed" in npm.node.log_tail(1), npm.node.log_tail(1)


def test_log_has_no_secrets(sso: Deployment) -> None:
    log = sso.node.log_text()
    for secret in (SECRET, "eyJ", "code=", "muster_oidc_corp="):
        assert secret not in log, f"the log has {secret}"
