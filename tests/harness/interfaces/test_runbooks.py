"""The troubleshooting pages agree with the warnings, alerts and messages that exist."""

import re

import pytest

from harness.interfaces.reference import ROOT

FOLDER = ROOT / "deploy/docs/troubleshooting"
RUNBOOKS = dict(re.findall(r"(?ms)^## (\w+)\n(.*?)(?=^## |\Z)",
                           (FOLDER / "warnings.md").read_text()))
MAKES_WARNINGS = re.compile(r"(common::|member_)warning\b|add_warnings")
# In such a file, a string in snake case is a code, unless it is a metric's name or the first
# argument of something other than a warning.
SNAKE_CASE = re.compile(r'(?:\b(\w+)[({]\s*)?"(?!muster_)([a-z][a-z0-9]*(?:_[a-z0-9]+)+)"')


@pytest.fixture(scope="module")
def sources() -> list[str]:
    """The C++ files without comment lines, and with adjacent string literals joined."""
    return [re.sub(r'"\n *"|\n *//.*', "", path.read_text())
            for folder in ("actors", "protocols", "storage", "tools/musterctl")
            for path in (ROOT / folder).rglob("*.[ch]pp")]


def test_every_warning_has_a_runbook(sources: list[str]) -> None:
    codes = {code for source in sources if "warning" in source and MAKES_WARNINGS.search(source)
             for callee, code in SNAKE_CASE.findall(source)
             if not callee or re.search("warn|emplace", callee)}
    assert codes == {name for name in RUNBOOKS if name.islower()}


def test_every_alert_links_to_its_runbook() -> None:
    rules = (ROOT / "deploy/monitoring/alerts.yml").read_text().split("- alert: ")[1:]
    links = {rule.split()[0]: re.findall(r'runbook: "troubleshooting/warnings.md#(.*)"', rule)
             for rule in rules}
    assert links.pop("MusterNeedsOperator") == ["{{ $labels.code }}"]
    assert links == {alert: [name.lower()] for name, text in RUNBOOKS.items()
                     for alert in re.findall(r"`(Muster\w+)`", f"`{name}` {text}")}


def test_every_runbook_has_a_meaning_a_check_and_a_remedy() -> None:
    form = re.compile(r"\n[^*\s].+\* \*\*Check:\*\* .+\* \*\*Remedy:\*\* .+", re.DOTALL)
    assert not [name for name, text in RUNBOOKS.items() if not form.fullmatch(text)]


def test_quoted_messages_are_in_the_source(sources: list[str]) -> None:
    strings = "\n".join(re.findall(r'".*"', "\n".join(sources)))
    quoted = [part.strip() for page in FOLDER.glob("*.md")
              for table in re.findall(r"\| Muster's message .*\n((?:\|.*\n)+)", page.read_text())
              for row in table.splitlines()
              for message in re.findall(r"`([^`]+)`", row.split("|")[1])
              for part in message.split("…")]
    assert len(quoted) > 50
    assert not [part for part in quoted if part not in strings]
