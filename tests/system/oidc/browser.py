"""Somebody with a browser: cookies, redirects, and the provider's forms."""

import http.cookiejar
import re
import ssl
import urllib.error
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

from harness.support.http_client import Response

MAX_WAIT_S = 20


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    def redirect_request(self, *_: Any) -> None:
        return None


class Browser:
    def __init__(self, authority: Path) -> None:
        # On loopback browsers take plain HTTP for safe, too.
        self.cookies = http.cookiejar.CookieJar(http.cookiejar.DefaultCookiePolicy(
            secure_protocols=("http", "https")))
        self._open = urllib.request.build_opener(
            _NoRedirects, urllib.request.HTTPCookieProcessor(self.cookies),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=authority)))

    def get(self, url: str, form: dict[str, str] | None = None) -> Response:
        """With a form it is a POST."""
        sent = urllib.parse.urlencode(form).encode() if form else None
        try:
            answer = self._open.open(url, sent, MAX_WAIT_S)
        except urllib.error.HTTPError as other:
            answer = other
        with answer:
            return Response(answer.status, answer.headers, answer.read())

    def log_in(self, url: str, user: str, until: str) -> str:
        """Goes from there on, filling in what is asked, until it is sent to an address that
        begins with `until`; which it is."""
        form = None
        for _ in range(12):
            answer = self.get(url, form)
            form = None
            if location := answer.headers["Location"]:
                url = urllib.parse.urljoin(url, location)
                if url.startswith(until):
                    return url
                continue
            action = re.search('action="([^"]+)"', answer.text)
            prompt = re.search('name="prompt" value="([^"]+)"', answer.text)
            assert action, f"{url} answers {answer.status}: {answer.text[:500]}"
            url = urllib.parse.urljoin(url, action[1].replace("&amp;", "&"))
            form = {"login": user, "username": user, "password": "any"}
            if prompt:
                form["prompt"] = prompt[1]
        raise AssertionError(f"the provider sends the browser about, at last to {url}")
