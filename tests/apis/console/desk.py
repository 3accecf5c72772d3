"""Somebody at a browser, who finds things by what they are called, in either language."""

import contextlib
import dataclasses
import itertools
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Self

from playwright.sync_api import Browser, Locator, Route, expect, sync_playwright

from apis.console import sources
from apis.console.cluster import CONSUL_TOKEN, MAX_WAIT_S, Cluster
from harness.support.commands import run

# Markup, quotes, a change of direction, and a word that fits on no screen.
HOSTILE = "<img src=x onerror=alert(1)>\"'$(id)`&amp; שלום \u202eevil " + "W" * 150
_names = itertools.count(1)


@dataclasses.dataclass(frozen=True)
class Look:
    language: str = "en"
    width: int = 1280
    theme: str = "light"


@contextlib.contextmanager
def chromium() -> Iterator[Browser]:
    expect.set_options(timeout=MAX_WAIT_S * 1000)
    with sync_playwright() as driver:
        # The headless shell has the same engine, and draws no browser window around each page.
        program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        yield driver.chromium.launch(executable_path=program, args=[
            "--disable-gpu", "--disable-quic",
            # On a busy machine a key's animated scroll can end before it has arrived.
            "--disable-smooth-scrolling",
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"])


def _from_sources(route: Route) -> None:
    name = route.request.url.partition("/ui/")[2]
    route.fulfill(path=(sources.BUILT if name == sources.BUNDLE else sources.WEB) / name)


class Desk:
    """One browser profile. Where there are accounts, `user` is logged in (empty: nobody), and
    `consul_token` was given."""

    def __init__(self, browser: Browser, cluster: Cluster, look: Look, user: str = "nacos",
                 consul_token: str = CONSUL_TOKEN) -> None:
        self.browser, self.cluster, self.look = browser, cluster, look
        self.context = browser.new_context(
            locale="zh-CN" if look.language == "zh" else "en-GB",
            color_scheme="dark" if look.theme == "dark" else "light",
            viewport={"width": look.width, "height": 800})
        self.context.set_default_timeout(MAX_WAIT_S * 1000)
        if os.environ.get("MUSTER_CONSOLE_SOURCES"):
            self.context.route(re.compile(r"/ui/.*\.(js|css|svg)$"), _from_sources)
        self.token = self.consul_token = ""
        if cluster.is_guarded and user:
            self.token = cluster.token if user == "nacos" else cluster.log_in(user)
            self.consul_token = consul_token
            for name, value in (("muster_session", self.token), ("muster_consul", consul_token)):
                if value:
                    self.context.add_cookies([{"name": name, "value": value, "httpOnly": True,
                                               "domain": "127.0.0.1", "path": "/ui/api"}])
        self.page = self.context.new_page()
        self.faults: list[str] = []
        self.page.on("pageerror", lambda error: self.faults.append(str(error.stack or error)))
        self.page.on("console", lambda said: self._note(said.text))

    def _note(self, said: str) -> None:
        if "Content Security Policy" in said or "Trusted" in said:
            self.faults.append(said)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.context.close()
        assert not self.faults, f"the page failed: {self.faults}"

    def other(self, user: str, consul_token: str = "") -> Desk:
        """The browser of somebody else, for `with`."""
        return Desk(self.browser, self.cluster, self.look, user, consul_token)

    @staticmethod
    def name(stem: str) -> str:
        """One that no other test of this run has."""
        return f"{stem}-{next(_names):03}"

    def t(self, english: str, **values: object) -> str:
        if self.look.language == "zh":
            english = next(own[english] for own in sources.chinese().values() if english in own)
        return re.sub(r"{(\w+)}", lambda match: str(values[match[1]]), english)

    # -- finding: `label` is English --------------------------------------------------------------

    def open(self, address: str = "", node: int = 0) -> None:
        self.page.goto(f"{self.cluster.nodes[node].console}/#/{address}")
        expect(self.page.get_by_role("heading", level=1)).not_to_be_empty()

    @property
    def main(self) -> Locator:
        return self.page.get_by_role("main")

    @property
    def dialog(self) -> Locator:
        return self.page.get_by_role("dialog").last

    def button(self, label: str, within: Locator | None = None, **values: object) -> Locator:
        return (within or self.main).get_by_role("button", name=self.t(label, **values), exact=True)

    def link(self, label: str, within: Locator | None = None) -> Locator:
        return (within or self.main).get_by_role("link", name=self.t(label), exact=True)

    def field(self, label: str, within: Locator | None = None) -> Locator:
        return (within or self.main).get_by_label(self.t(label), exact=True)

    def row(self, text: str) -> Locator:
        """Of any table; `text` is as it stands there."""
        return self.main.get_by_role("row").filter(has_text=text)

    def settle(self) -> None:
        """Until it is decided of all buttons whether they are shown."""
        expect(self.page.locator("[data-gate=asked]")).to_have_count(0)

    # -- acting -----------------------------------------------------------------------------------

    def overwrite(self, field: Locator, text: str) -> None:
        """For editors. `fill` alone selects the old text only in the DOM, and an editor that
        redraws at that moment restores its own cursor, so that the text is appended."""
        field.press("Control+a")
        field.fill(text)

    def enter(self, values: Mapping[str, str]) -> None:
        """Into the dialog's fields."""
        for label, value in values.items():
            self.overwrite(self.field(label, self.dialog), value)

    def confirm(self, label: str) -> None:
        """Presses the dialog's button, and waits until that was done."""
        name = self.dialog.get_attribute("aria-labelledby")
        box = self.page.locator(f"dialog[aria-labelledby={name}]")
        self.button(label, box).click()
        expect(box.filter(has_not=self.page.locator("[role=alert] p"))).to_have_count(0)
        assert box.count() == 0, f"refused: {box.get_by_role('alert').all_inner_texts()}"

    def perform(self, label: str, confirm: str, values: Mapping[str, str] | None = None,
                row: str = "") -> None:
        """Opens a dialog with the button `label`, fills it in and confirms it."""
        self.button(label, self.row(row) if row else None).click()
        self.enter(values or {})
        self.confirm(confirm)

    def expect_refusal(self, label: str, message: str) -> None:
        self.button(label, self.dialog).click()
        expect(self.dialog.get_by_role("alert")).to_contain_text(message)

    def confirm_without_a_response(self, label: str) -> None:
        """The dialog's write is applied, but the connection fails from then until its error."""
        writes: list[object] = []

        def relay(route: Route) -> None:
            call = route.request.post_data_json or {}
            is_read = call["method"] == "GET" or re.search("/validat|/masks", call["target"])
            if not writes and is_read:
                route.fallback()
                return
            if not writes:
                writes.append(route.fetch())
            route.abort()

        self.page.route("**/ui/api/call", relay)
        self.button(label, self.dialog).click()
        expect(self.dialog.get_by_role("alert")).to_have_text(self.t("The node is not responding."))
        self.page.unroute("**/ui/api/call", relay)

    @contextlib.contextmanager
    def asked_to_discard(self, accepts: bool = True) -> Iterator[None]:
        """What is done in the block must ask before it discards a draft."""
        self.page.once("dialog", lambda prompt: prompt.accept() if accepts else prompt.dismiss())
        with self.page.expect_event("dialog"):
            yield

    def line(self, tool: str) -> str:
        """What the dialog shows for `curl` or `musterctl`."""
        return self.dialog.locator(f"[data-tool={tool}]").text_content() or ""

    def run(self, line: str, variables: Mapping[str, str] | None = None,
            folder: Path | None = None) -> str:
        """Pastes it into a shell that has this user's tokens. Gives what it printed."""
        programs = Path(self.cluster.nodes[0].binary).parent
        with tempfile.TemporaryDirectory() as home:
            environment = {"PATH": f"{programs}:{os.environ['PATH']}", "HOME": home,
                           "MUSTER_TOKEN": self.token, "CONSUL_HTTP_TOKEN": self.consul_token}
            return run("bash", "-c", line, cwd=folder or home, stdin=subprocess.DEVNULL,
                       env={**environment, **(variables or {})}, timeout_s=MAX_WAIT_S)

    # -- judging ----------------------------------------------------------------------------------

    @staticmethod
    def expect_text(editor: Locator, text: str) -> None:
        """The editor's whole text, with the line endings that it would save."""
        expect(editor.locator("xpath=ancestor::text-editor")).to_have_js_property("value", text)

    def inspect(self) -> None:
        """What is shown now follows WCAG 2.2 AA as far as axe can tell, and fits the screen."""
        self.settle()
        if not self.page.evaluate("'axe' in window"):
            self.page.evaluate((sources.node_modules() / "axe-core/axe.min.js").read_text())
        found = self.page.evaluate("""async () => {
          const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
          const { violations } = await axe.run({ runOnly: tags, preload: false,
                                                 resultTypes: ["violations"] });
          const wide = [document.documentElement, ...document.querySelectorAll("dialog")]
            .filter((each) => each.scrollWidth > each.clientWidth);
          return [...violations.map((one) => `${one.id}: ${one.nodes[0].html.slice(0, 200)}`),
                  ...wide.map((each) => `${each.tagName} is ${each.scrollWidth} pixels wide`)];
        }""")
        assert not found, f"{self.page.url}: {found}"
        assert self.page.locator("img[src=x]").count() == 0, "a user's text became markup"

    def screenshot(self, name: str) -> Path:
        path = self.cluster.nodes[0].log_path.with_name(f"console-{name}.png")
        self.page.screenshot(path=path)
        return path
