#!/usr/bin/env python3
"""Logins by a real OpenID Connect provider; see README.md."""

import json
import os
import subprocess
import sys
import tempfile
import urllib.parse
from contextlib import ExitStack
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests"))

from clients.harness import packages
from harness.support.checks import run_checks
from harness.support.server import Server, wait_until
from system.ldap.certificates import Authority
from system.oidc.browser import Answer, Browser
from system.oidc.consul_login import consul_downloads_keys
from system.oidc.keycloak import Keycloak

HERE = Path(__file__).parent
SECRET = "known to two"


def provider_program() -> Path:
    return packages.node_modules("oidc", HERE, HERE / "provider.mjs").with_name("provider.mjs")


class Suite:
    """The checks. Each is a method without arguments that raises AssertionError."""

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
        self._start()

    def _begin_provider(self, certificate: Path, at_the_end: ExitStack) -> str:
        """Its issuer, once it answers."""
        log = self.folder / "provider.log"
        with log.open("wb") as to:
            self.provider = subprocess.Popen(
                ["node", provider_program(), certificate, certificate.with_suffix(".key"),
                 self.callback], stdout=subprocess.PIPE, stderr=to, text=True)
        at_the_end.callback(self._stop_provider)
        assert self.provider.stdout
        issuer = self.provider.stdout.readline().strip()
        assert issuer, log.read_text()
        return issuer

    def _stop_provider(self) -> None:
        self.provider.kill()
        self.provider.wait()
        assert self.provider.stdout
        self.provider.stdout.close()

    def _start(self, **changed: object) -> None:
        settings = {"issuer-uri": self.issuer, "name": "corp", "client-id": "muster",
                    "client-secret": SECRET, "redirect-uri": self.callback,
                    "roles-claim": "groups", "admin-role": "admins",
                    "ca": self.authority.file, **changed}
        self.node.args = [*self.usual, "--core.auth.enabled=true", *(
            f"--core.auth.plugin.oidc.{name}={value}" for name, value in settings.items())]
        self.node.start()

    def _browser(self) -> Browser:
        return Browser(self.authority.file)

    def _visit(self, browser: Browser, user: str, **changed: str) -> str:
        """To the provider and back: what the browser is about to ask for."""
        sent = browser.get(self.node.url("/v3/auth/oauth/login/corp"))
        assert sent.status == 302, sent
        parts = urllib.parse.urlsplit(sent.headers["Location"])
        query = dict(urllib.parse.parse_qsl(parts.query)) | changed
        return browser.log_in(parts._replace(query=urllib.parse.urlencode(query)).geturl(),
                              user, self.callback)

    def _refused(self, answer: Answer, why: str) -> None:
        assert answer.status == 403, answer
        assert "accessToken" not in answer.body and "Authorization" not in answer.headers
        said = self.node.log_tail(1)
        assert why in said, f"the log says {said}"

    # -- the checks ---------------------------------------------------------------

    def log_in(self) -> None:
        listed = json.loads(self._browser().get(self.node.url("/v3/auth/oauth/providers")).body)
        assert listed["providers"] == [
            {"name": "corp", "loginUrl": self.node.url("/v3/auth/oauth/login/corp")}], listed
        for user, is_admin, status in (("ann", False, 403), ("boss", True, 200)):
            browser = self._browser()
            answer = browser.get(self._visit(browser, user))
            assert answer.status == 200, answer
            who = json.loads(answer.body)
            assert (who["username"], who["globalAdmin"]) == (f"oauth_corp_{user}", is_admin), who
            users = browser.get(self.node.url(
                "/v3/auth/user/list?pageNo=1&pageSize=9&accessToken=" + who["accessToken"]))
            assert users.status == status, users
        admin = who["accessToken"]

        def is_recorded() -> bool:
            response = self._browser().get(self.node.url(
                f"/v3/console/audit/logs?operator=oauth_corp_ann&accessToken={admin}"))
            assert response.status == 200, response
            return "LOGIN" in response.body
        wait_until(is_recorded, 10, "the audit log has the login")

    def kept_by_the_browser(self) -> None:
        """A login goes on though the node that began it is another process now."""
        browser = self._browser()
        back = self._visit(browser, "ann")
        self.node.kill9()
        self.node.start()
        assert browser.get(back).status == 200

    def strangers(self) -> None:
        """Who did not begin a login cannot end it, and nobody can twice."""
        browser, other = self._browser(), self._browser()
        back = self._visit(browser, "ann")
        self._visit(other, "boss")
        self._refused(other.get(back), "(state)")
        self._refused(self._browser().get(back), "no valid login cookie")
        self._refused(browser.get(back.replace("state=", "state=x")), "(state)")
        assert browser.get(back).status == 200

    def wrong_nonce(self) -> None:
        browser = self._browser()
        self._refused(browser.get(self._visit(browser, "ann", nonce="another")), "(nonce)")

    def new_keys(self) -> None:
        """Each is of another kind. Unknown ones are asked for once a minute, or by a new
        process."""
        browser = self._browser()
        for _ in range(3):
            browser.get(f"{self.issuer}/rotate", {"now": "yes"})
            assert browser.get(self._visit(browser, "ann")).status == 200
            self.node.kill9()
            self.node.start()
            assert browser.get(self._visit(browser, "ann")).status == 200

    def wrong_certificate(self) -> None:
        self.node.stop()
        self._start(ca=self.other.file)
        answer = self._browser().get(self.node.url("/v3/auth/oauth/login/corp"))
        assert answer.status == 503, answer
        assert "certificate verification failed" in self.node.log_tail(1), self.node.log_tail(1)

    def no_secrets(self) -> None:
        log = self.node.log_text()
        for secret in (SECRET, "eyJ", "code=", "muster_oidc_corp="):
            assert secret not in log, f"the log has {secret}"


class KeycloakSuite(Suite):
    """The same logins by another provider, which tells names in a claim of their own."""

    def _begin_provider(self, _: Path, at_the_end: ExitStack) -> str:
        provider = Keycloak(self.folder, SECRET, self.callback)
        at_the_end.callback(provider.close)
        provider.wait()
        return provider.issuer

    def _start(self, **changed: object) -> None:
        super()._start(**{"username-claim": "preferred_username", "scope": "openid profile",
                          **changed})


def main() -> int:
    with tempfile.TemporaryDirectory(prefix="muster-oidc-") as folder, ExitStack() as at_the_end:
        suite = Suite(Path(folder), at_the_end)
        checks = [suite.log_in, suite.kept_by_the_browser, suite.strangers, suite.wrong_nonce,
                  suite.new_keys, suite.wrong_certificate, suite.no_secrets, consul_downloads_keys]
        if os.environ.get("MUSTER_TEST_LONG", "0") != "0":
            large = KeycloakSuite(Path(folder), at_the_end)
            checks += [large.log_in, large.kept_by_the_browser, large.strangers,
                       large.wrong_nonce, large.no_secrets]
        return run_checks(checks)


if __name__ == "__main__":
    sys.exit(main())
