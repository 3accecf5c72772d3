"""A mock of GitHub's OAuth and REST endpoints that follows GitHub's documentation."""

import base64
import dataclasses
import hashlib
import json
import math
import secrets
import urllib.parse

from harness.support.http_client import Response, fetch
from harness.support.mock_http import MockHandler, MockServer
from harness.support.server import Server

CLIENT_ID = "muster"
SECRET = "secret-of-the-oauth-app"
# Browsers would use this address. `log_in` sends the callback to the node instead.
PUBLIC_URL = "http://127.0.0.1:9/nacos"
# A status, a body and headers.
Reply = tuple[int, bytes, dict[str, str]]


@dataclasses.dataclass
class Account:
    id: int
    organizations: list[str] = dataclasses.field(default_factory=list)
    # Each has the form ORGANIZATION/SLUG.
    teams: list[str] = dataclasses.field(default_factory=list)


class GitHub(MockServer):
    """For GitHub Enterprise Server, `api_path` is /api/v3."""

    def __init__(self, api_path: str = "") -> None:
        self.api_path = api_path
        self.secret = SECRET
        self.accounts: dict[str, Account] = {}
        # These replace pages of the API, by path and page number.
        self.faults: dict[tuple[str, int], Reply] = {}
        # The parameters of the authorization that each code and token belongs to.
        self.codes: dict[str, dict[str, str]] = {}
        self.tokens: dict[str, dict[str, str]] = {}
        super().__init__(_Handler)
        self.url = f"http://{self.address}"

    def settings(self, name: str, more: dict[str, str]) -> dict[str, str]:
        """The settings of a provider at this server, without the client secret."""
        own = {"provider-type": "github", "client-id": CLIENT_ID,
               "redirect-uri": f"{PUBLIC_URL}/v3/auth/oauth/callback/{name}",
               "authorize-endpoint": f"{self.url}/login/oauth/authorize",
               "token-endpoint": f"{self.url}/login/oauth/access_token",
               "userinfo-endpoint": f"{self.url}{self.api_path}/user", **more}
        return {f"core.auth.oauth.providers.{name}.{key}": value for key, value in own.items()}


class _Handler(MockHandler):
    @property
    def github(self) -> GitHub:
        assert isinstance(self.server, GitHub)
        return self.server

    def do_GET(self) -> None:
        path, _, query = self.path.partition("?")
        parameters = dict(urllib.parse.parse_qsl(query))
        grant = self.github.tokens.get(
            self.headers.get("Authorization", "").removeprefix("Bearer "))
        if path == "/login/oauth/authorize":
            self._authorize(parameters)
        elif not self.headers["User-Agent"]:
            self.respond(403)
        elif not grant:
            self.respond(401)
        elif not path.startswith(self.github.api_path):
            self.respond(404)
        else:
            status, body, headers = self._api(
                path.removeprefix(self.github.api_path), parameters, grant)
            self.respond(status, body, **headers)

    def do_POST(self) -> None:
        form = dict(urllib.parse.parse_qsl(self.read_body().decode()))
        if self.path != "/login/oauth/access_token" or form.get("client_id") != CLIENT_ID:
            self.respond(404)
            return
        # Errors also have status 200, and JSON must be requested.
        fields = self._exchange(form)
        is_json = self.headers["Accept"] == "application/json"
        self.respond(200, (json.dumps(fields) if is_json
                           else urllib.parse.urlencode(fields)).encode())

    def _authorize(self, parameters: dict[str, str]) -> None:
        code = secrets.token_hex(10)
        self.github.codes[code] = parameters
        query = urllib.parse.urlencode({"code": code, "state": parameters["state"],
                                        "iss": f"{self.github.url}/login/oauth"})
        self.respond(302, Location=f"{parameters['redirect_uri']}?{query}")

    def _exchange(self, form: dict[str, str]) -> dict[str, str]:
        if form.get("client_secret") != self.github.secret:
            return {"error": "incorrect_client_credentials"}
        grant = self.github.codes.pop(form["code"], None)
        digest = hashlib.sha256(form["code_verifier"].encode()).digest()
        challenge = base64.urlsafe_b64encode(digest).decode().rstrip("=")
        if not grant or grant["code_challenge"] != challenge:
            return {"error": "bad_verification_code"}
        if form["redirect_uri"] != grant["redirect_uri"]:
            return {"error": "redirect_uri_mismatch"}
        token = f"gho_{secrets.token_hex(18)}"
        self.github.tokens[token] = grant
        return {"access_token": token, "token_type": "bearer",
                "scope": grant.get("scope", "").replace(" ", ",")}

    def _api(self, path: str, parameters: dict[str, str], grant: dict[str, str]) -> Reply:
        account = self.github.accounts[grant["login"]]
        page = int(parameters.get("page", "1"))
        if fault := self.github.faults.get((path, page)):
            return fault
        if path == "/user":
            return 200, json.dumps({"id": account.id, "login": grant["login"]}).encode(), {}
        entries: list[object]
        if path == "/user/orgs":
            entries = [{"login": name} for name in account.organizations]
        elif path == "/user/teams":
            entries = [{"name": slug.title(), "slug": slug, "organization": {"login": owner}}
                       for owner, slug in (team.split("/") for team in account.teams)]
        else:
            return 404, b"", {}
        size = min(int(parameters.get("per_page", "30")), 100)
        last = math.ceil(len(entries) / size)
        relations = {"prev": page - 1, "first": 1} if page > 1 else {}
        if page < last:
            relations |= {"next": page + 1, "last": last}
        url = f"{self.github.url}{self.github.api_path}{path}?per_page={size}"
        links = ", ".join(f'<{url}&page={number}>; rel="{relation}"'
                          for relation, number in relations.items())
        body = json.dumps(entries[(page - 1) * size:page * size]).encode()
        return 200, body, {"Link": links} if links else {}


def log_in(node: Server, provider: str, login: str, **changed: str) -> Response:
    """Returns the response to the callback. `changed` edits the authorization URL."""
    started = fetch("GET", node.url(f"/v3/auth/oauth/login/{provider}"))
    assert started.status == 302, started
    url, _, query = started.headers["Location"].partition("?")
    authorized = fetch("GET", url,
                       query={**dict(urllib.parse.parse_qsl(query)), "login": login, **changed})
    return fetch("GET", node.url(authorized.headers["Location"].removeprefix(PUBLIC_URL)),
                 headers={"Cookie": started.headers["Set-Cookie"].partition(";")[0]})
