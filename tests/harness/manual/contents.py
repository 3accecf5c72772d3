"""The manual's pages, by kind."""

from pathlib import Path

from harness.manual.pages import read
from harness.support.server import ROOT

README = ROOT / "README.md"
DOCS = ROOT / "deploy/docs"
INDEX = DOCS / "README.md"
PAGES = [README, *sorted(DOCS.rglob("*.md"))]
TUTORIALS = sorted(DOCS.glob("tutorials/*.md"))


def _guides_in_order() -> list[Path]:
    guides = sorted(path for path in DOCS.glob("guides/**/*.md") if path.name != "README.md")
    order = [*(link.target for link in read(INDEX).links()), *guides]
    return sorted(guides, key=order.index)


GUIDES = _guides_in_order()
