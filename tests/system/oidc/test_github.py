"""Logins at two mock GitHub servers, on one node that also has an OpenID Connect provider."""

import contextlib
import dataclasses
import signal
from collections.abc import Iterator
from pathlib import Path

import pytest

from harness.support import http_client
from harness.support.assertions import becomes, same
from harness.support.http_client import fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server
from system.oidc.github import PUBLIC_URL, SECRET, Account, GitHub, Reply, log_in

PASSWORD = "Of-this-server1"
ACCOUNTS = {"core.auth.enabled": "true", "security.initial-admin-password": PASSWORD,
            "storage.partitions": "1"}
ALL_ROLES = {"ROLE_ADMIN", "staff", "shop-app"}


@dataclasses.dataclass(frozen=True)
class Deployment:
    node: Server
    github: GitHub
    enterprise: GitHub
    secret_file: Path
    admin_token: str

    def roles_of(self, user: str) -> set[str]:
        page = fetch("GET", self.node.url("/v3/auth/role/list?pageNo=1&pageSize=99"),
                     token=self.admin_token).ok().json["data"]
        return {row["role"] for row in page["pageItems"] if row["username"] == user}

    def warnings(self) -> str:
        status = fetch("GET", self.node.url("/muster/v1/cluster/status", ""),
                       token=self.admin_token).ok().json
        return " ".join(warning["message"] for member in status["figures"]
                        for warning in member.get("warnings", [])
                        if warning["code"] == "external_system_failing")


@pytest.fixture(scope="module")
def sso(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Deployment]:
    secret_file = tmp_path_factory.mktemp("github") / "secret"
    secret_file.write_text(SECRET)
    github, enterprise = GitHub(), GitHub("/api/v3")
    with github, enterprise:
        settings = {
            **ACCOUNTS, "core.auth.oauth.active-providers": "github,ghes",
            "core.auth.plugin.oidc.issuer-uri": github.url,
            "core.auth.plugin.oidc.client-id": "unused",
            "core.auth.plugin.oidc.client-secret": "unused",
            "core.auth.plugin.oidc.redirect-uri": f"{PUBLIC_URL}/v3/auth/oauth/callback/oidc",
            **github.settings("github", {
                "allowed-organizations": "ACME", "allowed-teams": "partner/on-call",
                "admin-role": "acme/Platform", "role-mapping": "acme:staff;acme/shop:shop-app"}),
            **enterprise.settings("ghes", {
                "allowed-organizations": "acme", "client-secret": SECRET})}
        variables = {"MUSTER_CORE_AUTH_OAUTH_PROVIDERS_GITHUB_CLIENT_SECRET_FILE": str(secret_file)}
        with Server(name="github", settings=settings, env=variables, ready_s=60) as node:
            yield Deployment(node, github, enterprise, secret_file,
                             http_client.log_in(node, "nacos", PASSWORD))
            log = node.log_text()
            assert SECRET not in log and "gho_" not in log


def administrator(user_id: int) -> Account:
    """The organization and the teams that count are on the second page."""
    return Account(user_id, [*(f"other-{number}" for number in range(100)), "Acme"],
                   [*(f"Acme/team-{number}" for number in range(100)),
                    "Acme/platform", "Acme/shop"])


def test_start_needs_an_allowed_organization_or_team() -> None:
    github = GitHub()
    with github, contextlib.closing(Server(name="github", settings={
            **ACCOUNTS, "core.auth.oauth.active-providers": "github",
            **github.settings("github", {"client-secret": SECRET})})) as node:
        assert node.start(wait=False).process.wait(60) != 0
        assert "providers.github.allowed-organizations: is missing" in node.log_text()


def test_all_providers_are_offered(sso: Deployment) -> None:
    listed = fetch("GET", sso.node.url("/v3/auth/oauth/providers")).ok().json["providers"]
    same(listed, [{"name": name, "loginUrl": f"{PUBLIC_URL}/v3/auth/oauth/login/{name}"}
                  for name in ("oidc", "github", "ghes")])


def test_roles_follow_organizations_and_teams(sso: Deployment) -> None:
    sso.github.accounts["boss"] = account = administrator(1)
    assert log_in(sso.node, "github", "boss").ok().json["globalAdmin"]
    same(sso.roles_of("oauth_github_1"), ALL_ROLES)
    account.teams.remove("Acme/platform")
    assert not log_in(sso.node, "github", "boss").ok().json["globalAdmin"]
    same(sso.roles_of("oauth_github_1"), {"staff", "shop-app"})


def test_only_allowed_members_log_in(sso: Deployment) -> None:
    sso.github.accounts |= {
        "guest": Account(2, ["partner"], ["partner/on-call"]),
        "colleague": Account(3, ["partner"], ["partner/sales"]),
        "stranger": Account(4, ["acme-fans"], ["acme-fans/on-call", "acme-fans/acme"])}
    same([log_in(sso.node, "github", login).status for login in ("guest", "colleague", "stranger")],
         [200, 403, 403])
    same(log_in(sso.node, "github", "guest", code_challenge="another").status, 403)
    becomes(sso.warnings, "")


def test_account_belongs_to_the_id_at_one_provider(sso: Deployment) -> None:
    def user_of(provider: str, login: str) -> tuple[str, bool]:
        user = log_in(sso.node, provider, login).ok().json
        return user["username"], user["globalAdmin"]

    accounts = sso.github.accounts
    accounts["ann"] = administrator(5)
    same(user_of("github", "ann"), ("oauth_github_5", True))
    accounts["anna"], accounts["ann"] = accounts["ann"], Account(6, ["acme"])
    same(user_of("github", "anna"), ("oauth_github_5", True))
    same(user_of("github", "ann"), ("oauth_github_6", False))
    sso.enterprise.accounts["anna"] = administrator(5)
    same(user_of("ghes", "anna"), ("oauth_ghes_5", False))


def test_incomplete_lists_change_no_roles_and_leak_no_token(sso: Deployment) -> None:
    received: list[str] = []

    class OtherHost(MockHandler):
        def do_GET(self) -> None:
            received.append(self.path)
            self.respond(200, b"[]")

    sso.github.accounts["eve"] = administrator(7)
    log_in(sso.node, "github", "eve").ok()
    same(log_in(sso.node, "github", "eve", scope="gist").status, 403)
    with MockServer(OtherHost, "127.0.0.2") as other:
        elsewhere = f"http://{other.address}/user/teams"
        faults: list[tuple[Reply, int]] = [
            ((200, b"[]", {"X-GitHub-SSO": "partial-results; organizations=1"}), 403),
            ((500, b"", {}), 503), ((403, b"{}", {"X-RateLimit-Remaining": "0"}), 503),
            ((200, b'[{"slug": "shop"', {}), 503), ((200, b'[{"slug": "shop"}]', {}), 503),
            ((307, b"", {"Location": elsewhere}), 503),
            ((200, b"[]", {"Link": f'<{elsewhere}>; rel="next"'}), 503)]
        try:
            for reply, status in faults:
                sso.github.faults["/user/teams", 2] = reply
                same((reply, log_in(sso.node, "github", "eve").status), (reply, status))
                same(sso.roles_of("oauth_github_7"), ALL_ROLES)
        finally:
            sso.github.faults.clear()
    same(received, [])
    becomes(lambda: "the login provider github: GitHub's link" in sso.warnings(), True)
    log_in(sso.node, "github", "eve").ok()
    becomes(sso.warnings, "")


def test_secret_reloads_and_other_providers_keep_working(sso: Deployment) -> None:
    sso.github.accounts["bob"] = sso.enterprise.accounts["bob"] = Account(8, ["acme"])
    sso.github.secret = f"new-{SECRET}"
    same(log_in(sso.node, "github", "bob").status, 503)
    log_in(sso.node, "ghes", "bob").ok()
    becomes(lambda: "github: GitHub refused the client ID" in sso.warnings(), True)
    sso.secret_file.write_text(sso.github.secret)
    sso.node.process.send_signal(signal.SIGHUP)
    sso.node.wait_for_log("reloaded settings")
    log_in(sso.node, "github", "bob").ok()
    log_in(sso.node, "ghes", "bob").ok()
    becomes(sso.warnings, "")
